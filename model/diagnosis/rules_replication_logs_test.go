package diagnosis

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
)

// keeping is a source that has binary logs from one number on, and keeps them for a day.
func keeping(oldest, purged string, variables ...string) *model.Node {
	n := modeltest.With(plain("db1"), append([]string{"binlog_expire_logs_seconds", "86400"}, variables...)...)
	n.Sample.Slow.BinaryLogs = &model.BinaryLogs{Oldest: "bin." + oldest, Newest: "bin.000020", Purged: purged}
	return n
}

// cutOff returns a stopped link with the given lag that must resume in bin.000007 after 0-1-70.
func cutOff(late model.Num, by model.LagMeasure, gtid bool) model.Source {
	l := from("db1")
	l.Receives, l.Applies, l.Behind, l.Late, l.LateBy = model.Off, model.Off, model.Num{}, late, by
	l.Received, l.Executed = model.LogPosition{File: "bin.000007", Pos: 4}, model.LogPosition{File: "bin.000007", Pos: 4}
	l.GTID, l.GotGTID, l.DoneGTID = gtid, "0-1-70", "0-1-70"
	return l
}

func TestAReplicasOwnWriteHidesNoPurgedWriteOfTheSameNumber(t *testing.T) {
	for purged, want := range map[string]bool{"0-1-71": true, "0-1-70": false, "0-1-70,0-2-71": false} {
		replica := plain("db2", cutOff(model.Num{}, "", true))
		replica.Sample.Slow.Replication.Position = "0-2-71"
		replica.Sample.Slow.Replication.Sources[0].DoneGTID = "0-2-71"
		s := diagnoseLinks(3, keeping("000009", purged), replica)
		if found := findingOf(s, "logs-purged") != nil; found != want {
			t.Errorf("with %s purged: %s", purged, ids(s))
		}
	}
}

func TestALinkThatWillNotFindItsBinaryLogsIsNamedInTime(t *testing.T) {
	receiving := cutOff(model.N(80000), model.ByHeartbeat, true)
	receiving.Receives = model.On
	refused := cutOff(model.Num{}, "", true)
	refused.Receives, refused.Applies, refused.IOError = model.Unknown, model.On, model.ReplicationError{Code: 1236, Text: "Could not find GTID state requested by slave"}
	unreachable := cutOff(model.N(72000), model.ByHeartbeat, true)
	unreachable.Receives, unreachable.Applies, unreachable.IOError = model.Unknown, model.On, model.ReplicationError{Code: 2003, Text: "Can't connect"}
	hours := model.N(72000)
	for name, c := range map[string]struct {
		source *model.Node
		link   model.Source
		want   string // the rule, then facts in its title
	}{
		"GTIDs that are purged":                {keeping("000009", "0-1-90"), cutOff(model.Num{}, "", true), "logs-purged db2"},
		"a file that is purged":                {keeping("000009", "0-1-90"), cutOff(model.Num{}, "", false), "logs-purged db2"},
		"a file that is purged, but no GTID":   {keeping("000009", "0-1-70"), cutOff(model.Num{}, "", true), "link-stopped db2"},
		"purged, as the source has said":       {keeping("000009", "0-1-90"), refused, "link-broken db2 db1"},
		"purged, but received":                 {keeping("000009", "0-1-90"), receiving, "link-stopped db2"},
		"stopped for 20 of 24 hours":           {keeping("000003", "0-1-30"), cutOff(hours, model.ByHeartbeat, true), "logs-expire 4"},
		"out of reach for 20 of 24 hours":      {keeping("000003", "0-1-30"), unreachable, "logs-expire 4"},
		"stopped for longer than logs live":    {keeping("000003", "0-1-30"), cutOff(model.N(90000), model.ByHeartbeat, true), "logs-expire db1 db2"},
		"stopped for a minute":                 {keeping("000007", "0-1-60"), cutOff(model.N(60), model.ByHeartbeat, true), "link-stopped db2"},
		"stopped, and nobody knows since when": {keeping("000007", "0-1-60"), cutOff(model.N(60), model.ByPosition, true), "logs-expire db1"},
		"logs that are kept for good":          {keeping("000003", "0-1-30", "binlog_expire_logs_seconds", "0"), cutOff(hours, model.ByHeartbeat, true), "link-stopped db2"},
		"logs that are kept without replicas":  {keeping("000003", "0-1-30", "slave_connections_needed_for_purge", "1"), cutOff(hours, model.ByHeartbeat, true), "link-stopped db2"},
		"logs that one replica is enough for": {
			dumping(keeping("000003", "0-1-30", "slave_connections_needed_for_purge", "1")), cutOff(hours, model.ByHeartbeat, true), "logs-expire 4",
		},
	} {
		s := diagnoseLinks(3, c.source, plain("db2", c.link))
		rule, facts, _ := strings.Cut(c.want, " ")
		found := false
		for i := range s.Findings {
			f := &s.Findings[i]
			if f.Rule == rule {
				found = true
				checkTitle(t, name, f, facts)
			}
			if f.Rule != rule && (strings.HasPrefix(f.Rule, "logs-") || rule == "logs-purged") {
				t.Errorf("%s: also %s: %s", name, f.Rule, f.Title)
			}
		}
		if !found {
			t.Errorf("%s: %s %+v", name, ids(s), s.Headline)
		}
	}
}

func TestALagThatTheServerDoesNotSeeIsReportedWithItsProof(t *testing.T) {
	l := from("db1")
	l.Late, l.LateBy = model.N(700), model.ByPosition
	s := diagnoseLinks(8, plain("db1"), plain("db2", l))
	if ids(s) != "warning replica-lags" {
		t.Fatalf("%s: %s", ids(s), s.Headline.Text)
	}
	checkTitle(t, "by position", &s.Findings[0], "db2 11m40s db1")
}

func TestAReplicaThatAppliesMoreThanItReceivesCatchesUpThoughItsLagGrows(t *testing.T) {
	d := newDiagnosis(replication.Rules)
	var s *model.Snapshot
	for i := range int64(12) {
		l := from("db1")
		l.Behind, l.GotGTID, l.DoneGTID = model.N(100+i), "0-1-1000", "0-1-"+strconv.FormatInt(400+10*i, 10)
		n := plain("db2", l)
		at := modeltest.Noon.Add(time.Duration(i) * time.Second)
		n.Sample.Slow.Replication.At = at
		s = &model.Snapshot{At: at, Nodes: []*model.Node{plain("db1"), n}}
		d.Next(s)
	}
	checkTitle(t, "backlog shrinks", &s.Findings[0], "db2 1m51s db1 49s")
}
