package sweep

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/sqltext"
)

// MayUseRule reports whether ProxySQL knows the statement, so that a query rule is a choice.
func (v *Survey) MayUseRule() bool { return len(v.Digests) > 0 }

// PrefersRule reports whether a query rule is the first step. It is for a statement that recurs, unless it would
// refuse transactions that have written: their clients could commit that half. Inside a CALL, it always is.
func (v *Survey) PrefersRule() bool {
	splitsTransactions := v.interruptsWrites && !v.divertsFirst()
	relieves := v.Recurs && !splitsTransactions
	return v.MayUseRule() && (v.Call != culprit.NoSign || relieves)
}

// OnlyIndexHelps reports whether a rule would split transactions, while most clients that are killed would keep their
// connection of ProxySQL's pool.
func (v *Survey) OnlyIndexHelps() bool {
	killsFillPool := v.MayUseRule() && 2*v.closed < v.victims
	return v.Recurs && killsFillPool && !v.PrefersRule()
}

// mayDivert reports whether a diversion could stop the storm, and spare the account's transactions. The storm starves
// those, so no look at the servers can show that they do not send the statement too.
func (v *Survey) mayDivert() bool { return v.hasTransactions && !v.mostInTransactions }

// divertsFirst reports whether a refusal begins as a diversion.
func (v *Survey) divertsFirst() bool { return v.mayDivert() && !v.Broad }

// askProxies finds the digests of the copies. An instance that stands by has none, and needs the rule all the same.
func (v *Survey) askProxies(ctx context.Context, proxies []balancer.Proxy, copies []*thread) {
	if v.Idle || v.Filter != nil || len(copies) == 0 {
		return
	}
	sessions, obstacles := make([][]balancer.Session, len(proxies)), make([]error, len(proxies))
	eachProxy(ctx, proxies, func(ctx context.Context, i int) {
		if sessions[i], obstacles[i] = proxies[i].Sessions(ctx); obstacles[i] == nil {
			obstacles[i] = proxies[i].CheckRules(ctx)
		}
	})
	user, form := v.sentAs(slices.Concat(sessions...), copies)
	if user == "" {
		return
	}
	digests, transactions := make([][]balancer.Digest, len(proxies)), make([]bool, len(proxies))
	eachProxy(ctx, proxies, func(ctx context.Context, i int) {
		if len(sessions[i]) == 0 {
			return
		}
		has, err := proxies[i].HasTransactions(ctx, user)
		transactions[i] = has || err != nil
		digests[i], _ = proxies[i].Digests(ctx, user) // without them, no rule is offered
	})
	v.hasTransactions = slices.Contains(transactions, true)
	v.proxyUser, v.Digests, v.Obstacles = user, v.matching(slices.Concat(digests...), form), map[string]error{}
	v.AwaitsDigest = len(v.Digests) == 0
	for i, p := range proxies {
		name := p.Settings().Name
		v.Obstacles[name] = obstacles[i]
		if len(v.matching(digests[i], form)) == 0 {
			v.standby = append(v.standby, name)
		}
	}
}

// eachProxy asks all at the same time, so that one that hangs delays no other.
func eachProxy(ctx context.Context, proxies []balancer.Proxy, ask func(context.Context, int)) {
	ctx, cancel := context.WithTimeout(ctx, proxyTimeout)
	defer cancel()
	var all safe.Group
	for i := range proxies {
		all.Go(func() { ask(ctx, i) })
	}
	all.Wait()
}

// sentAs returns the account and the statement with which the clients of the copies come to ProxySQL, or nothing if
// less than a quarter of the copies do. ProxySQL sees the CALL where the server shows the statement inside it. It also
// notes whether any client has prepared the statement.
func (v *Survey) sentAs(sessions []balancer.Session, copies []*thread) (user, form string) {
	type sent struct{ user, form string }
	ports := map[string]bool{}
	for _, t := range copies {
		ports[culprit.Port(t.Host)] = true
	}
	var forms sqltext.Forms
	var most sent
	counts := map[sent]int{}
	for _, s := range sessions {
		own := sent{s.User, forms.Of(s.Statement)}
		start, _ := strings.CutSuffix(own.form, sqltext.CutMark)
		callsIt := culprit.IsCall(s.Statement) && ports[culprit.Port(s.SeenAs)]
		onTable := v.Table != "" && culprit.Table(own.form) == v.Table
		if s.Statement == "" || (!callsIt && !onTable && !strings.HasPrefix(v.Form, start)) {
			continue
		}
		if !callsIt {
			own.form = v.Form
		}
		v.prepared = v.prepared || s.Prepared
		if counts[own]++; counts[own] > counts[most] {
			most = own
		}
	}
	if 4*counts[most] < len(copies) { // the lists are of different moments
		return "", ""
	}
	return most.user, most.form
}

// matching returns the digests of a statement, or of the slow SELECTs on the survey's table.
func (v *Survey) matching(all []balancer.Digest, form string) (found []balancer.Digest) {
	const mostRules = 200
	const cutSlack = 64 // bytes at the end of a cut text, which may differ
	var forms sqltext.Forms
	wanted, onTable := skeleton(form), v.Table != "" && !culprit.IsCall(form)
	for _, d := range all {
		own := forms.Of(d.Text)
		shape := skeleton(own)
		matches := shape == wanted
		switch {
		case d.Cut: // also before the table is named
			matches = len(shape) > 2*cutSlack && strings.HasPrefix(wanted, shape[:len(shape)-cutSlack])
		case onTable:
			matches = culprit.Table(own) == v.Table && d.Quickest >= leastSlow
		}
		known := slices.ContainsFunc(found, func(other balancer.Digest) bool { return other.ID == d.ID })
		if matches && !known && len(found) < mostRules {
			found = append(found, d)
		}
	}
	return found
}

var spelling = regexp.MustCompile("\\b([xbn]|_\\w+) ?\\?|[-+?,.;()` ]")

// skeleton leaves out of a normal form all that ProxySQL spells in its own way: values, lists of them, and spaces.
func skeleton(form string) string {
	return spelling.ReplaceAllString(strings.ToLower(strings.TrimSuffix(form, sqltext.CutMark)), "")
}

// endSessions ends the victims that are clients of a ProxySQL on its admin port, and returns the others. A KILL on the
// server would not free their place in the pool.
func (w *sweeper) endSessions(ctx context.Context, victims []*thread, out *pass) (others []*thread, failure error) {
	for _, p := range balancer.Proxies(w.options.Balancers) {
		name, bySession := p.Settings().Name, map[uint64]*thread{}
		var ids []uint64
		for _, t := range victims {
			if t.origin.Balancer == name {
				ids, bySession[t.origin.Session] = append(ids, t.origin.Session), t
			}
		}
		if len(ids) == 0 {
			continue
		}
		ended, err := p.EndUnused(ctx, ids, w.job.leastIdle())
		for _, id := range ended {
			w.noteKill(bySession[id], fmt.Sprintf("%s, on %s", balancer.EndSession(id), name), w.options.Clock(), nil, out)
		}
		out.unfinished = out.unfinished || (len(ended) > 0 && len(ended) < len(ids))
		failure = cmp.Or(failure, err)
	}
	return slices.DeleteFunc(victims, func(t *thread) bool { return t.origin.Session != 0 }), failure
}
