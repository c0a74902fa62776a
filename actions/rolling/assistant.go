package rolling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Assistant is the steps.Guide of a rolling restart. All its state is in the journal, except whether this console runs
// the steps, which it does once the cluster's name was typed here.
type Assistant struct {
	Runner  *actions.Runner
	Hosts   *inventory.Hosts
	Audit   *actions.Audit
	Session actions.Session
	Clock   func() time.Time // nil: time.Now
	// Requested is the order to start unless a rolling restart is unfinished. The Assistant fills in its nodes.
	Requested Order

	readMutex sync.Mutex // serialises host reads
	mutex     sync.Mutex
	readings  []*inventory.Reading // the latest host readings
	at        time.Time            // of the view
	view      *View                // nil until the first poll
	viewErr   error                // why the view could not be refreshed
	proc      *actions.Procedure   // nil until the write rates are known
	begun     bool                 // it is in the journal
	leads     bool                 // this console runs its steps
	confirmed string               // ID of the procedure for which the cluster's name was typed here
	opened    time.Time            // when the draft was first asked for
	ran       bool                 // it has run one
	mended    string               // see View
	declared  []string             // likewise
	watch     stopwatch
	claims    []*operations.Lock // held on the hosts while it leads
	unshared  atomic.Bool        // no host has taken the last note
}

const (
	// readingTTL is how long a host reading is cached if nothing seems to change. A full reading takes about twenty
	// commands, and is repeated before every action anyway.
	readingTTL = 30 * time.Second
	// pollInterval is how often the journal is read, and the hosts of unreachable nodes are checked for changes.
	pollInterval = 2 * time.Second
	// rereadLimit is how long the balancers may delay someone who leaves.
	rereadLimit = time.Second
	// stopDelay is how long a server may go on answering after it was told to stop.
	stopDelay = time.Minute
	// Abort is the answer that ends a rolling restart where it stands.
	Abort = "abort"
)

func (a *Assistant) now() time.Time {
	if a.Clock != nil {
		return a.Clock()
	}
	return time.Now()
}

// cluster returns the cluster's name in the journal.
func (a *Assistant) cluster() string {
	if a.Session.Cluster != "" {
		return a.Session.Cluster
	}
	if s := a.Runner.Latest(); s != nil {
		return s.Cluster
	}
	return ""
}

// Unfinished returns the rolling restart that was started and has not ended, or nil.
func (a *Assistant) Unfinished() (*actions.Procedure, error) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	h, err := a.history(a.readings)
	if err != nil {
		return nil, err
	}
	return Open(h), nil
}

// Request replaces the requested order, unless this console is running one.
func (a *Assistant) Request(o Order) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if !a.leads {
		a.request(o)
	}
}

func (a *Assistant) request(o Order) {
	a.Requested, a.proc, a.begun, a.view, a.viewErr = o, nil, false, nil, nil
	a.watch, a.declared, a.opened = stopwatch{}, nil, time.Time{}
	a.readings = nil // the option files have often just been changed
}

// Refresh rereads the journal and the hosts whose readings may be stale.
func (a *Assistant) Refresh(ctx context.Context) {
	a.readMutex.Lock()
	defer a.readMutex.Unlock()
	s := a.Runner.Latest()
	a.mutex.Lock()
	a.release()
	recent, cached := a.view != nil && a.now().Sub(a.at) < pollInterval, a.readings
	index, earlier := a.Requested.Index, a.view
	a.mutex.Unlock()
	if s == nil || recent {
		return
	}
	v := &View{Session: a.Session, Hosts: a.Hosts}
	switch back := a.Needed(); {
	case earlier != nil && back != nil && back.Kind == steps.Act: // a host that is lost would hold it up
		v.copies, v.atOnce, v.Readings = earlier.copies, earlier.atOnce, earlier.Readings
	case index != nil:
		v.copies = alter.Read(ctx, a.Runner, index.Table, cmp.Or(earlier, v).copies)
		v.atOnce = a.forecast(ctx, index, v.copies, cmp.Or(earlier, v).atOnce)
		a.explainAfter(ctx, s)
	default:
		v.Readings = a.readHosts(ctx, s.Members(), cached)
	}
	err := a.readJournal(v)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if index != a.Requested.Index {
		return // this was read for an earlier request
	}
	a.at, a.viewErr = a.now(), err
	if err != nil {
		return
	}
	a.view, a.readings = v, v.Readings
	a.syncProcedure(v.History)
}

// readHosts reads all hosts, reusing the readings that are still valid.
func (a *Assistant) readHosts(
	ctx context.Context, s *model.Snapshot, cached []*inventory.Reading,
) []*inventory.Reading {
	out := make([]*inventory.Reading, len(s.Nodes))
	var all safe.Group
	for i, n := range s.Nodes {
		all.Go(func() { out[i] = a.readHost(ctx, n, cached) })
	}
	all.Wait()
	return out
}

func (a *Assistant) readJournal(v *View) (err error) {
	if v.History, err = a.history(v.Readings); err != nil {
		return err
	}
	others, err := a.Audit.Others(a.cluster(), a.now())
	v.Others = &others
	return cmp.Or(err, alter.RunElsewhere(v.History, a.now()), a.ledElsewhere(v.Readings))
}

// readHost returns a current reading of a node's host, running as few commands as it can.
func (a *Assistant) readHost(ctx context.Context, n *model.Node, cached []*inventory.Reading) *inventory.Reading {
	i := slices.IndexFunc(cached, func(r *inventory.Reading) bool { return r.Node == n.ID && r.At.After(n.Since) })
	if i < 0 {
		return a.Hosts.Inspect(ctx, n, a.now)
	}
	last := cached[i]
	if last.Err != nil || a.now().Sub(last.At) >= readingTTL || !n.Up() && a.Hosts.Changed(ctx, n, last) {
		return a.Hosts.Poll(ctx, n, last, a.now)
	}
	return last
}

// currentView returns the view with the newest snapshot.
func (a *Assistant) currentView() *View {
	v := View{Session: a.Session, Hosts: a.Hosts}
	if a.view != nil {
		v = *a.view
	}
	v.Snapshot, v.Now = a.Runner.Latest(), a.now()
	v.Attempts, v.Logs, v.Mended = a.Runner.Attempts(), a.Runner.Logs(), a.mended
	v.Declared = a.declared
	v.onlooker = !a.begun || a.proc.ID != a.confirmed
	return &v
}

// syncProcedure reloads the procedure from the journal: another console may have paused it.
func (a *Assistant) syncProcedure(h *actions.History) {
	if a.proc == nil || !a.begun {
		if open := a.resumable(h); open != nil {
			a.proc, a.begun = open, true
			return
		}
	}
	for i := range h.Procedures {
		if a.begun && h.Procedures[i].ID == a.proc.ID {
			was := a.order().Index
			a.proc = &h.Procedures[i]
			now := a.order().Index
			reversed := was != nil && now != nil && was.SQL() != now.SQL() // by another console
			a.leads = a.leads && a.proc.State == Begun && !reversed
		}
	}
}

// draft sorts the nodes once their write rates are known. The order then stays: someone is reading it.
func (a *Assistant) draft(s *model.Snapshot) error {
	if a.proc != nil || a.view == nil || !hasRates(s) || a.awaitsSettings(s) {
		return nil
	}
	o := a.Requested
	o.Nodes = slices.DeleteFunc(RestartOrder(s), func(m Member) bool {
		return o.Only != nil && !slices.Contains(o.Only, m.in(s).ID)
	})
	if o.Index != nil && !o.Index.Chosen {
		o.Index = o.Index.By(a.view.hurtsLessAtOnce(s, &o))
		o.Index.Preset = true
	}
	var err error
	a.proc, err = draftAfter(a.view.History, o, a.now())
	return err
}

func hasRates(s *model.Snapshot) bool {
	return slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Rates.Replicated.Known })
}

// Next returns the next step for the current state. Completion is written to the journal before it is shown.
//
//nolint:contextcheck,nolintlint // its note outlasts any caller; contextcheck misses this if its cache is warm
func (a *Assistant) Next() *steps.Move {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	s := a.Runner.Latest()
	if a.viewErr == nil && s != nil {
		a.viewErr = a.draft(s)
	}
	switch old := a.Runner.Stale(s); {
	case a.viewErr != nil:
		a.leads = false
		return a.withSituation(refusalFor(a.viewErr))
	case old != "":
		return a.withSituation(&steps.Move{Kind: steps.Watch, Title: "On hold: " + old, Unattended: a.leads})
	case a.view == nil || a.proc == nil:
		return a.withSituation(&steps.Move{Kind: steps.Watch, Title: "Checking the cluster and its hosts"})
	}
	m := Next(a.currentView(), a.proc)
	if m.Kind == Finished && a.isOpen() {
		if err := a.setState(Ended); err != nil {
			a.leads = false
			const title = "All nodes are done, but that cannot be logged"
			return a.withSituation(&steps.Move{Kind: steps.Refused, Title: title, Means: model.Printable(err.Error(), 300)})
		}
	}
	a.leads = a.leads && (m.Kind == Act || m.Kind == Wait)
	return a.withSituation(a.timed(s, a.toStep(s, m)))
}

func refusalFor(err error) *steps.Move {
	m := &steps.Move{Kind: steps.Refused, Title: "The check failed", Means: model.Printable(err.Error(), 300)}
	if errors.Is(err, errUnfinished) || errors.Is(err, alter.ErrRunElsewhere) || errors.Is(err, errLedElsewhere) {
		m.Code, m.Title = actions.CodeBusy, "Another change is not finished"
	}
	return m
}

// isOpen reports whether the procedure's end is still to be logged. A draft may have taken the place of a logged one.
func (a *Assistant) isOpen() bool {
	logged := slices.ContainsFunc(a.view.History.Procedures, func(p actions.Procedure) bool { return p.ID == a.proc.ID })
	return (a.begun || logged) && a.proc.State == Begun && !a.Audit.ReadOnly
}

// Read does nothing: hosts are read by Refresh.
func (*Assistant) Read(context.Context, *steps.Question, func(node string, p actions.Progress)) {}

// Invalidate drops the cached readings.
func (a *Assistant) Invalidate(*steps.Move) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.dropCache()
}

func (a *Assistant) dropCache() {
	a.readings, a.at, a.viewErr = nil, time.Time{}, nil
}

// Answer starts, resumes or aborts a rolling restart.
//
//nolint:contextcheck,nolintlint // its note outlasts any caller; contextcheck misses this if its cache is warm
func (a *Assistant) Answer(m *steps.Move, text string) error {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	text = strings.TrimSpace(text)
	switch q := m.Question; {
	case q == nil || a.proc == nil:
		return errors.New("there is no question to answer here")
	case !slices.Contains(q.Answers, text):
		return fmt.Errorf("%q is not %q: nothing was started", model.Printable(text, 80), q.Answers[0])
	case text == Abort:
		return a.setState(Aborted)
	case q.Need == steps.NeedWords:
		a.declared = append(a.declared, text)
		return nil
	case text == wordKeep && q.Answers[0] == wordKeep && a.watch.explained:
		a.watch.kept = true
		return nil
	case text != a.confirmWord(a.Runner.Latest()) && a.reorder(text):
		return nil
	}
	if old := a.Runner.Stale(a.Runner.Latest()); old != "" {
		return errors.New("nothing was started: " + old)
	}
	if err := a.claim(); err != nil {
		return err
	}
	if a.begun {
		a.leads, a.confirmed, a.mended = true, a.proc.ID, m.Question.Attempt
		return a.setState(Begun)
	}
	return a.begin()
}

// begin writes the confirmed order to the journal, and leads it.
func (a *Assistant) begin() error {
	o, err := OrderOf(a.proc)
	if err != nil {
		return err
	}
	if o.Index != nil {
		a.watch.timing = a.Requested.Index.Before
		if a.watch.timing == nil && a.watch.before != nil {
			a.watch.timing = alter.Measure(a.watch.before, o.Index.Table, "")
		}
		o.Index.Before = a.watch.timing
	} else {
		o.Changes = o.forecastSettings(a.Runner.Latest(), a.viewReadings()).Changes
	}
	p, err := Begin(a.Audit, a.cluster(), *o, a.now())
	if err != nil {
		return err
	}
	a.proc, a.begun, a.leads, a.confirmed = p, true, true, p.ID
	a.share(context.Background(), *p)
	a.at = time.Time{}
	return nil
}

// setState writes a new state of the procedure to the journal.
func (a *Assistant) setState(state string) error {
	p := *a.proc
	if err := SetState(a.Audit, a.cluster(), &p, state, a.now()); err != nil {
		return err
	}
	a.proc, a.at = &p, time.Time{}
	a.leads = a.leads && state == Begun
	a.share(context.Background(), p)
	a.release()
	return nil
}

// Pause lets the current step finish and starts no other.
func (a *Assistant) Pause() error {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if !a.leads {
		return nil
	}
	return a.setState(Paused)
}

// Start runs a step, which first rechecks its preconditions.
func (a *Assistant) Start(ctx context.Context, m *steps.Move) (steps.Run, *steps.Move) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if m.Kind != steps.Act || (!a.leads && m.Code != codeUndo && m.Code != codeNeeded) {
		return nil, a.withSituation(&steps.Move{Kind: steps.Watch, Title: "Checking the cluster and its hosts"})
	}
	a.dropCache()
	a.ran = true
	run := a.Runner.Start(ctx, m.Plan)
	if a.proc != nil && a.Hosts.Known() && host.TakesNotes(a.Hosts.Transport) {
		proc := *a.proc
		safe.Go(func() { a.shareRun(ctx, proc) })
	}
	if m.Plan.Action == drain {
		node := m.Node
		safe.Go(func() { a.cancelIfLast(ctx, run, node) })
	}
	return run, nil
}

// Ended notes the run on the hosts, and drops the cached readings.
//
//nolint:contextcheck,nolintlint // its note outlasts any caller; contextcheck misses this if its cache is warm
func (a *Assistant) Ended(*steps.Move, actions.Result, []*inventory.Reading) {
	a.mutex.Lock()
	p := a.proc
	a.mutex.Unlock()
	if p != nil {
		a.share(context.Background(), *p)
	}
	a.Invalidate(nil)
}
