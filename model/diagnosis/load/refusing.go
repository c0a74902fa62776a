package load

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// findRejectedClients finds otherwise healthy members that reject new clients. wsrep_reject_queries has its own rule.
func findRejectedClients(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Nodes {
		f := atMaxConnections(v, n)
		if f == nil {
			f = overQuota(n)
		}
		if f == nil {
			f = notReady(v, n)
		}
		if f != nil {
			f.About, f.Nodes = n.ID, []string{n.ID}
			out = append(out, *f)
		}
	}
	return out
}

// atMaxConnections finds a node with all connections in use, by its status or by our own connection error.
func atMaxConnections(v *rule.View, n *model.Node) *model.Finding {
	if !judge.IsFull(n) && !wasJustFull(v, n) {
		return nil
	}
	f := &model.Finding{
		Title: n.Name + " rejects new clients: all connections are in use",
		Why:   "New clients get an error, health checks included, though the node itself may be fine.",
		Do: []string{
			"Check in the query list what most connections are doing: if they are waiting, fix what they wait for and they clear.",
			"If they are asleep, shrink the applications' connection pools, or lower wait_timeout.",
			"If all are needed, raise max_connections on " + n.Name + " as far as memory allows; it takes effect at once.",
		},
	}
	if !n.Up() {
		f.Evidence = []model.Evidence{rule.Reported(n, "connection",
			string(n.Failure.Kind)+": "+mark.Message(n.Failure.Text))}
		f.Do = append(f.Do, "To investigate now, let galeratop connect through extra_port or admin_port.")
		return f
	}
	limit, open := judge.MaxConnections(n), n.Status().ThreadsConnected
	f.Title += fmt.Sprintf(" (%d of %d)", open.V, limit)
	f.Evidence = []model.Evidence{
		rule.Reported(n, "Threads_connected", open.Text()),
		rule.Reported(n, "max_connections", humanize.Int(limit)),
	}
	// Where clients wait or work, the finding about that has the cause. So only idle connections count here.
	f.Blame.Clients = max(blameAccount(v, n, f), 1)
	if f.Action == "" {
		offerToRaise(v, n, f)
	}
	return f
}

// wasJustFull reports whether a node hovers at its limit: between two refused logins, some connections are free.
func wasJustFull(v *rule.View, n *model.Node) bool {
	refused := func(c *model.Counts) bool { return c.Of[model.CountFull] > 0 }
	limit := judge.MaxConnections(n)
	nearly := limit > 0 && 10*n.Status().ThreadsConnected.V >= 9*limit
	return nearly && slices.ContainsFunc(v.Past.Node(n.ID).Counted.Counts, refused)
}

// blameAccount names the account with the most connections, once all are counted, and offers what frees them. It
// returns how many idle ones may be a leak.
func blameAccount(v *rule.View, n *model.Node, f *model.Finding) (idle int) {
	pools := rule.Pools(n)
	for _, pool := range pools[:min(len(pools), 3)] {
		f.Evidence = append(f.Evidence, pool.Draft(n))
	}
	_, whole := n.ClientsByAccount()
	if n.Sample.Processes.Left > 0 {
		v.Want(n, model.SubjectByAccount)
		if !whole {
			v.Suspect(model.LevelNotice)
		}
	}
	if !whole || len(pools) == 0 {
		return 0
	}
	top := pools[0]
	f.Title += fmt.Sprintf(", %d by %s", top.Connections, mark.User(top.User))
	if isMostlyIdle(v, n, top) {
		return blameIdleOnNode(v, n, f, top)
	}
	blameStatement(v, n, f, top)
	return 0
}

// isMostlyIdle reports whether idle connections are what keeps clients out. The count by account can be half a minute
// old, so the status has to agree. On a saturated node, each connection that is freed only adds to the crowd.
func isMostlyIdle(v *rule.View, n *model.Node, pool rule.Pool) bool {
	idle := min(pool.Idle, n.Status().ThreadsConnected.V-n.Status().ThreadsRunning.V)
	return 2*idle > pool.Connections && groupstall.SaturationOf(v, n) == nil
}

const peakAdvice = "The connections are in use, as at a peak of traffic. Raise max_connections as far as " +
	"memory allows, spread the clients over more nodes, or let them queue in the balancer."

// blameStatement offers to kill a statement that is slow, and holds many of an account's connections. Clients that wait
// for something else have a finding of their own.
func blameStatement(v *rule.View, n *model.Node, f *model.Finding, pool rule.Pool) {
	const slow = time.Second
	many := func(copies int) bool { return 3*int64(copies) > pool.Connections }
	if q := v.HotRow(n); q != nil && many(int(q.Clients)) {
		v.OfferForHotRow(f, n, q)
		return
	}
	v.Want(n, model.SubjectUsage|model.SubjectProcesses)
	atWork := func(p *model.Process) bool {
		return p.User == cmp.Or(pool.User, p.User) && (computes(n, p) || threads.Rests(p.State))
	}
	form, copies := commonest(n, atWork, 0)
	if table, all, _ := commonestTable(n); len(all) > len(copies) {
		f.Blame.Table, copies = table, all
	}
	working, waiting := v.Past.Node(n.ID).Work.Threads()
	// Copies that a pool lets in together are all young at some readings.
	wasSlow := func() bool {
		return v.Past.Spells.Lately(rule.Spell{What: "slow " + form, About: n.ID}, copies[0].Time >= slow)
	}
	if !many(len(copies)) {
		switch usual, known := v.Past.Node(n.ID).Work.Heaviest(); {
		case waiting > working:
		case known && many(int(usual.Threads)) && rule.IsCostly(n, usual.Longest, working): // it comes in bursts
			rule.OfferKills(f, n, usual.Form)
		default:
			rule.DeclineKills(f, peakAdvice)
		}
		return
	}
	switch {
	case threads.Rests(copies[0].State) && wasSlow():
		rule.OfferKills(f, n, form)
	case !threads.Rests(copies[0].State) && rule.IsCostly(n, copies[0].Time, working):
		rule.OfferKills(f, n, form)
	default:
		rule.DeclineKills(f, peakAdvice)
	}
}

// overQuota finds accounts at their connection limit.
func overQuota(n *model.Node) *model.Finding {
	f := &model.Finding{
		Why: "New connections of this account fail; other accounts are not affected.",
		Do: []string{
			"Check what the account's connections are doing: if they are waiting, fix what they wait for.",
			"If they are needed, raise max_user_connections on " + n.Name +
				" or the account's own limit; it applies to new connections.",
		},
	}
	if !n.Up() {
		if n.Failure == nil || n.Failure.Kind != model.FailQuota {
			return nil
		}
		f.Title = n.Name + " rejects galeratop's account: it has reached its connection limit"
		f.Evidence = []model.Evidence{rule.Reported(n, "connection", mark.Message(n.Failure.Text))}
		return f
	}
	value, _ := n.Running("max_user_connections")
	limit := model.ParseNum(value)
	if limit.V <= 0 || n.Sample.Processes.OwnOnly {
		return nil
	}
	pools := rule.Pools(n)
	if len(pools) == 0 || pools[0].Connections < limit.V {
		return nil
	}
	f.Title = fmt.Sprintf("%s rejects %s: %d of %d connections allowed per account",
		n.Name, mark.User(pools[0].User), pools[0].Connections, limit.V)
	f.Evidence = []model.Evidence{pools[0].Draft(n), rule.Reported(n, "max_user_connections", value)}
	return f
}

// notReady finds a member that reports Synced but rejects statements.
func notReady(v *rule.View, n *model.Node) *model.Finding {
	s := n.Status()
	if !n.Up() || !s.InPrimary() || s.State() != model.StateSynced || s.Ready != model.Off {
		return nil
	}
	return &model.Finding{
		Title: n.Name + " refuses queries: it is Synced, but not ready",
		Why:   "Clients get error 1047, while load balancers that check only the state consider the node healthy.",
		Advice: []step.Step{
			{Text: v.TakeOut(n) + " and read the end of its error log."},
			step.On(model.EffectRestart,
				"If it stays like this, shut it down cleanly while the others keep quorum without it, and start it again.", n.ID),
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "wsrep_ready", "OFF"),
			rule.Reported(n, "wsrep_local_state_comment", s.State().String()),
		},
	}
}
