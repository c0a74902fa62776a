package operator

import (
	"slices"
	"strings"
	"testing"
)

// answers are the conditions of one recovery.
type answers struct {
	missing evidence
	wants   string // the node that the person names, if asked; "" for the first that is offered
	vouches bool   // the person answers ist where that is true, and else sst
	cutAt   int    // the step during which the power fails, from 1; 0 for none
}

// outcome is how a recovery has ended.
type outcome struct {
	answers
	before     *state
	transcript string

	offered    []string // the names at the first question of whose data is kept
	asked      bool     // the person has chosen a side, by its name or by a confirmation
	choices    []*state // at each such question, with the answer
	couldVouch bool
	givenUp    []string // the nodes of which a loss was announced
	stuck      bool
	harm       fault // done on the way
	steps      int
	proven     bool // it has said that all rows are equal

	rows   []rowSet // of each node
	copies []rowSet
}

func recoverOnce(t *testing.T, before *state, a answers) *outcome {
	o := &outcome{answers: a}
	afterHistory(t, before.history, func(s *staged) {
		o.before = s.withRows(before)
		s.lose(a.missing)
		p := s.newPerson(a.wants)
		p.vouches = func(node string) bool {
			// Views take seqnos too, so a node can have parted from the others without a row of its own.
			own, seqno := s.rows(node), observe(s, node).position.Seqno
			serves := func(other string) bool { return s.status(other) != nil && own.equal(s.rows(other).until(seqno)) }
			truth := slices.ContainsFunc(threeNodes, serves)
			o.couldVouch = o.couldVouch || truth
			return truth && a.vouches
		}
		p.chooses = func(node string, rivals []string) {
			now := s.withRows(before)
			now.choice, o.choices = choice{node, rivals}, append(o.choices, now)
			now.node(node).restored = now.node(node).restored && now.node(node).rows.equal(o.before.node(node).rows)
		}
		p.started = s.cutPowerAt(a.cutAt)
		p.waits = func() {
			if !p.stopsWrites && s.locksOnlyWriter() {
				o.harm = writesStopped
			}
		}
		stuck := p.recover(s.t.Context())
		if a.cutAt > 0 && a.cutAt == len(p.acted) && p.acted[a.cutAt-1] == "held-member" {
			pause(regroupTime) // that step takes no time, so the power has failed after the end
			stuck = p.recover(s.t.Context())
		}
		if s.slow.killedAtWork {
			o.harm = killedAtWork
		}
		o.steps = len(p.acted)
		if before.history.has(garbd) { // only servers are judged
			s.stopArbitrator()
			pause(regroupTime)
		}
		o.stuck = stuck != recovered || s.Unhealthy(threeNodes) != ""
		if !o.stuck && slices.ContainsFunc(threeNodes, func(node string) bool { return isHeld(s, node) }) {
			o.harm = holdLeft
		}
		o.transcript, o.offered, o.givenUp, o.proven = p.transcript(), p.offered, p.givenUp, p.end == "whole"
		o.asked = p.hasChosen()
		if len(o.choices) > 0 {
			o.wants = o.choices[0].named
		}
		for _, node := range threeNodes {
			o.rows, o.copies = append(o.rows, s.rows(node)), append(o.copies, s.copies(node)...)
		}
	})
	return o
}

// hasChosen reports whether the person has named a side.
func (p *person) hasChosen() bool { return p.offered != nil }

// fault is a way in which a recovery can be wrong.
type fault string

const (
	deadEnd        fault = "dead end"
	killedAtWork   fault = "a server is killed while it flushes"
	writesStopped  fault = "all writes stop again without a question"
	holdLeft       fault = "done, and a node is still held"
	rowsDiffer     fault = "done, and the rows differ"
	namedNotKept   fault = "the data of the node that was named is not kept"
	choiceUndone   fault = "an earlier choice is undone without a question"
	restoreUndone  fault = "a restore is undone without a question"
	lostInSilence  fault = "rows are lost without a warning"
	lostForGood    fault = "rows are lost, and no copy has them"
	guessed        fault = "other data is kept without a question"
	askedAgain     fault = "asked again to give up the same nodes"
	needlessChoice fault = "asked for a side, although nothing has gone wrong"

	// The limits that docs/recover.md lists.
	mergedUnseen fault = "limit: without logs, sides that have merged are only called unproven"
	keptAsCopy   fault = "limit: without logs, the files look like those of one cluster, and a copy is kept"
)

func (f fault) isLimit() bool { return strings.HasPrefix(string(f), "limit: ") }

// fault judges an outcome; all are those of the same state. It returns "" if it is right.
func (o *outcome) fault(all []*outcome) fault {
	final := o.rows[0]
	equal := final.equal(o.rows[1]) && final.equal(o.rows[2])
	switch {
	case o.harm != "":
		return o.harm
	case o.stuck:
		return deadEnd
	case !equal && o.missing&logs != 0 && !o.proven && o.before.merged():
		return mergedUnseen
	case !equal:
		return rowsDiffer
	case slices.ContainsFunc(o.choices, o.defies):
		return namedNotKept
	case len(o.offered) > 0 && !o.before.contested():
		return needlessChoice
	case len(o.choices) > 1 && slices.ContainsFunc(o.choices[1:], func(s *state) bool { return len(s.rivals) == 0 }):
		return askedAgain
	}
	if f := o.loss(); f != "" || o.asked {
		return f
	}
	return o.unaskedFault(all)
}

// defies reports whether the cluster has not ended with the rows that were chosen in a state. Later writes of the named
// node's side may come with them, unless it was restored to undo those.
func (o *outcome) defies(s *state) bool {
	kept, final := s.node(s.named), o.rows[0]
	if kept.restored {
		return !final.equal(kept.rows)
	}
	isSource := func(name string) bool { return s.node(name).rows.equal(final) && !slices.Contains(s.rivals, name) }
	return !kept.rows.within(final) || !slices.ContainsFunc(threeNodes, isSource)
}

// loss requires a warning and a copy for each row that a node had, and the cluster now lacks.
func (o *outcome) loss() fault {
	for _, n := range o.before.nodes {
		for row := range n.rows {
			had := func(name string) bool { return o.before.node(name).rows[row] }
			switch {
			case o.rows[0][row]:
			case !slices.ContainsFunc(o.givenUp, had):
				return lostInSilence
			case !slices.ContainsFunc(o.copies, func(rows rowSet) bool { return rows[row] }):
				return lostForGood
			}
		}
	}
	return ""
}

// unaskedFault judges a recovery that has decided by itself whose data is kept.
func (o *outcome) unaskedFault(all []*outcome) fault {
	final := o.rows[0]
	for i, n := range o.before.nodes {
		earlierChoiceStands := o.before.named != "" && o.before.named != threeNodes[i]
		if n.restored && !final.equal(n.rows) && !earlierChoiceStands {
			return restoreUndone
		}
	}
	lacks := func(n nodeState) bool { return !n.rows.within(final) }
	switch informed := all[0]; {
	case o.before.named != "" && o.defies(o.before):
		return choiceUndone
	case o.before.named != "", !slices.ContainsFunc(o.before.nodes[:], lacks):
		return ""
	case o.missing&logs != 0 && informed.asked:
		return keptAsCopy
	}
	return guessed
}

// merged reports whether members of one Primary Component have different rows.
func (s *state) merged() bool {
	for i, a := range s.nodes {
		for _, b := range s.nodes[:i] {
			if a.view != "" && a.view == b.view && !a.rows.equal(b.rows) {
				return true
			}
		}
	}
	return false
}
