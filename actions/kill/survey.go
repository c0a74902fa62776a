package kill

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/storedproc"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/scrub"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threadfilter"
	"github.com/galeratop/galeratop/model/threads"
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
	Origin model.ClientOrigin
	// Recurs is true if the copies are young, so that new ones would take their place.
	Recurs bool
	// Call is set if most copies show a sign of running inside a CALL.
	Call overload.Sign
	// Writes is true if a copy is no SELECT, or most are inside a CALL. The statement may then commit by itself.
	Writes bool
	// HasChanges is true if most copies are in transactions that have changed rows, which no kill touches.
	HasChanges bool
	// MostAutocommit is true if most copies are SELECTs outside a transaction.
	MostAutocommit bool
	// Clients has the host and port of each copy, as the server shows them.
	Clients []string
	// Began is when the oldest copy did.
	Began time.Time
	// Connections counts those of the account, and Cores those of the smallest node; 0 if unknown.
	Connections, Cores int

	terms              *threadfilter.Filter
	mostInTransactions bool // of the SELECTs
	// unread says why nodes were not read, and originsErr why a balancer was not.
	unread     []error
	originsErr error

	victims   int // the threads that can be killed
	spared    [reasons]int
	usualRows int64    // that the median copy has changed
	foreign   bool     // a victim has another account than ours
	sessions  []uint64 // of the victims at a ProxySQL

	observer
}

// visit is what one node has told.
type visit struct {
	reader
	reading *reading
	// err is why the node was not read, and originsErr why a balancer was not.
	err, originsErr error
}

// Reader reads more from a node, on the connection of a survey. All nodes are read at the same time.
type Reader func(context.Context, *db.Session) error

// Look reads the nodes of a hint, and completes it to the selector that covers the most threads. The hint's Form may
// be cut or empty, and its User empty.
func Look(ctx context.Context, r *actions.Runner, hint Selector, more ...Reader) *Survey {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	var visits []*visit
	var all safe.Group
	for _, n := range hint.NodesIn(r.Latest()) {
		if reachable(n) {
			v := &visit{reader: reader{options: &r.Options, node: n, typed: hint.Filter != nil, withIdle: true}}
			visits = append(visits, v)
			all.Go(func() { v.err = v.look(ctx, &hint, more) })
		}
	}
	all.Wait()
	return surveyOf(hint, visits)
}

func (v *visit) look(ctx context.Context, hint *Selector, more []Reader) (err error) {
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
		if err := cmp.Or(v.readAutocommit(ctx, v.reading), v.markCalls(ctx, v.reading, storedproc.ReadWithRate)); err != nil {
			return err
		}
	}
	for _, read := range more {
		if err := read(ctx, v.session); err != nil {
			return err
		}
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
		return overload.Table(t.form) == s.Table
	case cut || start == "":
		return strings.HasPrefix(t.form, start)
	}
	return t.form == s.Form
}

func surveyOf(hint Selector, visits []*visit) *Survey {
	v := &Survey{Selector: hint}
	var all []*thread
	for _, one := range visits {
		if one.err != nil {
			v.unread = append(v.unread, fmt.Errorf("%s: %w", one.node.Name, one.err))
			continue
		}
		for i := range one.reading.threads {
			all = append(all, &one.reading.threads[i])
		}
		v.originsErr = cmp.Or(v.originsErr, one.originsErr)
	}
	if v.Filter == nil {
		v.complete(all)
	}
	var err error
	if v.terms, err = threadfilter.Parse(v.expression()); err != nil {
		v.unread = append(v.unread, err)
	}
	v.describe(slices.DeleteFunc(all, func(t *thread) bool { return !v.covers(nil, t) }))
	v.Nodes = nil
	for _, one := range visits {
		if one.err == nil {
			v.countOn(one, hint.User != "" && slices.Contains(hint.Nodes, one.node.ID))
		}
	}
	return v
}

// complete chooses the account, and the whole statement, the table or the client host.
func (v *Survey) complete(all []*thread) {
	type choice struct{ user, form string }
	counts, best := map[choice]int{}, choice{v.User, v.Form}
	hosts, origins := map[string]int{}, map[string]model.ClientOrigin{}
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
		v.Host = cmp.Or(v.Host, overload.LeakingHost(hosts))
		v.Origin = origins[v.Host]
		return
	}
	table, onTable := overload.Table(v.Form), 0
	for _, t := range all {
		if t.User == v.User && t.Time >= LeastSlow && overload.Table(t.form) == table {
			onTable++
		}
	}
	if overload.IsSpread(counts[best], onTable) {
		v.Related = table
	}
	if v.Together {
		v.Table, v.Together = cmp.Or(v.Table, v.Related), false
	}
}

// describe notes what the copies are like.
func (v *Survey) describe(copies []*thread) {
	if len(copies) == 0 || v.Idle {
		return
	}
	shapes, transactions, calls := map[string]int{}, map[model.Flag]int{}, 0
	for _, t := range copies {
		transactions[t.inTransaction]++
		if t.call != overload.NoSign {
			v.Call, calls = t.call, calls+1
		}
		shapes[cmp.Or(t.form, sqltext.Normalise(t.Query))]++
		v.Clients = append(v.Clients, t.Host)
		v.Writes = v.Writes || !t.reads()
	}
	if 2*calls < len(copies) {
		v.Call = overload.NoSign
	}
	v.Writes = v.Writes || v.Call != overload.NoSign
	if v.Filter == nil && !v.Writes { // a filter is the person's own choice of threads
		v.MostAutocommit = transactions[model.Off] > transactions[model.On]
		v.mostInTransactions = !v.MostAutocommit && transactions[model.On] > 0
	}
	slices.SortFunc(copies, func(a, b *thread) int {
		return cmp.Or(cmp.Compare(a.written.V, b.written.V), cmp.Compare(a.Time, b.Time))
	})
	median := copies[(len(copies)-1)/2]
	v.Shapes, v.Recurs, v.usualRows = commonestFirst(shapes), median.Time < overload.Young, median.written.V
	v.HasChanges = v.usualRows > 0
	if median.form != "" {
		v.Example = median.Bare()
		query := scrub.Statement(median.LongQuery, textLimit(median.Node))
		if median.call != overload.NoSign {
			query = overload.OutsideRoutine(query)
		}
		v.Example.Query, v.Example.LongQuery = query, ""
	}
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
			v.Connections++
		}
		switch {
		case v.covers(one.reading, t):
			busy = true
			if began := one.reading.asked.Add(-t.Time); v.Began.IsZero() || began.Before(v.Began) {
				v.Began = began
			}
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
	if cores := int(one.node.Cores()); busy {
		v.Nodes, v.Cores = append(v.Nodes, one.node.ID), min(cmp.Or(v.Cores, cores), cores)
	}
}

func (v *Survey) countCopy(r *reading, t *thread) {
	if _, why := v.decide(r, t); why != none && why != unsorted { // a pass sorts those, and most are victims
		v.spared[why]++
		return
	}
	v.victims++
	if t.origin.Session != 0 && t.origin.Balancer == v.Origin.Balancer {
		v.sessions = append(v.sessions, t.origin.Session)
	}
	v.foreign = v.foreign || t.User != t.Node.Sample.Server.User
}
