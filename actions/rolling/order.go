package rolling

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Name is the kind of the procedure in the journal.
const Name = "rolling-restart"

// The states of the procedure in the journal.
const (
	Begun   = "begun"
	Paused  = "paused"
	Aborted = "aborted"
	Ended   = "done"
)

// Order holds the parameters of a rolling restart, as stored in the journal.
type Order struct {
	Nodes   []Member `json:"nodes"` // in restart order
	Upgrade bool     `json:"upgrade"`
	// Drain is how long clients get to leave a drained node; 0 disables draining.
	Drain time.Duration `json:"drain_ns"`
	// Settle is the pause after a node has joined, since it could become the next node's donor.
	Settle time.Duration `json:"settle_ns"`
	// Index, if set, is changed on each node, and no server is restarted.
	Index *alter.Order `json:"index,omitempty"`
	// Setting, if set, is written to the option file of each node in its turn.
	Setting *variables.Edit `json:"setting,omitempty"`
	// Changes are the settings that the restarts were said to change, when they were confirmed.
	Changes actions.SettingChanges `json:"changes,omitempty"`
	// Only limits a requested order to the nodes with these IDs; nil means all.
	Only []string `json:"-"`
}

// kind returns the kind of the order's procedure in the journal.
func (o *Order) kind() string {
	if o.Index != nil {
		return alter.Procedure
	}
	return Name
}

// verb says what is done to each node, and its past participle.
func (o *Order) verb() (do, done string) {
	if o.Index != nil {
		return "change", "changed"
	}
	return "restart", "restarted"
}

// The defaults of Order.Drain and Order.Settle.
const (
	DefaultDrain  = 10 * time.Second
	DefaultSettle = 30 * time.Second
)

// Member is a node to restart.
type Member struct {
	Name    string `json:"name"`
	Address string `json:"address"`
}

// OrderOf decodes the order of a procedure.
func OrderOf(p *actions.Procedure) (*Order, error) {
	var o Order
	if err := json.Unmarshal(p.Details, &o); err != nil || p.Kind != o.kind() || len(o.Nodes) == 0 {
		return nil, fmt.Errorf("the journal does not say which nodes procedure %s is about", p.ID)
	}
	recorded := slices.Clone(o.Nodes)
	for i, m := range recorded { // an older journal may have one name for several nodes
		if slices.ContainsFunc(recorded, func(other Member) bool { return other != m && other.Name == m.Name }) {
			o.Nodes[i].Name = m.Address
		}
	}
	return &o, nil
}

// in returns the member's node; nil if it is not in the snapshot. The name finds it if it is dialled at another address.
func (m Member) in(s *model.Snapshot) *model.Node {
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Address == m.Address })
	if i < 0 {
		i = slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return m.Name != "" && n.Name == m.Name })
	}
	if i < 0 {
		return nil
	}
	return s.Nodes[i]
}

// RestartOrder sorts the members by write rate, so that the main writer goes last and its clients move only once. The
// nodes of a segment stay together; nodes with similar load are sorted by name.
func RestartOrder(s *model.Snapshot) []Member {
	nodes := slices.Clone(s.Members().Nodes)
	writes := map[int64]float64{}
	for _, n := range nodes {
		writes[segment(n)] += n.Rates.Replicated.V
	}
	load := func(n *model.Node) int {
		if s.At.Sub(n.LastWrite) < alter.QuietFor { // its writers may pause
			return 1 + magnitude(n.Rates.Replicated.V)
		}
		return magnitude(n.Rates.Replicated.V)
	}
	slices.SortStableFunc(nodes, func(a, b *model.Node) int {
		if x, y := segment(a), segment(b); x != y {
			return cmp.Or(cmp.Compare(magnitude(writes[x]), magnitude(writes[y])), cmp.Compare(x, y))
		}
		return cmp.Or(
			cmp.Compare(primary(a), primary(b)),
			cmp.Compare(load(a), load(b)),
			cmp.Compare(magnitude(float64(a.Status().ThreadsConnected.Or(0))), magnitude(float64(b.Status().ThreadsConnected.Or(0)))),
			humanize.CompareNatural(a.Name, b.Name),
		)
	})
	out := make([]Member, len(nodes))
	for i, n := range nodes {
		out[i] = Member{n.Name, n.Address}
	}
	return out
}

// primary is 1 for the node to which a manager sends the writers, even if they are idle now.
func primary(n *model.Node) int {
	if n.Manager != nil && n.Manager.Primary {
		return 1
	}
	return 0
}

// magnitude buckets a value by powers of two: a one-second rate is no more precise than that.
func magnitude(v float64) int { return int(math.Log2(max(v, 0) + 1)) }

func segment(n *model.Node) int64 { return n.Segment().Or(0) }

var errUnfinished = errors.New("has not ended: resume or abort it")

// Begin records the start of a rolling restart in the journal. It fails if another one is unfinished, which must be
// resumed or aborted first.
func Begin(a *actions.Audit, cluster string, o Order, now time.Time) (*actions.Procedure, error) {
	h, err := a.History(cluster)
	if err != nil {
		return nil, err
	}
	p, err := draftAfter(h, o, now)
	if err != nil {
		return nil, err
	}
	return p, SetState(a, cluster, p, Begun, now)
}

// draftAfter is Draft, unless another procedure is in the way. An order about the index of an unfinished change takes
// that one's place, and with it the nodes that it has left out of service.
func draftAfter(h *actions.History, o Order, now time.Time) (*actions.Procedure, error) {
	if open := Open(h); open != nil {
		return nil, fmt.Errorf("a rolling restart started at %s %w", open.At.Format(time.DateTime), errUnfinished)
	}
	p, err := Draft(o)
	old, change := alter.Unfinished(h)
	switch {
	case err != nil || old == nil:
	case o.Index != nil && o.Index.SameIndex(change):
		p.ID, p.At = old.ID, now
	case o.Index != nil || old.State != Aborted:
		return nil, fmt.Errorf("%q %w with galeratop ddl --resume, or use --undo", alter.Title(change.IndexChange), errUnfinished)
	}
	return p, err
}

// Draft returns a procedure that is not in the journal, to preview its first move.
func Draft(o Order) (*actions.Procedure, error) {
	if len(o.Nodes) == 0 {
		return nil, errors.New("no node to restart")
	}
	p := actions.NewProcedure(o.kind())
	p.State = Begun
	var err error
	p.Details, err = json.Marshal(o)
	return &p, err
}

// Open returns the rolling restart that was started and has not ended, or nil.
func Open(h *actions.History) *actions.Procedure {
	for _, p := range slices.Backward(h.Procedures) {
		if p.Kind == Name && (p.State == Begun || p.State == Paused) {
			return &p
		}
	}
	return nil
}

// SetState writes a new state to the journal: Paused, Begun to resume, Aborted or Ended. Aborting changes no server: a
// stopped node stays stopped, as the last move says.
func SetState(a *actions.Audit, cluster string, p *actions.Procedure, state string, now time.Time) error {
	p.State, p.At = state, now
	return a.LogProcedure(cluster, *p, now)
}
