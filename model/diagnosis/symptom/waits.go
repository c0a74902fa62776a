package symptom

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/lockholder"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// lookAhead is how soon a wait must become a finding for a one-shot check to stay for it.
const lookAhead = 4 * time.Second

func findWaits(v *rule.View) []model.Finding {
	var f model.Finding
	var main threads.Stall
	var mainNode *model.Node
	clients, inState := 0, map[string]int{}
	for _, n := range v.Servers() {
		crowds := stallsOf(v, n)
		if len(crowds) == 0 {
			continue
		}
		f.Nodes = append(f.Nodes, n.ID)
		for _, s := range crowds {
			clients += len(s.Clients)
			inState[s.State] += len(s.Clients)
			f.Evidence = append(f.Evidence, stallEvidence(n, &s)...)
			if len(s.Clients) > len(main.Clients) {
				main, mainNode = s, n
			}
		}
	}
	if clients == 0 {
		return nil
	}
	f.Since, f.Timed = v.At.Add(-main.Longest), true
	if main.Lock != "" || !threads.Works(main.State) { // else they may be the load, and not its victims
		f.Blame.Clients = clients
	}
	f.Title = fmt.Sprintf("%s on %s %s waited %s", humanize.Count(clients, "client"), names(v, f.Nodes),
		humanize.Agree(clients, "has", "have"), humanize.Span(main.Longest))
	alike := len(main.Clients)
	if main.Lock == "" { // a lock is on one node, but a state can be the same on all
		alike = inState[main.State]
	}
	if alike < clients {
		f.Title += fmt.Sprintf(", %d of them", alike)
	}
	f.Title += " " + waitsFor(mainNode, &main)
	if stopsWrites(v, mainNode, &main) {
		f.Level = model.LevelCritical
	}
	f.Why = "Each of them keeps a request of the application waiting, and a connection in use."
	f.Advice = waitAdvice(mainNode, &main)
	f.Nodes = slices.Insert(slices.DeleteFunc(f.Nodes, func(id string) bool { return id == mainNode.ID }), 0, mainNode.ID)
	offerStep(v, mainNode, &main, &f)
	if main.State == loginState {
		explainLogins(mainNode, &f)
	}
	if main.Lock == "" && groupstall.WantsCommit(mainNode, main.Clients[0]) {
		nameAwaited(v, mainNode, &f)
	}
	return []model.Finding{f}
}

func nameAwaited(v *rule.View, n *model.Node, f *model.Finding) {
	if late := groupstall.AwaitedBy(v, n); late != nil {
		f.Title += "; they may wait for " + late.Name
		f.Why += " A commit waits until all members have its write-set, and " + late.Name + " has just been late."
	}
}

// offerStep offers to end what the largest crowd waits for.
func offerStep(v *rule.View, n *model.Node, main *threads.Stall, f *model.Finding) {
	switch main.Lock {
	case model.LockMetadata, model.LockTable, model.LockGlobal, model.LockBackup:
		offerForTables(v, n, main, f)
	case model.LockRow, model.LockUser:
		if main.Inferred && main.Lock == model.LockUser {
			return
		}
		f.Thread = main.Holder
		p := n.Process(main.Holder)
		if p == nil || main.Inferred || rule.KillRefusal(n, p.ID, false) != "" {
			return
		}
		f.Action = rule.KillConnection // its transaction would keep the lock, and might commit without this statement
		text := fmt.Sprintf("If they cannot wait, kill thread %d (%s). Its changes are rolled back.", p.ID, mark.Client(p))
		step.Add(f, step.Kill(n.ID, p.ID, text))
		v.WeighKill(n, f)
	}
}

// offerForTables takes its steps from the same place as a stop of all writes does.
func offerForTables(v *rule.View, n *model.Node, main *threads.Stall, f *model.Finding) {
	owner, titleNamesIt := threads.LockOwner(n), main.Holder != 0 && !main.Inferred
	if titleNamesIt {
		owner = &threads.Owner{ID: main.Holder, Thread: n.Process(main.Holder), Object: main.Object}
	}
	lock := stall.LockOn(n, owner, nil)
	if lock.Deadlocked { // that stops all writes, and their finding has the steps
		return
	}
	c := lockholder.Blame(v, n, &lock, "them")
	f.Advice, f.Action, f.Thread, f.Blame.Threads = c.Advice, c.Action, c.Thread, c.Blame.Threads
	switch {
	case titleNamesIt && (c.Thread == 0 || c.Thread == main.Holder):
		return
	case owner == nil && lock.Likely == nil && c.Thread == 0:
		f.Title += "; its holder is unknown"
	default:
		f.Title += "; " + c.Title
	}
	f.Evidence = append(f.Evidence, c.Evidence...)
	if owner == nil && lock.Likely != nil {
		f.Rivals = c.Rivals
	}
}

// stallsOf also has a one-shot check wait for a stall that is about to count, or whose holder is about to be read.
func stallsOf(v *rule.View, n *model.Node) []threads.Stall {
	if !n.Up() {
		return nil
	}
	stalls := threads.Stalls(n, 0)
	if q := v.HotRow(n); q != nil && isReported(q) { // its holder is gone before anybody has read the name
		return slices.DeleteFunc(stalls, func(s threads.Stall) bool {
			return s.Lock == model.LockRow || (s.Lock == "" && s.State == q.Example.State)
		})
	}
	if len(stalls) == 0 {
		if len(threads.Stalls(n, lookAhead)) > 0 {
			v.Suspect(model.LevelWarning)
		}
		return nil
	}
	if n.Sample.Slow.Locks == nil && threads.ShowsWaits(n.Sample) {
		v.Suspect(model.LevelNotice)
	}
	return stalls
}

func waitAdvice(n *model.Node, main *threads.Stall) []step.Step {
	next := "Find out what they wait for before you end anything: " +
		"the waiting clients are the victims, and new ones would take their place."
	named := main.Holder != 0 && !main.Inferred
	if named {
		next = fmt.Sprintf("Have the owner of thread %d release the lock. The waiting clients are only its victims.",
			main.Holder)
	}
	if p := n.Process(main.Holder); named && p != nil && overload.CallsOn(n).Sign(p) != overload.NoSign {
		next += " It may run inside a stored procedure, where a kill can leave half of the work done, or have it done twice."
	}
	const look = "Open the Locks pane: it lists these threads, each under what it waits for, as far as that is known."
	if l := n.Sample.Slow.Locks; main.Lock == model.LockRow && l != nil && l.Left > 0 && !named {
		next = "The queue is too long for the server to name the holder without stalling. " +
			"It names it as soon as at most 100 clients wait; Ctrl-K in Queries shortens the queue."
	}
	return step.Harmless(look, next)
}

// stopsWrites reports whether a crowd with writers in it has long stood on a node whose clients commit nothing.
func stopsWrites(v *rule.View, n *model.Node, s *threads.Stall) bool {
	const crowd, long = 10, 10 * time.Second
	if len(s.Clients) < crowd || s.Longest < long {
		return false
	}
	return slices.ContainsFunc(s.Clients, stall.Writes) && v.Past.Writes.StalledOn(n.ID) >= time.Second
}

func waitsFor(n *model.Node, s *threads.Stall) string {
	if s.State == loginState {
		return "to log in"
	}
	if s.Lock == "" {
		return `in state "` + mark.Label(s.State) + `"`
	}
	text := "for " + s.Lock.Words()
	if s.Object != "" && s.Lock != model.LockUser { // its name is a literal
		text += " on " + mark.Label(s.Object)
	}
	switch held := threads.Behind(n, s.Holder); {
	case s.Holder == 0:
	case !s.Inferred && held < len(s.Clients):
		text += fmt.Sprintf("; thread %d blocks %s of them", s.Holder, humanize.Int(int64(held)))
	case !s.Inferred:
		text += fmt.Sprintf(" that thread %d holds", s.Holder)
	case s.Lock == model.LockRow:
		text += fmt.Sprintf(" that thread %d may hold", s.Holder)
	}
	return text
}

func stallEvidence(n *model.Node, s *threads.Stall) []model.Evidence {
	out := []model.Evidence{
		rule.Reported(n, "waiting", humanize.Count(len(s.Clients), "client")+" "+waitsFor(n, s)),
		rule.Reported(n, "longest wait", rule.DraftThread(s.Clients[0])),
	}
	holder := n.Process(s.Holder)
	switch {
	case holder == nil:
		return out
	case s.Inferred:
		return append(out, rule.Reported(n, "may hold the lock", rule.DraftThread(holder)))
	}
	return append(out, rule.Reported(n, "holds the lock", rule.DraftThread(holder)))
}
