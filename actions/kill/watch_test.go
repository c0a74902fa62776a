package kill

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// snapshotFeed builds the snapshots for a watch.
type snapshotFeed struct {
	tick uint64
	at   time.Time
	rows []model.Process
	link model.Link
}

func newSnapshotFeed() *snapshotFeed {
	return &snapshotFeed{at: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), link: model.LinkUp}
}

// begin starts a statement.
func (w *snapshotFeed) begin(id uint64, user string, runs time.Duration) {
	w.rows = append(w.rows, model.Process{
		ID: id, QueryID: model.N(int64(id) * 10), User: user, Host: "10.1.2.3:4000", Command: "Query", Time: runs,
		State: "Sending data", Query: fmt.Sprintf("SELECT %d", id),
	})
}

// after advances the time and returns a snapshot.
func (w *snapshotFeed) after(d time.Duration) *model.Snapshot {
	w.tick++
	w.at = w.at.Add(d)
	for i := range w.rows {
		w.rows[i].Time += d
	}
	n := &model.Node{ID: "db1", Name: "db1", Link: w.link, Sample: &model.Sample{At: w.at}}
	n.Sample.Processes.Rows = slices.Clone(w.rows)
	return &model.Snapshot{Tick: w.tick, At: w.at, Interval: time.Second, Cluster: "shop-prod", Nodes: []*model.Node{n}}
}

// feed passes n snapshots, a second apart, to the watch and returns the threads it reports.
func (w *snapshotFeed) feed(watch *Watch, n int) (named []uint64) {
	for range n {
		for _, t := range watch.Observe(w.after(time.Second)) {
			named = append(named, t.ID)
		}
	}
	return named
}

func watchOf(t *testing.T, text string) *Watch {
	t.Helper()
	r, err := ParseRule(text)
	if err != nil {
		t.Fatal(err)
	}
	return NewWatch(r)
}

func TestARuleReportsEachLongStatementOnce(t *testing.T) {
	w, watch := newSnapshotFeed(), watchOf(t, "kill query after 10 s where user:report")
	w.begin(1, "report", 0)
	w.begin(2, "shop", time.Hour)
	if got := w.feed(watch, 10); len(got) > 0 {
		t.Errorf("named %v too early", got)
	}
	if got := w.feed(watch, 1); !slices.Equal(got, []uint64{1}) {
		t.Errorf("named %v", got)
	}
	if got := w.feed(watch, 100); len(got) > 0 {
		t.Errorf("named %v again", got)
	}
	w.rows[0].QueryID, w.rows[0].Time = model.N(77), 0
	if got := w.feed(watch, 15); !slices.Equal(got, []uint64{1}) {
		t.Errorf("named %v when the thread ran another statement", got)
	}
	if watch.Total != 2 || len(watch.Hits) != 2 {
		t.Errorf("counted %d", watch.Total)
	}
}

func TestOneOddSampleMatchesNothing(t *testing.T) {
	w, watch := newSnapshotFeed(), watchOf(t, "kill query after 10 s where user:report")
	w.begin(1, "report", 0)
	w.feed(watch, 3)
	w.rows[0].Time = time.Hour
	got := w.feed(watch, 1)
	w.rows[0].Time = 0
	if got = append(got, w.feed(watch, 3)...); len(got) > 0 {
		t.Errorf("named %v", got)
	}
}

func TestGapsAndUnreachableNodesMatchNothing(t *testing.T) {
	w, watch := newSnapshotFeed(), watchOf(t, "kill query after 10 s where user:report")
	w.begin(1, "report", time.Hour)
	w.feed(watch, 1)
	if got := watch.Observe(w.after(time.Minute)); len(got) > 0 {
		t.Errorf("named %v right after a silence", got[0].ID)
	}
	w.link = model.LinkStale
	if got := w.feed(watch, 5); len(got) > 0 {
		t.Errorf("named %v on a node that does not answer", got)
	}
	w.link = model.LinkUp
	if got := w.feed(watch, 2); !slices.Equal(got, []uint64{1}) {
		t.Errorf("named %v", got)
	}
}

func TestServersOwnThreadsAndSleepersAreNoQueries(t *testing.T) {
	w := newSnapshotFeed()
	w.begin(1, model.SystemUser, time.Hour)
	w.begin(2, "report", time.Hour)
	w.rows[1].Command, w.rows[1].Query = "Sleep", ""
	if got := w.feed(watchOf(t, "kill query after 1 s where time>0"), 5); len(got) > 0 {
		t.Errorf("named %v", got)
	}
	if got := w.feed(watchOf(t, "kill connection after 1 s where time>0"), 5); !slices.Equal(got, []uint64{2}) {
		t.Errorf("of connections named %v", got)
	}
}

func TestAPreviewMustBeLongEnough(t *testing.T) {
	for rule, looks := range map[string]int{
		"kill query after 1 s where user:x":  minPreview,
		"kill query after 60 s where user:x": 61,
		"kill query after 24 h where user:x": maxPreview,
	} {
		w, watch, n := newSnapshotFeed(), watchOf(t, rule), 0
		for watch.PreviewPending() != "" {
			if p := PlanWatch(w.after(0), actions.Session{}, watch); !actiontest.RefusedFor(p, "preview-too-short") {
				t.Fatalf("%s: may be armed after %d looks", rule, n)
			}
			w.feed(watch, 1)
			n++
		}
		if n != looks {
			t.Errorf("%s: may be armed after %d looks, not %d", rule, n, looks)
		}
		if p := PlanWatch(w.after(0), actions.Session{}, watch); p.Refusal() != "" {
			t.Errorf("%s: %s", rule, p.Refusal())
		}
	}
}

func TestArmingIsTypedAndInProductionWithTheClustersName(t *testing.T) {
	s, watch := newSnapshotFeed().after(0), watchOf(t, ExampleRule)
	if p := PlanWatch(s, actions.Session{}, watch); p.Level != actions.LevelNode || p.Word != "arm" {
		t.Errorf("level %d, word %q", p.Level, p.Word)
	}
	if p := PlanWatch(s, actions.Session{Production: true, Cluster: "ours"}, watch); p.Word != "ours" || p.Cluster != "ours" {
		t.Errorf("with a configured name: word %q, logged for %q", p.Word, p.Cluster)
	}
	if p := PlanWatch(s, actions.Session{Production: true}, watch); p.Level != actions.LevelCluster || p.Word != "shop-prod" {
		t.Errorf("in production level %d, word %q", p.Level, p.Word)
	}
	if p := PlanWatch(s, actions.Session{ReadOnly: true}, watch); !actiontest.RefusedFor(p, "read-only") {
		t.Errorf("read-only says %q", actiontest.RefusalText(p))
	}
}

func TestAnArmedRuleNamesAtMostItsLimitAndThenDisarmsItself(t *testing.T) {
	w, watch := newSnapshotFeed(), watchOf(t, "kill query after 10 s where user:report")
	w.begin(1, "report", time.Hour)
	w.feed(watch, 20)
	watch.Arm()
	if got := w.feed(watch, 1); !slices.Equal(got, []uint64{1}) {
		t.Fatalf("armed, it named %v of what the preview had named", got)
	}
	for id := uint64(2); id <= MaxPerMinute+5; id++ {
		w.begin(id, "report", time.Hour)
	}
	if got := w.feed(watch, 5); len(got) != MaxPerMinute-1 {
		t.Errorf("named %v", got)
	}
	if watch.Armed || !strings.Contains(watch.DisarmReason, "more than 10 kills within a minute") {
		t.Errorf("armed %v, says %q", watch.Armed, watch.DisarmReason)
	}
}

func TestTheLimitCountsAMinuteOnly(t *testing.T) {
	w, watch := newSnapshotFeed(), watchOf(t, "kill query after 1 s where user:report")
	w.feed(watch, 10)
	watch.Arm()
	var named []uint64
	for id := range uint64(40) {
		w.begin(id+1, "report", 0)
		named = append(named, w.feed(watch, 7)...)
		w.rows = nil
	}
	if !watch.Armed || len(named) != 40 {
		t.Errorf("armed %v after %d kills, one in 7 s: %s", watch.Armed, len(named), watch.DisarmReason)
	}
}

func TestAWatchKeepsNoSampleAlive(t *testing.T) {
	node := &model.Node{ID: "db1:3306", Name: "db1", Sample: &model.Sample{}}
	thread := threads.Thread{Node: node, Process: &model.Process{ID: 7}, Trx: &model.Transaction{}}
	if bare := thread.Bare(); bare.Node.Sample != nil || bare.Trx != nil || bare.Key() != thread.Key() {
		t.Errorf("%+v", bare)
	}
}

func TestTheMemoryOfAWatchIsBounded(t *testing.T) {
	w, watch := newSnapshotFeed(), watchOf(t, "kill query after 1 s where user:report")
	watch.Arm()
	for id := range uint64(3 * maxHits) {
		w.rows = nil
		w.begin(id+1, "report", time.Hour)
		w.feed(watch, 7)
	}
	if watch.Total != 3*maxHits || len(watch.Hits) != maxHits || len(watch.reported) != 1 || len(watch.last) != 1 || len(watch.recentKills) > MaxPerMinute {
		t.Errorf("after %d kills: %d hits, %d and %d threads, %d times", watch.Total, len(watch.Hits), len(watch.reported), len(watch.last), len(watch.recentKills))
	}
	if slices.ContainsFunc(watch.Hits, func(h Hit) bool { return h.Thread.Node.Sample != nil }) {
		t.Error("a hit keeps its sample alive")
	}
}

func TestARuleSparesWhatRunsInsideACall(t *testing.T) {
	w := newSnapshotFeed()
	w.begin(1, "report", time.Hour)
	w.begin(2, "report", time.Hour)
	w.rows[0].Query = "SELECT 1 FROM t WHERE a =  NAME_CONST('a',1)"
	for _, kind := range []string{"query", "connection"} {
		if got := w.feed(watchOf(t, "kill "+kind+" after 1 s where time>0"), 5); !slices.Equal(got, []uint64{2}) {
			t.Errorf("a rule for each %s named %v, want only the plain statement", kind, got)
		}
	}
}
