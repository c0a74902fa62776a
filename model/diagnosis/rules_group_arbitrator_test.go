package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/galera"
)

// arbitratedGroup simulates a group whose arbitrators come and go.
type arbitratedGroup struct {
	d       *Diagnosis
	now     time.Time
	servers []string
	garbs   int
	seqno   int64
	conf    int64
}

func newArbitratedGroup(garbs int, servers ...string) *arbitratedGroup {
	return &arbitratedGroup{d: newDiagnosis(membership.Rules), now: modeltest.Noon, servers: servers, garbs: garbs, seqno: 100, conf: 7}
}

// advance simulates some seconds with the given write-sets per second.
func (q *arbitratedGroup) advance(seconds int, writes int64) *model.Snapshot {
	var s *model.Snapshot
	for range seconds {
		q.now = q.now.Add(time.Second)
		q.seqno += writes
		s = q.diagnose(func(name string) *model.Node {
			n := modeltest.AtPosition(modeltest.Answering(name, model.Primary, model.StateSynced, slices.Concat(q.servers, make([]string, q.garbs))...), "u1", q.seqno)
			n.Sample.Status.ConfID, n.Sample.At = model.N(q.conf), q.now
			return n
		})
	}
	return s
}

func (q *arbitratedGroup) diagnose(sample func(string) *model.Node) *model.Snapshot {
	s := &model.Snapshot{At: q.now}
	for _, name := range q.servers {
		s.Nodes = append(s.Nodes, sample(name))
	}
	modeltest.MarkListed(s)
	galera.Complete(s)
	q.d.Next(s)
	return s
}

// view changes the number of arbitrators; a view takes a seqno of its own.
func (q *arbitratedGroup) view(garbs int) {
	q.garbs = garbs
	q.conf++
	q.seqno++
}

func TestAnArbitratorThatGoesIsMissedUntilItReturns(t *testing.T) {
	even, odd := []string{"db1", "db2", "db3", "db4"}, []string{"db1", "db2", "db3"}
	for name, tt := range map[string]struct {
		servers           []string
		before, after     int
		writes            int64 // a second
		still             int   // seconds without commits before the view changes
		late              int64 // committed in the last second before it
		level             model.Level
		facts, proof, not string
	}{
		"lost under load, an even rest":                        {even, 1, 0, 50, 6, 0, model.LevelWarning, "", "commits stalled", ""},
		"lost under load, and what was under way is delivered": {even, 1, 0, 50, 5, 2, model.LevelWarning, "", "commits stalled", ""},
		"lost under load, an odd rest":                         {odd, 1, 0, 50, 6, 0, model.LevelNotice, "3", "commits stalled", ""},
		"stopped under load":                                   {even, 1, 0, 50, 1, 50, model.LevelNotice, "", "wsrep_incoming_addresses", "commits stalled"},
		"gone while nothing is written":                        {even, 1, 0, 0, 6, 0, model.LevelNotice, "", "wsrep_cluster_size", "commits stalled"},
		"one of two":                                           {even, 2, 1, 50, 6, 0, model.LevelNotice, "1 2 5", "commits stalled", ""},
		"two of two":                                           {even, 2, 0, 50, 6, 0, model.LevelWarning, "2", "commits stalled", ""},
	} {
		t.Run(name, func(t *testing.T) {
			q := newArbitratedGroup(tt.before, tt.servers...)
			if s := q.advance(10, tt.writes); findingOf(s, "arbitrator-gone") != nil {
				t.Fatalf("said while it is there: %s", ids(s))
			}
			q.advance(tt.still, 0)
			if tt.late > 0 {
				q.advance(1, tt.late)
			}
			q.view(tt.after)
			f := findingOf(q.advance(5, tt.writes), "arbitrator-gone")
			if f == nil || f.Level != tt.level {
				t.Fatalf("said %+v", f)
			}
			checkTitle(t, name, f, tt.facts)
			proves := func(variable string) bool {
				return slices.ContainsFunc(f.Evidence, func(e model.Evidence) bool { return e.Variable == variable })
			}
			if !proves(tt.proof) || proves(tt.not) {
				t.Errorf("proved by %v", f.Evidence)
			}
			q.view(tt.before)
			if s := q.advance(3, tt.writes); findingOf(s, "arbitrator-gone") != nil {
				t.Errorf("said though it is back: %s", ids(s))
			}
		})
	}
}

// A joiner without an address briefly looks like an arbitrator.
func TestABriefMemberIsNotTakenForALostArbitrator(t *testing.T) {
	q := newArbitratedGroup(0, "db1", "db2", "db3")
	q.advance(10, 50)
	q.view(1)
	q.advance(2, 50)
	q.view(0)
	if s := q.advance(10, 50); findingOf(s, "arbitrator-gone") != nil {
		t.Errorf("said %s", ids(s))
	}
}

// Counting members cannot distinguish a joiner from an arbitrator.
func TestAnArbitratorIsNotMissedBesideAJoiner(t *testing.T) {
	q := newArbitratedGroup(1, "db1", "db2", "db3")
	q.advance(10, 50)
	for range 10 {
		q.now = q.now.Add(time.Second)
		s := q.diagnose(func(name string) *model.Node {
			n := modeltest.Synced(name, "db1", "db2", "db3", "")
			if name == "db3" {
				n = joinerOf(name, "db1", "db2", "db3", "")
			}
			n.Sample.At = q.now
			return n
		})
		if findingOf(s, "arbitrator-gone") != nil {
			t.Fatalf("said %s", ids(s))
		}
	}
}

func TestNobodyAnswersWarnsOfAnArbitratorThatWasLastSeen(t *testing.T) {
	down := func(name string) *model.Node { return failing(name, model.LinkDown, model.FailRefused, 0) }
	for garbs, name := range []string{"no arbitrator", "one arbitrator"} {
		q := newArbitratedGroup(garbs, "db1", "db2")
		q.advance(10, 0)
		var s *model.Snapshot
		for range 3 {
			q.now = q.now.Add(time.Second)
			s = q.diagnose(down)
		}
		f := findingOf(s, "nobody-answers")
		if f == nil || s.Headline.Text != f.Title {
			t.Fatalf("said %+v", f)
		}
		checkTitle(t, name, f, "db1 db2")
		told := slices.IndexFunc(f.Do, func(step string) bool { return strings.Contains(step, "Stop garbd") })
		boot := slices.IndexFunc(f.Do, func(step string) bool { return strings.Contains(step, "galeratop recover") })
		if (told >= 0) != (garbs > 0) || told > boot {
			t.Errorf("with %d arbitrators: %q", garbs, f.Do)
		}
	}
}
