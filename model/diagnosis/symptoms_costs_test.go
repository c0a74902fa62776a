package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// reading gives db2 and db1 their reads of each second.
func reading(own, peer model.Reads) change {
	return together(counting(1, nil), func(_ int, a, b, _ *model.Node) {
		a.Sample.Counts.Reads, b.Sample.Counts.Reads = peer, own
	})
}

func onPeer(do change) change {
	return func(second int, a, b, c *model.Node) { do(second, b, a, c) }
}

// digested gives db2 a statement with 20 calls a second. Its examined rows are not counted, as for some joins.
func digested(text string, rowsEach int64) change {
	return func(second int, _, b, _ *model.Node) {
		calls := int64(20 * (second + 1))
		b.Sample.Server.PerfSchema = model.On
		b.Sample.Slow.Digests = &model.Digests{Reading: model.Reading{At: b.Sample.At}, Rows: []model.Digest{{
			ID: "1", Text: text, Age: time.Hour, Calls: calls,
			Total: time.Duration(calls*rowsEach) * time.Microsecond,
		}}}
	}
}

func TestANodeWhoseSelectsCostMoreIsAWarningOnlyForTheSameWork(t *testing.T) {
	const join = "SELECT max(p) FROM sales"
	scans, lookups := model.Reads{Selects: 20, Rows: 3_000_000}, model.Reads{Selects: 30, Rows: 4500}
	uneven, busy := reading(scans, lookups), clientsIn(1, "Sending data", 0)
	slow := together(uneven, digested(join, 150_000))
	const none, notice, warning = model.LevelOK, model.LevelNotice, model.LevelWarning
	for _, c := range []struct {
		name  string
		level model.Level
		do    change
	}{
		{"seen on one", notice, together(uneven, busy)},
		{"seen on both", warning, together(uneven, busy, onPeer(busy))},
		{"digests", warning, together(slow, onPeer(digested(join, 150)))},
		{"pages", notice, reading(model.Reads{Selects: 30, Rows: 4500, Pages: 3000}, lookups)},
		{"temporary tables", notice, reading(model.Reads{Selects: 30, Rows: 4500, DiskTemporaries: 60}, lookups)},
		{"reports", none, together(slow, onPeer(digested("SELECT a FROM b", 150)))},
		{"only more often", none, together(slow, onPeer(digested(join, 150_000)))},
		{"a batch of writes", none, together(uneven, digested("UPDATE sales SET p = 1", 150_000))},
		{"idle peers", none, reading(scans, model.Reads{Selects: 3, Rows: 30})},
		{"health checks", none, reading(scans, model.Reads{Selects: 30})},
		{"all alike", none, reading(scans, scans)},
		{"small", none, reading(model.Reads{Selects: 20, Rows: 40_000}, lookups)},
	} {
		s := diagnosed(Rules(), 12, c.do)
		f := findingOf(s, "costly-reads")
		if f == nil && c.level == none && !s.Pending {
			continue
		}
		if f == nil || f.Level != c.level || f.Nodes[0] != s.Nodes[1].ID {
			t.Errorf("%s: %s", c.name, ids(s))
			continue
		}
		checkTitle(t, c.name, f, "db2 db1")
		checkTexts(t, f)
	}
}
