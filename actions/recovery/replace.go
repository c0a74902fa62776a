package recovery

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/internal/left"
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
func (j *rejoin) loss(n *node) loss.Verdict {
	return loss.Of(j.snapshot, new(j.hostOrder(steps.Order{Node: n.ID})), n.reading)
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
	m := steps.Move{
		Title: "Let " + n.Name + " rejoin by SST", Found: rowsOf([]*node{n}), Means: means, GivesUp: []string{n.ID},
	}
	lost := j.loss(n)
	switch {
	case lost.Kind == loss.Nothing:
		m.Lost, m.GivesUp = []string{"nothing: " + lost.Why}, nil
	case n.copied:
		m.Lost = []string{j.describeLoss(n, lost) + ". The copy made earlier still has it"}
	case j.declared(loss.DiscardWords(n.Name)):
		m.Lost = []string{j.describeLoss(n, lost) + ". No copy is kept"}
	default:
		return j.replaceWithCopy(n, m, lost)
	}
	if broken {
		order.Action = service.ForceSSTAnew
		m.Title += ", without the files that keep it from starting"
		m.Means = "Its server cannot use its data (" + n.unusable() + "), so it does not start, " +
			"not even to receive an SST. " + means
		m.Will = []string{"the system files of InnoDB and Aria are removed; what is left of its data is then unreadable"}
	}
	return j.act(order, m)
}

// replaceWithCopy is the default wherever nothing is proven. Doing without the copy takes typed words.
func (j *rejoin) replaceWithCopy(n *node, m steps.Move, lost loss.Verdict) *steps.Move {
	words, risk := loss.DiscardWords(n.Name), j.describeLoss(n, lost)
	decline := &steps.Move{
		Kind: steps.Ask, Code: loss.CodeNoCopy, Node: n.ID, Title: "Keep no copy of " + n.Name, Found: m.Found,
		Will: []string{"if its data is of no value, type: " + words, backup.Brief(j.snapshot)},
		Lost: []string{"without a copy, " + risk}, GivesUp: m.GivesUp,
		Question: &steps.Question{
			Need: steps.NeedWords, Words: words, Answers: []string{words}, Risk: risk, Text: "do without a copy",
		},
	}
	m.Title = "Keep a copy of the data of " + n.Name + ", and let it rejoin by SST"
	m.Lost = []string{risk + ". The copy still has it"}
	next := j.act(steps.Order{Node: n.ID, Action: service.ForceSSTWithCopy}, m)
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
func (j *rejoin) describeLoss(n *node, lost loss.Verdict) string {
	switch tables := loss.OwnTables(n.reading); lost.Kind {
	case loss.Restored:
		return restoredData(n) + tables
	case loss.Writes:
		return n.uniqueWrites(j.snapshot.Partings) + tables
	default:
		return "unknown, since " + lost.Why + tables
	}
}

// uniqueWrites describes the data that no other node has, with figures if known.
func (n *node) uniqueWrites(partings []model.Parting) string {
	line, parting := n.ownLine, n.parting
	if line.counted && parting != nil && parting.Known == model.PartingDeclared {
		return "rows that differ on " + n.Name + ", and its own writes: " + line.text
	}
	if line.counted {
		return "writes only " + n.Name + " has: " + line.text
	}
	for i := range partings {
		p := &partings[i]
		if last := n.lastPosition().Seqno; p.Fork.Known && p.Side(n.ID) >= 0 && last >= p.Fork.V {
			return "writes only " + n.Name + " has: " + line.with(writesSince(p.Fork, p.Since, model.N(last), n.log))
		}
	}
	return line.with("everything that only " + n.Name + " has")
}

// leftToDo lists what this recovery has left, and the copies of earlier ones, which take room until they are removed.
func (ms members) leftToDo(own left.List) (all []string) {
	for _, item := range own {
		all = append(all, item.Text)
	}
	for _, n := range ms {
		if n.latest == nil || n.latest.State == nil {
			continue
		}
		for _, place := range n.latest.State.Data.Value.Copies {
			if !own.Has(n.ID + strings.TrimSuffix(place, ".elsewhere")) {
				all = append(all, "earlier data of "+n.Name+" stays in "+place+" until you remove it")
			}
		}
	}
	return all
}
