package db

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Indexes reads InnoDB's dictionary, which needs no privilege on the tables and opens none. It runs only while a slow node
// scans tables, there and on the few peers that it is compared with.
var Indexes = &Statement{
	Name: "indexes", Subject: model.SubjectIndexes, Grant: "PROCESS",
	Cadence: Cadence{Visible: 30 * time.Second, Rows: 5000, Expensive: true},
	Forms: []Form{
		{Flavours: MySQLFamily, Since: 80000, SQL: indexesIn("INNODB_"), Columns: indexColumns},
		{SQL: indexesIn("INNODB_SYS_"), Columns: indexColumns},
	},
	Start: func(s *model.Sample) { s.Slow.Indexes = &model.Indexes{Of: map[string]model.TableIndexes{}} },
	Row: func(s *model.Sample, r Row) {
		t := model.TableIndexes{Unique: r.Num(2).V > 0}
		if names := r.Text(1, 1024); names != "" {
			t.Names = strings.Split(names, ",")
		}
		s.Slow.Indexes.Of[tableOfFile(r.Text(0, 256))] = t
	},
}

var indexColumns = []string{"table_name", "index_names", "unique_keys"}

// indexesIn builds the query. Bit 2 of TYPE is DICT_UNIQUE; partitions follow a #; InnoDB adds hidden indexes to tables
// without a key and to those with a full-text index.
func indexesIn(prefix string) string {
	const declared = "i.NAME NOT IN ('GEN_CLUST_INDEX', 'FTS_DOC_ID_INDEX')"
	return `SELECT SUBSTRING_INDEX(t.NAME, '#', 1) AS table_name,
 GROUP_CONCAT(DISTINCT IF(` + declared + `, i.NAME, NULL)) AS index_names, SUM(i.TYPE & 2 > 0 AND ` + declared + `) AS unique_keys
 FROM information_schema.` + prefix + `TABLES t STRAIGHT_JOIN information_schema.` + prefix + `INDEXES i ON i.TABLE_ID = t.TABLE_ID
 GROUP BY 1 LIMIT %d`
}

// tableOfFile is the reverse of fileName.
func tableOfFile(file string) string {
	return strings.ReplaceAll(strings.ReplaceAll(strings.Replace(file, "/", ".", 1), "@0024", "$"), "@002d", "-")
}
