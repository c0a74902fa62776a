package recovery

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
)

// arbitratorDead is how a plan has a single arbitrator declared dead.
var arbitratorDead = nodes.DeadWords("the arbitrator")

// declareTogether lets one answer declare all members dead that are silent together, as those of a lost site are. That
// answer comes first in the question's Answers, and is followed by the phrases that it stands for.
func (w *world) declareTogether(m *steps.Move, phrases []string) *steps.Move {
	if !asksForDead(m) || !slices.Contains(phrases, m.Question.Words) {
		return m
	}
	if m.Question.Words == arbitratorDead {
		m.Will = slices.Insert(m.Will, 0, "If the arbitrator runs, stop it on its host: systemctl stop garb")
	}
	silent := w.where(func(n *node) bool { return slices.Contains(phrases, n.deadWords) })
	if len(phrases) > 1 {
		who := make([]string, len(phrases))
		for i, words := range phrases {
			who[i] = strings.TrimSuffix(words, nodes.DeadWords(""))
		}
		all := humanize.And(who) + " are dead"
		m.Title, m.GivesUp = "Are "+humanize.And(who)+" permanently lost?", ids(silent)
		m.Question.Answers = append([]string{all}, phrases...)
		m.Will = []string{
			"Restore access to their hosts, or start those hosts, and press Enter to check again.",
			"If you know that all of them are stopped and will stay stopped, type " + quoted(all) + ".",
		}
		m.Lost = []string{"Writes that only " + humanize.And(who) + " have are lost. If they still run, " +
			"this causes a split brain."}
		if len(w.primaries) > 0 {
			m.Lost = []string{humanize.And(who) + " are left out, and the cluster continues without them."}
		}
	}
	if w.mayHaveQuorum(len(phrases) + len(w.deadIDs())) {
		m.Lost = append(m.Lost, majorityRisk)
		m.Will = slices.Insert(m.Will, len(m.Will)-1, majorityAdvice)
	}
	return m
}

func asksForDead(m *steps.Move) bool { return m.Kind == steps.Ask && m.Question.Dead }

const (
	majorityRisk = "The silent members may have the majority, and serve clients now. When they return, Galera can " +
		"overwrite the rows of either side by SST, with no copy. Block port 4567 first."
	majorityAdvice = "Before you declare them dead, block port 4567 between them and these nodes. " +
		"When they are back, recover saves their rows, and says when to open the port."
)

// beforeRejoin ends that advice, at a step that needs a node to reach the cluster. By then, all of the side that is
// given up must be stopped, with its arbitrator.
func (w *world) beforeRejoin(m *steps.Move) *steps.Move {
	n := w.find(m.Node)
	if n == nil || len(w.primaries) != 1 || m.Kind == steps.Done || !w.mayBeBlocked() {
		return m
	}
	if n.startFailed {
		m.Means = strings.TrimSpace(m.Means + " If you have blocked port 4567 to " + n.Name + ", open it first.")
	}
	runs := func(o *node) bool { return o.fate.GivenUp && !o.dead && o.state != isStopped }
	starts := m.Order != nil && slices.Contains(returns, m.Order.Action)
	if waiting := w.where(func(o *node) bool { return runs(o) && o.awaitsGroup() }); starts && len(waiting) > 0 {
		return w.stopOrKill(waiting[0], stopOfAll(waiting, rowsOf(waiting))) // or they could join by themselves, unsaved
	}
	if (!starts && n.state != nonPrimary) || slices.ContainsFunc(w.members, runs) {
		return m
	}
	return w.openWay(m, n)
}

// openWay has a stray arbitrator stopped, and then the port opened.
func (w *world) openWay(m *steps.Move, n *node) *steps.Move {
	if len(w.ArbitratorHosts) > w.Arbitrators && len(w.Choices.Losers) > 0 {
		if stop := w.stopStrayArbitrator(); stop != nil {
			return stop
		}
		if len(w.garbds) == 0 {
			m.Will = append(slices.Clip(m.Will), "First make sure that garbd is stopped. "+strayArbitratorMeans)
		}
	}
	// If both ends are on our side, a person would open the whole link for nothing, and let the others join unsaved.
	if w.mayBeCutOff(n) || slices.ContainsFunc(w.inState(inPrimary), w.mayBeCutOff) {
		m.Will = append(slices.Clip(m.Will), "If you have blocked port 4567 to "+n.Name+", open it now.")
	}
	return m
}

// mayBeCutOff reports whether a person was advised to block the port to a node.
func (w *world) mayBeCutOff(n *node) bool {
	return slices.Contains(w.Choices.Losers, n.ID) || slices.Contains(w.Choices.everDead, n.deadWords)
}

const strayArbitratorMeans = "An arbitrator stays Primary when the servers of its side are stopped. " +
	"If it then meets the side that is kept, those servers leave the cluster."

func (w *world) stopStrayArbitrator() *steps.Move {
	for _, name := range w.ArbitratorHosts {
		if m := newCrash(w).stopArbitrator(name, w.garbds[name]); m != nil {
			m.Means = strayArbitratorMeans
			return m
		}
	}
	return nil
}

func (w *world) mayBeBlocked() bool { return len(w.Choices.everDead) > 0 || len(w.Choices.Losers) > 0 }

// mayHaveQuorum reports whether so many silent members may be a Primary Component. Half of all may, by their weights
// or with an arbitrator.
func (w *world) mayHaveQuorum(silent int) bool {
	return len(w.primaries) == 0 && 2*silent >= len(w.members)
}

// silentMembers returns the phrases that declare the members dead of which neither server nor host answers.
func (w *world) silentMembers() (phrases []string) {
	for _, n := range w.inState(unreadable) {
		if !n.live && n.hostIsSilent() {
			phrases = append(phrases, n.deadWords)
		}
	}
	unread := len(w.ArbitratorHosts) == 1 && len(w.garbds) == 0
	if unread && len(w.primaries) == 0 && !w.declared(arbitratorDead) {
		phrases = append(phrases, arbitratorDead)
	}
	return phrases
}

func deadPhrases(asked []actions.Waiver) (phrases []string) {
	for _, waiver := range asked {
		if waiver.Dead {
			phrases = append(phrases, waiver.Words)
		}
	}
	return phrases
}

// precedesFounder reports whether a stopped node has nothing that the founder of a new history lacked: it was last in a
// view with the founder, and got no further.
func (w *world) precedesFounder(n *node) bool {
	if n.state != isStopped || n.log == nil || n.log.Unreplicated || n.whyRestored() != "" {
		return false
	}
	at, last := n.reading.Position(), splitbrain.LatestView(map[string]*splitbrain.Log{n.ID: n.log})
	return slices.ContainsFunc(w.inState(inPrimary), func(founder *node) bool {
		l := founder.log
		if l == nil || l.Founded == nil || !l.FormerExact || last == nil {
			return false
		}
		together := last.UUID == l.Former.UUID && slices.Contains(last.Names(), founder.OwnName())
		return together && at.Exact() && at.UUID == last.UUID && at.Seqno <= l.Former.Seqno
	})
}
