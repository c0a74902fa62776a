package longterm_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/longterm"
	"github.com/galeratop/galeratop/model/topsql"
)

func second(n int) time.Time { return modeltest.Noon.Add(time.Duration(n) * time.Second) }

// minutesOf sums up healthy nodes. change may alter each snapshot.
func minutesOf(seconds int, change func(at int, s *model.Snapshot)) (all longterm.List) {
	z := longterm.NewSummarizer(false)
	for at := 1; at <= seconds; at++ {
		s := &model.Snapshot{Tick: uint64(at), At: second(at), Interval: time.Second, Nodes: modeltest.Healthy(0)}
		for _, n := range s.Nodes {
			n.Sample.At = s.At
		}
		change(at, s)
		if minute := z.Add(s); minute != nil {
			all = append(all, *minute)
		}
	}
	return all
}

// counted gives db1 counters that are read every 25 s. After the fifth minute, web sends 40 times the lookups, and the
// statement of cron fails. Neither is ever caught by a sample.
func counted(at int, s *model.Snapshot) {
	read := int64(at - at%25)
	late := max(read-300, 0)
	lookups, reading := 10*read+390*late, model.Reading{At: second(int(read))}
	digest := func(text string, calls, failed int64, each time.Duration) model.Digest {
		return model.Digest{
			ID:     text,
			Text:   text,
			Calls:  calls,
			Failed: failed,
			Total:  time.Duration(calls) * each,
			Age:    time.Hour,
		}
	}
	s.Nodes = s.Nodes[:1]
	sample := s.Nodes[0].Sample
	sample.Server.PerfSchema = model.On
	sample.Slow.Digests = &model.Digests{Reading: reading, Rows: []model.Digest{
		digest("SELECT * FROM report", 5*read, 0, time.Second),
		digest("SELECT * FROM items WHERE id = ?", lookups, 0, 20*time.Microsecond),
		digest("INSERT INTO mails VALUES (?)", read, late, time.Millisecond),
	}}
	sample.Slow.Accounts = &model.AccountCounts{Reading: reading, Of: map[string]model.AccountCount{
		"web": {Calls: 5*read + lookups}, "cron": {Calls: read, Failed: late},
	}}
}

func TestEachMinuteHasItsCallsWheneverTheDigestsWereRead(t *testing.T) {
	for _, minute := range minutesOf(300, counted)[1:] {
		if s := minute.Statements[0]; math.Abs(float64(s.Calls)-300) > 1 {
			t.Errorf("%v: %v calls of %s, want 300", minute.From, s.Calls, s.Text)
		}
	}
}

func TestMoreCallsAndErrorsAreNamedWithTheirAccounts(t *testing.T) {
	after := changes.Span{From: second(300), To: second(600)}
	r, err := changes.Between(t.Context(), minutesOf(601, counted), after.Previous(), after)
	if err != nil || len(r.Rows) != 2 {
		t.Fatalf("want two changes, got %+v, %v", r.Rows, err)
	}
	for i, want := range []changes.Row{
		{Change: topsql.Failing, Accounts: []string{"cron"}}, {Change: topsql.Busier, Accounts: []string{"web"}},
	} {
		if got := r.Rows[i]; got.Change != want.Change || !slices.Equal(got.Accounts, want.Accounts) ||
			!got.From.Equal(second(300)) {
			t.Errorf(
				"%s is %s by %v since %v, want %s by %v",
				got.Name,
				got.Change,
				got.Accounts,
				got.From,
				want.Change,
				want.Accounts,
			)
		}
	}
}

func TestOnlyAClientShowsWhereASchemaChangeWasSent(t *testing.T) {
	const alter = "ALTER TABLE t ADD c INT"
	for name, c := range map[string]struct {
		onDB2 func(at int, s *model.Sample)
		want  []string
	}{
		"only appliers are seen": {func(int, *model.Sample) {}, nil},
		"its thread is seen": {func(at int, s *model.Sample) {
			if at == 11 {
				s.Processes.Rows = []model.Process{{ID: 9, User: "dba", Command: "Query", Query: alter}}
			}
		}, []string{"db2"}},
		"its account counts it": {func(at int, s *model.Sample) {
			counts := map[string]model.AccountCount{"dba": {SchemaChanges: int64(min(at/25, 1))}}
			s.Slow.Accounts = &model.AccountCounts{Reading: model.Reading{At: second(at - at%25)}, Of: counts}
		}, []string{"db2"}},
	} {
		sum := longterm.Sum(minutesOf(61, func(at int, s *model.Snapshot) {
			if at == 10 {
				s.Nodes[0].Sample.Processes.Rows = []model.Process{{ID: 2, User: model.SystemUser, Command: "Sleep", Query: alter}}
			}
			c.onDB2(at, s.Nodes[1].Sample)
		}))
		if edits := longterm.Settled(sum.Edits); len(edits) != 1 || !slices.Equal(edits[0].Nodes, c.want) {
			t.Errorf("%s: %+v, want one change on %v", name, edits, c.want)
		}
	}
}

func TestAStopIsOneIncidentFromItsBeginning(t *testing.T) {
	sum := longterm.Sum(minutesOf(181, func(at int, s *model.Snapshot) {
		if at >= 55 && at <= 130 {
			s.Findings = []model.Finding{
				{Rule: "no-writes", Level: model.LevelCritical, Kind: model.KindFault, Since: second(50)},
			}
		}
	}))
	if len(sum.Incidents) != 1 || sum.Incidents[0].Lasted != 80*time.Second || sum.Stopped != 80 {
		t.Errorf("stopped for %v s in %+v, want one incident of 80 s", sum.Stopped, sum.Incidents)
	}
}

func TestClosedPortsAreAStopAndSilenceIsUnknown(t *testing.T) {
	for kind, want := range map[model.FailureKind][2]float32{model.FailRefused: {40, 0}, model.FailTimeout: {0, 40}} {
		sum := longterm.Sum(minutesOf(121, func(at int, s *model.Snapshot) {
			for _, n := range s.Nodes {
				if at > 50 && at <= 90 {
					n.Link, n.Failure = model.LinkDown, &model.Failure{Kind: kind}
				}
			}
		}))
		if got := [2]float32{sum.Stopped, sum.Unseen}; got != want {
			t.Errorf("%s: stopped and unseen for %v s, want %v", kind, got, want)
		}
	}
}

func TestTheCrashOfAnotherNodeIsAnotherIncident(t *testing.T) {
	sum := longterm.Sum(minutesOf(61, func(at int, s *model.Snapshot) {
		s.Findings = []model.Finding{{Rule: "down", Level: model.LevelWarning, Nodes: []string{s.Nodes[at/31].ID}}}
	}))
	if len(sum.Incidents) != 2 {
		t.Errorf("%+v, want one for each node", sum.Incidents)
	}
}

func TestSchemaChangesHalfAMinuteApartKeepTheirNodes(t *testing.T) {
	edits := longterm.Settled(longterm.Sum([]longterm.Interval{{Edits: []longterm.Edit{
		{Statement: "alter a", From: second(9), To: second(11)},
		{Nodes: []string{"db2"}, From: second(0), To: second(25)},
		{Statement: "alter b", From: second(39), To: second(41)},
		{Nodes: []string{"db3"}, From: second(26), To: second(51)},
	}}}).Edits)
	if len(edits) != 2 || !slices.Equal(slices.Concat(edits[0].Nodes, edits[1].Nodes), []string{"db3", "db2"}) {
		t.Errorf("%+v, want b on db3 and a on db2", edits)
	}
}
