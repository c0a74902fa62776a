package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// Loser identifies, in the audit log, a node whose side of a split brain was given up, or that was declared lost while
// it may hold writes.
type Loser struct {
	Name    string `json:"name,omitempty"`
	Address string `json:"address,omitempty"`
}

// auditGivenUp lists the nodes a decision applies to.
type auditGivenUp struct {
	Nodes []Loser `json:"nodes"`
}

var errNoSnapshot = errors.New("no data from the cluster yet, so nothing is recorded: try again")

// CodeNotRecorded ends a run whose effect on diverged data could not be stored.
const CodeNotRecorded = "not-recorded"

// GiveUp records the user's decision to discard these nodes' writes. It replaces any earlier decision and holds until
// an SST replaces their data.
//
//nolint:contextcheck,nolintlint // its note outlasts any caller; contextcheck misses this if its cache is warm
func (r *Runner) GiveUp(ids []string) error {
	s, err := r.snapshotForDecision()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(ids, func(id string) bool { return s.Node(id) == nil }) {
		return fmt.Errorf("cannot record which nodes are given up: %w", ErrNodeGone)
	}
	now := r.Options.Clock()
	if err := r.apart.GiveUp(s, ids, now); err != nil {
		return fmt.Errorf("cannot record which nodes are given up: %w", err)
	}
	r.unshared.Store(true)
	if r.shareDecision(context.Background()) != nil {
		r.unshared.Store(true) // the next run tries again, and says so if that fails
	}
	if r.Options.Audit == nil {
		return nil
	}
	return r.Options.Audit.givenUp(cmp.Or(r.Options.Session.Cluster, s.Cluster), auditNodes(s, ids), now)
}

// snapshotForDecision returns the snapshot that a person's decision is recorded against.
func (r *Runner) snapshotForDecision() (*model.Snapshot, error) {
	if r.Options.Session.ReadOnly {
		return nil, errors.New(ReadOnly)
	}
	s := r.Latest()
	if s == nil {
		return nil, errNoSnapshot
	}
	return s, nil
}

// DivergenceErr returns an error if the record of diverged data is unreliable.
func (r *Runner) DivergenceErr() error { return r.apart.Err() }

func (a *Audit) givenUp(cluster string, losers []Loser, now time.Time) error {
	return a.write(&AuditLine{Version: AuditVersion, At: now, Event: "given-up", Run: randomID(), Cluster: cluster, Action: "give-up", GivenUp: &auditGivenUp{losers}})
}

// recordDivergence records that a run gave up its node's data, or replaced it by SST.
func (r *Runner) recordDivergence(p *Plan, stage Stage) error {
	rebuilt := p.Replaces && stage == Done
	if !rebuilt && len(p.GivenUp) == 0 {
		return nil
	}
	s, id := r.Latest(), p.Host
	switch {
	case s == nil:
		return errNoSnapshot
	case s.Node(id) == nil:
		return ErrNodeGone
	case rebuilt:
		return r.apart.MarkRebuilt(s, id, "", r.Options.Clock())
	case !s.GivenUp(id):
		return r.apart.GiveUp(s, append(s.GivenUpIDs(), id), r.Options.Clock())
	}
	return nil
}

// noteDivergence records a run's effect on diverged data. If that fails the run is no success: another console might
// let a node that was given up rejoin with its own rows.
func (r *Runner) noteDivergence(p *Plan, result *Result) {
	err := r.recordDivergence(p, result.Stage)
	if err == nil {
		return
	}
	what := "It could not be recorded that the node's data was replaced: "
	if len(p.GivenUp) > 0 {
		what = "Let the node rejoin by SST only. It could not be recorded that its data is given up: "
	}
	result.Code, result.Stage = cmp.Or(result.Code, CodeNotRecorded), max(result.Stage, NotYet)
	result.Text = humanize.Join(result.Text, what+model.Printable(err.Error(), 300))
}

// DeclareEqual records that the user compared these nodes' rows and found them identical. It takes effect only if the
// audit log can be written.
//
//nolint:contextcheck,nolintlint // its note outlasts any caller; contextcheck misses this if its cache is warm
func (r *Runner) DeclareEqual(ids []string) error {
	s, err := r.snapshotForDecision()
	if err != nil {
		return err
	}
	if r.Options.Audit == nil {
		return errors.New("there is no audit log, and nothing is recorded without one")
	}
	now := r.Options.Clock()
	line := &AuditLine{Version: AuditVersion, At: now, Event: "rows-equal", Run: randomID(), Cluster: cmp.Or(r.Options.Session.Cluster, s.Cluster), Action: "equal", Equal: &auditGivenUp{auditNodes(s, ids)}}
	if err := r.Options.Audit.write(line); err != nil {
		return fmt.Errorf("the audit log cannot be written: %w", err)
	}
	r.unshared.Store(len(s.GivenUpIDs()) > 0)
	if err := r.apart.MarkEqual(s, ids, now); err != nil {
		return err
	}
	_ = r.shareDecision(context.Background()) // where it fails, there was no note to take back either
	return nil
}

func auditNodes(s *model.Snapshot, ids []string) []Loser {
	nodes := make([]Loser, 0, len(ids))
	for _, id := range ids {
		if n := s.Node(id); n != nil {
			nodes = append(nodes, Loser{n.Name, n.Address})
		}
	}
	return nodes
}

// shareDecision notes on the hosts of the nodes that are kept who is given up, if a person here has changed that.
func (r *Runner) shareDecision(ctx context.Context) error {
	if !r.unshared.Swap(false) {
		return nil
	}
	s := r.Latest()
	kept := model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool { return !s.GivenUp(n.ID) })
	return r.Options.Hosts.LeaveNotes(ctx, kept, func(n *model.Node) hostnotes.Note {
		note := r.apart.NoteFor(s, n.ID)
		note.GivenUp.By = statefile.Who()
		return note
	})
}
