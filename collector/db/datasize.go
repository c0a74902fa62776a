package db

import (
	"context"

	"github.com/galeratop/galeratop/model"
)

// dataSize sums the tablespace files, which is roughly what an SST transfers. INFORMATION_SCHEMA.TABLES would have to
// open every table.
func dataSize(to *model.Num) *Statement {
	const sum = "SELECT SUM(FILE_SIZE) AS SIZE FROM information_schema."
	return &Statement{
		Name: "data size", Grant: "PROCESS",
		Forms: []Form{
			{Flavours: MySQLFamily, Since: 80000, SQL: sum + "INNODB_TABLESPACES", Columns: []string{"SIZE"}},
			{SQL: sum + "INNODB_SYS_TABLESPACES", Columns: []string{"SIZE"}},
		},
		Row: func(_ *model.Sample, r Row) { *to = r.Num(0) },
	}
}

// DataSize returns the size of the server's InnoDB tablespaces in bytes.
func (s *Session) DataSize(ctx context.Context) (size model.Num, err error) {
	var sample model.Sample
	sample.Server = s.Server
	err = s.Ask(ctx, dataSize(&size), &sample, 0)
	return size, err
}
