package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
)

// seenOnlyByReplicas diagnoses db2, whose source is unreachable; received gives its position at each second.
func seenOnlyByReplicas(mute bool, received func(second int) int64) *model.Snapshot {
	d := newDiagnosis(replication.Rules)
	var s *model.Snapshot
	for i := range 8 {
		now := modeltest.Noon.Add(time.Duration(i) * time.Second)
		source, l := unreached("db1"), from("db1")
		source.Link, source.Failure = model.LinkDown, &model.Failure{Kind: model.FailTimeout, Mute: mute, Since: modeltest.Noon, Text: "db1:3306: no answer in time"}
		l.Received = model.LogPosition{File: "bin.000001", Pos: received(i)}
		replica := plain("db2", l)
		replica.Sample.Slow.Replication.At = now
		s = &model.Snapshot{At: now, Nodes: []*model.Node{source, replica}}
		d.Next(s)
	}
	return s
}

func TestASourceKnownOnlyFromItsReplicasIsReported(t *testing.T) {
	still, moves := func(int) int64 { return 500 }, func(second int) int64 { return int64(500 + 100*second) }
	for name, c := range map[string]struct {
		s     *model.Snapshot
		level model.Level
		says  string
	}{
		"it hangs": {
			seenOnlyByReplicas(true, still), model.LevelWarning, "db1 does not answer: 1 replica may get nothing new",
		},
		"it is out of reach":             {seenOnlyByReplicas(false, still), model.LevelOK, "no lag; db1 was not reached"},
		"it talks to its replicas alone": {seenOnlyByReplicas(true, moves), model.LevelOK, "no lag; db1 was not reached"},
	} {
		if c.s.Headline.Level != c.level || !strings.Contains(c.s.Headline.Text, c.says) {
			t.Errorf("%s: %+v", name, c.s.Headline)
		}
	}
}

func TestASourceThatRefusesTheAccountLives(t *testing.T) {
	source := unreached("db1")
	source.Failure = &model.Failure{Kind: model.FailAccess}
	if s := diagnoseLinks(4, source, plain("db2", from("db1"))); s.Headline.Text != "db1 feeds 1 replica, no lag" {
		t.Errorf("%+v", s.Headline)
	}
}

func TestASourceWhoseAddressMeansSomethingElseHereIsNamedAsNotReached(t *testing.T) {
	if s := diagnoseLinks(4, plain("db2", from("127.0.0.1"))); !strings.Contains(s.Headline.Text, "127.0.0.1 was not reached") {
		t.Errorf("%+v", s.Headline)
	}
}

func TestNoticesAreNotCountedAsProblems(t *testing.T) {
	finding := func(level model.Level) model.Finding {
		return model.Finding{Level: level, Title: "a", Kind: model.KindFault}
	}
	warning, notice := finding(model.LevelWarning), finding(model.LevelNotice)
	for want, all := range map[string][]model.Finding{
		"a":              {warning},
		"a (+1 more)":    {warning, warning, notice, notice},
		"a (+2 notices)": {warning, notice, notice},
		"a (+1 notice)":  {notice, notice},
	} {
		if h := Verdict(&model.Snapshot{Findings: all}); h.Text != want {
			t.Errorf("%q, not %q", h.Text, want)
		}
	}
}
