package draw

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

const longStatement = "SELECT o.customer_id, SUM(o.total) /* cart 4711 */ FROM orders o LEFT JOIN customers c ON c.id = o.customer_id\n" +
	"WHERE o.created_at > '2026-01-01' AND o.total BETWEEN 100 AND 500 AND c.id IN (SELECT customer_id FROM blocked WHERE reason = 'fraud')\n" +
	"GROUP BY o.customer_id ORDER BY 2 DESC LIMIT 20"

func TestStatementsAreLaidOutByTheirClauses(t *testing.T) {
	var got []string
	for _, l := range layoutSQL(longStatement) {
		parts := []string{strings.Repeat(" ", l.indent)}
		for _, span := range l.spans {
			parts = append(parts, span.text)
		}
		got = append(got, strings.Join(parts, ""))
	}
	want := `SELECT o.customer_id, SUM(o.total) /* cart 4711 */
FROM orders o
  LEFT JOIN customers c ON c.id = o.customer_id
WHERE o.created_at > '2026-01-01'
  AND o.total BETWEEN 100 AND 500
  AND c.id IN (
      SELECT customer_id
      FROM blocked
      WHERE reason = 'fraud'
  )
GROUP BY o.customer_id
ORDER BY 2 DESC
LIMIT 20`
	if strings.Join(got, "\n") != want {
		t.Errorf("laid out as\n%s", strings.Join(got, "\n"))
	}
}

// Layout may change only white space.
func FuzzLayoutLosesNothing(f *testing.F) {
	f.Add(longStatement)
	f.Add("insert into t values (1,'abc")
	f.Add("a \x00 b ) ) ( SELECT -- x")
	f.Fuzz(func(t *testing.T, text string) {
		text = model.PrintableLines(text, 0)
		var b strings.Builder
		for _, l := range layoutSQL(text) {
			for _, span := range l.spans {
				b.WriteString(span.text)
			}
		}
		squeeze := func(s string) string { return strings.Join(strings.Fields(s), "") }
		if squeeze(b.String()) != squeeze(text) {
			t.Errorf("%q is laid out as %q", text, b.String())
		}
	})
}
