package collector

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/member"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
)

// blackout is db1 and db2 after a loss of power, and db3, whose host cannot be read. Times are minutes after noon.
type blackout struct{ *assembler }

func minute(n int) time.Time { return time.Date(2026, 3, 1, 12, n, 0, 0, time.UTC) }

// viewText logs a view with the first members, in their given run.
func viewText(at, own, size, run int) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s 2 [Note] WSREP: ======================\nView:\n", minute(at).Format(time.DateTime))
	fmt.Fprintf(&text, "  id: 11111111-1111-1111-1111-111111111111:%d\n  status: primary\n", 10+at)
	fmt.Fprintf(&text, "  own_index: %d\n  members(%d):\n", own, size)
	for i := range size {
		fmt.Fprintf(&text, "\t%d: 000000%d%[1]d-1111-1111-1111-111111111111, db%[3]d\n", i, run, i+1)
	}
	return text.String() + "======================\n"
}

func newBlackout(t *testing.T) blackout {
	t.Helper()
	b := blackout{idleAssembler(t, "10.0.0.1:3306", "10.0.0.2:3306", "10.0.0.3:3306")}
	for i, n := range b.nodes {
		n.name, n.member = fmt.Sprint("db", i+1), minute(1)
		n.recordFailure(&model.Failure{Kind: model.FailRefused})
		b.logs.nodes[n.id] = &logState{took: time.Second}
	}
	b.list(0, "10.0.0.2")
	b.list(1, "10.0.0.1")
	b.log(func(own int) string { return viewText(1, own, 3, 0) + viewText(5, own, 2, 0) })
	return b
}

func (b blackout) list(i int, hosts ...string) {
	told := &member.Identity{}
	for _, ip := range hosts {
		told.Peers = append(told.Peers, member.Member{Peer: model.Peer{Host: "alias", Port: 4567}, Names: []string{ip}})
	}
	b.nodes[i].identity.told = told
}

func (b blackout) state(i int) *logState { return b.logs.nodes[b.nodes[i].id] }

func (b blackout) log(text func(own int) string) {
	for i := range 2 {
		b.state(i).log, b.state(i).host = splitbrain.ParseLog(text(i), time.UTC), &errorlog.Host{Gone: true}
	}
}

// note also has db3 listed, so that only the note can retire it.
func (b blackout) note() {
	b.list(1, "10.0.0.1", "10.0.0.3")
	retired := &hostnotes.Retired{Name: "db3", Addresses: []string{"10.0.0.3:3306"}}
	b.state(0).log.Notes = hostnotes.Parse(hostnotes.Note{At: minute(6), Retired: retired}.Line())
}

func (b blackout) shown() int {
	s := b.gatherSamples(minute(30))
	s.Looking = false
	b.fillRetired(s)
	return len(b.gatherSamples(minute(30)).Nodes)
}

func TestWhoIsRetired(t *testing.T) {
	for name, c := range map[string]struct {
		stage   func(blackout)
		retired bool
	}{
		"by hand":             {func(blackout) {}, true},
		"listed by one host":  {func(b blackout) { b.list(1, "10.0.0.1", "10.0.0.3") }, false},
		"an unknown entry":    {func(b blackout) { b.list(1, "10.0.0.1", "10.9.9.9") }, false},
		"a list is unread":    {func(b blackout) { b.nodes[1].identity.told = nil }, false},
		"a log is unread":     {func(b blackout) { b.state(1).log = nil }, false},
		"its host is untried": {func(b blackout) { b.state(2).took = 0 }, false},
		"no orderly stop":     {func(b blackout) { b.state(2).host = &errorlog.Host{Gone: true} }, false},
		"seen after the view": {func(b blackout) { b.nodes[2].member = minute(9) }, false},
		"in the last view":    {func(b blackout) { b.log(func(own int) string { return viewText(1, own, 3, 0) }) }, false},
		"the others restarted without it": {func(b blackout) {
			b.log(func(own int) string { return viewText(1, own, 3, 0) + viewText(5, own, 2, 1) })
		}, false},
		"noted":                {blackout.note, true},
		"noted, but running":   {func(b blackout) { b.note(); b.state(2).host = &errorlog.Host{Running: true} }, false},
		"noted, but in nodes":  {func(b blackout) { b.note(); b.nodes[2].expected = true }, false},
		"noted, with own rows": {func(b blackout) { b.note(); b.state(2).log = &splitbrain.Log{Unreplicated: true} }, false},
		"noted, and joined since": {func(b blackout) {
			b.log(func(own int) string { return viewText(8, own, 3, 0) + viewText(9, own, 2, 0) })
			b.note()
		}, false},
	} {
		b := newBlackout(t)
		c.stage(b)
		if shown := b.shown(); (shown == 2) != c.retired || shown < 2 {
			t.Errorf("%s: %d of 3 nodes are shown, want db3 retired: %t", name, shown, c.retired)
		}
	}
}

func TestARetiredNodeIsBackWhenItJoins(t *testing.T) {
	b := newBlackout(t)
	b.note()
	before := b.shown()
	b.nodes[2].member = minute(31)
	if after := b.shown(); before != 2 || after != 3 {
		t.Errorf("%d nodes are shown, and then %d; want 2 and 3", before, after)
	}
}
