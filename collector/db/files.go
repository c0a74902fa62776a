package db

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Files reads the age of two system tables to detect data that came by SST after the server started. All other system
// tables are rewritten by an upgrade or at every start.
var Files = &Statement{
	Name: "files", Subject: model.SubjectFiles, Grant: "SELECT ON mysql.gtid_slave_pos",
	Cadence: Cadence{Hidden: 10 * time.Minute, Visible: 10 * time.Minute},
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB},
		SQL: `SELECT TIMESTAMPDIFF(SECOND, CREATE_TIME, NOW()) AS AGE FROM information_schema.TABLES
 WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME IN ('gtid_slave_pos', 'transaction_registry')`,
		Columns: []string{"AGE"},
	}},
	Start: func(s *model.Sample) { s.Slow.Files = &model.Files{} },
	Row: func(s *model.Sample, r Row) {
		if age := r.Num(0); age.Known && (!s.Slow.Files.Age.Known || age.V > s.Slow.Files.Age.V) {
			s.Slow.Files.Age = age
		}
	},
}
