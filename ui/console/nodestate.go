package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/ui/draw"
)

// Condition is a node's state as a symbol, a label and a style.
type Condition struct {
	Symbol, Word string
	St           draw.Style
	Level        model.Level
}

// String returns the symbol and the label.
func (c Condition) String() string { return c.Symbol + " " + c.Word }

// Condition returns a node's state. Reachability takes precedence, then group membership, then the wsrep state.
func (e *Env) Condition(n *model.Node) Condition {
	level := e.conditionOf
	if progress.Explains(n) && !n.Found.Work.In(model.Receiving) { // a transfer has its own word
		return level(model.LevelWarning, e.G.Connecting, string(n.Found.Work.Phase))
	}
	if n.Link != model.LinkUp {
		return e.unreachable(n)
	}
	switch {
	case n.Sample == nil, e.Snap.RolePending(n):
		return level(model.LevelNotice, e.G.Connecting, "connecting")
	case n.WithoutGalera():
		if c, ok := e.plainCondition(n); ok {
			if f := e.worstFinding(n); f != nil && c.Level == model.LevelOK && f.Level >= model.LevelWarning {
				return e.withFinding(f, c.Word)
			}
			return c
		}
		return level(model.LevelCritical, e.G.Down, "no Galera")
	}
	return e.inGroup(n)
}

// inGroup returns the condition of a reachable Galera node.
func (e *Env) inGroup(n *model.Node) Condition {
	level, s := e.conditionOf, n.Status()
	symbol := e.G.State[s.State()]
	switch {
	case s.InPrimary() && s.State() == model.StateUnknown:
		return level(model.LevelCritical, e.G.Down, "wsrep off")
	case judge.IsUnawares(n), judge.StandingOf(n).Place == model.Evicted:
		return level(model.LevelCritical, e.G.Down, string(judge.StandingOf(n).Place))
	case s.State() == model.StateInconsistent:
		return level(model.LevelCritical, symbol, "Inconsistent")
	case strings.EqualFold(s.ClusterStatus, model.Disconnected):
		return level(model.LevelCritical, e.G.Down, "Disconnected")
	case s.State() == model.StateJoining:
		return level(model.LevelNotice, symbol, TransferWord("Joining", e.TransferTo(n.ID)))
	case !s.InPrimary():
		return level(model.LevelCritical, e.G.Down, "non-Primary")
	case s.State() == model.StateSynced:
		return e.synced(n)
	case s.State() == model.StateJoined:
		return level(model.LevelNotice, symbol, "Joined")
	case s.State() == model.StateDonor && e.transferFrom(n.ID) != nil:
		return level(e.plannedLevel(n), symbol, TransferWord("Donor", e.transferFrom(n.ID)))
	}
	return e.desynced(n)
}

// desynced returns the condition of a member that is not Synced, and in no state transfer.
func (e *Env) desynced(n *model.Node) Condition {
	state := n.Status().State()
	level, symbol := e.conditionOf, e.G.State[state]
	name := strings.TrimPrefix(state.String(), "Donor/") + ", "
	switch f := e.worstFinding(n); {
	case f != nil && f.Rule == "read-lock" && backup.Running(n):
		return level(f.Level, symbol, name+"backup")
	case f != nil && f.Level >= model.LevelWarning && rule.ByID(f.Rule).Label != "":
		return level(f.Level, symbol, name+rule.ByID(f.Rule).Label)
	case state != model.StateDonor:
		return level(model.LevelWarning, symbol, state.String())
	case backup.Running(n):
		return level(e.plannedLevel(n), symbol, name+"backup")
	}
	return level(e.plannedLevel(n), symbol, state.String())
}

// plannedLevel returns the level of a donor or a desynced node. Both are part of restarts and backups, so they are a
// warning only if a finding says so.
func (e *Env) plannedLevel(n *model.Node) model.Level {
	if f := e.worstFinding(n); f != nil && f.Level >= model.LevelWarning {
		return model.LevelWarning
	}
	return model.LevelNotice
}

// synced returns the condition of a Synced node, which may still be failing its clients.
func (e *Env) synced(n *model.Node) Condition {
	if n.Status().Ready == model.Off {
		return e.conditionOf(model.LevelCritical, e.G.Down, "not ready")
	}
	if word := e.refusal(n); word != "" {
		return e.conditionOf(model.LevelWarning, e.G.Level[model.LevelWarning], "Synced, "+word)
	}
	if slices.ContainsFunc(e.Snap.Findings, func(f model.Finding) bool { return f.Rule == "split-brain" && slices.Contains(f.Nodes, n.ID) }) {
		return e.conditionOf(model.LevelCritical, e.G.Level[model.LevelCritical], "Synced, split brain")
	}
	if len(e.Snap.Partings) > 0 && judge.Of(e.Snap).HasDiverged(n.ID) {
		return e.conditionOf(model.LevelCritical, e.G.Level[model.LevelCritical], "Synced, "+rule.ByID("apart").Label)
	}
	if f := e.worstFinding(n); f != nil && f.Level >= model.LevelWarning {
		return e.withFinding(f, model.StateSynced.String())
	}
	if slices.ContainsFunc(e.Snap.Findings, func(f model.Finding) bool { return f.Rule == "drained" && f.About == n.ID }) {
		return e.conditionOf(model.LevelNotice, e.G.State[model.StateSynced], "Synced, "+rule.ByID("drained").Label)
	}
	if n.Found.Work.In(model.Warming) {
		return e.conditionOf(model.LevelOK, e.G.State[model.StateSynced], "Synced, warming")
	}
	if backup.Running(n) {
		return e.conditionOf(model.LevelOK, e.G.State[model.StateSynced], "Synced, backup")
	}
	return e.conditionOf(model.LevelOK, e.G.State[model.StateSynced], "Synced")
}

// withFinding returns the condition of a node whose state is good, with its trouble after that state.
func (e *Env) withFinding(f *model.Finding, state string) Condition {
	label := cmp.Or(f.Cause.Label(), rule.ByID(f.Rule).Label)
	if label != "" || f.Kind != model.KindForecast { // a forecast is no trouble yet
		state += ", " + cmp.Or(label, "in trouble")
	}
	return e.conditionOf(f.Level, e.G.Level[f.Level], state)
}

// refusal returns a label if the node refuses some or all clients, otherwise "".
func (e *Env) refusal(n *model.Node) string {
	for i := range e.Snap.Findings {
		if f := &e.Snap.Findings[i]; f.About == n.ID && rule.ByID(f.Rule).Refuses {
			return rule.ByID(f.Rule).Label
		}
	}
	return ""
}

// worstFinding returns the worst finding about this particular node, or nil.
func (e *Env) worstFinding(n *model.Node) (worst *model.Finding) {
	for i := range e.Snap.Findings {
		f := &e.Snap.Findings[i]
		// A finding about a thread lists that thread's node first.
		only := len(f.Nodes) == 1 || f.Thread != 0
		if (f.About == n.ID || f.About == "" && only && len(f.Nodes) > 0 && f.Nodes[0] == n.ID) && (worst == nil || f.Level > worst.Level) {
			worst = f
		}
	}
	return worst
}

func (e *Env) conditionOf(l model.Level, symbol, word string) Condition {
	return Condition{symbol, word, e.St.Level(l), l}
}

// unreachable returns the condition of a node that is not responding.
func (e *Env) unreachable(n *model.Node) Condition {
	switch t := e.TransferTo(n.ID); {
	case n.Sample == nil && n.Origin: // its replica may still reach it
		return e.conditionOf(model.LevelNotice, e.G.Connecting, "source")
	case n.RegisteredOnly() && n.Failure != nil && n.Failure.Kind == model.FailNotAccepted:
		return e.conditionOf(model.LevelNotice, e.G.Connecting, "not accepted")
	case n.RegisteredOnly(): // likewise
		return e.conditionOf(model.LevelNotice, e.G.Connecting, "replica")
	case n.Link == model.LinkConnecting:
		return e.conditionOf(model.LevelNotice, e.G.Connecting, "connecting")
	case n.Defunct(): // a leftover in wsrep_cluster_address
		return e.conditionOf(model.LevelNotice, e.G.Down, e.absentWord(n))
	case n.Link == model.LinkStale:
		return e.conditionOf(model.LevelWarning, e.G.Stale, "stale "+draw.Duration(n.Age))
	case e.refusal(n) != "":
		return e.conditionOf(model.LevelWarning, e.G.Level[model.LevelWarning], e.refusal(n))
	case diagnosis.AwaitsData(e.Snap, n):
		// It has no SQL port while it receives an SST.
		return e.conditionOf(model.LevelNotice, e.G.State[model.StateJoining], TransferWord("Joining", t))
	}
	return e.conditionOf(model.LevelCritical, e.G.Down, cmp.Or(podWord(n.Pod), e.absentWord(n)))
}

// absentWord says why a node has no current sample.
func (e *Env) absentWord(n *model.Node) string {
	kind := model.FailTimeout
	if n.Failure != nil {
		kind = n.Failure.Kind
	}
	switch {
	case kind == model.FailFull:
		return "max_connections"
	case kind == model.FailOther && n.Failure.Answered:
		return string(kind)
	case !slices.Contains([]model.FailureKind{model.FailRefused, model.FailTimeout, model.FailLost, model.FailOther}, kind):
		return string(kind)
	case judge.Stopped(e.Snap, n), judge.CalledDown(e.Snap, n) && !diagnosis.AwaitsData(e.Snap, n):
		return "down"
	case kind == model.FailRefused:
		return "port closed"
	}
	return "no answer"
}

// podWord says why no container runs in a pod, which may be nil; or returns "".
func podWord(p *model.Pod) string {
	switch {
	case p == nil || !p.Started.IsZero():
		return ""
	case p.Gone:
		return "pod deleted"
	case p.CrashLoops():
		return "crash loop"
	case p.LastEnd != nil:
		return "restarting"
	}
	return "pod pending"
}

// Restarts says how often the container of a node has been restarted, or returns "".
func Restarts(n *model.Node) string {
	if n.Pod == nil || n.Pod.Restarts == 0 {
		return ""
	}
	return humanize.Count(n.Pod.Restarts, "restart")
}

// Absence returns why and for how long a node has been unreachable, or "".
func (e *Env) Absence(n *model.Node) string {
	if n.Link == model.LinkUp || n.Link == model.LinkConnecting && n.Failure == nil {
		return ""
	}
	text, since := e.absentWord(n), n.Since
	if n.Failure != nil {
		since = n.Failure.Since
	}
	if word := podWord(n.Pod); word != "" {
		return word // its time is the pod's, not that of the connection
	}
	if ago := e.Ago(since); ago != "" {
		text += " for " + ago
	}
	return text
}

// Ago formats the time from t to the snapshot, or returns "" if unknown.
func (e *Env) Ago(t time.Time) string {
	if t.IsZero() || e.Snap.At.Before(t) {
		return ""
	}
	return draw.Duration(e.Snap.At.Sub(t))
}

// NoCluster is the reason given when a feature needs Galera.
const NoCluster = "these servers run without Galera"

// plainCondition returns the state of a server without Galera; ok is false if it should be a cluster member.
func (e *Env) plainCondition(n *model.Node) (c Condition, ok bool) {
	links := n.Links()
	switch {
	case len(links) > 0 && (e.Snap.IsReplica(n) || e.Snap.PlainOnly()):
		worst := e.LinkCondition(&links[0])
		for i := range links[1:] {
			if c := e.LinkCondition(&links[i+1]); c.Level > worst.Level {
				worst = c
			}
		}
		return worst, true
	case e.Snap.IsReplica(n):
		return e.conditionOf(model.LevelOK, e.G.Replica, "replica"), true
	case e.Snap.IsExternalSource(n):
		return e.conditionOf(model.LevelOK, e.G.State[model.StateSynced], "source"), true
	case n.GroupMembership() != nil:
		return e.groupCondition(n.GroupMembership()), true
	case e.Snap.PlainOnly():
		return e.conditionOf(model.LevelOK, e.G.State[model.StateSynced], "running"), true
	}
	return c, false
}

// groupCondition returns the state of a MySQL Group Replication member.
func (e *Env) groupCondition(m *model.GroupMember) Condition {
	if m.Online() {
		return e.conditionOf(model.LevelOK, e.G.State[model.StateSynced], strings.ToLower(m.Role))
	}
	return e.conditionOf(model.LevelWarning, e.G.Level[model.LevelWarning], strings.ToLower(m.State))
}

// DelayText formats the configured delay, which is usually a round figure: 1h, not 1h00m.
func DelayText(l *model.Source) string {
	text := draw.Duration(time.Duration(l.Delayed()) * time.Second)
	if rest := len(text) - len("00m"); rest > 0 && strings.HasPrefix(text[rest:], "00") {
		return text[:rest]
	}
	return text
}

// LinkCondition returns the state of an asynchronous replication link.
func (e *Env) LinkCondition(l *model.Source) Condition {
	late := time.Duration(l.Lag().Or(0)) * time.Second
	switch {
	case l.Running() && l.Hold() == model.HoldUnread && late < time.Minute:
		return e.conditionOf(model.LevelNotice, e.G.Replica, "lag unknown")
	case l.Running() && l.Stalled():
		return e.conditionOf(model.LevelWarning, e.G.Level[model.LevelWarning], "stalled")
	case l.Running() && late >= time.Minute:
		return e.conditionOf(model.LevelWarning, e.G.Level[model.LevelWarning], draw.Duration(late)+" late")
	case l.Running() && l.Delayed() > 0:
		return e.conditionOf(model.LevelOK, e.G.Replica, "delayed "+DelayText(l))
	case l.Running():
		return e.conditionOf(model.LevelOK, e.G.Replica, "replica")
	case l.Error().Code != 0:
		return e.conditionOf(model.LevelCritical, e.G.Down, "broken")
	case l.Receives == model.Unknown:
		return e.conditionOf(model.LevelNotice, e.G.Connecting, "connecting")
	}
	return e.conditionOf(model.LevelWarning, e.G.Level[model.LevelWarning], "stopped")
}
