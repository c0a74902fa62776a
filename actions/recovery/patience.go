package recovery

import (
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/galera"
)

// These checks see each move last. They keep a default from cutting work short, or from stopping the clients' writes.

// withoutHastyKill waits for a server that was told to stop, unless its counter was read and stands still, or
// its log shows that it ignores the stop.
func (w *world) withoutHastyKill(m *steps.Move) *steps.Move {
	kill := m
	if m.Kind == steps.Watch && m.Instead != nil {
		kill = m.Instead
	}
	if kill.Order == nil || kill.Order.Action != service.Kill {
		return m
	}
	n := w.find(kill.Node)
	if !n.stopping() || n.loops() {
		return m
	}
	// A stall from before the stop does not count: the stop may have set the server to work.
	p := w.progress[n.ID]
	overdue := p.stopping && w.At.Sub(p.since) >= stallLimit
	if n.waitsOutside() && (overdue || n.ignoredStop) { // its counter moves with the group's messages, for ever
		kill.Means = "It was told to stop, but its error log shows that it still waits for a Primary Component. " +
			"It serves no clients, and only a kill ends it."
		return m
	}
	if (overdue && n.Found.Work.Stalled()) || n.reading.State.Server.Value.Frozen {
		return m
	}
	kill.Title, kill.Agreed = "Kill the server of "+n.Name+" during its shutdown", false
	if kill.Kind == steps.Act {
		kill.Means = "Its next start then needs a crash recovery, which may take longer than the rest of the shutdown."
	}
	return awaitShutdown(n, kill)
}

func awaitShutdown(n *node, kill *steps.Move) *steps.Move {
	wait := &steps.Move{
		Kind: steps.Watch, Code: "shutting-down", Name: "A server is shutting down", Node: n.ID, Instead: kill,
		Title: "Waiting for " + n.Name + " to shut down", Found: rowsOf([]*node{n}),
		Means: "A server writes its dirty pages before it exits. With a large buffer pool, that takes many minutes.",
		Will: []string{"A kill is proposed only when the server has done no I/O for " +
			humanize.Span(model.StallLimit) + "."},
	}
	if work := n.Found.Work; work != nil && work.Unread {
		wait.Will = []string{"The server's /proc/PID/io cannot be read, so no kill is proposed. " +
			"See whether its error log still grows."}
	}
	if n.waitsOutside() {
		wait.Means = "It waits for a Primary Component, and has not begun its shutdown."
		wait.Will = []string{"If " + n.Name + " ignores the stop for " + humanize.Span(stallLimit) + ", " +
			"a kill is proposed."}
	}
	return wait
}

// atWork replaces the guesses about a server that does not answer, once its host shows what it does.
func (w *world) atWork(m *steps.Move) *steps.Move {
	n := w.find(m.Node)
	if m.Kind != steps.Watch || m.Code != "unresponsive" {
		return m
	}
	if progress.Explains(n.Node) && !n.awaitsGroup() {
		m.Name, m.Title = "A server is busy", "Waiting: "+progress.Sentence(n.Node)
		m.Means, m.Will = "It makes progress, and answers when that is done.", nil
	}
	return m
}

// nowWord accepts that all writes stop for one SST.
const nowWord = "now"

// unlessWritesStop asks before an SST that would lock the only node that takes writes.
func (w *world) unlessWritesStop(m *steps.Move) *steps.Move {
	if m.Kind != steps.Act || w.declared(nowWord) {
		return m
	}
	maySST := m.Order.Action == service.Start && m.Code != string(galera.ProspectIST)
	if !maySST && !replaces(*m.Order) {
		return m
	}
	n, writer := w.find(m.Node), service.OnlyWriter(w.Snapshot)
	if writer == nil || !progress.LocksDonor(n.sstMethod()) {
		return m
	}
	if service.SSTByBackup(w.Snapshot, w.hostOrder(*m.Order), service.MayStart) {
		m.Will = append(m.Will, "Writes go on: the SST uses "+service.BackupMethod+", as "+n.sstMethod()+" would lock "+
			writer.Name+".")
		return m
	}
	donor, needs := w.find(writer.ID), " needs"
	if m.Code == string(galera.ProspectUnknown) {
		needs = " may need"
	}
	prepare := progress.PrepareBackup
	if a := w.Attempts[n.ID]; a != nil && a.Action == service.BackupMethod {
		prepare = "find out why " + service.BackupMethod + " has just failed, with galeratop logs"
	}
	price := "All writes stop while " + donor.dataSize() + " are copied."
	return &steps.Move{
		Kind: steps.Ask, Code: "stops-writes", Node: n.ID, Title: "Bring " + n.Name + " back now, or later?",
		Means: n.Name + needs + " a full copy (SST). Only " + donor.Name + " takes writes, and " + n.sstMethod() +
			" locks it until the copy is complete.",
		Lost: []string{price},
		Will: []string{
			"To do it later, leave, and run the recovery again at a quiet time. Until then, " + donor.Name +
				" has the only copy of the data.",
			"To keep the writes going, first " + prepare + ".",
		},
		Question: &steps.Question{
			Need: steps.NeedWords, Words: nowWord, Answers: []string{nowWord}, Risk: price, Text: "stop all writes",
		},
	}
}

// sstMethod returns the method that the node's next start would ask for.
func (n *node) sstMethod() string {
	if n.latest == nil || n.latest.State == nil {
		return n.Setting("wsrep_sst_method")
	}
	return progress.Method(n.Node, n.latest.Flavour, n.latest.State.Options.Value.Values)
}

func (n *node) dataSize() string {
	if n.latest != nil && n.latest.State != nil {
		if size := n.latest.State.Data.Value.Size; size > 0 {
			return "about " + humanize.Bytes(size)
		}
	}
	return "all files"
}

// priceOfSST says what the first SST from a founder costs.
func priceOfSST(founder *node, rest members) string {
	text := names(rest) + " then " + humanize.Agree(len(rest), "needs", "need") + " an SST, in which " +
		founder.dataSize() + " are copied. "
	if method := rest[0].sstMethod(); progress.LocksDonor(method) {
		return text + "With " + method + ", all writes stop meanwhile, so you are asked when, unless " +
			service.BackupMethod +
			" can be used."
	}
	return text + "Writes go on meanwhile. The SST is a separate step."
}
