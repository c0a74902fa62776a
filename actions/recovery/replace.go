package recovery

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
)

// replaces reports whether an order forces an SST.
func replaces(o steps.Order) bool {
	return slices.Contains([]string{service.ForceSST, service.ForceSSTWithCopy, service.ForceSSTAnew}, o.Action)
}

// loss returns what an SST would cost a node whose host has been read.
func (j *rejoin) loss(n *node) service.LossVerdict {
	return service.LossOf(j.snapshot, new(j.hostOrder(steps.Order{Node: n.ID})), n.reading)
}

// replaceData returns the next step towards an SST for a stopped node.
func (j *rejoin) replaceData(n *node, means string) *steps.Move {
	if m := j.refuseJoin(n); m != nil {
		return m
	}
	if ask := j.askDonorSize(); ask != nil {
		return ask
	}
	broken := n.unusable() != ""
	if n.startFailed && !broken && n.reading.Recovered == nil {
		return j.askPosition([]*node{n}, "Its server did not start, not even to receive an SST. "+
			"If it cannot read what is left of its data, that must be removed first; "+
			"if something else is wrong, it will say so now.")
	}
	order := steps.Order{Node: n.ID, Action: service.ForceSST}
	m := steps.Move{Title: "Let " + n.Name + " rejoin by SST", Found: rowsOf([]*node{n}), Means: means}
	if line := n.ownLine; line.counted {
		m.Found = append(m.Found, row(n.Name, "own writes", line.text))
	}
	if lost := j.loss(n); !j.goesWithoutCopy(n, &m, lost) {
		m.Title = "Keep a copy of the data of " + n.Name + ", and let it rejoin by SST"
		return j.actWithCopy(steps.Order{Node: n.ID, Action: service.ForceSSTWithCopy}, m, lost)
	}
	if broken {
		order.Action = service.ForceSSTAnew
		m.Title += ", without the files that keep it from starting"
		m.Means = "The server of " + n.Name + " cannot use its data (" + n.unusable() + "), so it does not start, " +
			"not even to receive an SST. " + means
		m.Will = append(m.Will, "The system files of InnoDB and Aria are removed. "+
			"What is left of the data is then unreadable.")
	}
	return j.act(order, m)
}

// goesWithoutCopy adds to a move what its SST puts at stake, and reports whether it need not make a copy first.
func (j *rejoin) goesWithoutCopy(n *node, m *steps.Move, lost service.LossVerdict) bool {
	if lost.Kind == service.LossEmpty {
		m.Will = append(m.Will, "No copy of "+n.Name+" is kept, since "+lost.Why+".")
		return true
	}
	m.GivesUp = []string{n.ID}
	switch {
	case n.copied:
		m.Lost = []string{j.describeLoss(n, lost) + " The earlier copy of its data keeps them."}
	case j.declared(service.DiscardWords(n.Name)):
		m.Lost = []string{j.describeLoss(n, lost) + " " + noCopy}
	default:
		return false
	}
	return true
}

// actWithCopy is the default for every node that has a database. Doing without the copy takes typed words.
func (j *rejoin) actWithCopy(order steps.Order, m steps.Move, lost service.LossVerdict) *steps.Move {
	n := j.find(order.Node)
	words, atStake := service.DiscardWords(n.Name), j.describeLoss(n, lost)
	risk := atStake + " " + noCopy
	decline := &steps.Move{
		Kind: steps.Ask, Code: service.CodeNoCopy, Node: n.ID, Title: "Keep no copy of " + n.Name, Found: m.Found,
		Will: []string{
			"If the data of " + n.Name + " is of no value, type " + quoted(words) + ".",
			humanize.Sentence(backup.Brief(j.snapshot)),
		},
		Lost: []string{risk}, GivesUp: m.GivesUp,
		Question: &steps.Question{
			Need: steps.NeedWords, Words: words, Answers: []string{words}, Risk: risk, Text: "do without a copy",
		},
	}
	m.Lost = []string{atStake + " The copy of its data keeps them."}
	next := j.act(order, m)
	switch {
	case next.Kind == steps.Act && next.Node == n.ID:
		next.Instead = decline
	case next.Kind == steps.Refused && slices.Contains(copyRefusals, next.Code):
		next.Will, next.Lost, next.GivesUp, next.Question = decline.Will, decline.Lost, decline.GivesUp, decline.Question
		next.Node = n.ID
		next.Will = slices.Insert(next.Will, 0, copyElsewhere)
		return j.offerRemoval(n, next)
	case next.Question != nil && next.Question.Words == words: // an ordinary start asks for them itself
		next.Will, next.Lost, next.GivesUp = slices.Insert(decline.Will, 0, copyElsewhere), decline.Lost, decline.GivesUp
		next.Question = decline.Question
		return j.offerRemoval(n, next)
	}
	return next
}

// copyRefusals are the codes that refuse only the copy.
var copyRefusals = []string{"no-room-for-copy", "size-unknown"}

const (
	noCopy        = "Without a copy of its data, the SST destroys them."
	copyElsewhere = "To copy the data to another disk, run: galeratop recover --copy-dir DIRECTORY"
)

// describeLoss says what the cluster will not have after the SST. A sentence that follows may call that "them".
func (j *rejoin) describeLoss(n *node, lost service.LossVerdict) string {
	text := humanize.Sentence(n.Name + " may have rows that the cluster lacks, since " + lost.Why)
	switch lost.Kind {
	case service.LossRestored:
		text = "The cluster does not get " + restoredData(n) + "."
	case service.LossWrites:
		text = n.uniqueWrites(j.snapshot.Partings)
	}
	if tables := n.reading.State.Data.Value.Unreplicated; len(tables) > 0 {
		text += " The rows of " + humanize.Some(tables) + " may exist only on " + n.Name + "."
	}
	return text
}

// uniqueWrites says which data no other node has, with figures if they are known.
func (n *node) uniqueWrites(partings []model.Parting) string {
	line, unsure := n.ownLine, n.Name+" may have writes that the cluster lacks."
	if line.counted {
		return n.countedWrites()
	}
	last := n.lastPosition().Seqno
	for i := range partings {
		if p := &partings[i]; p.Fork.Known && p.Side(n.ID) >= 0 && n.log.Writes(p.Fork.V, last) > 0 {
			return humanize.Join("Only "+n.Name+" has "+writesSince(p.Fork, p.Since, model.N(last), n.log), line.text)
		}
	}
	return humanize.Join(unsure, line.text)
}

// countedWrites is uniqueWrites for a node whose gcache has been read.
func (n *node) countedWrites() string {
	line := n.ownLine
	if line.count == 0 {
		return n.Name + " may have rows that the cluster lacks, although its gcache shows no such transaction."
	}
	text := humanize.Count(line.count, "transaction") + " exist only on " + n.Name + "."
	switch {
	case line.partial:
		text = "The writes of at least " + text
	case line.count == 1:
		text = "The writes of " + text
	}
	if n.parting != nil && n.parting.Known == model.PartingDeclared {
		text += " Other rows may differ there too."
	}
	return text
}

func commandsOf(left actions.LeftList) (all []steps.ManualCommand) {
	for _, item := range left {
		for _, c := range item.Commands {
			all = append(all, steps.ManualCommand{Node: item.Node, Line: c.Line, Why: c.Why, Optional: true})
		}
	}
	return all
}

// stillLeft leaves out the saved writes that somebody has dealt with while the recovery went on.
func (w *world) stillLeft() actions.LeftList {
	return slices.DeleteFunc(slices.Clone(w.left), func(item actions.LeftItem) bool {
		return item.Loss != "" && slices.Contains(w.endedLosses, item.Loss)
	})
}

// leftToDo lists what this recovery has left, and the copies of earlier ones, which take room until they are removed.
func (ms members) leftToDo(own actions.LeftList) (all []string) {
	for _, item := range own {
		all = append(all, item.Text)
	}
	for _, n := range ms {
		if n.latest == nil || n.latest.State == nil {
			continue
		}
		for _, place := range n.latest.State.Data.Value.Copies {
			if !own.Has(n.ID + strings.TrimSuffix(place, ".elsewhere")) {
				all = append(all, "The earlier data of "+n.Name+" stays in "+place+" until you remove it.")
			}
		}
	}
	return all
}
