package statements

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// login is an account, and the host from which it is used.
type login struct{ user, host string }

func loginOf(t *threads.Thread) login { return login{t.User, model.WithoutPort(t.Host)} }

// findColleagues remembers who sends galeratop's statements, since their connections are idle most of the time.
func (q *Queries) findColleagues() {
	const most = 100
	for i := range q.List.All {
		t := &q.List.All[i]
		if t.DB != "" || t.User == t.Node.Sample.Server.User || len(q.colleagues) >= most {
			continue
		}
		p := *t.Process
		if p.Idle() {
			p.Query, _ = q.e.Top.LastRun(t.Node, t.ID)
		}
		if threads.OfConsole(&p, t.Node.Sample) {
			q.colleagues[loginOf(t)] = true
		}
	}
}

// isServerThread reports whether t is no client of the application: an applier, replication, a dump or a galeratop.
func (q *Queries) isServerThread(t *threads.Thread) bool {
	return (!t.Active() && !t.Idle()) || q.isConsole(t)
}

// isConsole never hides a thread that has a transaction or takes part in a wait, however much it looks like ours.
func (q *Queries) isConsole(t *threads.Thread) bool {
	if t.Trx != nil || t.Wait != nil || t.Blocks > 0 {
		return false
	}
	if t.DB != "" || !q.colleagues[loginOf(t)] {
		return threads.OfConsole(t.Process, t.Node.Sample)
	}
	asOurs := *t.Process
	asOurs.User = t.Node.Sample.Server.User
	return threads.OfConsole(&asOurs, t.Node.Sample)
}
