package panes

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
)

// A queue that would take longer than this to drain counts as never draining.
const maxDrainTime = 7 * 24 * time.Hour

// maxCulprits is how many nodes are explained; the rest are only named.
const maxCulprits = 2

// culprits says which node pauses the group and what it is doing.
func (p *flowControl) culprits(width, height int) []string {
	e := p.e
	if len(p.pausing) > 0 {
		note := e.G.Sends + " " + strings.Join(rowNames(p.pausing), ", ")
		return append([]string{e.Rule(width, "Who pauses the cluster", "", note, e.St.Crit)}, culpritLines(e, p.pausing, width, height)...)
	}
	lines := p.noCulpritLines(width)
	if len(p.lagging) == 0 {
		return lines
	}
	note := strings.Join(rowNames(p.lagging), ", ")
	lines = append(lines, e.Rule(width, "Who falls behind", "without pausing the cluster", note, e.St.Warn))
	return append(lines, culpritLines(e, p.lagging, width, height)...)
}

func rowNames(rows []flowRow) []string {
	names := make([]string, len(rows))
	for i := range rows {
		names[i] = rows[i].Name
	}
	return names
}

func culpritLines(e *console.Env, rows []flowRow, width, height int) []string {
	var lines []string
	for i := range rows[:min(len(rows), maxCulprits)] {
		if i > 0 && height >= console.RoomyHeight {
			lines = append(lines, e.Line(width).String())
		}
		lines = append(lines, culprit(e, &rows[i], width)...)
	}
	return lines
}

// noCulpritLines renders the section when no node is known to pause the group.
func (p *flowControl) noCulpritLines(width int) []string {
	e, share := p.e, p.paused()
	text, st := "Nobody: no node is asking for a pause now.", e.St.Ok
	stalls := func(f model.Finding) bool { return progress.StallsClients(f.Rule) && f.Level >= model.LevelWarning }
	switch at := slices.IndexFunc(e.Snap.Findings, stalls); {
	case at >= 0 && share.V < pausedWarn && !strings.HasPrefix(e.Snap.Findings[at].Rule, "flow-control"):
		stall := &e.Snap.Findings[at]
		text, st = "Nobody: the writers wait for something else. "+e.Redact(stall.Title)+".", e.St.Level(stall.Level)
	case !share.Known:
		text, st = "Unknown: no reachable node reports whether writers are paused.", e.St.Warn
	case share.V >= pausedWarn:
		text, st = "Writers are paused, but no reachable node is asking for it.", e.St.Crit
		if silent := unreachableMembers(e); len(silent) > 0 {
			text += " " + humanize.And(silent) + " " + humanize.Agree(len(silent), "is a member but does", "are members but do") + " not answer: look there first."
		} else {
			text += " A member not visible from here may be asking, or one that asked is stuck."
		}
	case share.V > 0:
		text, st = "Nobody now: writers were paused for "+draw.Percent(share)+" of the last interval, too little to matter.", e.St.Text
	}
	return e.AppendProse([]string{e.Rule(width, "Who pauses the cluster", "", "", "")}, st, text, width)
}

// unreachableMembers returns the names of nodes that the group lists but that do not answer.
func unreachableMembers(e *console.Env) []string {
	return model.Names(model.NodesWhere(e.Snap.Nodes, judge.IsUnreadMember))
}

// culprit says how a node pauses the group and why, and shows the statements that
// matter.
func culprit(e *console.Env, n *flowRow, width int) []string {
	var lines []string
	name := min(draw.Cells(n.Name), width/3)
	for i, part := range console.Prose(describePause(n), width-name-5) {
		l := e.Line(width).To(1)
		if i == 0 {
			symbol, st := e.G.Sends, e.St.Crit
			if n.flow.Brake == "" {
				symbol, st = n.cond.Symbol, n.cond.St
			}
			l.Put(st, symbol).Fill("", " ", 1).Clip(e.St.Accent, n.Name, name)
		}
		lines = append(lines, l.To(name+4).Put(e.St.Text, part).String())
	}
	lines = append(lines, threadLines(e, "holds the lock:", n, n.flow.Holder, width)...)
	if n.flow.Runs != n.flow.Holder {
		lines = append(lines, threadLines(e, "running:", n, n.flow.Runs, width)...)
	}
	return lines
}

// describePause describes a node that pauses the group: the evidence, the reason, how long
// it will take.
func describePause(n *flowRow) string {
	f := &n.flow
	text := string(f.Brake)
	switch f.Brake {
	case model.BrakeQueue:
		text = "has its " + text
	case "":
		text = "does not ask for a pause"
	}
	text += ": " + draw.Count(f.Queue) + " write-sets queued"
	if f.Limit.Known {
		text += ", limit " + draw.Short(f.Limit.V)
	}
	text += ". "
	if why := reason(n); why != "" {
		text += why + ". "
	}
	switch t := f.Trend; {
	case f.Queue.V == 0:
	case f.Reason == model.BecauseLock:
		text += "The queue shrinks once the lock is released."
	case t.Empty.Known && t.Empty.V < maxDrainTime.Seconds():
		text += "The queue will be empty in " + draw.Duration(draw.Seconds(t.Empty.V)) + " at these rates."
	case t.Hovers:
		text += "The queue neither grows nor shrinks."
	case t.Growth.Known:
		text += "The queue grows by " + draw.Short(t.Growth.V) + "/s."
	}
	return text
}

// reason says why a node applies more slowly than the group writes.
func reason(n *flowRow) string {
	f := &n.flow
	if f.Cause.Decided() && f.Because != "" {
		return "It " + f.Because
	}
	switch f.Reason {
	case model.BecauseLock:
		text := "Its appliers are waiting for a lock held by a client on this node"
		if f.Holder != 0 {
			text += ": thread " + strconv.FormatUint(f.Holder, 10)
		}
		return text
	case model.BecauseDDL:
		return "A schema change is running there and blocks every write-set behind it"
	case model.BecauseKeyless:
		return "It searches a table without a primary key for each changed row"
	case model.BecauseUnknown:
		return "The cause is not known yet"
	case model.BecauseHuge:
		return "Nothing applied for " + draw.Duration(f.Trend.Frozen) + ": one huge write-set"
	case model.BecauseStuck:
		return "Nothing applied for " + draw.Duration(f.Trend.Frozen) + ", and no lock or large write-set was found"
	case model.BecauseSlow, model.BecauseAppliers:
		text := "It applies more slowly than the cluster writes"
		if a := n.applied(); a.Known {
			text += ", " + draw.Short(a.V) + " write-sets/s"
		}
		if f.Because != "" {
			text += ", and " + f.Because
		}
		return text
	}
	return ""
}

// statementLines is how many lines a culprit's statement may take.
const statementLines = 3

// threadLines renders a thread's client, running time and statement.
func threadLines(e *console.Env, role string, n *flowRow, id uint64, width int) []string {
	p := n.Process(id)
	if p == nil {
		return nil
	}
	indent := min(draw.Cells(n.Name), width/3) + 4
	l := e.Line(width).To(indent).Put(e.St.Dim, role+" ").Put(e.St.Text, "thread "+strconv.FormatUint(id, 10))
	l.Put(e.St.Dim, ", ").Put(e.DurationStyle(p.Time), draw.Duration(p.Time)).Put(e.St.Dim, ", ").Put(e.St.Text, client(e, p))
	if state := statements.Stage(e, &threads.Thread{Node: n.Node, Process: p}); state != "" {
		l.Put(e.St.Dim, ", "+state)
	}
	lines := []string{l.String()}
	if p.Query != "" {
		for _, part := range draw.Wrap(strings.TrimSpace(e.Query(p.Query)), width-indent-2, statementLines) {
			lines = append(lines, e.Line(width).To(indent+2).Put(e.St.Accent, part).String())
		}
	}
	return lines
}

// client describes a thread's owner.
func client(e *console.Env, p *model.Process) string {
	switch {
	case p.System():
		return "an applier or another server thread"
	case p.Host == "":
		return e.User(p.User)
	case p.Idle():
		return "idle, " + e.User(p.User) + " from " + e.Host(p.Host)
	}
	return e.User(p.User) + " from " + e.Host(p.Host)
}
