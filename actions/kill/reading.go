package kill

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// reading has the rows of the next targets on one node. MariaDB builds the whole process list even for one thread, so
// a reading for each would make the time grow with the square of a pile-up.
type reading struct {
	session *ask.Session              // another one may reach a server that has restarted
	at      time.Time                 // when the rows arrived
	rows    map[uint64]*model.Process // nil for a thread that was asked about, and is gone
	failed  error                     // why the node cannot be reached; it is not tried again for each target
}

// readingLife is how long a row stands for its thread when its connection is killed: meanwhile the client could start
// a schema change, which must not be killed.
const readingLife = 100 * time.Millisecond

// serves reports whether a thread's row is good for a KILL now. A query ID names one statement for ever. Without one,
// KILL QUERY hits whatever runs, so the row is read just before.
func (r *reading) serves(k *killer) bool {
	_, asked := r.rows[k.target.key.Thread]
	if !asked || r.session != k.link.Session {
		return false
	}
	return k.kind == Query || k.run.Runner.Options.Clock().Sub(r.at) < readingLife
}

// row returns the target's row, nil if it is gone, and when it was read. Each row is used once.
func (k *killer) row(ctx context.Context) (*model.Process, time.Time, error) {
	r, id := k.reading, k.target.key.Thread
	if !r.serves(k) {
		ids := k.nextThreads()
		found, err := k.link.Threads(ctx, ids...)
		if err != nil {
			return nil, time.Time{}, err
		}
		*r = reading{session: k.link.Session, at: k.run.Runner.Options.Clock(), rows: map[uint64]*model.Process{}}
		for _, id := range ids {
			r.rows[id] = nil
		}
		for i := range found {
			r.rows[found[i].ID] = &found[i]
		}
	}
	defer delete(r.rows, id)
	return r.rows[id], r.at, nil
}

// steadyRow is row, and looks again at what MariaDB may misreport for an instant; see steady in package ask.
func (k *killer) steadyRow(ctx context.Context) (p *model.Process, read time.Time, err error) {
	for range 5 {
		p, read, err = k.row(ctx)
		if p == nil || threads.RunsDDL(p) || (p.State != threads.Isolated && p.Command != "Busy") {
			break
		}
		time.Sleep(minPollInterval)
	}
	return p, read, err
}

// nextThreads returns the target's thread, and those that the same reading can serve.
func (k *killer) nextThreads() []uint64 {
	ids := []uint64{k.target.key.Thread}
	if k.kind == Query && k.node.Sample.Server.Flavour != model.FlavourMariaDB {
		return ids
	}
	targets := k.run.Plan.Subject.(*killSubject).targets
	for i := 0; i < len(k.later) && len(ids) < batchSize; i++ {
		if st := &k.later[i]; st.Node == k.node.ID && st.Target >= 0 {
			ids = append(ids, targets[st.Target].key.Thread)
		}
	}
	return ids
}

// link connects to a node, unless that has just failed.
func (r *reading) link(ctx context.Context, run *actions.Run, n *model.Node) (*actions.Link, error) {
	if r.failed != nil && run.Runner.Options.Clock().Sub(r.at) < time.Second {
		return nil, r.failed
	}
	l, err := run.Link(ctx, n)
	if err != nil {
		*r = reading{failed: err, at: run.Runner.Options.Clock()}
	}
	return l, err
}
