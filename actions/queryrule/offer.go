// Package queryrule has ProxySQL hold back the statement of an overload, and takes that back.
//
// A rule diverts the copies outside transactions to a hostgroup without servers, and leaves each transaction alone.
package queryrule

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Offer is a survey whose copies come through ProxySQL, with what a rule needs to know.
type Offer struct {
	*kill.Survey
	// Digests are what a rule would match. There are none until a copy has ended, or if Unread says why.
	Digests []balancer.Digest
	Unread  error
	// Instances are all configured ProxySQLs, in their order.
	Instances []Instance

	user            string // with which the clients log in to ProxySQL
	queued          bool   // the copies had to wait for a connection
	hasTransactions bool   // the account has sent any
	looked          time.Time
}

// Instance is what one ProxySQL has told.
type Instance struct {
	Name string
	balancer.RuleFacts
	sessions []balancer.Session
	digests  []balancer.Digest
	// obstacle is why it cannot take a rule, and unread why its sessions or digests are not known.
	obstacle, unread error
	// standsBy is true if it has not seen the statement. It needs the rule all the same.
	standsBy bool
}

const proxyTimeout = 5 * time.Second

// Look returns nil if the copies of a survey are known not to come through a configured ProxySQL.
func Look(ctx context.Context, r *actions.Runner, v *kill.Survey) *Offer {
	proxies := balancer.Proxies(r.Options.Balancers)
	if v.Idle || v.Holders || len(v.Clients) == 0 {
		return nil
	}
	o := &Offer{Survey: v, Instances: make([]Instance, len(proxies))}
	eachProxy(ctx, proxies, func(ctx context.Context, i int) {
		one := &o.Instances[i]
		one.Name = proxies[i].Settings().Name
		one.sessions, one.unread = proxies[i].Sessions(ctx)
		if one.obstacle = one.unread; one.unread == nil {
			one.RuleFacts, one.obstacle = proxies[i].CheckRules(ctx)
		}
	})
	o.looked = time.Now()
	var sessions []balancer.Session
	for i := range o.Instances {
		sessions = append(sessions, o.Instances[i].sessions...)
	}
	form, proxied := o.sentAs(sessions)
	if proxied && v.Filter == nil {
		o.readDigests(ctx, proxies, form)
	}
	for i := range o.Instances {
		if one := &o.Instances[i]; one.unread != nil && len(o.Digests) == 0 {
			o.Unread = fmt.Errorf("%s: %w", one.Name, one.unread)
		}
	}
	if !proxied && o.Unread == nil {
		return nil
	}
	return o
}

func (o *Offer) readDigests(ctx context.Context, proxies []balancer.Proxy, form string) {
	eachProxy(ctx, proxies, func(ctx context.Context, i int) {
		if one := &o.Instances[i]; len(one.sessions) > 0 {
			one.digests, one.unread = proxies[i].Digests(ctx, o.user)
		}
	})
	var all []balancer.Digest
	for i := range o.Instances {
		one := &o.Instances[i]
		all, one.standsBy = append(all, one.digests...), len(o.matching(one.digests, form)) == 0
	}
	o.Digests = o.matching(all, form)
	sends := func(statement *regexp.Regexp) bool {
		return slices.ContainsFunc(all, func(d balancer.Digest) bool { return statement.MatchString(d.Text) })
	}
	o.hasTransactions = sends(setAutocommit) || sends(beginOrCommit)
}

var (
	setAutocommit = regexp.MustCompile(`(?i)^set .*\bautocommit\b`)
	beginOrCommit = regexp.MustCompile(`(?i)^(begin|start transaction|commit)\b`)
)

// runsOutside reports whether there is a sign that the copies run outside transactions. Of a SELECT, the server tells.
func (o *Offer) runsOutside() bool {
	return o.MostAutocommit || !o.hasTransactions || (o.Writes && o.queued)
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

// sentAs finds the account and the statement with which the clients of the copies come to ProxySQL. It is false if less
// than a quarter of the copies do. ProxySQL sees the CALL where the server shows the statement inside it.
func (o *Offer) sentAs(sessions []balancer.Session) (form string, proxied bool) {
	type sent struct{ user, form string }
	ports := map[string]bool{}
	for _, client := range o.Clients {
		ports[overload.Port(client)] = true
	}
	var forms sqltext.Forms
	var most sent
	counts, waited := map[sent]int{}, map[sent]int{}
	for _, s := range sessions {
		own := sent{s.User, o.formOf(s, forms.Of(s.Statement), ports[overload.Port(s.SeenAs)])}
		if own.form == "" || s.SeenAs == "" {
			continue
		}
		counts[own]++
		if o.hasWaited(s) {
			waited[own]++
		}
		if counts[own] > counts[most] {
			most = own
		}
	}
	o.user, o.queued = most.user, 4*waited[most] > counts[most]
	return most.form, 4*counts[most] >= len(o.Clients) // the lists are of different moments
}

// hasWaited reports whether a statement came to ProxySQL well before any of the copies began on a server. It has then
// waited for a connection, which a transaction would have had.
func (o *Offer) hasWaited(s balancer.Session) bool {
	const slack = 200 * time.Millisecond
	return o.looked.Add(slack - s.Time).Before(o.Began)
}

// formOf returns the statement that a rule would have to match for a session, or "" if that sends no copy.
func (o *Offer) formOf(s balancer.Session, own string, hasCopy bool) string {
	start, _ := strings.CutSuffix(own, sqltext.CutMark)
	switch {
	case s.Statement == "":
		return ""
	case hasCopy && overload.IsCall(s.Statement):
		return own
	case o.Filter != nil && hasCopy:
		return o.Filter.String()
	case o.Table != "" && overload.Table(own) == o.Table, strings.HasPrefix(o.Form, start):
		return o.Form
	}
	return ""
}

// matching returns the digests of a statement, or of the slow SELECTs on the survey's table.
func (o *Offer) matching(all []balancer.Digest, form string) (found []balancer.Digest) {
	const mostRules = 200
	const cutSlack = 64 // bytes at the end of a cut text, which may differ
	var forms sqltext.Forms
	wanted, onTable := skeleton(form), o.Table != "" && !overload.IsCall(form)
	for _, d := range all {
		own := forms.Of(d.Text)
		shape := skeleton(own)
		matches := shape == wanted
		switch {
		case d.Cut: // also before the table is named
			matches = len(shape) > 2*cutSlack && strings.HasPrefix(wanted, shape[:len(shape)-cutSlack])
		case onTable:
			matches = overload.Table(own) == o.Table && d.Quickest >= kill.LeastSlow
		}
		known := slices.ContainsFunc(found, func(other balancer.Digest) bool { return other.ID == d.ID })
		if matches && !known && len(found) < mostRules {
			found = append(found, d)
		}
	}
	return found
}

// skeleton leaves out of a normal form all that ProxySQL spells in its own way: values, lists of them, and spaces.
func skeleton(form string) string {
	return spelling.ReplaceAllString(strings.ToLower(strings.TrimSuffix(form, sqltext.CutMark)), "")
}

var spelling = regexp.MustCompile("\\b([xbn]|_\\w+) ?\\?|[-+?,.;()` ]")
