package db

import (
	"context"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// tablespaces selects from the list of InnoDB's files. INFORMATION_SCHEMA.TABLES would have to open every table.
func tablespaces(list, rest string, columns ...string) []Form {
	const from = " FROM information_schema."
	return []Form{
		{Flavours: MySQLFamily, Since: 80000, SQL: list + from + "INNODB_TABLESPACES" + rest, Columns: columns},
		{SQL: list + from + "INNODB_SYS_TABLESPACES" + rest, Columns: columns},
	}
}

// dataSize sums the tablespace files, which is roughly what an SST transfers.
func dataSize(to *model.Num) *Statement {
	return &Statement{
		Name: "data size", Grant: "PROCESS", Forms: tablespaces("SELECT SUM(FILE_SIZE) AS SIZE", "", "SIZE"),
		Row: func(_ *model.Sample, r Row) { *to = r.Num(0) },
	}
}

// TableSizes returns the bytes of the files of the largest tables, by schema.table. Partitions count for their table.
func (s *Session) TableSizes(ctx context.Context, most int) (map[string]int64, error) {
	sizes := map[string]int64{}
	statement := &Statement{
		Name: "table sizes", Grant: "PROCESS",
		Forms: tablespaces("SELECT SUBSTRING_INDEX(NAME, '#', 1) AS table_name, SUM(FILE_SIZE) AS SIZE",
			" GROUP BY 1 ORDER BY 2 DESC LIMIT %d", "table_name", "SIZE"),
		Row: func(_ *model.Sample, r Row) {
			if file := r.Word(0, 700); strings.Contains(file, "/") { // the others are the server's own
				sizes[tableOfFile(file)] += r.Num(1).V
			}
		},
	}
	return sizes, s.Ask(ctx, statement, &model.Sample{Server: s.Server}, most)
}

// DataSize returns the size of the server's InnoDB tablespaces in bytes.
func (s *Session) DataSize(ctx context.Context) (size model.Num, err error) {
	var sample model.Sample
	sample.Server = s.Server
	err = s.Ask(ctx, dataSize(&size), &sample, 0)
	return size, err
}
