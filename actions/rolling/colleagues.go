package rolling

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

// The journal is one person's. For a colleague on another machine, the console that leads a restart shows itself on
// each host, and notes its progress there.

const (
	// notesLast keeps the notes in a data directory that was restored from bringing an old restart back.
	notesLast    = 7 * 24 * time.Hour
	claimTimeout = 10 * time.Second
)

var errLedElsewhere = errors.New("a rolling restart is being run from another console")

// claim makes this the one console that leads. A host on which that cannot be shown does not object.
func (a *Assistant) claim() error {
	if a.claims != nil || a.view == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), claimTimeout)
	defer cancel()
	for _, r := range a.view.Readings {
		n := a.Runner.Latest().Node(r.Node)
		if n == nil || r.Err != nil {
			continue
		}
		name, _ := a.Hosts.Of(n)
		shown, err := operations.Lead(ctx, a.Hosts.Transport, name, r.State.DataDir.Value.Path, Name)
		if errors.Is(err, operations.ErrLocked) {
			a.release()
			a.dropCache()
			return fmt.Errorf("nothing was started: %s: %w", n.Name, err)
		}
		if err == nil {
			a.claims = append(a.claims, shown)
		}
	}
	return nil
}

// release lets another console lead, unless this one does.
func (a *Assistant) release() {
	if a.leads || a.claims == nil {
		return
	}
	for _, shown := range a.claims {
		shown.Release()
	}
	a.claims, a.readings = nil, nil // they show this console as the leader
}

// share notes a restart and its newest run on the hosts.
func (a *Assistant) share(ctx context.Context, p actions.Procedure) {
	h, err := a.Audit.History(a.cluster())
	if err != nil || p.Kind != Name {
		return
	}
	runs := slices.DeleteFunc(h.Runs, func(r actions.PastRun) bool { return r.Part != p.ID })
	text, _ := json.Marshal(actions.History{Procedures: []actions.Procedure{p}, Runs: runs[max(0, len(runs)-1):]})
	up := model.NodesWhere(a.Runner.Latest().Members().Nodes, (*model.Node).Up)
	err = a.Hosts.LeaveNotes(ctx, up,
		func(*model.Node) hostnotes.Note { return hostnotes.Note{At: a.now(), Journal: text} })
	a.unshared.Store(err != nil)
}

// shareRun notes a run while it lasts: the console may not see its end.
func (a *Assistant) shareRun(ctx context.Context, p actions.Procedure) {
	select {
	case <-time.After(time.Second / 4): // until it is in the journal
		a.share(ctx, p)
	case <-ctx.Done():
	}
}

// history returns the journal, with what colleagues have noted on the hosts.
func (a *Assistant) history(readings []*inventory.Reading) (*actions.History, error) {
	h, err := a.Audit.History(a.cluster())
	if err != nil {
		return nil, err
	}
	own := len(h.Runs)
	for _, r := range readings {
		for _, note := range r.State.Notes {
			var theirs actions.History
			if a.now().Sub(note.At) < notesLast && json.Unmarshal(note.Journal, &theirs) == nil {
				mergeHistory(h, &theirs)
			}
		}
	}
	if len(h.Runs) > own {
		slices.SortStableFunc(h.Runs, func(x, y actions.PastRun) int { return x.Began.Compare(y.Began) })
	}
	return h, nil
}

// mergeHistory keeps the newer of two entries for the same restart or run.
func mergeHistory(h, theirs *actions.History) {
	for _, p := range theirs.Procedures {
		switch i := slices.IndexFunc(h.Procedures, func(o actions.Procedure) bool { return o.ID == p.ID }); {
		case p.Kind != Name:
		case i < 0:
			h.Procedures = append(h.Procedures, p)
		case p.At.After(h.Procedures[i].At):
			h.Procedures[i] = p
		}
	}
	for _, r := range theirs.Runs {
		switch i := slices.IndexFunc(h.Runs, func(o actions.PastRun) bool { return o.ID == r.ID }); {
		case len(r.Steps) == 0:
		case i < 0:
			h.Runs = append(h.Runs, r)
		case r.Last.After(h.Runs[i].Last):
			h.Runs[i] = r
		}
	}
}

// ledElsewhere fails while somebody leads a restart that this machine's journal does not have.
func (a *Assistant) ledElsewhere(readings []*inventory.Reading) error {
	own, err := a.Audit.History(a.cluster())
	if err != nil || Open(own) != nil {
		return err
	}
	for _, r := range readings {
		if leader := r.State.Server.Value.Leader; leader != (host.Holder{}) {
			return fmt.Errorf("%w: %s", errLedElsewhere, leader)
		}
	}
	return nil
}
