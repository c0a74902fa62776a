package ddlimpact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/ddl/script"
)

// oneRowWrites returns a file with a statement for each number below n.
func oneRowWrites(format string, n int) []script.Statement {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, format+";", i)
	}
	return script.Split(text.String())
}

// BenchmarkWrites builds the queries by which writes to a small table are tried, but has no server to send them to.
func BenchmarkWrites(b *testing.B) {
	for _, shape := range [][2]string{
		{"constant", "UPDATE big SET k = 1 WHERE id = %d"},
		{"computed", "UPDATE big SET k = k + 1 WHERE id = %d"},
		{"insert", "INSERT INTO big VALUES (%d, 1)"},
	} {
		for _, n := range []int{20, 200} {
			b.Run(fmt.Sprint(shape[0], "/", n), func(b *testing.B) {
				statements := oneRowWrites(shape[1], n)
				b.ReportAllocs()
				for b.Loop() {
					m := offline(b)
					m.tables[ddl.Name{Schema: "app", Table: "big"}].now.Rows = 500
					_, err := m.judge(b.Context(), statements)
					must(b, err)
				}
			})
		}
	}
}
