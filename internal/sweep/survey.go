package sweep

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/around/balancer"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/internal/server/procedures"
	"github.com/galeratop/galeratop/internal/server/scrub"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
	"github.com/galeratop/galeratop/terms"
	"github.com/galeratop/galeratop/threads"
)

// Survey is a selector with what it covered a moment ago.
type Survey struct {
	Selector
	// Shapes are the statements that it covered, the commonest first.
	Shapes []string
	// Related is a table whose slow SELECTs mostly have another shape than Form, or "".
	Related string
	// Example is one copy with its values. Its Process is nil if there was none.
	Example threads.Thread
	// Origin is set if the idle connections of Host come through a balancer.
	Origin clue.Origin
	// Recurs is true if the copies are young, so that new ones would take their place.
	Recurs bool
	// Call is set if the copies show a sign of running inside a CALL. No verdict may then propose their kill.
	Call culprit.Sign
	// Digests are what a query rule would match. There are none if the statement does not come through a configured
	// ProxySQL, or has never ended. Obstacles says, by the name of each, why it cannot take a rule; nil if it can.
	Digests   []balancer.Digest
	Obstacles map[string]error
	standby   []string // the ProxySQLs that have not seen the statement
	// AwaitsDigest is true if it comes through ProxySQL, and no copy has ended yet. A single kill makes the digest.
	AwaitsDigest bool
	// Accounts have the name of the user. They are read only if the hint has one.
	Accounts []Account

	terms    *terms.Filter
	byRule   bool
	definers []string
	// unread says why nodes were not read, and originsErr why a balancer was not.
	unread     []error
	originsErr error

	victims     int // the threads that can be killed
	closed      int // of those, that lose their connection
	spared      [reasons]int
	connections int // of the account
	price       price
	routine     bool // User may only be the definer of what others call
	// mostAutocommit is true if most copies run outside a transaction.
	mostAutocommit bool
	globalLimit    int64 // the lowest max_user_connections of any node; 0 for none
	foreign        bool  // a victim has another account than ours
	cores          int   // the fewest of any node; 0 if unknown

	// interruptsWrites is true if a copy was seen inside a transaction that had written before.
	interruptsWrites bool
	// mostInTransactions is true if most copies are SELECTs inside a transaction. A server does not show whether a
	// write or a CALL is in one.
	mostInTransactions bool
	// hasTransactions is true if the account sends transactions through ProxySQL, with or without the statement.
	hasTransactions bool
	proxyUser       string   // with which its clients log in to ProxySQL
	sessions        []uint64 // of the victims at a ProxySQL
	prepared        bool     // some of them send it as a prepared statement
	looked          time.Time

	observer
}

// visit is what one node has told.
type visit struct {
	reader
	reading  *reading
	accounts []Account
	definers []string
	// globalLimit is its max_user_connections.
	globalLimit int64
	// err is why the node was not read, and originsErr why a balancer was not.
	err, originsErr error
}

// Look reads the nodes of a hint, and completes it to the selector that covers the most threads. The hint's Form may
// be cut or empty, and its User empty.
func Look(ctx context.Context, r *actions.Runner, hint Selector) *Survey {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var visits []*visit
	var all safe.Group
	for _, n := range hint.nodes(r.Latest()) {
		if reachable(n) {
			v := &visit{reader: reader{options: &r.Options, node: n, typed: hint.Filter != nil, withIdle: true}}
			visits = append(visits, v)
			all.Go(func() { v.err = v.look(ctx, &hint) })
		}
	}
	all.Wait()
	v, copies := surveyOf(hint, visits)
	v.askProxies(ctx, balancer.Proxies(r.Options.Balancers), copies)
	return v
}

func (v *visit) look(ctx context.Context, hint *Selector) (err error) {
	defer v.close()
	if err := v.connect(ctx); err != nil {
		return err
	}
	if hint.Idle {
		v.originsErr = v.readOrigins(ctx)
	}
	const looksFor = time.Second // a short statement is not in every list
	busy := slices.Contains(hint.Nodes, v.node.ID)
	for end := time.Now().Add(looksFor); ; time.Sleep(passInterval) {
		if v.reading, err = v.read(ctx); err != nil {
			return err
		}
		fits := func(t thread) bool { return hint.suggests(&t) }
		if !busy || slices.ContainsFunc(v.reading.threads, fits) || time.Now().After(end) {
			break
		}
	}
	if _, err := v.readWritten(ctx, v.reading); err != nil {
		return err
	}
	if !hint.Idle {
		if err := cmp.Or(v.readAutocommit(ctx, v.reading), v.markCalls(ctx, v.reading, procedures.ReadWithRate)); err != nil {
			return err
		}
	}
	if hint.User != "" {
		if v.globalLimit, err = readGlobalLimit(ctx, v.session); err != nil {
			return err
		}
		if v.accounts, err = readAccounts(ctx, v.session, hint.User); ask.Broken(err) { // without them, a limit is refused
			return err
		}
	}
	const sql = "SELECT DISTINCT DEFINER FROM information_schema.ROUTINES WHERE SECURITY_TYPE = 'DEFINER'"
	err = v.session.Each(ctx, sql, 1, func(r ask.Row) { v.definers = append(v.definers, r.Text(0, 400)) })
	if ask.Broken(err) {
		return err
	}
	return nil
}

// suggests reports whether a hint may mean a thread.
func (s *Selector) suggests(t *thread) bool {
	start, cut := strings.CutSuffix(s.Form, sqltext.CutMark)
	switch {
	case s.Filter != nil:
		return t.Active() && s.Filter.Match(&t.Thread)
	case s.User != "" && t.User != s.User:
		return false
	case s.Idle:
		return t.Idle() && t.Time >= s.leastIdle()
	case t.form == "" || !t.Active():
		return false
	case s.Table != "":
		return culprit.Table(t.form) == s.Table
	case cut || start == "":
		return strings.HasPrefix(t.form, start)
	}
	return t.form == s.Form
}

func surveyOf(hint Selector, visits []*visit) (v *Survey, copies []*thread) {
	v = &Survey{Selector: hint, looked: time.Now()}
	var all []*thread
	for _, one := range visits {
		if one.err != nil {
			v.unread = append(v.unread, fmt.Errorf("%s: %w", one.node.Name, one.err))
			continue
		}
		for i := range one.reading.threads {
			all = append(all, &one.reading.threads[i])
		}
		v.definers, v.originsErr = append(v.definers, one.definers...), cmp.Or(v.originsErr, one.originsErr)
		if one.accounts != nil {
			v.Accounts = one.accounts
		}
		if one.globalLimit != 0 {
			v.globalLimit = min(cmp.Or(v.globalLimit, one.globalLimit), one.globalLimit)
		}
	}
	if v.Filter == nil {
		v.complete(all)
	}
	var err error
	if v.terms, err = terms.Parse(v.expression()); err != nil {
		v.unread = append(v.unread, err)
	}
	copies = slices.DeleteFunc(all, func(t *thread) bool { return !v.covers(nil, t) })
	v.describe(copies)
	v.Nodes = nil
	for _, one := range visits {
		if one.err == nil {
			v.countOn(one, hint.User != "" && slices.Contains(hint.Nodes, one.node.ID))
		}
	}
	return v, copies
}

// complete chooses the account, and the whole statement, the table or the client host.
func (v *Survey) complete(all []*thread) {
	type choice struct{ user, form string }
	counts, best := map[choice]int{}, choice{v.User, v.Form}
	hosts, origins := map[string]int{}, map[string]clue.Origin{}
	for _, t := range all {
		if !v.suggests(t) {
			continue
		}
		c, host := choice{t.User, t.form}, model.WithoutPort(t.Host)
		counts[c]++
		if counts[c] > counts[best] {
			best = c
		}
		hosts[host]++
		origins[host] = cmp.Or(origins[host], t.origin)
	}
	v.User, v.Form = best.user, best.form
	if v.Idle {
		v.Host = cmp.Or(v.Host, culprit.LeakingHost(hosts))
		v.Origin = origins[v.Host]
		return
	}
	table, onTable := culprit.Table(v.Form), 0
	for _, t := range all {
		if t.User == v.User && t.Time >= leastSlow && culprit.Table(t.form) == table {
			onTable++
		}
	}
	if culprit.IsSpread(counts[best], onTable) {
		v.Related = table
	}
	if v.Together {
		v.Table, v.Together = cmp.Or(v.Table, v.Related), false
	}
}

// describe notes what the copies are like.
func (v *Survey) describe(copies []*thread) {
	const young = 30 * time.Second
	if len(copies) == 0 || v.Idle {
		return
	}
	shapes, transactions, calls := map[string]int{}, map[model.Flag]int{}, 0
	for _, t := range copies {
		transactions[t.inTransaction]++
		if t.call != culprit.NoSign {
			v.Call, calls = t.call, calls+1
		}
		shapes[cmp.Or(t.form, sqltext.Normalise(t.Query))]++
		v.routine = v.routine || v.inRoutine(t)
		v.price.unknown = v.price.unknown || !t.written.Known
	}
	v.describeReads(copies)
	if v.Filter == nil { // a filter is the person's own choice of threads
		v.mostAutocommit = transactions[model.Off] > transactions[model.On]
		if 2*calls < len(copies) {
			v.Call = culprit.NoSign
		}
	}
	slices.SortFunc(copies, func(a, b *thread) int {
		return cmp.Or(cmp.Compare(a.written.V, b.written.V), cmp.Compare(a.Time, b.Time))
	})
	median := copies[(len(copies)-1)/2]
	v.Shapes, v.Recurs, v.price.usual = commonestFirst(shapes), median.Time < young, median.written.V
	if median.form != "" {
		v.Example = median.Bare()
		query := scrub.Statement(median.LongQuery, textLimit(median.Node))
		if median.call != culprit.NoSign {
			query = culprit.OutsideRoutine(query)
		}
		v.Example.Query, v.Example.LongQuery = query, ""
	}
}

// describeReads notes the transactions of the copies that are SELECTs outside a CALL.
func (v *Survey) describeReads(copies []*thread) {
	inTransactions := 0
	for _, t := range copies {
		if !t.reads() || t.call != culprit.NoSign {
			continue
		}
		if t.written.V > 0 && !t.movedOn {
			v.interruptsWrites = true
		}
		if t.inTransaction == model.On {
			inTransactions++
		}
	}
	v.mostInTransactions = 2*inTransactions > len(copies)
}

func commonestFirst(counts map[string]int) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b))
	})
}

// countOn counts the threads of a node. busy keeps the node although no copy runs there at this moment.
func (v *Survey) countOn(one *visit, busy bool) {
	for i := range one.reading.threads {
		t := &one.reading.threads[i]
		if t.User == v.User {
			v.connections++
		}
		switch {
		case v.covers(one.reading, t):
			busy = true
			v.countCopy(one.reading, t)
		case t.Query == "" || v.Filter != nil:
		case t.form == "":
			v.spared[tooLong]++
		case t.User != v.User && t.form == v.Form:
			v.spared[otherAccount]++
		default:
			v.noteOther(t)
		}
	}
	if cores := int(lookup.Cores(one.node)); busy {
		v.Nodes, v.cores = append(v.Nodes, one.node.ID), min(cmp.Or(v.cores, cores), cores)
	}
}

func (v *Survey) countCopy(r *reading, t *thread) {
	if why := v.spares(r, t); why != none && why != unsorted { // a pass sorts those, and most are victims
		v.spared[why]++
		return
	}
	v.victims++
	if t.origin.Session != 0 && t.origin.Balancer == v.Origin.Balancer {
		v.sessions = append(v.sessions, t.origin.Session)
	}
	v.price.rows += t.written.V
	v.foreign = v.foreign || t.User != t.Node.Sample.Server.User
	if v.needsClosing(t) {
		v.closed++
	}
}
