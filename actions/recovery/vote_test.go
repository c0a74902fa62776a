package recovery

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/model"
)

// voted adds a vote on some tables, and their comparison on db1 and db2.
func (t fixture) voted(verdict verify.Verdict, tables ...string) {
	t.vote.Vote = splitbrain.Vote{At: noon.Add(-time.Minute), Tables: tables}
	t.vote.compared = comparison{of: t.vote.Vote, nodes: []string{"db1:3306", "db2:3306"}, verdict: verdict}
}

func TestTheTableOfAVoteComesFromTheLogOfWhoeverFailed(t *testing.T) {
	const failed = " 2 [ERROR] Slave SQL: Could not execute Update_rows_v1 event on table "
	logs := map[string]*splitbrain.Log{
		"db1": splitbrain.ParseLog("2026-11-23 10:00:00"+failed+"shop.old; x\n2026-11-23 11:59:00"+failed+"shop.pages; x\n",
			time.UTC),
		"db3": splitbrain.ParseLog("2026-11-23 11:59:01 2 [ERROR] "+appliedAlone+"\n", time.UTC),
	}
	if v := (splitbrain.Vote{}).With(logs, noon); v.At.IsZero() || !slices.Equal(v.Tables, []string{"shop.pages"}) {
		t.Errorf("want a vote on shop.pages, got %+v", v)
	}
}

func TestSurvivorsAreComparedBeforeADonorIsChosen(t *testing.T) {
	const rebuild = "apart act force-sst-copy db3"
	for verdict, want := range map[verify.Verdict]string{
		"": "contested watch: comparing-rows", verify.Equal: rebuild, verify.NotCompared: rebuild,
	} {
		w := oneStopped()
		w.outvote(failedToApply)
		w.voted(verdict, "shop.pages")
		expect(t, string(verdict), w.next(), want)
	}
}

func TestSurvivorsThatDifferAreNotOneSide(t *testing.T) {
	for _, line := range []string{appliedAlone, failedToApply} {
		w := oneStopped()
		w.outvote(line)
		w.voted(verify.Different, "shop.pages")
		w.flaw(1, model.FlawUnequal)
		w.flaw(2, model.FlawUnequal)
		keep, losers := newWorld(w.Evidence).resolveChoice("db1")
		if keep == "" || !slices.Contains(losers, "db2:3306") {
			t.Errorf("%s: want db2 given up for db1, got %q", line, losers)
		}
	}
}

func TestOnlyEqualSurvivorsMakeTheClusterComplete(t *testing.T) {
	for name, c := range map[string]struct {
		verdict verify.Verdict
		tables  []string
		code    string
	}{
		"equal":         {verify.Equal, []string{"shop.pages"}, "whole"},
		"different":     {verify.Different, []string{"shop.pages"}, "unverified"},
		"not compared":  {verify.NotCompared, []string{"shop.pages"}, "unverified"},
		"unknown table": {"", nil, "unverified"},
	} {
		w := newFixture(3)
		w.voted(c.verdict, c.tables...)
		w.Logs["db3:3306"].Copied = noon
		if m := w.next(); m.Code != c.code {
			t.Errorf("%s: want %s, got %s", name, c.code, moveText(m))
		}
	}
}

func TestAComparisonInPartIsNotEqual(t *testing.T) {
	equal := []verify.Table{{Verdict: verify.Equal}}
	for name, r := range map[string]*verify.Result{
		"out of time":        {Tables: equal, Interrupted: true},
		"a node is left out": {Tables: equal, Servers: []verify.Server{{Excluded: "refused"}}},
		"no SELECT":          {Tables: []verify.Table{{Verdict: verify.NotCompared}}},
		"no such table":      {},
	} {
		if verdict, why := verdictOf(r, nil, 1); verdict != verify.NotCompared || why == "" {
			t.Errorf("%s: want not compared with a reason, got %s, %q", name, verdict, why)
		}
	}
}
