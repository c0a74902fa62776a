package errorlog

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestForcedRecoveryIsAdvisedOnlyForInnoDB(t *testing.T) {
	for line, want := range map[string]bool{
		"InnoDB: Database page corruption on disk or a failed read of file './d/t.ibd'":                true,
		"Aria recovery failed. Please run aria_chk -r on all Aria tables and delete all aria_log.####": false,
		"mariadbd: Index for table './mysql/db.MAI' is corrupt; try to repair it":                      false,
	} {
		c := Match(Line{Text: line, Level: Error})
		if c == nil || c.ID != model.CauseCorrupt || strings.Contains(c.Cure+c.Otherwise, "innodb_force_recovery") != want {
			t.Errorf("%s: want damage, and innodb_force_recovery %v; got %+v", line, want, c)
		}
	}
}

func TestAFailedWriteNamesItsTables(t *testing.T) {
	const failed = "Slave SQL: Could not execute Write_rows_v1 event on table shop.items; "
	for line, want := range map[string][]string{
		failed + "Duplicate entry '1' for key 'PRIMARY'": {"shop.items"},
		failed + "Cannot add or update a child row: a foreign key constraint fails (`shop`.`items`, CONSTRAINT `fk` " +
			"FOREIGN KEY (`o`) REFERENCES `orders` (`id`)), Error_code: 1452": {"shop.items", "shop.orders"},
		"Slave SQL: Error 'Table 't' already exists' on query.": nil,
	} {
		e := Event{Line: Line{Text: line}}
		if got := slices.Compact(e.FailedTables()); !slices.Equal(got, want) {
			t.Errorf("%s: want %q, got %q", line, want, got)
		}
	}
}
