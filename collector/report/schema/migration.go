package schema

import (
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

var migrationChecks = []scan{
	{
		Kind: check.Kind{
			ID: "mysql-json", Name: "JSON columns that do not replicate to MariaDB", Level: model.LevelNotice,
			Why: "A MariaDB replica stops at the first changed row of such a table, and only its error log says why.",
		},
		Find: jsonColumns,
	},
	{
		Kind: check.Kind{
			ID: "mysql-collation", Name: "Collations of MySQL that MariaDB may lack", Level: model.LevelNotice,
			Why: "A MariaDB server that lacks one cannot create these tables. It has most of them since 11.4.5.",
		},
		Find: mysqlCollations,
	},
}

// migrationLevel is higher if a MariaDB server is there already. Without one, nobody may want to migrate.
func (s *indexedScope) migrationLevel() model.Level {
	if s.TargetCollations != nil {
		return model.LevelWarning
	}
	return model.LevelNotice
}

func jsonColumns(s *indexedScope) (out []fault) {
	for _, t := range s.OnMySQL.Tables {
		for _, c := range t.Columns {
			if c.Type != "json" {
				continue
			}
			name := t.Name + "." + c.Name
			out = append(out, fault{
				Object: name, Level: s.migrationLevel(),
				Title:    s.qualified(name) + " is JSON: changes of its table do not replicate to MariaDB",
				Evidence: []model.Evidence{check.Fact(s.OnMySQL.Node, "type", c.Type)},
				Do:       []string{"If you move to MariaDB, change it to LONGTEXT on MySQL before you copy the data."},
			})
		}
	}
	return out
}

// mysqlCollations reports each collation once: the default of MySQL 8 is in nearly every table.
func mysqlCollations(s *indexedScope) (out []fault) {
	tables := map[string][]string{}
	for _, t := range s.OnMySQL.Tables {
		for _, c := range t.Columns {
			if strings.Contains(c.Collation, "_0900_") && !s.TargetCollations[c.Collation] {
				tables[c.Collation] = append(tables[c.Collation], t.Name)
			}
		}
	}
	lacks := "MariaDB lacks before 11.4.5, and may lack later"
	if s.TargetCollations != nil {
		lacks = "the MariaDB server here lacks"
	}
	for _, collation := range slices.Sorted(maps.Keys(tables)) {
		names := slices.Compact(tables[collation])
		out = append(out, fault{
			Object: collation, Level: s.migrationLevel(),
			Title:    s.Name + " uses " + collation + ", which " + lacks,
			Evidence: []model.Evidence{check.Fact(s.OnMySQL.Node, "tables", humanize.Some(names))},
			Do: []string{
				"If you move to MariaDB, take a release whose SHOW COLLATION lists it.",
				"Or use one that both have, such as utf8mb4_unicode_520_ci, for the tables and for all connections.",
			},
		})
	}
	return out
}
