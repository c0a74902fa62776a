package indexadvice_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model/indexadvice"
)

var screened = []struct{ text, rest, parts string }{
	{"SELECT COUNT(*), 'f()' FROM t WHERE a IN (1) /* f() */", "SELECT COUNT(*), 'f()' FROM t WHERE a IN (1)", ""},
	{"WITH a AS (SELECT 1), b (c) AS (SELECT 2) SELECT 3", "WITH a AS (SELECT 1), b (c) AS (SELECT 2) SELECT 3", ""},
	{"SELECT 1 FROM t WHERE a = value FOR UPDATE", "SELECT 1 FROM t WHERE a = value FOR UPDATE", ""},
	{"SELECT 1 FROM t WHERE a = f(7)", "SELECT 1 FROM t WHERE a = ?", "f()"},
	{"SELECT 1 FROM t WHERE f(a, SLEEP(1)) = 2", "SELECT 1 FROM t WHERE COALESCE(a, RAND() ) = 2", "SLEEP() f()"},
	{"SELECT GET_LOCK('a', 1), BENCHMARK(1, 2)", "SELECT RAND() , RAND()", "BENCHMARK() GET_LOCK()"},
	{"SELECT d.concat(1), `lower`(1), \"upper\"(1), d.1(1)", "SELECT RAND() , RAND() , RAND() , RAND()", "d.1() d.concat() lower() upper()"},
	{"SELECT MD5(1)", "SELECT RAND()", "MD5()"}, // it is stored here
	{"SELECT NEXT VALUE FOR d.s, s.nextval, NEXTVAL(s)", "SELECT RAND() , RAND() , COALESCE(s)", "NEXTVAL() a sequence"},
	{"SELECT @a := 1", "SELECT 1", "an assignment"},
	{"SELECT /*!50000 f*/(), g\v(), h/**/()", "SELECT RAND() , RAND() , RAND()", "f() g() h()"},
	{"SELECT --\f'\n f() -- '", "SELECT RAND()", "f()"},
	{`SELECT 'a\', f() -- '`, `SELECT 'a'', f() -- '`, ""}, // a text with NO_BACKSLASH_ESCAPES too
}

func TestCodeGetsAStandIn(t *testing.T) {
	for _, c := range screened {
		text, ok := indexadvice.Unambiguous(c.text)
		rest, parts := indexadvice.Screen(text, []string{"md5"})
		if !ok || strings.Join(strings.Fields(rest), " ") != c.rest || strings.Join(parts, " ") != c.parts {
			t.Errorf("%q became %q without %q", c.text, rest, parts)
		}
	}
	for _, text := range []string{"SELECT /*! /*! f */ () */", "SELECT [f]()"} {
		if plain, ok := indexadvice.Unambiguous(text); ok {
			t.Errorf("%q became %q", text, plain)
		}
	}
}

func TestEveryNameMayBeAView(t *testing.T) {
	got := indexadvice.PossibleViews(`WITH v AS (SELECT * FROM v) TABLE e."w"`, "d")
	if !slices.Contains(got["d"], "v") || !slices.Equal(got["e"], []string{"w"}) {
		t.Error(got)
	}
}

func TestPlaceholdersTakeGivenValues(t *testing.T) {
	const text = "SELECT '?' FROM t WHERE a IN (?, :b) AND c = ? LIMIT ?, ?"
	got := must(indexadvice.WithValues(text, []string{"7", "it's", "NULL", "5", "1 OR f()"}))
	const want = "SELECT '?' FROM t WHERE a IN ( '7' , 'it''s' ) AND c = NULL LIMIT 5 , '1 OR f()'"
	if strings.Join(strings.Fields(got), " ") != want {
		t.Error(got)
	}
	if _, err := indexadvice.WithValues(text, []string{"7"}); err == nil {
		t.Error("one value did for five")
	}
}

func TestPlaceholdersTakeTypicalValues(t *testing.T) {
	const text = "SELECT 1 FROM orders o WHERE o.status IN (...) AND customer_id BETWEEN ? AND ? AND id < ? LIMIT ? OFFSET ?"
	var asked []string
	got := must(indexadvice.WithTypicalValues(text, "shop", shop(1), func(_ *indexadvice.Table, columns []string) error {
		asked = append(asked, columns...)
		return nil
	}))
	const want = "SELECT 1 FROM orders o WHERE o.status IN ( '2' ) AND customer_id BETWEEN '1980' AND '1999'" +
		" AND id < '100' LIMIT 10 OFFSET 0"
	if strings.Join(strings.Fields(got), " ") != want || len(asked) != 3 {
		t.Error(got, asked)
	}
}

func FuzzScreen(f *testing.F) {
	for _, c := range screened {
		f.Add(c.text)
	}
	tables := shop(97)
	f.Fuzz(func(t *testing.T, text string) {
		plain, ok := indexadvice.Unambiguous(text)
		rest, parts := indexadvice.Screen(plain, nil)
		if ok && (len(parts) == 0) != (rest == plain) {
			t.Errorf("%q became %q without %q", plain, rest, parts)
		}
		indexadvice.PossibleViews(plain, "shop")
		must(indexadvice.WithTypicalValues(rest, "shop", tables, func(*indexadvice.Table, []string) error { return nil }))
	})
}
