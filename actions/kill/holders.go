package kill

import (
	"fmt"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/overload"
)

// This file has the one repeated kill that rolls back changes: that of a job which keeps coming back for many rows.

// endHolder closes a connection that resembles the job, while somebody waits.
func (v *Survey) endHolder(t *thread) (ending, reason) {
	switch why := whyInDoubt(t); {
	case why != none:
		return leftAlone, why
	case !t.written.Known:
		return leftAlone, unlisted
	case t.written.V > v.mostRows():
		return leftAlone, tooLarge
	case t.locked < overload.ManyRows, t.waits, t.Node.Status().RowLockWaits.V == 0:
		return leftAlone, blocksNobody
	}
	return whileRunning, none
}

// mostRows is the largest rollback of one holder that the person confirms.
func (v *Survey) mostRows() int64 {
	const trifle = 10_000 // rows; they are rolled back in a fraction of a second
	return 2*v.usualRows + trifle
}

func (v *Survey) addHolderEffects(p *actions.Plan) {
	const text = "Each run of this job fails: it loses its connection while others wait, and its changes are rolled " +
		"back, now %s."
	p.AddRisk(fmt.Sprintf(text, humanize.Count(int(v.usualRows), "row")))
	p.AddRisk("If its driver reconnects silently, it can commit the rest of its work alone.")
	p.AddEffect(fmt.Sprintf("A transaction that locks under %d rows is spared, as is one that has changed over %s.",
		overload.ManyRows, humanize.Int(v.mostRows())))
}
