package top

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/slowlog"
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
