package salvage

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestTheReleaseDecidesWhereForeignKeysAreRead(t *testing.T) {
	for _, c := range []struct {
		flavour model.Flavour
		release model.Release
		table   string
		decoded bool
	}{
		{model.FlavourMariaDB, 101119, "INNODB_SYS_FOREIGN", true},
		{model.FlavourPXC, 50718, "INNODB_SYS_FOREIGN", false},
		{model.FlavourPXC, 80042, "INNODB_FOREIGN", false},
	} {
		sql := foreignKeysSQL(&model.Server{Flavour: c.flavour, Release: c.release})
		if !strings.Contains(sql, c.table+"_COLS") || strings.Contains(sql, "USING filename") != c.decoded {
			t.Errorf("want %+v, got %s", c, sql)
		}
	}
}
