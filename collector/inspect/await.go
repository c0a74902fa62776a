package inspect

import (
	"context"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
)

// await reads the plan of the next call of a statement, by any thread: a short one has usually ended when we ask. It
// reports whether Out has that plan. MySQL leaves the conditions out of another thread's plan, so it is not asked.
func (x *Explainer) await(ctx context.Context) (done bool, err error) {
	const patience, pause = 3 * time.Second, 10 * time.Millisecond
	list := "SELECT ID, INFO FROM information_schema.PROCESSLIST WHERE COMMAND IN ('Query', 'Execute') AND IFNULL(DB, '') = " +
		quote.Literal(x.db) + " AND LENGTH(INFO) < 65535 ORDER BY TIME_MS DESC LIMIT 50"
	text, cut, same, writes := x.Text, x.cut, x.calls(), indexadvice.IsWrite(x.Text)
	for end := time.Now().Add(patience); x.s.Server.Flavour == mariadbOnly && time.Now().Before(end); time.Sleep(pause) {
		var p model.Process
		err = x.s.Each(ctx, list, 2, func(r db.Row) {
			// The youngest has the most time left, but a write may wait for the oldest's rows, and then has no plan.
			if (p.ID == 0 || !writes) && same(r.Raw(1)) {
				p.ID, x.Text, x.cut = uint64(max(r.Num(0).V, 0)), strings.Clone(r.Raw(1)), false
			}
		})
		if err == nil && p.ID != 0 {
			x.movedOn, *x.Out = false, model.Explanation{}
			done, err = x.live(ctx, &p)
		}
		if done && !x.movedOn || err != nil {
			break
		}
	}
	switch {
	case db.Broken(err):
		return false, err
	case done && !x.movedOn && err == nil:
		return true, nil
	}
	x.Text, x.cut, x.movedOn, *x.Out = text, cut, false, model.Explanation{}
	return false, nil
}

// calls returns a test for other calls of a statement, which compares as much as is known of it.
func (x *Explainer) calls() func(other string) bool {
	normalise := new(sqltext.Forms).Of
	if x.cut {
		normalise = sqltext.Normalise
	}
	form := normalise(overload.OutsideRoutine(x.Text))
	return func(other string) bool { return normalise(overload.OutsideRoutine(other)) == form }
}
