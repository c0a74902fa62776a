package sides

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

func TestASideIsCalledEmptyOnlyIfAllOfItWasRead(t *testing.T) {
	empty := new(Side).Line()
	for name, s := range map[string]*Side{
		"unread":       {Unread: "permission denied"},
		"unknown fork": {Gaps: writeset.Ranges{{First: 0, Last: 1}}},
		"gap":          {Gaps: writeset.Ranges{{First: 7, Last: 9}}},
		"own history":  {founded: true},
	} {
		if strings.Contains(s.Line(), empty) {
			t.Errorf("%s: %s", name, s.Line())
		}
	}
}

func TestOnlyTheFounderOfAHistoryShowsWhereItBegan(t *testing.T) {
	log := &splitbrain.Log{Former: history.Position{UUID: "old", Seqno: 46}, FormerExact: true}
	lost := &Side{History: "old", source: &Source{}}
	kept := &Side{History: "new", source: &Source{Log: log}}
	if fork := lost.forkFrom(kept); fork != 0 {
		t.Errorf("the data that an SST has replaced passes for kept: fork %d", fork)
	}
	log.Founded = &history.Entry{}
	if fork := lost.forkFrom(kept); fork != 47 {
		t.Errorf("fork %d", fork)
	}
}

func TestTheFounderOfANewHistoryIsTheCounterpart(t *testing.T) {
	donors := []*model.Node{modeltest.Synced("db1"), modeltest.Synced("db2")}
	for _, founder := range donors {
		logs := map[string]*splitbrain.Log{founder.ID: {
			Founded: &history.Entry{},
			Former:  history.Position{UUID: "old"},
		}}
		if got := Counterpart(donors, logs, "old"); got != founder {
			t.Errorf("%s, and not %s", got.Name, founder.Name)
		}
	}
}
