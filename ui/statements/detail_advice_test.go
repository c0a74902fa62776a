package statements

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
)

func TestOnlyAnAdvisedIndexIsRequestedAndOnlyWhereChangesAreAllowed(t *testing.T) {
	cure := &consultation{found: &indexadvice.Advice{Schema: "shop", Cures: make([]indexadvice.Cure, 1)}}
	cure.question.Node = &model.Node{}
	live, recording := &console.Console{Runner: struct{ console.PlanRunner }{}}, &console.Console{}
	live.Top = topsql.New()
	readOnly := &console.Console{Runner: live.Runner}
	readOnly.Opt.ReadOnly = true
	for i, s := range []*console.Console{live, readOnly, recording} {
		for j, c := range []*consultation{cure, nil, {}, {found: &indexadvice.Advice{}}} {
			d := &detail{advice: c}
			cmd, allowed := d.addIndex(s), s == live && c == cure
			named := allowed && cmd().(console.AddIndex).Order.Before.Example.DB == "shop"
			if (cmd != nil) != allowed || (d.notice == "") != allowed || named != allowed {
				t.Errorf("console %d, advice %d: %q", i, j, d.notice)
			}
		}
	}
}
