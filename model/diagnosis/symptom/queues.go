package symptom

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Limits for queues. A few clients in one place are what any busy server has.
const (
	queueClients, workClients = 5, 10 // on average
	queueNotice, queueWarning = 100 * time.Millisecond, 500 * time.Millisecond
	slowWork                  = 2 * time.Second
	slowCommit                = 50 * time.Millisecond
	queueLists                = 4 // process lists that must show it
)

func queueLevel(q *rule.Queue) model.Level {
	switch {
	case q.Kind == rule.InWork && q.Clients >= workClients && q.Wait >= slowWork: // they may be reports
		return model.LevelNotice
	case q.Kind == rule.InWork, q.Clients < queueClients:
		return model.LevelOK
	case q.Wait >= queueWarning:
		return model.LevelWarning
	case q.Wait >= queueNotice && q.Kind != rule.InCommit: // commitLevel has those
		return model.LevelNotice
	}
	return model.LevelOK
}

// isReported reports whether clients-queue warns of a queue.
func isReported(q *rule.Queue) bool {
	return q.Seen >= queueLists && queueLevel(q) == model.LevelWarning
}

func commitLevel(q *rule.Queue) model.Level {
	if q.Kind == rule.InCommit && q.Wait >= slowCommit {
		return model.LevelNotice
	}
	return model.LevelOK
}

// worstQueue collects the queues that have a level in a finding, and returns the worst of them, or nil.
func worstQueue(v *rule.View, levelOf func(*rule.Queue) model.Level) (f model.Finding, worst *rule.Queue) {
	for _, n := range v.Servers() {
		for _, q := range lastingQueues(v, n, levelOf) {
			if level := levelOf(&q); level > f.Level || (level == f.Level && q.Clients > worst.Clients) {
				f.Level, worst = level, &q
			}
			f.Nodes = slices.Compact(append(f.Nodes, n.ID))
			figures := fmt.Sprintf("%.1f clients %s, about %s each", q.Clients, queuesFor(&q), waitText(&q))
			f.Evidence = append(f.Evidence, rule.Reported(n, "on average", figures),
				rule.Reported(n, "one of them", rule.DraftThread(&q.Example)))
		}
	}
	return f, worst
}

func lastingQueues(v *rule.View, n *model.Node, levelOf func(*rule.Queue) model.Level) (found []rule.Queue) {
	if !n.Up() {
		return nil
	}
	waits := &v.Past.Node(n.ID).Waits
	for _, q := range waits.Queues() {
		// The cheap list counts whole seconds.
		needsAges := q.Clients >= queueClients && (q.Kind == rule.InRowLock || q.Kind == rule.InState)
		if needsAges {
			v.Want(n, model.SubjectProcesses)
		}
		switch bad := levelOf(&q) > model.LevelOK; {
		case bad && q.Seen >= queueLists:
			found = append(found, q)
		case (bad || needsAges) && q.Seen >= waits.Lists()-1 && waits.Lists() <= queueLists:
			v.Suspect(model.LevelNotice)
		}
	}
	return found
}

func queuesFor(q *rule.Queue) string {
	switch q.Kind {
	case rule.InRowLock:
		return "wait for row locks"
	case rule.InCommit:
		return "wait to commit"
	case rule.InWork:
		return "run slow statements"
	default:
		return `wait in state "` + mark.Label(q.State) + `"`
	}
}

// waitText keeps two digits. It rounds down, so that the wait is never longer than what was seen.
func waitText(q *rule.Queue) string {
	unit := time.Nanosecond
	for q.Wait/unit >= 100 {
		unit *= 10
	}
	return q.Wait.Truncate(unit).String()
}

func findQueues(v *rule.View) []model.Finding {
	f, q := worstQueue(v, queueLevel)
	if q == nil {
		return nil
	}
	f.Title = fmt.Sprintf("%.0f clients on %s %s, about %s each", q.Clients, names(v, f.Nodes), queuesFor(q), waitText(q))
	f.Blame.Clients = int(q.Clients)
	f.Why = "Requests take that much longer, and more clients only make the queue longer."
	f.Do = []string{
		"Open Top queries: it shows which statements these are. One KILL does not help, since others take their place.",
	}
	switch q.Kind {
	case rule.InRowLock:
		f.Do = append(f.Do, "Commit soon after a change to a row that many need, or spread a counter over several rows.",
			"Explain the statement: without an index it locks more rows than it changes.")
		offerForHotRow(v, &f)
	case rule.InCommit:
		explainCommits(v, &f)
	default:
	}
	return []model.Finding{f}
}

// offerForHotRow names the statement of a queue that moves.
func offerForHotRow(v *rule.View, f *model.Finding) {
	for _, id := range f.Nodes {
		n := v.Snapshot.Whole().Node(id)
		if q := v.HotRow(n); q != nil && isReported(q) {
			form := sqltext.Normalise(q.Example.Query)
			f.Title += ", in turn: " + mark.Statement(model.Printable(form, 80))
			f.Evidence = append(f.Evidence, rule.Reported(n, "the queue moves", "each holder passes the row on at once"))
			f.Do = []string{"If the row is a counter, spread it over several rows."}
			v.OfferForHotRow(f, n, q)
			return
		}
	}
}

func findSlowCommits(v *rule.View) []model.Finding {
	f, q := worstQueue(v, commitLevel)
	if q == nil {
		return nil
	}
	f.Title = "Commits on " + names(v, f.Nodes) + " are slow, about " + waitText(q) + " each"
	f.Why, f.Cause = "Every write waits that long, and keeps its row locks meanwhile.", model.CauseUndecided
	explainCommits(v, &f)
	return []model.Finding{f}
}

func explainCommits(v *rule.View, f *model.Finding) {
	n := v.Snapshot.Whole().Node(f.Nodes[0])
	f.Do = []string{"Compare the nodes in the Nodes pane. Until the cause is found, write more rows in each transaction."}
	for _, name := range rule.CommitDelays(n) {
		f.Evidence = append(f.Evidence, rule.Reported(n, name, n.Setting(name)))
		f.Rivals = append(f.Rivals, model.Rival{Cause: name + " delays them", Check: "they are fast without it"})
	}
	if v.Sluggish(n) && !rule.HasSpareCPU(n.HostUsage()) {
		f.Title += "; " + n.Name + " may lack CPU"
		f.Rivals = append(f.Rivals, rule.LacksCPU(n.Name))
	}
	f.Rivals = append(f.Rivals,
		model.Rival{Cause: "the disk is slow to sync", Check: "iostat -x on the host shows about the same wait"},
		model.Rival{Cause: "the transactions are large", Check: "a change of one row commits at once"})
	if !n.WithoutGalera() {
		f.Rivals = append(f.Rivals, model.Rival{
			Cause: "another node is busy, far away or behind a bad link", Check: "wsrep_evs_repl_latency is about as long",
		})
	}
}
