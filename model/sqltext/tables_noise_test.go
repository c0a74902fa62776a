package sqltext

import (
	"slices"
	"strings"
	"testing"
)

// Comments may stand at each ~, and a literal at each $.
var statementsWithGaps = []struct {
	form string
	want []Table
}{
	{"~UPDATE~t~SET~v~=~$~WHERE~id~=~$~", []Table{{"", "t"}}},
	{"~SELECT~$,~a~FROM~shop.a~JOIN~b~ON~a.x~=~$~", []Table{{"shop", "a"}, {"", "b"}}},
	{"~INSERT~INTO~t~(a)~VALUES~($)~", []Table{{"", "t"}}},
	{"~ALTER~TABLE~t~COMMENT~$~", []Table{{"", "t"}}},
	{"~CREATE~UNIQUE~INDEX~i~ON~t~(a)~COMMENT~$", []Table{{"", "t"}}},
	{"~RENAME~TABLE~a~TO~b,~c~TO~d~", []Table{{"", "a"}, {"", "b"}, {"", "c"}, {"", "d"}}},
	{"~/*!40000 ALTER~TABLE~t~DISABLE KEYS */~", []Table{{"", "t"}}},
}

func FuzzCommentsAndLiteralsNeverChangeTheTables(f *testing.F) {
	for i := range statementsWithGaps {
		f.Add(uint8(i), "Cart::save", "from secret", false)
		f.Add(uint8(i), "it's FROM x, `y", "*/ JOIN z -- '", true)
		f.Add(uint8(i), strings.Repeat("long ", 400), "", false)
	}
	f.Fuzz(func(t *testing.T, which uint8, comment, literal string, toLineEnd bool) {
		c := statementsWithGaps[int(which)%len(statementsWithGaps)]
		gap := "/* " + strings.ReplaceAll(comment, "*/", "* /") + " */"
		if toLineEnd {
			gap = " -- " + strings.ReplaceAll(comment, "\n", " ") + "\n"
		}
		literal = strings.NewReplacer(`\`, `\\`, "'", "''").Replace(literal[:min(len(literal), 100)])
		sql := strings.NewReplacer("~", gap, "$", "'"+literal+"'").Replace(c.form)
		if got := Tables(sql); !slices.Equal(got, c.want) {
			t.Errorf("%q: %v, want %v", sql, got, c.want)
		}
	})
}
