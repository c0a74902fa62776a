package sqltext

import (
	"strings"
	"testing"
)

func TestLiteralsAreMaskedAndNamesStay(t *testing.T) {
	for sql, want := range map[string]string{
		"SELECT * FROM t1 WHERE name = 'O''Brien' AND id = 42":             "SELECT * FROM t1 WHERE name = ? AND id = ?",
		`UPDATE t SET a = "x\\", b = -1.5e-3, c = 0xFF`:                    `UPDATE t SET a = ?, b = ?, c = ?`,
		"SELECT `a'b` FROM `it``s` WHERE x'4D' = b'01'":                    "SELECT `a'b` FROM `it``s` WHERE ? = ?",
		"SELECT _utf8mb4'x', N'y', _latin1 'z', DATE'2024-01-01', X\"4D\"": "SELECT ?, ?, _latin1 ?, DATE?, ?",
		"SELECT a-5, a+.5, b>-3, (-7), 8-9, NULL, TRUE, 5e3 LIMIT 10,20":   "SELECT a-?, a+?, b>?, (?), ?-?, NULL, TRUE, ? LIMIT ?,?",
		"SELECT /* customer 4711 */ 1 -- token abc":                        "SELECT /*?*/ ? -- ?",
		"SELECT /*+ MAX_EXECUTION_TIME(1000) */ 1 # secret":                "SELECT /*?*/ ? -- ?",
		"SELECT /*!50000 '*/ bob' */ a /*M!100 x /* y */ z */ FROM t":      "SELECT /*?*/ a /*?*/ FROM t",
		"INSERT INTO t VALUES ('cut off":                                   "INSERT INTO t VALUES (?",
		"SELECT 1 /* cut off":                                              "SELECT ? /*?*/",
		"SELECT a FROM `cut off":                                           "SELECT a FROM ?",
		`SELECT 'ends\', 'secret'`:                                         "SELECT ?",
		`SELECT 'it\'s' FROM t WHERE a = 5`:                                "SELECT ? FROM t WHERE a = ?",
		`SELECT 'C:\a\' AND o='Bob' AND n='password ********`:              "SELECT ?",
		`SELECT 'C:\', b = 'bob and…`:                                      "SELECT ?",
		"SELECT * FROM größe2 WHERE a=1":                                   "SELECT * FROM größe2 WHERE a=?",
		"SELECT @a, @@global.b, @'c' := 5":                                 "SELECT @a, @@global.b, @? := ?",
		"CREATE DEFINER=`bob`@`10.0.%` VIEW v AS SELECT 1":                 "CREATE DEFINER=?@? VIEW v AS SELECT ?",
		"GRANT SELECT ON d.* TO bob@host1.example.org, 'ann'@'%'":          "GRANT SELECT ON d.* TO ?@?, ?@?",
		"SELECT 5--3, a -- b":                                              "SELECT ?-?, a -- ?",
		"SELECT $1, $99":                                                   "SELECT ?, ?",
		"":                                                                 "",
	} {
		if got := MaskLiterals(sql); got != want {
			t.Errorf("%s\n got %s\nwant %s", sql, got, want)
		}
	}
}

func TestAQuoteThatWasNotEscapedLeaksNothing(t *testing.T) {
	var forms Forms
	for _, value := range []string{
		`'O'Brien'`, `'O'Brien' AND b = 'D'Brien'`, `'the boys' Brien'`, `'boys' Brien girls' toys'`, `'5'11 Brien'`,
		`"{"Brien":1}"`, `'O'Brien…`, `'x' AND b = 'say 'Brien' now'`,
	} {
		sql := "SELECT a FROM people WHERE name = " + value
		for _, shown := range []string{MaskLiterals(sql), Normalise(sql), forms.Of(sql)} {
			if shown = strings.ToLower(shown); strings.Contains(shown, "brien") || !strings.Contains(shown, "people") {
				t.Errorf("%s is shown as %s", sql, shown)
			}
		}
	}
	const minified = `SELECT'a'AS x,DATE'2024-01-01'FROM t WHERE b LIKE'c'AND d=_utf8'e'`
	if got := MaskLiterals(minified); got != "SELECT?AS x,DATE?FROM t WHERE b LIKE?AND d=?" {
		t.Error(got)
	}
}

func TestAccountsWithoutQuotesOrHostAreMasked(t *testing.T) {
	for sql, want := range map[string]string{
		"CREATE OR REPLACE USER bob, `ann` REQUIRE SSL":   "CREATE OR REPLACE USER ?, ? REQUIRE SSL",
		"/* x */ drop user if exists bob":                 "/*?*/ drop user if exists ?",
		"RENAME USER bob TO ann":                          "RENAME USER ? TO ?",
		"SHOW GRANTS FOR bob":                             "SHOW GRANTS FOR ?",
		"SHOW CREATE USER bob":                            "SHOW CREATE USER ?",
		"SET PASSWORD FOR bob":                            "SET PASSWORD FOR ?",
		"SET DEFAULT ROLE r FOR bob":                      "SET DEFAULT ROLE ? FOR ?",
		"KILL HARD QUERY USER bob":                        "KILL HARD QUERY USER ?",
		"GRANT SELECT ON d.t TO bob WITH GRANT OPTION":    "GRANT SELECT ON d.t TO ? WITH GRANT OPTION",
		"GRANT PROXY ON ann TO bob":                       "GRANT PROXY ON ? TO ?",
		"REVOKE ALL ON d.t FROM bob; SELECT a FROM t":     "REVOKE ALL ON d.t FROM ?; SELECT a FROM t",
		"ALTER ALGORITHM=MERGE DEFINER = bob VIEW v":      "ALTER ALGORITHM=MERGE DEFINER = ? VIEW v",
		"CREATE DEFINER=`bob` EVENT e":                    "CREATE DEFINER=? EVENT e",
		"CREATE DEFINER=CURRENT_USER VIEW v":              "CREATE DEFINER=CURRENT_USER VIEW v",
		"DROP SYSTEM_USER `bob`":                          "DROP SYSTEM_USER ?",
		"CREATE DEFINER = `bob` @`web` VIEW v":            "CREATE DEFINER = ? @? VIEW v",
		"SET STATEMENT a=b FOR CREATE USER bob":           "SET STATEMENT a=b FOR CREATE USER ?",
		"BEGIN NOT ATOMIC SET ROLE r; END":                "BEGIN NOT ATOMIC SET ROLE ?; END",
		"CREATE PROCEDURE p() GRANT DROP ON t TO bob":     "CREATE PROCEDURE p() GRANT DROP ON t TO ?",
		"GRANT r1, r2 TO bob; REVOKE r1 FROM bob":         "GRANT ?, ? TO ?; REVOKE ? FROM ?",
		"REVOKE ALL PRIVILEGES, GRANT OPTION FROM bob":    "REVOKE ALL PRIVILEGES, GRANT OPTION FROM ?",
		"ALTER TABLE t DROP role, ADD c INT":              "ALTER TABLE t DROP role, ADD c INT",
		"IF a THEN UPDATE t SET role = boss":              "IF a THEN UPDATE t SET role = boss",
		"CREATE TABLE user (role INT)":                    "CREATE TABLE user (role INT)",
		"SET @user = (SELECT name FROM t)":                "SET @user = (SELECT name FROM t)",
		"UPDATE user SET role = boss WHERE definer = bob": "UPDATE user SET role = boss WHERE definer = bob",
	} {
		if got := MaskLiterals(sql); got != want {
			t.Errorf("%s\n got %s\nwant %s", sql, got, want)
		}
	}
}

func FuzzMasking(f *testing.F) {
	for _, sql := range []string{
		"SELECT 'a\\' -- b /* c", "a@b@`c`@'d'", "/*!50000 ' */ */ -5 - -5 --5 -.5e-", "x'1'_utf8\"b\"#", "$1.$2@3", "`a``@``b", "/*/", "1.e-5e+e", "?@?@?-?", "é@ü",
	} {
		f.Add(sql)
	}
	f.Fuzz(func(t *testing.T, sql string) {
		once := MaskLiterals(sql)
		if again := MaskLiterals(once); again != once {
			t.Errorf("%q masked is %q, masked again %q", sql, once, again)
		}
		if len(once) > len(sql)+len(sql)/4+8 {
			t.Errorf("%q grew to %q", sql, once)
		}
		if i := strings.IndexAny(once, "'\""); i >= 0 && !strings.Contains(once, "`") {
			t.Errorf("%q keeps a quote: %q", sql, once)
		}
	})
}

func BenchmarkMaskLiterals(b *testing.B) {
	sql := "SELECT o.id, c.name, SUM(total) FROM orders o JOIN customers c USING (id) WHERE o.state = 'x' AND o.id > 12345 GROUP BY 1, 2 ORDER BY 3 DESC LIMIT 10"
	b.SetBytes(int64(len(sql)))
	b.ReportAllocs()
	for b.Loop() {
		MaskLiterals(sql)
	}
}
