package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/playbook"
)

const electionID = "election"

// The codes of an election.
const (
	codeUndecided = "election-undecided" // a position is unknown
	codeWrong     = "election-wrong"     // the manager takes a node that lacks writes
	codeHeldUp    = "election-held-up"   // it takes none by itself
	codePaused    = "election-paused"    // it was told to keep all servers stopped
	codeRight     = "election-right"     // it takes the right one
)

// election handles a cluster without a Primary Component whose manager brings it back. It compares, and runs nothing.
func election(w *world) *steps.Move {
	if len(w.primaries) > 0 || !slices.ContainsFunc(w.members, (*node).leftToManager) {
		return nil
	}
	if i := slices.IndexFunc(w.members, func(n *node) bool { return n.Manager != nil && n.Manager.Paused }); i >= 0 {
		return &steps.Move{
			Kind: steps.Refused, Code: codePaused, Title: "The cluster is paused: its servers were stopped on purpose",
			Found: rowsOf(w.members),
			Means: "spec.pause is true, so " + w.members[i].Manager.Kind.Name() + " starts none of them. That needs no recovery.",
			Will:  []string{"Ask who has paused the cluster. To start it again, set spec.pause to false."},
		}
	}
	return newManagers(w).compareForManager()
}

// leftToManager reports whether not even the node's position may be recovered, nor its server made Primary.
func (n *node) leftToManager() bool {
	return n.Manager.InCharge() || playbook.OwnsFiles(n.Manager) && n.state != nonPrimary
}

// standing is a node in an election.
type standing struct {
	*node
	history.Position
	known bool
}

func (n *node) standingOf() standing {
	s := standing{node: n}
	switch {
	case n.state == nonPrimary && n.Status().RecvQueue.Or(0) == 0 && history.IsSet(n.Status().ClusterStateUUID):
		s.Position = history.Position{UUID: n.Status().ClusterStateUUID, Seqno: n.Status().LastCommitted.Or(-1)}
	case n.state == isStopped:
		s.Position = n.reading.Position()
	default:
		s.Position, _ = n.noted()
	}
	s.known = s.Exact()
	return s
}

// ballot is an election as it stands.
type ballot struct {
	*managers
	manager  *node      // one whose manager speaks for all
	running  []standing // those whose data may be kept, the most advanced first
	unknown  []*node    // may be ahead of these
	everyone []standing
}

func (g *managers) newBallot() *ballot {
	b := &ballot{managers: g}
	for _, n := range g.members {
		if playbook.Applies(n.Manager) && (b.manager == nil || b.manager.Manager.Member == "") {
			b.manager = n
		}
		s := n.standingOf()
		b.everyone = append(b.everyone, s)
		switch {
		case n.dead, n.fate.GivenUp, n.state == isStopped && n.position.none != "":
		case s.known:
			b.running = append(b.running, s)
		default:
			b.unknown = append(b.unknown, n)
		}
	}
	slices.SortStableFunc(b.running, func(x, y standing) int {
		return cmp.Or(cmp.Compare(y.Seqno, x.Seqno), bit(y.record().Chosen)-bit(x.record().Chosen), bit(y.reported())-bit(x.reported()))
	})
	return b
}

// record returns what the node's manager has noted of it; zero if nothing.
func (n *node) record() model.ManagerRecord {
	if n.Manager == nil || n.Manager.Record == nil {
		return model.ManagerRecord{}
	}
	return *n.Manager.Record
}

func (n *node) reported() bool { return n.record().Seqno.Known }

// picks returns the nodes among which the manager takes one: it has chosen it, or will by its own rules. It is empty while that
// depends on something unknown.
func (b *ballot) picks() []*node {
	those := func(ok func(standing) bool) (out []*node) {
		for _, s := range b.everyone {
			if ok(s) {
				out = append(out, s.node)
			}
		}
		return out
	}
	if chosen := those(func(s standing) bool { return s.record().Chosen }); chosen != nil || !playbook.Elects(b.manager.Manager) {
		return chosen
	}
	if safe := those(standing.countsAsSafe); safe != nil {
		return safe
	}
	seqno := func(s standing) int64 { return s.record().Seqno.Or(s.Seqno) }
	if those(func(s standing) bool { return !s.known && !s.reported() }) != nil {
		return nil
	}
	highest := seqno(slices.MaxFunc(b.everyone, func(x, y standing) int { return cmp.Compare(seqno(x), seqno(y)) }))
	return those(func(s standing) bool { return seqno(s) == highest })
}

// countsAsSafe reports whether the manager takes the node without comparing, now or as soon as it reads its grastate.dat.
func (s standing) countsAsSafe() bool {
	if s.state != isStopped || s.reported() || s.Manager == nil || s.Manager.Kind == model.ManagerPerconaOperator {
		return s.record().Safe
	}
	g := s.reading.State.Grastate.Value
	if g == nil || !g.SafeToBootstrap {
		return s.record().Safe
	}
	atAnySeqno := s.Manager.Kind == model.ManagerMariaDBOperator
	return s.record().Safe || atAnySeqno || (g.Exact() && g.HasHistory())
}

// awaited returns the nodes whose position the manager still waits for.
func (b *ballot) awaited() []*node {
	if slices.ContainsFunc(b.members, func(n *node) bool { return n.record().Chosen || n.record().Safe }) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(b.members), (*node).reported)
}

// wrongPicks returns those of picks that lack writes of the most advanced node, or whose writes were given up.
func (b *ballot) wrongPicks() []*node {
	return slices.DeleteFunc(b.picks(), func(n *node) bool {
		return slices.Contains(b.unknown, n) ||
			slices.ContainsFunc(b.running, func(s standing) bool { return s.node == n && s.Seqno == b.running[0].Seqno })
	})
}

// compareForManager says which node is right, what the manager is about to do, and how it is told otherwise.
func (g *managers) compareForManager() *steps.Move {
	if list := g.inState(unread); len(list) > 0 && g.reach.hosts.Known() {
		return askRead(list, crashMeans)
	}
	b := g.newBallot()
	var m *steps.Move
	c := g.open
	switch {
	case c != nil:
		m = b.askHistory(c)
	case len(b.unknown) > 0 || len(b.running) == 0:
		m = b.undecided()
	default:
		m = b.decided()
	}
	b.leadWithActivity(m)
	if mend := b.mendFirst(); mend != nil && c == nil && m.Code != codeWrong {
		mend.Name, m = m.Name, mend
	}
	m.Found = append(m.Found, g.managerRows(g.members)...)
	m.Offer(playbook.Look, b.manager.Node)
	if doing := b.manager.Manager.Activity; doing != "" && doing != model.ManagerStuck && m.Code != codeWrong && m.Question == nil {
		return m // it is known what it does, and there is no reason to interfere
	}
	if !b.manager.Manager.Suspended {
		m.Offer(playbook.Suspend, b.manager.Node)
	}
	m.Offer(playbook.Resume, b.manager.Node)
	return m
}

func (b *ballot) who() string { return b.manager.Manager.Kind.Name() }

func (b *ballot) refusal(code, title string) *steps.Move {
	return &steps.Move{
		Kind: steps.Refused, Code: code, Title: title, Found: rowsOf(b.members), Means: playbook.Election(b.manager.Manager),
	}
}

// askHistory asks whose data is kept, and has the manager suspended first: it would answer that by seqno.
func (b *ballot) askHistory(c *conflict) *steps.Move {
	m := b.askSide(c)
	m.Means += " " + playbook.Election(b.manager.Manager)
	m.Will = []string{
		c.Advice, "When you have chosen, you get the commands that make " + b.who() + " bootstrap that side.",
	}
	if b.manager.Manager.InCharge() && playbook.Elects(b.manager.Manager) {
		takes := "one by its seqno"
		if picks := b.picks(); picks != nil {
			takes = either(picks)
		}
		m.Title = "Suspend " + b.who() + " now, as shown below, or it takes " + takes + ". " + m.Title
		m.Tell(playbook.Suspend, b.manager.Node)
	}
	return m
}

func either(nodes []*node) string {
	if len(nodes) == 1 {
		return nodes[0].Name
	}
	return "one of " + names(nodes)
}

const comparedLater = "When every position is known, the nodes are compared here."

// undecided says why the right node cannot be told.
func (b *ballot) undecided() *steps.Move {
	if len(b.unknown) == 0 {
		return b.refusal(codeUndecided, "No node has a position, so none can start first")
	}
	m := b.refusal(codeUndecided, "Cannot tell which node is right: the position of "+names(b.unknown)+" is unknown")
	m.Means += " galeratop does not look for positions itself: it would start a server on the data, and " + b.who() + " may do so too."
	if len(b.running) > 0 {
		m.Will = append(m.Will, fmt.Sprintf("Of the other nodes, %s is the most advanced, at seqno %d.",
			b.running[0].Name, b.running[0].Seqno))
	}
	if wrong := b.wrongPicks(); len(wrong) > 0 {
		m.Code = codeWrong
		m.Lost = []string{"Writes are lost unless you suspend " + b.who() + " now. It bootstraps " + either(wrong) +
			", which lacks some of them."}
		m.Tell(playbook.Suspend, b.manager.Node)
		return m
	}
	m.Will = append(m.Will, comparedLater)
	for _, n := range b.unknown {
		if playbook.Applies(n.Manager) && !n.Up() && n.state != unresponsive {
			m.Tell(playbook.Start, n.Node)
		}
	}
	lost := slices.IndexFunc(b.unknown, func(n *node) bool { return n.state == unread || n.state == unreadable || n.state == isStopped })
	if lost >= 0 && len(b.running) > 0 && !b.unknown[lost].live {
		n := b.unknown[lost]
		m.Question = b.reach.askDead(n, nil, "", lostOrSplit(n)).Question
		m.Question.Answers = []string{n.deadWords}
		m.Will = append(m.Will, declareIfStopped(n)+" The writes that only it has are then lost.")
	}
	return m
}

// decided names the right node.
func (b *ballot) decided() *steps.Move {
	best, wrong, awaited := b.running[0], b.wrongPicks(), b.awaited()
	right := fmt.Sprintf("%s is the right node, at seqno %d", best.Name, best.Seqno)
	m := b.refusal(codeHeldUp, right)
	m.Node, m.Lost, m.GivesUp = best.ID, b.lostByDeclared(best.Seqno), b.deadIDs()
	for _, n := range b.lostAhead(best.Position) {
		m.Lost = append(m.Lost, humanize.Sentence(effect.ReturnWarning(n.Name)))
	}
	elects := playbook.Elects(b.manager.Manager)
	switch {
	case len(wrong) > 0:
		m.Code, m.Title = codeWrong, "WRONG NODE: "+b.who()+" takes "+either(wrong)+"; "+right
		m.Lost = append(m.Lost, "If "+b.who()+" continues, the newest writes of "+best.Name+" are lost.")
	case len(b.inState(nonPrimary, isJoining, outside, unresponsive)) > 0:
		m.Code, m.Title = codeRight, right+"; servers still run, so leave it to "+b.who()
		m.Will = []string{"If the network between the servers comes back first, they regroup by themselves."}
		if elects {
			m.Will = append(m.Will, "To make the running servers Primary instead, suspend "+b.who()+". "+
				"This recovery then offers that step.")
		}
		return m
	case len(b.picks()) > 0 && (len(awaited) == 0 || b.findsByItself()):
		m.Code, m.Title = codeRight, right+", and "+b.who()+" takes "+either(b.picks())
		m.Will = []string{"Let " + b.who() + " continue. Its choice loses nothing."}
		b.letGoOn(m)
		return m
	case elects:
		m.Title += ", but " + b.who() + " waits for " + names(awaited)
	}
	return b.force(m, best.node, wrong)
}

// findsByItself reports whether the manager gets the positions that it lacks without help: mariadb-operator runs jobs for that.
func (b *ballot) findsByItself() bool { return b.manager.Manager.Kind == model.ManagerMariaDBOperator }

func (b *ballot) letGoOn(m *steps.Move) {
	if idle(b.manager.Manager) {
		m.Tell(playbook.Resume, b.manager.Node)
	}
	if pick := b.picks()[0]; pick.record().Chosen {
		m.Offer(playbook.Start, pick.Node) // its start may have failed
		if pick.Pod != nil && pick.Pod.ForcedBootstrap != "" {
			m.Offer(playbook.Unforce, pick.Node)
		}
	}
}

// force adds the commands that make the manager bootstrap the right node, and no other beside it.
func (b *ballot) force(m *steps.Move, best *node, wrong []*node) *steps.Move {
	manager := b.manager.Manager
	// Percona's operator would signal a second pod. mariadb-operator must not go on with its own choice meanwhile.
	pauses := manager.Kind == model.ManagerPerconaOperator || (manager.Kind == model.ManagerMariaDBOperator && len(wrong) > 0)
	switch mustReport := manager.Kind == model.ManagerPacemaker || manager.Kind == model.ManagerPerconaOperator; {
	case playbook.Commands(playbook.Force, best.Node) == nil:
		m.Will = []string{"Suspend " + b.who() +
			", and set start and bootstrap under service in config.toml. This recovery then continues."}
		return m
	case mustReport && !best.reported():
		m.Will = []string{best.Name + " must report to " + b.who() + " first. No other node may be bootstrapped."}
		if len(wrong) > 0 {
			m.Tell(playbook.Suspend, b.manager.Node)
		}
		m.Tell(playbook.Start, best.Node)
		return m
	case manager.Kind == model.ManagerPacemaker:
		if ask := b.requireMembers(); ask != nil {
			return ask
		}
		// A banned node takes its attributes with it. Without all of them, the agent elects nobody else.
		absent := func(n *node) bool { return n.Manager == nil || n.Manager.Member == "" }
		m.Tell(playbook.Hold, modelNodes(slices.DeleteFunc(wrong, absent))...)
	case pauses && manager.InCharge():
		m.Tell(playbook.Suspend, b.manager.Node)
	}
	m.Tell(playbook.Force, best.Node)
	if pauses || (idle(manager) && manager.Kind != model.ManagerBitnami) {
		m.Tell(playbook.Resume, b.manager.Node)
	}
	m.Tell(playbook.Unforce, best.Node)
	m.Will = []string{
		"Run each command once, and start nothing else until " + best.Name + " is Primary.",
		"This recovery then shows what is left to do.",
	}
	return m
}

func modelNodes(nodes []*node) []*model.Node {
	out := make([]*model.Node, len(nodes))
	for i, n := range nodes {
		out[i] = n.Node
	}
	return out
}
