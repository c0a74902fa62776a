package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/model"
)

func linkFinding(t *testing.T, rule string, nodes ...*model.Node) *model.Finding {
	t.Helper()
	s := diagnoseLinks(4, nodes...)
	i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == rule })
	if i < 0 {
		t.Fatalf("no %s: %s", rule, ids(s))
	}
	return &s.Findings[i]
}

func TestAdviceOnALinkHasTheStatementsOfItsRelease(t *testing.T) {
	for _, c := range []struct {
		flavour         model.Flavour
		release         model.Release
		link, want, not string
	}{
		{model.FlavourMariaDB, 101119, "o'clock", "START SLAVE 'o''clock'", "REPLICA"},
		{model.FlavourPlain, 50720, "", "START SLAVE", "REPLICA"},
		{model.FlavourPlain, 80021, "shop", "START SLAVE FOR CHANNEL 'shop'", "REPLICA"},
		{model.FlavourPlain, 80402, "", "START REPLICA", "SLAVE"},
	} {
		l := broken(1062, "Duplicate entry")
		l.Connection = c.link
		n := plain("db2", l)
		n.Sample.Server.Flavour, n.Sample.Server.Release = c.flavour, c.release
		do := strings.Join(linkFinding(t, "link-broken", plain("db1"), n).Do, " ")
		if !strings.Contains(do, c.want) || strings.Contains(do, c.not) {
			t.Errorf("%s: %s", c.release, do)
		}
	}
}

func TestAnApplierThatStoppedWithoutAnErrorIsNotStartedBelowMySQL(t *testing.T) {
	l := broken(0, "")
	l.GTID = false
	if f := linkFinding(t, "link-stopped", onMySQL("db1"), plain("db2", l)); len(f.Rivals) != 3 || f.Action != "" {
		t.Errorf("below MySQL: %+v", f)
	}
	if f := linkFinding(t, "link-stopped", plain("db1"), plain("db2", l)); len(f.Rivals) != 2 || f.Action == "" {
		t.Errorf("below MariaDB: %+v", f)
	}
}

func TestAnErrorOfALinkThatHasSeveralCausesGetsNoAdviceThatHurts(t *testing.T) {
	for _, l := range []model.Source{
		cannotConnect(1236, "binlog truncated in the middle of event"),
		cannotConnect(1236, "GTID 0-1-9, which is not in the master's binlog"),
		cannotConnect(1236, "Could not find first log file name in binary log index file"),
		broken(1594, "Relay log read failure"),
	} {
		f := linkFinding(t, "link-broken", plain("db1"), plain("db2", l))
		if len(f.Rivals) < 2 || harm.In(f.Do...) != nil {
			t.Errorf("%+v", f)
		}
	}
	fatal := plain("db2", broken(1593, "Fatal error: Failed to run 'after_read_event' hook"))
	if f := linkFinding(t, "link-broken", plain("db1"), fatal); harm.In(f.Do...) != nil {
		t.Errorf("%+v", f)
	}
	cloned := plain("db2", cannotConnect(1593, "master and slave have equal MySQL server UUIDs"))
	if f := linkFinding(t, "link-broken", plain("db1"), cloned); f.Grade != model.GradeShown || harm.In(f.Do...) == nil {
		t.Errorf("%+v", f)
	}
	f := linkFinding(t, "source-silent", gone(plain("db1")), plain("db2", from("db1")))
	if len(f.Rivals) < 2 || harm.In(f.Do...) != nil {
		t.Errorf("%+v", f)
	}
}

func TestOneReadingOfAStoppedLinkIsNoFinding(t *testing.T) {
	if s := diagnoseLinks(2, plain("db1"), plain("db2", broken(0, ""))); findingOf(s, "link-stopped") != nil || !s.Pending {
		t.Errorf("pending %t: %s", s.Pending, ids(s))
	}
}
