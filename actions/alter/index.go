package alter

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/settings"
)

// The IDs of the actions.
const (
	Index   = "change-index"
	Instant = "change-schema"
)

// Codes of refusals.
const (
	CodeDiffers     = "table-differs"
	CodeUnsafe      = "not-node-by-node"
	CodeNameTaken   = "index-name-taken"
	CodeQueue       = "queue-would-overflow"
	CodeStillWrites = "still-writes"
)

func init() {
	actions.Register(&actions.Action{ID: Index, Exclusive: true, Replan: replanIndex, Execute: executeIndex, Verify: verifyIndex})
}

// Turn is the change of an index on one node.
type Turn struct {
	Change ddl.IndexChange
	Node   string // ID
	Copies Copies
	Moved  time.Time // when the balancers had taken its clients off; zero if none has
}

// Title names a change: "Add index by_date to shop.orders".
func Title(c ddl.IndexChange) string {
	if c.Drop {
		return model.Printable("Drop index "+c.Index.Name+" from "+c.Table.String(), 300)
	}
	return model.Printable("Add index "+c.Index.Name+" to "+c.Table.String(), 300)
}

// Takes estimates how long the node applies nothing. Its copy must have been read.
func (t Turn) Takes() ddlimpact.Range {
	table := t.Copies.On(t.Node).Table
	if t.Change.Drop || t.Change.HiddenIn(table.Table) {
		return ddlimpact.Range{}
	}
	return ddlimpact.IndexTime(table, t.Change.Index)
}

// Plan returns the plan for a node that is drained and desynced.
func (t Turn) Plan(s *model.Snapshot, session actions.Session, declared []string) *actions.Plan {
	cluster := cmp.Or(session.Cluster, s.Cluster)
	p := &actions.Plan{
		Action: Index, Title: Title(t.Change), Cluster: cluster, Level: actions.LevelCluster, Word: cluster,
		Verify:   "The table's definition is read again.",
		Undo:     "galeratop ddl --undo takes the change back, until all nodes have it.",
		Declared: declared, Subject: t, Tick: s.Tick, Session: session,
	}
	n := s.Node(t.Node)
	if n == nil || n.Sample == nil {
		p.Reject(actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
		return p
	}
	s = galera.ClusterOf(s, n.ID)
	c := nodes.CaseOf(s, n, declared)
	p.Add(nodes.Answers(c))
	for _, check := range nodes.Guards(effect.ChangesSchema.And(effect.Desyncs)) {
		p.Add(check(c))
	}
	for _, check := range append(t.Possible(s), outOfFlowControl(n), t.TakesNoWrites(s)) {
		p.Add(check)
	}
	p.Title += " on " + n.Name
	p.Steps = []actions.Step{{Node: n.ID, Name: n.Name, Text: strings.Join(append(Setup(n), t.statement()), "; ")}}
	p.AddRisk(n.Name + " applies no writes meanwhile. A client that still reaches " + n.Name +
		" reads old data, and its commits wait.")
	return p
}

func replanIndex(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
	return p.Subject.(Turn).Plan(s, session, p.Declared)
}

// Possible returns the preconditions that can be told before the node is drained.
func (t Turn) Possible(s *model.Snapshot) []actions.Check {
	checks := t.fits()
	if !isMet(checks[0]) {
		return checks
	}
	return append(checks, t.queueLasts(s))
}

// fits returns the preconditions that the table decides. The first is that it could be read.
func (t Turn) fits() []actions.Check {
	known, c := t.Copies.Known(), t.Copies.On(t.Node)
	if c == nil && known.Verdict == actions.Met {
		known = actions.Unproven(known.Text, "this node is no member").RefusedAs(actions.CodeNodeGone)
	}
	if known.Verdict != actions.Met {
		return []actions.Check{known}
	}
	differs := t.Copies.Differences(false)
	same := actions.Require(len(differs) == 0, "columns and unique keys are the same on all nodes", strings.Join(differs, "; "))
	safe := actions.Require(true, "this index can be changed node by node", "it is not unique, and no foreign key needs it")
	if err := cmp.Or(t.Change.NodeByNode(c.Table.Table, c.Children), t.inPlace(c)); err != nil {
		safe = actions.Require(false, safe.Text, err.Error()).RefusedAs(CodeUnsafe)
	}
	if x := c.Table.Index(t.Change.Index.Name); x != nil && !t.Change.Concerns(x) {
		safe = actions.Require(false, "no other index has that name", c.Node.Name+" has another index of that name").RefusedAs(CodeNameTaken)
	}
	return []actions.Check{known, same.RefusedAs(CodeDiffers), safe}
}

// inPlace returns why the server would reject the change or rebuild the table for it, or nil.
func (t Turn) inPlace(c *Copy) error {
	st, err := ddl.Parse(t.statement(), "", serverOf(c.Node))
	if err != nil || t.Change.MadeIn(c.Table.Table) {
		return err
	}
	if forecast := st.Apply(c.Table.Table, serverOf(c.Node)); forecast.Algorithm == ddl.Unknown || forecast.Rebuilds {
		return errors.New(model.Printable(forecast.Reason, 300))
	}
	return nil
}

func serverOf(n *model.Node) ddl.Server {
	return ddl.Server{Flavour: n.Sample.Server.Flavour, Release: n.Sample.Server.Release}
}

// queueLasts requires room for what the cluster writes meanwhile. Beyond its gcache a node fills its disk, and would
// need an SST after a crash; beyond gcs.recv_q_hard_limit it may abort.
func (t Turn) queueLasts(s *model.Snapshot) actions.Check {
	const text = "its queue and gcache hold what is written meanwhile"
	n := s.Node(t.Node)
	size := func(option string) model.Num {
		value, _ := n.ProviderOption(option)
		return settings.ParseSize(value)
	}
	option := "gcache.size"
	if hard := "gcs.recv_q_hard_limit"; size(hard).Or(math.MaxInt64) < size(option).V {
		option = hard
	}
	rate, known := 0.0, size(option).Known
	for _, member := range s.Members().Nodes {
		rate += member.Rates.ReplicatedBps.V
		known = known && (member.Rates.ReplicatedBps.Known || member.Defunct() || IsAbsent(member))
	}
	if !known {
		return actions.Unproven(text, "gcache.size or the rate of writes is not known yet").RefusedAs(CodeQueue)
	}
	longest, room := t.Takes().High, size(option).V
	written := int64(rate * longest.Seconds())
	found := fmt.Sprintf("up to %s in %s, and %s is %s", humanize.Bytes(written), humanize.Roughly(longest), option, humanize.Bytes(room))
	if written > room {
		found += "; wait for a quieter time, raise it, or use pt-online-schema-change"
	}
	return actions.Require(written <= room, text, found).RefusedAs(CodeQueue)
}

// Desynced reports whether a node's wsrep_desync is known to be ON.
func Desynced(n *model.Node) bool {
	value, _ := n.Running("wsrep_desync")
	return model.ParseFlag(value) == model.On
}

// outOfFlowControl asks for a desync by hand. The one of RSU ends with the statement, and the node's queue would then
// pause all writers.
func outOfFlowControl(n *model.Node) actions.Check {
	ok := Desynced(n) && n.Status().InPrimary()
	return actions.Require(ok, n.Name+" is desynced", n.Name+" is "+nodes.StateText(n)).RefusedAs("not-desynced")
}

// QuietFor is how long a node must have had no write before its writers count as gone. Any load has shorter pauses.
const QuietFor = time.Minute

// TakesNoWrites finds the clients that no drain has moved, and asynchronous replication.
func (t Turn) TakesNoWrites(s *model.Snapshot) actions.Check {
	n := s.Node(t.Node)
	text, rate, quiet := "nobody writes on "+n.Name, n.Rates.Replicated, s.At.Sub(n.LastWrite)
	if !rate.Known {
		return actions.Unproven(text, "its rate of writes is not known yet").RefusedAs(CodeStillWrites)
	}
	if rate.V > 0 {
		quiet = 0
	}
	// The first samples after a drain still count writes from before it.
	writes := rate.V > 0 || (quiet < QuietFor && n.LastWrite.After(t.Moved.Add(2*s.Interval)))
	found := "no write was seen"
	if writes {
		found = "a write " + humanize.Span(quiet) + " ago, and it takes a minute without one"
	}
	c := actions.Require(!writes, text, found).RefusedAs(CodeStillWrites)
	c.Waivers = []actions.Waiver{{
		Words: "let its writers wait", Deliberate: true,
		Risk: "The clients of a node cannot commit or read the table until its index is done. " +
			"If the table is never free, the change fails.",
	}}
	return c
}
