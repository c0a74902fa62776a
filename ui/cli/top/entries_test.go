package top

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/slowlog"
	"github.com/galeratop/galeratop/model/sqltext"
)

// variedLog has about 400 statements, with lists and rows of many lengths.
func variedLog(size int) []byte {
	var log bytes.Buffer
	rng := rand.New(rand.NewPCG(1, 2))
	for second := 0; log.Len() < size; second++ {
		table, value := fmt.Sprintf("shard_%d.table_%c", rng.IntN(4), 'a'+rng.IntN(26)), rng.IntN(1e6)
		statements := []string{
			fmt.Sprintf("SELECT id, name FROM %s WHERE id IN (%s7)", table, strings.Repeat("123, ", rng.IntN(30))),
			fmt.Sprintf("/* request %d */ SELECT COUNT(*)\nFROM %s a JOIN b USING (id)\nGROUP BY a.k", value, table),
			fmt.Sprintf(`UPDATE %s SET note = 'it\'s %d' WHERE id = %[2]d`, table, value),
			fmt.Sprintf("INSERT INTO %s VALUES %s(%d, 'z')", table, strings.Repeat("(1, 'a'), ", rng.IntN(5)), value),
		}
		fmt.Fprintf(&log, "# User@Host: app[app] @  [10.0.0.1]\n# Thread_id: 13  Schema: shop  QC_hit: No\n"+
			"# Query_time: %f  Lock_time: 0.000059  Rows_sent: 1  Rows_examined: %d\nSET timestamp=%d;\n%s;\n",
			rng.ExpFloat64(), value, 1773284400+second, statements[rng.IntN(len(statements))])
	}
	return log.Bytes()
}

func shapeNamed(n int) *slowlog.Entry {
	text := fmt.Sprintf("SELECT %s c%d FROM shop_7.orders WHERE id = 1", strings.Repeat("t0.attribute, ", 20), n)
	return &slowlog.Entry{Text: text, Took: time.Millisecond}
}

func TestAStatementThatWasEvictedComesBackWithItsText(t *testing.T) {
	var l Entries
	texts := []string{"SELECT a FROM t1", "SELECT b FROM t1", "SELECT c FROM t1 WHERE d IN (1)"}
	for _, text := range texts {
		l.Add("db1", &slowlog.Entry{Text: text})
	}
	for n := 0; l.others.calls == 0; n++ {
		l.Add("db1", shapeNamed(n))
	}
	long := strings.Replace(texts[2], "(1)", "("+strings.Repeat("1, ", exampleLimit)+"1)", 1)
	for i, text := range []string{texts[0], texts[1], "SELECT b FROM t2", texts[2], long} {
		l.Add("db1", &slowlog.Entry{Text: text, Took: time.Duration(i+1) * time.Hour})
	}
	var forms sqltext.Forms
	got := l.Ranking().Statements
	for i, want := range []string{forms.Of(texts[2]), forms.Of("SELECT b FROM tN"), forms.Of(texts[0])} {
		if !strings.EqualFold(got[i].Text, want) || !got[i].AtLeast {
			t.Errorf("no. %d is %.80q, partial: %t; want %q, partial", i+1, got[i].Text, got[i].AtLeast, want)
		}
	}
}

func BenchmarkShapes(b *testing.B) {
	for _, shapes := range []int{2000, 20_000} {
		entries := make([]*slowlog.Entry, shapes)
		for n := range entries {
			entries[n] = shapeNamed(n)
		}
		b.Run(strconv.Itoa(shapes), func(b *testing.B) {
			for b.Loop() {
				var l Entries
				for i := range 10 * shapes {
					l.Add("db1", entries[i%shapes])
				}
				l.Ranking()
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*shapes), "µs/shape")
		})
	}
}

func BenchmarkSlowLog(b *testing.B) {
	log := variedLog(5 << 20)
	b.SetBytes(int64(len(log)))
	b.ReportAllocs()
	for b.Loop() {
		var l Entries
		add := func(e *slowlog.Entry) { l.Add("db1", e) }
		if err := slowlog.Read(bytes.NewReader(log), time.UTC, "", add); err != nil {
			b.Fatal(err)
		}
		l.Ranking()
	}
}

func TestAnEarlyHeavyStatementOutlastsAFlatTailAndComesBeforeTheOthers(t *testing.T) {
	var l Entries
	l.Add("db1", &slowlog.Entry{Text: "SELECT heavy FROM t", Took: 3 * time.Millisecond})
	const shapes = 30_000
	for n := range shapes {
		l.Add("db1", shapeNamed(n))
	}
	r := l.Ranking()
	if r.Distinct != len(l.tallies) || !r.AtLeast {
		t.Errorf("%d statements are kept, and %d are counted", len(l.tallies), r.Distinct)
	}
	r.Limit(1)
	if got := r.Statements; len(got) != 2 || got[0].Text != "select heavy from t" || !isOthers(got[1]) {
		t.Errorf("the first of %d is %q", len(got), got[0].Text)
	}
}
