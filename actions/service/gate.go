package service

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// Every start that may become an SST passes this gate. Nothing can prove that a node has no rows of its own, so it
// asks for a copy of every data directory that has a database.

// gateChecks prove effect.DataSafe.
var gateChecks = []hostCheck{joinsAsAnnounced, donorSound, dataKept, writesSaved}

func (c *hostCase) loss() LossVerdict { return LossOf(c.Snapshot, &c.subject.order, c.reading()) }

// mayGetSST reports whether the start of this plan may replace the node's data.
func (c *hostCase) mayGetSST() bool {
	kind := c.forecast().Kind
	return kind == galera.ProspectSST || kind == galera.ProspectUnknown || c.mayFallBack()
}

// mayUndoData is mayGetSST, or an IST that replays on a backup what it was restored to undo.
func (c *hostCase) mayUndoData() bool { return c.mayGetSST() || c.loss().Kind == LossRestored }

// lacksPosition reports whether only a recovered position can tell between IST and SST.
func (c *hostCase) lacksPosition() bool {
	r := c.reading()
	tried := r.Recovered != nil || r.Broken != "" || r.StartFailure != nil
	crashed := !r.Position().Exact() && whyBlank(r) == "" && r.State.Grastate.Known()
	unrecovered := crashed && !tried
	return unrecovered && c.forecast().Kind == galera.ProspectUnknown && operations.RecoverLines(c.facts()) != nil
}

// announce settles what a new plan promises, and puts before an ordinary start the tasks that the gate asks for.
func (c *hostCase) announce() {
	subject, row := c.subject, *c.subject.row
	if c.node == nil || hostRead(c).Verdict != actions.Met || !slices.Contains(row.does, effect.DataSafe) {
		return
	}
	subject.announcedSST = c.mayGetSST()
	subject.byBackup = subject.announcedSST && SSTByBackup(c.Snapshot, subject.order, MayStart)
	subject.moves = needsSST(c) && c.state().Data.Value.Movable()
	if row.id == ForceSSTWithCopy && subject.moves { // grastate.dat goes with the data
		row.tasks = []task{securing(copyTask), removeCacheTask, startBlank}
		subject.row = &row
	}
	if row.id != Start {
		return
	}
	start := withChecks(startTask, "", row.checks)
	switch {
	case c.lacksPosition():
		subject.announcedSST, row.recovers, row.tasks = false, true, []task{recoverTask, start}
	case c.needsCopy():
		if subject.noCopy = c.copyObstacle(); subject.noCopy != nil {
			break
		}
		row.copies, row.tasks = true, []task{securing(copyTask), start}
		row.lastChecks = append([]hostCheck{dataKnown}, copyChecks...)
		row.describe = func(c *hostCase, p *actions.Plan) {
			describeCopy(c, p)
			describeJoin(c, p)
		}
	}
	subject.row = &row
}

// needsCopy reports whether an ordinary start has to begin with a copy of the data.
func (c *hostCase) needsCopy() bool {
	if order := &c.subject.order; order.Copied || order.Discard {
		return false
	}
	return c.mayUndoData() && c.loss().Kind != LossEmpty
}

// copyObstacle returns the failed check that rules out a copy, or nil.
func (c *hostCase) copyObstacle() *actions.Check {
	for _, check := range []hostCheck{dataKnown, roomForCopy} {
		if found := check(c); found.Verdict != actions.Met {
			return &found
		}
	}
	return nil
}

// gatePassed reports whether the first task has dealt with the node's data, or has yet to show its position.
func (c *hostCase) gatePassed() bool {
	if row := c.subject.row; row.recovers {
		return c.task == 0
	}
	return c.task > 0
}

// joinsAsAnnounced keeps the confirmation of an IST from covering an SST.
func joinsAsAnnounced(c *hostCase) actions.Check {
	const text = "it gets no SST that this plan has not announced"
	switch {
	case c.subject.announcedSST:
		return actions.Require(true, text, "it may get one")
	case c.subject.row.recovers && c.task == 0:
		return actions.Require(true, text, "its position is recovered first, and it is started only for an IST")
	}
	found := "it would now get " + new(c.forecast()).Describe(c.Snapshot)
	return actions.Require(!c.mayGetSST(), text, found).RefusedAs("sst-unannounced")
}

// donorSound requires that Galera cannot choose a donor with damaged data.
func donorSound(c *hostCase) actions.Check {
	const text = "its donor is not known to have damaged data"
	damaged := c.Others(func(n *model.Node) bool { return n.Synced() && n.Flaw(model.FlawDamaged) != nil })
	undecided := c.subject.row.recovers && c.task == 0
	if len(damaged) == 0 || !c.mayGetSST() || undecided {
		return actions.Require(true, text, "no damage can be copied")
	}
	named := strings.FieldsFunc(joinerOf(c.node, c.reading()).Donors, func(r rune) bool { return r == ',' || r == ' ' })
	donor := c.Node(c.forecast().Donor)
	if donor != nil && !slices.Contains(damaged, donor) && slices.Contains(named, donor.OwnName()) {
		return actions.Require(true, text, "wsrep_sst_donor names "+donor.Name)
	}
	found := actions.Require(false, text, "the data of "+actions.Names(damaged)+" is damaged, and an SST may copy it to "+
		c.node.Name).RefusedAs(CodeDonorDamaged)
	harm := "What " + c.node.Name + " can still read may then be unreadable on every node."
	found.Waivers = []actions.Waiver{{Words: "copy the damaged data", Risk: harm, Deliberate: true}}
	return found
}

// dataKept requires a copy of the data, or the words that discard it.
func dataKept(c *hostCase) actions.Check {
	const text = "no data is replaced that is nowhere else"
	v := c.loss()
	switch {
	case c.gatePassed():
		return actions.Require(true, text, "decided with another step")
	case !c.mayUndoData():
		return actions.Require(true, text, "it needs no SST")
	case v.Kind == LossEmpty:
		return actions.Require(true, text, v.Why)
	case c.subject.row.copies || c.subject.order.Copied:
		return actions.Require(true, text, "a copy is kept, since "+v.Why)
	}
	found := actions.Unproven(text, "no copy of "+c.node.Name+" is kept, and "+v.Why).RefusedAs(CodeNoCopy)
	if obstacle := c.subject.noCopy; obstacle != nil {
		found = *obstacle
	}
	harm := humanize.Join("All that only "+c.node.Name+" has is lost, except the writes that are saved from its "+
		"gcache.", c.ownTables())
	found.Waivers = []actions.Waiver{{Words: DiscardWords(c.node.Name), Risk: harm, Deliberate: true}}
	return found
}

// writesSaved requires that no attempt to save the node's own writes has missed any.
func writesSaved(c *hostCase) actions.Check {
	const text = "no save of its own writes is incomplete"
	missed := c.reading().Unsaved
	if missed == "" || !c.mayUndoData() {
		return actions.Require(true, text, "none that is known")
	}
	found := actions.Require(false, text, "not all writes of "+c.node.Name+" were saved. "+humanize.Sentence(missed))
	lacks := "Some writes of " + c.node.Name + " are not saved for galeratop salvage"
	harm := lacks + ", and no copy is kept."
	if c.subject.row.copies || c.subject.order.Copied {
		harm = lacks + ". Their rows are then only in the copy of the data."
	}
	found.Waivers = []actions.Waiver{{Words: UnsavedWords(c.node.Name), Risk: harm, Deliberate: true}}
	return found.RefusedAs(CodeUnsaved)
}

// describeLoss says what the plan's SST costs.
func (c *hostCase) describeLoss(p *actions.Plan) {
	switch v := c.loss(); v.Kind {
	case LossEmpty:
		p.AddEffect("No copy of " + c.node.Name + " is kept, since " + v.Why + ".")
		return
	case LossWrites:
		p.AddLoss("Writes that only " + c.node.Name + " has are lost.")
		if c.reading().Unsaved == "" {
			p.AddEffect("The writes that only " + c.node.Name + " has are saved for galeratop salvage.")
		}
	case LossRestored:
		p.AddLoss("What was restored on " + c.node.Name + " is lost, since " + v.Why + ".")
	default:
		p.AddLoss(c.node.Name + " may have data that the cluster lacks, since " + v.Why + ".")
	}
	if tables := c.ownTables(); tables != "" {
		p.AddRisk(tables)
	}
}

// ownTables names the tables that Galera does not replicate, or returns "".
func (c *hostCase) ownTables() string {
	tables := c.state().Data.Value.Unreplicated
	if len(tables) == 0 {
		return ""
	}
	return c.node.Name + " may be the only node with the rows of " + humanize.Some(tables) + "."
}
