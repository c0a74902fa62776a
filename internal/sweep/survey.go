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
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/process/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
	"github.com/galeratop/galeratop/threads"
)

// Survey is a selector with what it covered a moment ago.
type Survey struct {
	Selector
	// Others are the account's other statements that were seen, the commonest first.
	Others []string
	// Accounts have the name of the user. They are read only if the hint has one.
	Accounts []Account

	copies      int // that the selector covers
	victims     int // of those, that can be killed
	spared      [reasons]int
	connections int // of the account
	price       price
	cores       int // the fewest of any node; 0 if unknown
	unread      []error
}

// visit is what one node has told.
type visit struct {
	node     *model.Node
	reading  *reading
	cores    int
	accounts []Account
	definers []string
	err      error
}

// Look reads the nodes of a hint, and completes it to the selector that covers the most threads. The hint's Form may
// be cut or empty, and its User empty.
func Look(ctx context.Context, r *actions.Runner, hint Selector) *Survey {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var visits []*visit
	var all safe.Group
	for _, n := range r.Latest().Nodes {
		if n.Sample != nil && slices.Contains(hint.Nodes, n.ID) {
			v := &visit{node: n}
			visits = append(visits, v)
			all.Go(func() { v.err = v.read(ctx, r, &hint) })
		}
	}
	all.Wait()
	return surveyOf(hint, visits)
}

func (v *visit) read(ctx context.Context, r *actions.Runner, hint *Selector) error {
	const looksFor = time.Second // a short statement is not in every list
	s, err := ask.Dial(ctx, r.Options.Driver, v.node.Address, v.node.Sample.Server.SparePort)
	if err != nil {
		return err
	}
	defer s.Close()
	var from reader
	for end := time.Now().Add(looksFor); ; time.Sleep(passInterval) {
		if v.reading, err = from.read(ctx, s, v.node, "USER <> 'system user'"); err != nil {
			return err
		}
		fits := func(t thread) bool { return hint.suggests(&t) }
		if slices.ContainsFunc(v.reading.threads, fits) || time.Now().After(end) {
			break
		}
	}
	v.cores = int(lookup.Cores(v.node))
	if hint.User != "" {
		if v.accounts, err = readAccounts(ctx, s, hint.User); ask.Broken(err) { // without them, a limit is refused
			return err
		}
	}
	const sql = "SELECT DISTINCT DEFINER FROM information_schema.ROUTINES WHERE SECURITY_TYPE = 'DEFINER'"
	if err := s.Each(ctx, sql, 1, func(r ask.Row) { v.definers = append(v.definers, r.Text(0, 400)) }); ask.Broken(err) {
		return err
	}
	return nil
}

// showsDefiner reports whether a row may name the definer of a routine or trigger in place of the client. It then has
// the host of that account, which is often a pattern.
func (v *visit) showsDefiner(t *thread) bool {
	host := model.WithoutPort(t.Host)
	return strings.ContainsAny(host, "%/") || slices.Contains(v.definers, t.User+"@"+host)
}

// suggests reports whether a hint may mean a thread.
func (s *Selector) suggests(t *thread) bool {
	start, cut := strings.CutSuffix(s.Form, sqltext.CutMark)
	switch {
	case s.User != "" && t.User != s.User:
		return false
	case s.Idle:
		return t.Idle()
	case t.form == "" || !t.Active():
		return false
	case cut || start == "":
		return strings.HasPrefix(t.form, start)
	}
	return t.form == s.Form
}

func surveyOf(hint Selector, visits []*visit) *Survey {
	v := &Survey{Selector: hint}
	var read []*visit
	for _, one := range visits {
		if one.err != nil {
			v.unread = append(v.unread, fmt.Errorf("%s: %w", one.node.Name, one.err))
			continue
		}
		read = append(read, one)
	}
	v.complete(read)
	others := map[string]int{}
	v.Nodes = nil
	for _, one := range read {
		before := v.copies
		for i := range one.reading.threads {
			t := &one.reading.threads[i]
			v.count(one.reading, t, others)
			v.InRoutine = v.InRoutine || (v.runs(t) && one.showsDefiner(t))
		}
		if v.copies > before || hint.User != "" {
			v.Nodes, v.cores = append(v.Nodes, one.node.ID), min(cmp.Or(v.cores, one.cores), one.cores)
		}
		if one.accounts != nil {
			v.Accounts = one.accounts
		}
	}
	v.Others = slices.SortedFunc(maps.Keys(others), func(a, b string) int {
		return cmp.Or(others[b]-others[a], cmp.Compare(a, b))
	})
	return v
}

// complete chooses the account and the whole statement.
func (v *Survey) complete(visits []*visit) {
	type choice struct{ user, form string }
	counts, best := map[choice]int{}, choice{v.User, v.Form}
	for _, one := range visits {
		for i := range one.reading.threads {
			t := &one.reading.threads[i]
			if !v.suggests(t) || threads.OfConsole(&t.Process, &one.reading.sample) {
				continue
			}
			c := choice{t.User, t.form}
			counts[c]++
			if counts[c] > counts[best] {
				best = c
			}
		}
	}
	v.User, v.Form = best.user, best.form
}

func (v *Survey) count(r *reading, t *thread, others map[string]int) {
	if t.User == v.User {
		v.connections++
	}
	switch {
	case v.covers(t):
		v.copies++
		if why := r.spares(t, leastIdle); why != none {
			v.spared[why]++
			return
		}
		v.victims++
		v.price.add(r, t)
	case t.bytes == 0:
	case t.form == "":
		v.spared[tooLong]++
	case t.User == v.User:
		others[t.form]++
	case t.form == v.Form:
		v.spared[otherAccount]++
	}
}
