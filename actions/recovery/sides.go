package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/recovery/decide"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/threads"
)

// is reports whether there is a conflict, and it has that code.
func (c *conflict) is(code string) bool { return c != nil && c.Code == code }

func asksForSide(m *steps.Move) bool {
	return m != nil && m.Question != nil && m.Question.Need == steps.NeedSide
}

// askOpen asks whose data is kept, once the hosts have been read. It returns nil if that is decided.
func (w *world) askOpen() *steps.Move {
	if w.open == nil {
		return nil
	}
	if list := w.inState(unread); len(list) > 0 && w.hasHostAccess() {
		return askRead(list, "The data of the nodes differs. The hosts show which nodes still have any.")
	}
	if w.open.Unconfirmed {
		return &steps.Move{Kind: steps.Watch, Code: "unconfirmed", Title: "Comparing the positions once more"}
	}
	return w.askSide(w.open)
}

// contestedGroup asks whose data to keep before any is replaced.
func contestedGroup(w *world) *steps.Move {
	if len(w.primaries) != 1 || w.open.is(decide.CodeUnequal) {
		return nil
	}
	return w.askOpen()
}

// askSide asks which side to keep.
func (w *world) askSide(c *conflict) *steps.Move {
	m := &steps.Move{
		Kind: steps.Ask, Code: c.Code, Name: c.Name, Title: c.Title, Means: c.Means,
		Found: slices.Concat(c.Proof, rowsOf(w.members)),
		Will: []string{
			c.Advice, "The other side is stopped and kept from starting. Its data is copied, and it then gets an SST.",
			humanize.Sentence(backup.Brief(w.Snapshot)),
		},
		Question: &steps.Question{Need: steps.NeedSide, Text: "type the name of a node of the side to keep"},
	}
	if slices.ContainsFunc(w.members, func(n *node) bool { return n.reading != nil && n.reading.NoHold != nil }) {
		m.Will[1] = "The other side is stopped and copied, and then gets an SST. Disable Puppet and reboots there first: " +
			"galeratop cannot keep it from starting."
	}
	if slices.ContainsFunc(w.members, func(n *node) bool { return n.Pod != nil }) {
		m.Will[1] = "The pods of the other side then get an SST. First dump the data that only they have."
	}
	if len(w.Balancers) > 0 {
		m.Will = slices.Insert(m.Will, 1, "When you have chosen, the load balancers disconnect the clients of the "+
			"other side.")
	}
	if !c.Fork.Known && c.Lost == "" {
		c.Fork, c.Since = w.forkOf(c.sides)
	}
	isKept := func(n *node) bool { return slices.Contains(c.Kept, n.ID) }
	preferred := slices.IndexFunc(c.sides, func(side []*node) bool { return slices.ContainsFunc(side, isKept) })
	for i, nodes := range c.sides {
		s := sideOf(nodes)
		if i == preferred {
			s.Preferred = c.KeptBy
		}
		named := c.Lost
		if nodes[0].whyRestored() != "" {
			named = restoredData(nodes[0])
		}
		s.OwnWrites = cmp.Or(named, w.ownLines[nodes[0].ID].with(c.own(i, w.logOf(nodes))))
		m.Sides = append(m.Sides, s)
		if !slices.ContainsFunc(nodes, func(n *node) bool { return n.state == inPrimary }) && len(w.primaries) > 0 {
			outage := "If you keep " + s.Names + ", no node serves clients from the last stop until that side " +
				"runs again."
			m.Will, m.Question.Risk = append(m.Will, outage), humanize.Join(m.Question.Risk, outage)
		}
		lost := cmp.Or(named, humanize.Agree(len(nodes), "its", "their")+" own writes ("+s.OwnWrites+")")
		m.Lost = append(m.Lost, "If you give up "+s.Label()+", you lose "+lost+".")
		m.Question.Nodes = append(m.Question.Nodes, ids(nodes)...)
		m.Question.Answers = append(m.Question.Answers, eachName(nodes)...)
	}
	placed := slices.Concat(slices.Concat(c.sides...), c.earlier)
	if rest := w.where(func(n *node) bool { return !n.fate.GivenUp && !slices.Contains(placed, n) }); len(rest) > 0 {
		m.GivesUp = ids(rest)
		m.Lost = append(m.Lost, "What only "+names(rest)+" "+humanize.Agree(len(rest), "has", "have")+
			" is lost in any case, because that data is gone or cannot be read.")
	}
	slices.SortStableFunc(m.Sides, func(a, b steps.Side) int { return len(b.Nodes) - len(a.Nodes) })
	if i := slices.IndexFunc(m.Sides, func(s steps.Side) bool { return s.Preferred != "" }); i >= 0 {
		kept := m.Sides[i]
		m.Sides = slices.Insert(slices.Delete(m.Sides, i, i+1), 0, kept)
		m.Means += " For now the data of " + kept.Names + " is kept: " + judge.Because(c.KeptBy) + "."
	}
	return m
}

// nameDecider tells somebody who takes over who has given up the node of a step, and when. That goes into the title,
// which even the smallest screen shows.
func (w *world) nameDecider(m *steps.Move) {
	n := w.find(m.Node)
	decidedHere := w.Choices.Keep != ""
	if n == nil || !n.fate.GivenUp || decidedHere {
		return
	}
	var newest hostnotes.Note
	for _, log := range w.Logs {
		for _, note := range log.Notes {
			if note.GivenUp != nil && note.At.After(newest.At) {
				newest = note
			}
		}
	}
	if newest.GivenUp == nil || !slices.Contains(slices.Concat(newest.GivenUp.Nodes...), n.Name) {
		return
	}
	if n.parting != nil && newest.At.Before(n.parting.Since) { // it is of an earlier incident
		return
	}
	who := cmp.Or(model.Printable(newest.GivenUp.By, 80), "somebody")
	m.Title += " (" + who + " gave up " + n.Name + " at " + newest.At.Local().Format(time.DateTime) + ")"
}

// own describes the writes that only one side has. The fork is a seqno of one history and means nothing in another:
// such a side may be far below it and still have taken writes all along.
func (c *conflict) own(side int, log *splitbrain.Log) string {
	s, shared, foreign := sideOf(c.sides[side]), false, false
	for i, nodes := range c.sides {
		if other := sideOf(nodes).History; i != side && history.IsSet(other) {
			shared, foreign = shared || other == s.History, foreign || other != s.History
		}
	}
	oneHistory := history.IsSet(s.History) && !foreign
	switch {
	case !c.Fork.Known, !s.Seqno.Known, oneHistory:
		return writesSince(c.Fork, c.Since, s.Seqno, log)
	case shared:
		return writesSince(c.Fork, c.Since, s.Seqno, log) + "; possibly more if a side of another history is kept"
	}
	return writesSince(model.Num{}, time.Time{}, s.Seqno, log)
}

// forkOf returns where the sides diverged, according to their error logs.
func (e *Evidence) forkOf(sides [][]*node) (at model.Num, since time.Time) {
	for i, side := range sides {
		for _, other := range sides[:i] {
			if f := splitbrain.Compare(e.logOf(side), e.logOf(other)); f != nil && (!at.Known || f.Seqno < at.V) {
				at, since = model.N(f.Seqno), f.At()
			}
		}
	}
	return at, since
}

// logOf returns the error log of any node of a side; nil if none can be read.
func (e *Evidence) logOf(side []*node) *splitbrain.Log {
	for _, n := range side {
		if l := e.Logs[n.ID]; l != nil {
			return l
		}
	}
	return nil
}

// writesSince describes what a side wrote after the fork, as far as known.
func writesSince(fork model.Num, since time.Time, last model.Num, log *splitbrain.Log) string {
	from := ""
	if !since.IsZero() {
		from = " since " + since.Local().Format(time.DateTime)
	}
	if !fork.Known || !last.Known {
		return "everything that was written there" + from + "; how much is unknown"
	}
	writes := log.Writes(fork.V, last.V)
	if writes <= 0 {
		return "no further writes" + from
	}
	// A write-set that lost its certification has a seqno too, and so has a view that the log lacks.
	count := humanize.Number(int(writes), "transaction or schema change", "transactions and schema changes")
	return fmt.Sprintf("the write-sets %d to %d, at most %s%s", fork.V, last.V, count, from)
}

// sideOf summarises the nodes of one side.
func sideOf(nodes []*node) steps.Side {
	s := steps.Side{Names: names(nodes), Nodes: ids(nodes)}
	for _, n := range nodes {
		at := n.lastPosition()
		if s.History == "" {
			s.History = at.UUID
		}
		if at.Seqno >= 0 && at.Seqno > s.Seqno.Or(-1) {
			s.Seqno = model.N(at.Seqno)
		}
		if !n.Up() {
			continue
		}
		if r := n.Rates.Committed; r.Known && (!s.Writes.Known || r.V > s.Writes.V) {
			s.Writes = r
		}
		if clients, monitors := threads.Connections(n.Sample); clients.Known {
			s.Clients, s.Monitors = model.N(s.Clients.V+clients.V), s.Monitors+monitors
		}
	}
	return s
}

// lastPosition returns a node's position from disk if it is stopped, or else from its last sample.
func (n *node) lastPosition() history.Position {
	if n.state == isStopped {
		if p := n.reading.Position(); p.Exact() {
			return p
		}
	}
	if p, ok := n.noted(); ok {
		return p
	}
	at := splitbrain.PositionOf(n.Node)
	return history.Position{UUID: at.UUID, Seqno: at.Seqno}
}
