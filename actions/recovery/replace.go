package recovery

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/internal/loss"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/around/backup"
	"github.com/galeratop/galeratop/model"
)

// replaces reports whether an order forces an SST.
func replaces(o steps.Order) bool {
	return slices.Contains([]string{service.ForceSST, service.ForceSSTWithCopy, service.ForceSSTAnew}, o.Action)
}

// loss returns what an SST would cost a node whose host has been read.
func (w *world) loss(n *node) loss.Verdict {
	return loss.Of(w.Snapshot, new(w.hostOrder(steps.Order{Node: n.ID})), n.reading)
}

// isCopied reports whether this console has copied the node's data since it last answered.
func (w *world) isCopied(n *node) bool {
	at, copied := w.Choices.Copied[n.ID]
	return copied && (n.Sample == nil || n.Sample.At.Before(at))
}

// replaceData returns the next step towards an SST for a stopped node.
func (w *world) replaceData(n *node, means string) *steps.Move {
	if m := w.refuseJoin(n); m != nil {
		return m
	}
	if ask := w.askDonorSize(); ask != nil {
		return ask
	}
	broken := n.unusable() != ""
	if w.Choices.StartFailed[n.ID] && !broken && n.reading.Recovered == nil {
		return w.askPosition([]*node{n}, "Its server did not start, not even to receive an SST. "+
			"If it cannot read what is left of its data, that must be removed first; "+
			"if something else is wrong, it will say so now.")
	}
	order := steps.Order{Node: n.ID, Action: service.ForceSST}
	m := steps.Move{
		Title: "Let " + n.Name + " rejoin by SST", Found: w.rows([]*node{n}), Means: means, GivesUp: []string{n.ID},
	}
	lost := w.loss(n)
	switch {
	case lost.Kind == loss.Nothing:
		m.Lost, m.GivesUp = []string{"nothing: " + lost.Why}, nil
	case w.isCopied(n):
		m.Lost = []string{w.describeLoss(n, lost) + ". The copy made earlier still has it"}
	case w.declared(loss.DiscardWords(n.Name)):
		m.Lost = []string{w.describeLoss(n, lost) + ". No copy is kept"}
	default:
		return w.replaceWithCopy(n, m, lost)
	}
	if broken {
		order.Action = service.ForceSSTAnew
		m.Title += ", without the files that keep it from starting"
		m.Means = "Its server cannot use its data (" + n.unusable() + "), so it does not start, " +
			"not even to receive an SST. " + means
		m.Will = []string{"the system files of InnoDB and Aria are removed; what is left of its data is then unreadable"}
	}
	return w.act(order, m)
}

// replaceWithCopy is the default wherever nothing is proven. Doing without the copy takes typed words.
func (w *world) replaceWithCopy(n *node, m steps.Move, lost loss.Verdict) *steps.Move {
	words, risk := loss.DiscardWords(n.Name), w.describeLoss(n, lost)
	decline := &steps.Move{
		Kind: steps.Ask, Code: loss.CodeNoCopy, Node: n.ID, Title: "Keep no copy of " + n.Name, Found: m.Found,
		Will: []string{"if its data is of no value, type: " + words, backup.Brief(w.Snapshot)},
		Lost: []string{"without a copy, " + risk}, GivesUp: m.GivesUp,
		Question: &steps.Question{
			Need: steps.NeedWords, Words: words, Answers: []string{words}, Risk: risk, Text: "do without a copy",
		},
	}
	m.Title = "Keep a copy of the data of " + n.Name + ", and let it rejoin by SST"
	m.Lost = []string{risk + ". The copy still has it"}
	next := w.act(steps.Order{Node: n.ID, Action: service.ForceSSTWithCopy}, m)
	switch {
	case next.Kind == steps.Act && next.Node == n.ID:
		next.Instead = decline
	case next.Kind == steps.Refused && slices.Contains(copyRefusals, next.Code):
		next.Will, next.Lost, next.GivesUp, next.Question = decline.Will, decline.Lost, decline.GivesUp, decline.Question
		next.Node = n.ID
		next.Will = slices.Insert(next.Will, 0, "to copy it to another disk, run galeratop recover --copy-dir DIRECTORY")
	}
	return next
}

// copyRefusals are the codes that refuse only the copy.
var copyRefusals = []string{"no-room-for-copy", "size-unknown"}

// describeLoss says what the cluster will not have after the SST.
func (w *world) describeLoss(n *node, lost loss.Verdict) string {
	switch lost.Kind {
	case loss.Restored:
		return restoredData(n)
	case loss.Writes:
		return w.uniqueWrites(n)
	default:
		return "unknown, since " + lost.Why
	}
}

// uniqueWrites describes the data that no other node has, with figures if known.
func (w *world) uniqueWrites(n *node) string {
	line, parting := w.ownLines[n.ID], w.Divergence(n.ID)
	if line.counted && parting != nil && parting.Known == model.PartingDeclared {
		return "rows that differ on " + n.Name + ", and its own writes: " + line.text
	}
	if line.counted {
		return "writes only " + n.Name + " has: " + line.text
	}
	for i := range w.Partings {
		p := &w.Partings[i]
		if last := n.lastPosition().Seqno; p.Fork.Known && p.Side(n.ID) >= 0 && last >= p.Fork.V {
			return "writes only " + n.Name + " has: " + line.with(writesSince(p.Fork, p.Since, model.N(last), w.Logs[n.ID]))
		}
	}
	return line.with("everything that only " + n.Name + " has")
}

// leftCopies names the copies on the hosts that were read. They take room until somebody removes them.
func (w *world) leftCopies() (sentences []string) {
	for _, n := range w.members {
		r := w.Readings[n.ID]
		if r == nil || r.State == nil || len(r.State.Data.Value.Copies) == 0 {
			continue
		}
		sentences = append(sentences, "Earlier data of "+n.Name+" is kept on its host until you remove it: "+
			strings.Join(r.State.Data.Value.Copies, ", ")+".")
	}
	return sentences
}
