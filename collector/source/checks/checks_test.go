package checks

import (
	"testing"

	"github.com/galeratop/galeratop/actions/accountlimit"
	"github.com/galeratop/galeratop/actions/salvage"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model/diagnosis"
)

func TestRulesAndSourcesNeedEachOther(t *testing.T) {
	read := map[string]bool{}
	site := Site{Aftermath: []source.Source{accountlimit.Source("", nil), salvage.Tracker{}.Source()}}
	for _, s := range site.Sources() {
		id, _ := s.Describe()
		read[id] = false
	}
	for _, s := range append(source.Statements(), new(Site).Work()...) { // some are only for panes or plans
		id, _ := s.Describe()
		read[id] = true
	}
	for _, r := range diagnosis.Rules() {
		for _, id := range r.Reads {
			if _, supplied := read[id]; !supplied {
				t.Errorf("%s reads %s, which is no source", r.ID, id)
			}
			read[id] = true
		}
	}
	for id, used := range read {
		if !used {
			t.Errorf("no rule has %s in its Reads", id)
		}
	}
}
