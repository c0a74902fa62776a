package threads

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestCommentsHideNoTableAndPassForNone(t *testing.T) {
	update := &model.Process{DB: "app", Query: "UPDATE/* Cart::save, from x */t SET v = 'into y'"}
	if got := Tables(update); !slices.Equal(got, []string{"app.t"}) || ChangedTable(update.Query) != "t" {
		t.Errorf("tables %q, changed %q", got, ChangedTable(update.Query))
	}
	for query, want := range map[string]string{
		"ALTER /* a */ TABLE /* b */ t ADD c INT":   "ALTER TABLE app.t",
		"CREATE /* table x */ INDEX i ON o.t (c)":   "CREATE INDEX ON o.t",
		"TRUNCATE /* a */ t":                        "TRUNCATE TABLE app.t",
		"DROP DATABASE IF EXISTS /* a */ old":       "DROP DATABASE old",
		"CREATE DEFINER=a@b PROCEDURE p() SELECT 1": "CREATE PROCEDURE app.p",
		"CREATE USER bob IDENTIFIED BY 'x'":         "CREATE USER",
	} {
		if got := DescribeDDL(&model.Process{DB: "app", Query: query}); got != want {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
}
