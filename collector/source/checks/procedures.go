package checks

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/collector/storedproc"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/stall"
)

// procedures begins before any finding, so that none proposes a kill first and takes it back later.
func (c *Site) procedures() source.Source {
	return &source.Of[*model.Procedures]{
		ID: "procedures", Applies: source.Answers, Symptom: mayNeedKill,
		Every: 10 * time.Second, Timeout: timeout, Wait: source.UsualWait,
		Read: func(ctx context.Context, j source.Job, known **model.Procedures) error {
			session, err := db.Dial(ctx, c.Driver, j.Node.Address, model.Num{}) // onServer would spare a busy server
			if err != nil {
				return err
			}
			defer session.Close()
			now, err := storedproc.ReadWithRate(ctx, session, j.Node.Sample.Processes.Rows)
			storedproc.AddProxied(ctx, now, c.Balancers)
			*known = cmp.Or(now, *known)
			return err
		},
		Put: func(j source.Job, known *model.Procedures) { j.Node.Found.Procedures = known },
	}
}

// mayNeedKill reports whether a node has a crowd of statements, or one that is slow.
func mayNeedKill(j source.Job) bool {
	slow := func(p model.Process) bool { return p.Active() && p.Query != "" && p.Time >= time.Second }
	return j.Node.Status().ThreadsRunning.V > stall.Crowd || slices.ContainsFunc(j.Node.Sample.Processes.Rows, slow)
}
