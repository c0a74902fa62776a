package rolling

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// Assistant is the steps.Guide of a rolling restart. All that it knows is in the journal, except
// who runs it: this console, once somebody has typed the cluster's name here.
type Assistant struct {
	Runner  *actions.Runner
	Hosts   *actions.Hosts
	Audit   *actions.Audit
	Session actions.Session
	Clock   func() time.Time // nil: time.Now
	// Wish is what is begun if no rolling restart is unfinished. Its nodes are sorted here.
	Wish Order

	looking  sync.Mutex // hosts are read by one at a time
	mutex    sync.Mutex
	readings []*actions.Reading // what hosts told last
	at       time.Time          // of the view
	view     *View              // nil: not looked yet
	wrong    error              // why there is no newer one
	proc     *actions.Procedure // nil: the rates of writes are not known yet
	begun    bool               // the journal has it
	leads    bool               // this console runs its steps
}

const (
	// known is how long it counts what the host of a node tells that answers. To read it all means
	// some twenty commands there. Before anything is done, it is read again.
	known = 30 * time.Second
	// every is how often hosts that do not answer, and the journal, are read.
	every = 2 * time.Second
	// Abort is typed to end a rolling restart as it is.
	Abort = "abort"
)

func (a *Assistant) now() time.Time {
	if a.Clock != nil {
		return a.Clock()
	}
	return time.Now()
}

// cluster is the cluster's name in the journal.
func (a *Assistant) cluster() string {
	if a.Session.Cluster != "" {
		return a.Session.Cluster
	}
	if s := a.Runner.Latest(); s != nil {
		return s.Cluster
	}
	return ""
}

// Unfinished is the rolling restart that was begun and has not ended; nil: there is none.
func (a *Assistant) Unfinished() (*actions.Procedure, error) {
	h, err := a.Audit.History(a.cluster())
	if err != nil {
		return nil, err
	}
	return Open(h), nil
}

// Want plans another rolling restart, unless this console runs one.
func (a *Assistant) Want(o Order) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if !a.leads {
		a.Wish, a.proc, a.begun, a.view, a.wrong = o, nil, false, nil, nil
	}
}

// Freshen reads the journal, and the hosts of which something new may be told.
func (a *Assistant) Freshen(ctx context.Context) {
	a.looking.Lock()
	defer a.looking.Unlock()
	s := a.Runner.Latest()
	a.mutex.Lock()
	recent, told := a.view != nil && a.now().Sub(a.at) < every, a.readings
	a.mutex.Unlock()
	if s == nil || recent {
		return
	}
	v, err := a.look(ctx, s.Members(), told)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.at, a.wrong = a.now(), err
	if err != nil {
		return
	}
	a.view, a.readings = v, v.Readings
	a.follow(v.History)
}

// look makes a new view; what hosts told before counts a while.
func (a *Assistant) look(ctx context.Context, s *model.Snapshot, told []*actions.Reading) (*View, error) {
	now := a.now()
	told = slices.DeleteFunc(slices.Clone(told), func(r *actions.Reading) bool {
		n := s.Node(r.Node)
		return n == nil || r.Err != nil || !n.Up() || !r.At.After(n.Since) || now.Sub(r.At) >= known
	})
	due := slices.DeleteFunc(slices.Clone(s.Nodes), func(n *model.Node) bool {
		return slices.ContainsFunc(told, func(r *actions.Reading) bool { return r.Node == n.ID })
	})
	v := &View{Session: a.Session, Hosts: a.Hosts, Readings: append(told, a.Hosts.LookAll(ctx, due, a.now)...)}
	var err error
	if v.History, err = a.Audit.History(a.cluster()); err != nil {
		return nil, err
	}
	others, err := a.Audit.Others(a.cluster(), a.now())
	v.Others = &others
	return v, err
}

// decide is the next move on the newest snapshot.
func (a *Assistant) decide() Move {
	v := *a.view
	v.Snapshot, v.Now = a.Runner.Latest(), a.now()
	return Next(&v, a.proc)
}

// follow takes the procedure from the journal: another console may have paused it.
func (a *Assistant) follow(h *actions.History) {
	if a.proc == nil || !a.begun {
		if open := Open(h); open != nil {
			a.proc, a.begun = open, true
			return
		}
	}
	for i := range h.Procedures {
		if a.begun && h.Procedures[i].ID == a.proc.ID {
			a.proc = &h.Procedures[i]
			a.leads = a.leads && a.proc.State == Begun
		}
	}
}

// draft sorts the nodes once their write rates are known. The order then stays: someone is reading it.
func (a *Assistant) draft(s *model.Snapshot) error {
	if a.proc != nil || !slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Rates.Replicated.Known }) {
		return nil
	}
	o := a.Wish
	o.Nodes = Turns(s)
	var err error
	a.proc, err = Draft(o)
	return err
}

// Next is the next step as the world is now. The end is in the journal before it is shown.
func (a *Assistant) Next() *steps.Move {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	s := a.Runner.Latest()
	if a.wrong == nil && s != nil {
		a.wrong = a.draft(s)
	}
	switch old := a.Runner.Stale(s); {
	case a.wrong != nil:
		a.leads = false
		return a.named(&steps.Move{Kind: steps.Refused, Title: "The check failed", Means: model.Printable(a.wrong.Error(), 300)})
	case old != "":
		return a.named(&steps.Move{Kind: steps.Watch, Title: "On hold: " + old, Unattended: a.leads})
	case a.view == nil || a.proc == nil:
		return a.named(&steps.Move{Kind: steps.Watch, Title: "Checking the cluster and its hosts"})
	}
	m := a.decide()
	if m.Kind == Finished && a.begun && a.proc.State == Begun && !a.Audit.ReadOnly {
		if err := a.set(Ended); err != nil {
			a.leads = false
			return a.named(&steps.Move{Kind: steps.Refused, Title: "All nodes were restarted, but that cannot be logged", Means: model.Printable(err.Error(), 300)})
		}
	}
	a.leads = a.leads && (m.Kind == Act || m.Kind == Wait)
	return a.named(a.said(s, m))
}

// Read does nothing: hosts are read by Freshen.
func (*Assistant) Read(context.Context, *steps.Question, func(node, text string)) {}

// Again makes everything be read again.
func (a *Assistant) Again(*steps.Move) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.forget()
}

func (a *Assistant) forget() {
	a.readings, a.at, a.wrong = nil, time.Time{}, nil
}

// Answer begins a rolling restart, goes on with it, or aborts it.
func (a *Assistant) Answer(m *steps.Move, text string) error {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	text = strings.TrimSpace(text)
	switch q := m.Question; {
	case q == nil || a.proc == nil:
		return errors.New("there is no question to answer here")
	case text != q.Words && !slices.Contains(q.Answers, text):
		return fmt.Errorf("%q is not %q: nothing was started", model.Printable(text, 80), q.Answers[0])
	case text == Abort:
		return a.set(Aborted)
	}
	if old := a.Runner.Stale(a.Runner.Latest()); old != "" {
		return errors.New("nothing was started: " + old)
	}
	if a.begun {
		a.leads = true
		return a.set(Begun)
	}
	o, err := OrderOf(a.proc)
	if err != nil {
		return err
	}
	p, err := Begin(a.Audit, a.cluster(), *o, a.now())
	if err != nil {
		return err
	}
	a.proc, a.begun, a.leads = p, true, true
	a.at = time.Time{}
	return nil
}

// set writes a new state of the procedure into the journal.
func (a *Assistant) set(state string) error {
	p := *a.proc
	if err := Set(a.Audit, a.cluster(), &p, state, a.now()); err != nil {
		return err
	}
	a.proc, a.at = &p, time.Time{}
	a.leads = a.leads && state == Begun
	return nil
}

// Pause pauses it: the step under way comes to its end, and no other is started.
func (a *Assistant) Pause() error {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if !a.leads {
		return nil
	}
	return a.set(Paused)
}

// Start runs a step, which checks everything again before.
func (a *Assistant) Start(ctx context.Context, m *steps.Move) (steps.Run, *steps.Move) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if m.Kind != steps.Act || !a.leads {
		return nil, a.named(&steps.Move{Kind: steps.Watch, Title: "Checking the cluster and its hosts"})
	}
	a.forget()
	return a.Runner.Start(ctx, m.Plan), nil
}

// Ended has everything read again.
func (a *Assistant) Ended(*steps.Move, actions.Result, []*actions.Reading) { a.Again(nil) }
