package sqltext

import (
	"strings"
	"testing"
)

func TestFormsAgreeWithNormalise(t *testing.T) {
	var forms Forms
	for _, sql := range []string{
		"SELECT a1, -1.5e-3, 0xFF, x'4D', _utf8'a' FROM t2 WHERE `it's` IN (1, 22) -- don't\n AND b = \"x\"",
		`INSERT /* 'a */ INTO t VALUES (1, 'it\'s'), (2, 'b''c')`, `SELECT 'C:\' FROM t`, "SELECT a FROM t WHERE b = 'c…",
	} {
		if got, want := forms.Of(sql), Normalise(sql); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
	long := forms.Of("SELECT " + strings.Repeat("`t`.`column` AS c, ", 200) + "id FROM t WHERE id = 1")
	if got := Brief(long); got != "select t.column, ... from t where id = ?" {
		t.Error(got)
	}
}

func TestOurOwnSelectsWithoutATableAreMonitoring(t *testing.T) {
	for sql, want := range map[string]bool{
		"SELECT CURRENT_USER(), total FROM orders":                        false,
		"SELECT CURRENT_USER()":                                           true,
		"SELECT TIMESTAMPDIFF(MINUTE, NOW(), NOW()) AS galeratop_january": true,
		"SELECT TIMESTAMPDIFF(MINUTE, at, NOW()) AS late FROM orders":     false,
	} {
		if got := IsMonitoring(Normalise(sql)); got != want {
			t.Errorf("%s: %t", sql, got)
		}
	}
}
