package symptom

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// refusedLogins need no share: one account can be locked out while a thousand other logins succeed.
var refusedLogins = measures{
	{what: "refused logins", counts: func(s *model.Sample, c *model.Counts) (bad, all int64) { return refused(s, c), 0 }},
	{what: "refused logins in performance_schema", tallies: func(t *model.Tallies) (bad, all int64) {
		byHost, _ := sum(t, model.TallyHost)
		byError, _ := sum(t, model.TallyLogins)
		return max(byHost, byError), 0
	}},
}

func refused(s *model.Sample, c *model.Counts) int64 { return s.RefusedLogins(c) }

// refusals has the words for each reason, and what to look at.
var refusals = map[model.Refusal]struct{ words, do string }{
	model.RefusalUnknown: {"", "Try the application's own login by hand, from its host: the error names the reason."},
	model.RefusalPassword: {
		"a wrong password, account or privilege",
		"Compare the application's user, password, database and TLS settings with its account on each node.",
	},
	model.RefusalBlocked: {
		"the host is blocked after max_connect_errors",
		"Find what broke off connections from that host, often a check that only opens the port; then FLUSH HOSTS lets it in again.",
	},
	model.RefusalNoAccount:   {"no account allows that host", "Check whether the client has moved, or its address no longer resolves."},
	model.RefusalTLS:         {"TLS is required", "Compare the client's TLS settings with the account's REQUIRE clause."},
	model.RefusalLimit:       {"an account is at its connection limit", limitAdvice},
	model.RefusalHourlyLimit: {"an account is over its logins per hour", "Look at the account's MAX_CONNECTIONS_PER_HOUR."},
	model.RefusalDatabase:    {"their database is missing or denied", "Compare the database that the client asks for with the grants."},
	model.RefusalInitConnect: {"init_connect fails", "Try the statements of init_connect as that account."},
	model.RefusalLocked:      {"the account is locked", "Ask who locked the account, and why."},
}

// unaccepted says what the counters of connections that never got to a login stand for.
var unaccepted = map[string]string{
	"Connection_errors_internal": "as when the server cannot start a thread or get memory",
	"Connection_errors_accept":   "as when the server is at its limit of open files",
	"Connection_errors_tcpwrap":  "as when hosts.deny lists the client",
}

const limitAdvice = "Check what the account's connections are doing; if all are needed, raise its MAX_USER_CONNECTIONS."

// refusal is what is known of a node's refused logins.
type refusal struct {
	reason   model.Refusal
	who      string // follows the reason
	evidence []model.Evidence
	intended bool // galeratop has set that limit, which account-limited reports
}

func findRefusedLogins(v *rule.View) []model.Finding {
	var f model.Finding
	var rate, most float64
	var main refusal
	for _, n := range v.Servers() {
		found := refusedLogins.proven(v, n)
		if len(found) == 0 && !judge.IsFull(n) {
			continue
		}
		r := refusalOn(v, n)
		if r.intended {
			continue
		}
		if len(f.Nodes) == 0 || found.rate() > most {
			main, most = r, found.rate()
		}
		rate += found.rate()
		f.Nodes = append(f.Nodes, n.ID)
		f.Evidence = append(append(f.Evidence, found.evidence(n)...), r.evidence...)
	}
	if len(f.Nodes) == 0 {
		return nil
	}
	f.Title = "Logins are refused on " + names(v, f.Nodes)
	if rate > 0 {
		f.Title += ", " + perSecond(rate)
	}
	whole := rule.View{Snapshot: v.Snapshot.Whole()}
	atLogin := slices.DeleteFunc(seenErrors(whole.NodesOf(f.Nodes)), func(e seenError) bool { return e.Statement != "" })
	if quoteErrors(&f, atLogin) {
		return []model.Finding{f}
	}
	if words := refusals[main.reason].words; words != "" {
		f.Title += ": " + words
	}
	f.Title += main.who
	f.Why = "These clients cannot work at all, although the nodes are Synced and pass a health check."
	f.Do = []string{refusals[main.reason].do, "The error log names each refused account and host if log_warnings is 2 or more."}
	return []model.Finding{f}
}

func names(v *rule.View, ids []string) string {
	whole := rule.View{Snapshot: v.Snapshot.Whole()}
	return humanize.Some(whole.SortedNames(ids))
}

func refusalOn(v *rule.View, n *model.Node) refusal {
	if c := total(v, n); judge.IsFull(n) || 2*c.Of[model.CountFull] > refused(n.Sample, c) {
		return refusal{who: ": all connections are in use", evidence: []model.Evidence{rule.Reported(n, "max_connections", "reached")}}
	}
	past, counts := &v.Past.Node(n.ID).Counted, total(v, n)
	host, account := mostFailed(past, model.TallyHost), mostFailed(past, model.TallyAccount)
	r := refusal{reason: cmp.Or(host.Refusal, mostFailed(past, model.TallyLogins).Refusal)}
	count := refused(n.Sample, counts)
	if 2*counts.Of[model.CountUnaccepted] > count {
		rises := rule.Reported(n, counts.Unaccepted, "rises")
		who := ": " + counts.Unaccepted + " rises, " + unaccepted[counts.Unaccepted]
		return refusal{who: who, evidence: []model.Evidence{rises}}
	}
	if r.reason == model.RefusalUnknown && count > 0 && 2*counts.Of[model.CountDenied] > count {
		r.reason = model.RefusalPassword
	}
	if r.reason == model.RefusalUnknown || r.reason == model.RefusalLimit {
		r.findLimit(n)
		if n.Sample.Processes.Left > 0 {
			v.Want(n, model.SubjectByAccount)
		}
	}
	if account.Failed > 0 {
		r.who = ", account " + mark.User(account.Name)
		r.evidence = append(r.evidence, rule.Reported(n, "most refused account", mark.User(account.Name)))
	}
	if host.Failed > 0 {
		r.who += ", from " + mark.Host(host.Name)
		r.evidence = append(r.evidence, rule.Reported(n, "most refused host", mark.Host(host.Name)))
	}
	return r
}

// findLimit names the account at its own limit. Without the right to read the limits, it names the likeliest one.
func (r *refusal) findLimit(n *model.Node) {
	pools := rule.Pools(n)
	var limits map[string]int64
	if t := n.Sample.Slow.Tallies; t != nil {
		limits = t.Limits
	}
	for _, pool := range pools {
		if limit := limits[pool.User]; limit > 0 && pool.Connections >= limit {
			r.reason, r.who = model.RefusalLimit, fmt.Sprintf(", %s with %d of %d", mark.User(pool.User), pool.Connections, limit)
			r.evidence = append(r.evidence, pool.Draft(n))
			r.intended = slices.ContainsFunc(n.Found.Limited, func(l model.AccountLimit) bool { return l.User == pool.User })
			if !r.intended {
				return
			}
		}
	}
	if _, whole := n.ClientsByAccount(); !whole || len(pools) == 0 || limits != nil {
		return
	}
	r.evidence = append(r.evidence, pools[0].Draft(n), rule.Reported(n, "limits of accounts", "not readable in mysql.user"))
	if r.reason == model.RefusalLimit {
		r.who = fmt.Sprintf(", probably %s with %d", mark.User(pools[0].User), pools[0].Connections)
	} else if pools[0].Connections > 1 {
		r.who = fmt.Sprintf(", not for a password; %s holds the most connections, %d", mark.User(pools[0].User), pools[0].Connections)
	}
}

// loginState is that of a new client while the server works on its login. One that the server waits for reads from the net.
const loginState = "login"

// explainLogins completes a finding about clients in loginState. No server tells what they wait for.
func explainLogins(n *model.Node, f *model.Finding) {
	f.Why = "New connections wait for the server before they are logged in. Those that are open still work, and so may other hosts."
	step.Set(f, step.Harmless("Do not restart the server, and kill nothing: new clients would wait in the same place."))
	if model.ParseFlag(n.Setting("skip_name_resolve")) != model.On {
		f.Title += ": the server may wait for DNS"
		f.Rivals = append(f.Rivals, model.Rival{
			Cause: "the server looks up each client's address, and its name server (DNS) does not answer",
			Check: `"getent hosts CLIENT_IP" is slow on its host. A line for the client in /etc/hosts there helps at once`,
		})
	}
	f.Rivals = append(f.Rivals,
		model.Rival{Cause: "an authentication plugin waits for PAM or LDAP", Check: "an account with a password of its own logs in at once"},
		model.Rival{Cause: "the accounts are being reloaded", Check: "the query list has a statement that changes or reloads them"})
}
