package sqltext

import (
	"strings"
	"testing"
)

func TestEveryTableOfAStatementIsFoundAndNothingElse(t *testing.T) {
	for sql, want := range map[string]string{
		"SELECT a, b FROM x p, s.y AS q LEFT JOIN z ON f(a, b) = 1, w ORDER BY a, b": "/x s/y /z /w",
		"SELECT 1 FROM `my t.x`, `a``b` . `from`":                                    "/my t.x a`b/from",
		"SELECT EXTRACT(YEAR FROM d), t.from FROM t FOR UPDATE NOWAIT":               "/t",
		"SELECT * FROM (SELECT a, b FROM x) d, (y, z)":                               "/x /y /z",
		"SELECT * FROM x USE INDEX FOR JOIN (i, j), y":                               "/x /y",
		"SELECT STRAIGHT_JOIN a INTO v FROM x JOIN x USING (a, b)":                   "/x",
		"SELECT * FROM JSON_TABLE(?, ?) j UNION SELECT a, b FROM dual":               "",
		"INSERT IGNORE INTO t (a, b) SELECT a, b FROM u ON DUPLICATE KEY UPDATE a=1": "/t /u",
		"/* from secret */ REPLACE t SET a = 'from secret', b = 2":                   "/t",
		"UPDATE LOW_PRIORITY a, b SET a.x = 1, b.y = 2":                              "/a /b",
		"DELETE a FROM a JOIN b ON a.id = b.id":                                      "/a /b",
		"ALTER TABLE s.t ADD a INT, ADD b INT":                                       "s/t",
		"DROP TABLE IF EXISTS a, b":                                                  "/a /b",
		"TRUNCATE TABLE a":                                                           "/a",
		"REVOKE SELECT ON s.t FROM alice":                                            "",
		"SELECT * FROM orders JOIN custo…":                                           "/orders",
	} {
		var got []string
		for _, table := range Tables(sql) {
			got = append(got, table.Schema+"/"+table.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %q", sql, got, want)
		}
	}
}

func FuzzTables(f *testing.F) {
	for _, sql := range []string{"SELECT * FROM a.", "FROM `", ")) update ((`a``", "select 1 from 'a'.b"} {
		f.Add(sql)
	}
	f.Fuzz(func(t *testing.T, sql string) {
		for _, table := range Tables(sql) {
			if len(table.Name) > len(sql) {
				t.Errorf("%q names %q", sql, table)
			}
		}
	})
}
