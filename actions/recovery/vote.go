package recovery

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// comparisonLimit is how long a recovery waits for the tables of a vote. Larger ones are left to galeratop verify.
const comparisonLimit = 15 * time.Second

// afterVote is a vote, and the last comparison of its tables on the nodes that stayed.
type afterVote struct {
	splitbrain.Vote
	compared comparison
}

type comparison struct {
	of      splitbrain.Vote
	nodes   []string       // IDs
	verdict verify.Verdict // "" while it runs
	why     string         // for NotCompared
	// shownAt is the tick from which snapshots have the flaws that it has recorded.
	shownAt uint64
}

// update takes in the logs, and a vote that only the servers show.
func (v *afterVote) update(e *Evidence) {
	if e.Snapshot == nil {
		return
	}
	v.Vote = v.With(e.Logs, e.Snapshot.At)
	expelled := func(n *model.Node) bool { return n.Up() && n.Status().State() == model.StateInconsistent }
	if v.At.IsZero() && slices.ContainsFunc(e.Snapshot.Members().Nodes, expelled) {
		v.At = e.Snapshot.At
	}
}

// covers reports whether the comparison is of this vote, and of all these nodes.
func (v *afterVote) covers(nodes []*node) bool {
	c := &v.compared
	missed := func(n *node) bool { return !slices.Contains(c.nodes, n.ID) }
	return c.of.At.Equal(v.At) && slices.Equal(c.of.Tables, v.Tables) && !slices.ContainsFunc(nodes, missed)
}

// survivors returns the nodes that keep their own rows after a vote. It is nil unless there are two that could differ.
func (w *world) survivors() members {
	all := w.where(func(n *node) bool {
		rebuilt := n.log != nil && n.log.Copied.After(w.vote.At)
		isOut := n.dead || n.wasOutvoted() || n.chosenAgainst
		return !isOut && n.state != isJoining && !rebuilt
	})
	if w.vote.At.IsZero() || len(all) < 2 {
		return nil
	}
	return all
}

// toCompare returns the survivors whose comparison is due or under way, or nil.
func (w *world) toCompare() []*node {
	serving := w.survivors().inState(inPrimary)
	if len(w.primaries) != 1 || len(serving) < 2 || w.vote.Tables == nil {
		return nil
	}
	if c := w.vote.compared; w.vote.covers(serving) && c.verdict != "" && w.Tick >= c.shownAt {
		return nil
	}
	return serving
}

// comparedFirst is contestedGroup, once it is known whether the nodes that won a vote are one side.
func comparedFirst(w *world) *steps.Move {
	nodes := w.toCompare()
	if nodes == nil {
		return contestedGroup(w)
	}
	return &steps.Move{
		Kind: steps.Watch, Code: "comparing-rows", Name: "A node was voted out", Found: rowsOf(w.members),
		Title: "Comparing " + humanize.Some(w.vote.Tables) + " on " + names(nodes),
		Means: "A vote shows only who met the same error. The rows of the nodes that stayed may differ too.",
		Will:  []string{"galeratop only reads, for at most " + humanize.Span(comparisonLimit) + "."},
	}
}

// survivorsEqual describes what is known of the survivors' rows, and reports whether no doubt is left. words is empty
// if there is nothing to doubt.
func (w *world) survivorsEqual() (words string, equal bool) {
	nodes, c := w.survivors(), w.vote.compared
	if nodes == nil {
		return "", true
	}
	tables, where := humanize.Some(w.vote.Tables), " on "+names(nodes)
	const unknown = "; run galeratop verify"
	switch {
	case w.vote.Tables == nil:
		return "not compared" + where + ", since no error log names the table" + unknown, false
	case !w.vote.covers(nodes) || c.verdict == "":
		return tables + " not compared" + where + " yet", false
	case c.verdict == verify.Different:
		return tables + " DIFFERED on " + names(w.withIDs(c.nodes)) + " too", false
	case c.verdict == verify.NotCompared:
		return tables + " not compared" + where + ": " + c.why + unknown, false
	}
	return tables + " equal" + where + "; other tables were not compared", true
}

// voteRows tells of the survivors while the expelled node is away, and at the end.
func (w *world) voteRows(m *steps.Move) []model.Evidence {
	words, _ := w.survivorsEqual()
	matters := m.Kind == steps.Done || (m.Kind != steps.Watch && slices.ContainsFunc(w.members, (*node).wasOutvoted))
	if words == "" || !matters {
		return nil
	}
	return []model.Evidence{row("", "after the vote", words)}
}

// compareSurvivors starts the comparison if it is due.
func (a *Assistant) compareSurvivors(ctx context.Context) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	e, last := a.evidence(), a.vote.compared
	running := last.nodes != nil && last.verdict == ""
	if running || e.vote.At.IsZero() {
		return
	}
	nodes := newWorld(e).toCompare()
	if nodes == nil || e.vote.covers(nodes) {
		return
	}
	started := comparison{of: e.vote.Vote, nodes: ids(nodes)}
	a.vote.compared = started
	safe.Go(func() {
		ended := a.compare(ctx, started)
		a.mutex.Lock()
		defer a.mutex.Unlock()
		a.vote.compared = ended
	})
}

// compare records a difference as galeratop verify does, which leads to the question of whose rows are kept.
func (a *Assistant) compare(ctx context.Context, c comparison) comparison {
	ctx, cancel := context.WithTimeout(ctx, comparisonLimit)
	defer cancel()
	options := &a.Runner.Options
	result, err := verify.Run(ctx, verify.Options{
		Driver: options.Driver, Tables: verify.Exactly(c.of.Tables), Fast: true, Private: true,
		Latest: func() *model.Snapshot {
			return a.Runner.Latest().Only(func(n *model.Node) bool { return slices.Contains(c.nodes, n.ID) })
		},
	})
	c.verdict, c.why = verdictOf(result, err, len(c.of.Tables))
	if c.verdict == verify.Different && options.Apart != nil {
		_ = result.Record(options.Apart, a.Runner.Latest()) // after an error, it is stored later
		c.shownAt = a.Runner.Latest().Tick + 2              // the next snapshot may be under way already
	}
	return c
}

// verdictOf sums up the comparison of a number of tables. why is set for NotCompared.
func verdictOf(r *verify.Result, err error, tables int) (verdict verify.Verdict, why string) {
	leftOut := slices.IndexFunc(r.Servers, func(s verify.Server) bool { return s.Excluded != "" })
	switch {
	case r.Differs():
		return verify.Different, ""
	case r.Interrupted:
		why = "it takes longer than " + humanize.Span(comparisonLimit)
	case leftOut >= 0:
		why = r.Servers[leftOut].Excluded
	case err != nil:
		why = err.Error()
	case len(r.Tables) < tables || r.Incomplete() > 0:
		why = "not all rows could be read"
	default:
		return verify.Equal, ""
	}
	return verify.NotCompared, model.Printable(why, 200)
}
