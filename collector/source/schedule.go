package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// schedule is the state of one source on all nodes.
type schedule interface {
	fill(*Scheduler, *model.Snapshot)
	follow(*Scheduler, *model.Snapshot)
	reading(*model.Node) model.SourceReading
	forget(node string)
}

// whileFound is the longest interval of a source on which a finding rests, so that a fix shows soon.
const whileFound = time.Minute

const whileDenied = 5 * time.Minute

var retries = backoff.Range{First: 15 * time.Second, Last: 10 * time.Minute}

type scheduleOf[T any] struct {
	*Of[T]
	entries map[string]*entry[T] // by node; "" for the cluster
}

type entry[T any] struct {
	value          T
	last           model.SourceReading
	key            string
	applies, found bool
	busy, answered bool
	began          time.Time
	awaited        time.Time // since when
	failures       int
}

func (o *Of[T]) schedule() schedule {
	switch {
	case o.Read == nil:
	case o.Timeout <= 0:
		panic("the source " + o.ID + " has no Timeout, so each read would fail")
	case o.Every <= 0 && o.Due == nil:
		panic("the source " + o.ID + " has neither Every nor Due, so it would be read on each tick")
	}
	return &scheduleOf[T]{o, map[string]*entry[T]{}}
}

func (o *scheduleOf[T]) forget(node string) { delete(o.entries, node) }

func (o *scheduleOf[T]) nodes(s *model.Snapshot) []*model.Node {
	if o.ForCluster {
		return []*model.Node{nil}
	}
	return s.Nodes
}

func (o *scheduleOf[T]) place(n *model.Node) string {
	if o.ForCluster {
		return ""
	}
	return n.ID
}

func (e *entry[T]) job(s *model.Snapshot, n *model.Node) Job {
	return Job{Snapshot: s, Node: n, Began: e.began, Failures: e.failures}
}

func (o *scheduleOf[T]) fill(c *Scheduler, s *model.Snapshot) {
	for _, n := range o.nodes(s) {
		e := o.entryFor(Job{Snapshot: s, Node: n})
		if !e.applies {
			continue
		}
		if o.Put != nil {
			o.Put(e.job(s, n), e.value)
		}
		if o.Symptom == nil {
			o.startIfDue(c, e.job(s, n), e)
		}
		if o.Decides && e.busy {
			s.Looking = s.Looking || !e.answered
		}
	}
}

// entryFor replaces an entry whose key has changed. A read that is still on its way then ends in the old one.
func (o *scheduleOf[T]) entryFor(j Job) *entry[T] {
	e, applies := o.entries[o.place(j.Node)], o.Applies == nil || o.Applies(j)
	if e == nil {
		e = &entry[T]{}
	}
	if applies && o.Key != nil {
		if key := o.Key(j); key != e.key {
			e = &entry[T]{key: key}
		}
	}
	e.applies = applies
	o.entries[o.place(j.Node)] = e
	return e
}

func (o *scheduleOf[T]) follow(c *Scheduler, s *model.Snapshot) {
	for _, n := range o.nodes(s) {
		e := o.entries[o.place(n)]
		if !e.applies {
			continue
		}
		switch j := e.job(s, n); {
		case o.State != nil:
			e.last, e.answered = o.readingOf(o.State(j)), true
		case o.Symptom == nil:
			e.found = o.Every > whileFound && o.hasFinding(j)
		case o.Symptom(j):
			o.startIfDue(c, j, e)
		default:
			*e = entry[T]{key: e.key, busy: e.busy}
		}
		if o.reading(n).State == model.Pending {
			e.awaited = cmp.Or(e.awaited, s.At)
			s.Pending = s.Pending || s.At.Sub(e.awaited) < o.Wait
		}
	}
}

func (o *scheduleOf[T]) hasFinding(j Job) bool {
	for i := range j.Findings {
		f := &j.Findings[i]
		concerned := o.ForCluster || slices.Contains(f.Nodes, j.Node.ID)
		if concerned && slices.Contains(rule.ByID(f.Rule).Reads, o.ID) {
			return true
		}
	}
	return false
}

func (o *scheduleOf[T]) reading(n *model.Node) model.SourceReading {
	switch e := o.entries[o.place(n)]; {
	case !e.applies:
		return model.SourceReading{}
	case e.answered:
		return e.last
	case !e.busy && o.Due != nil: // nothing has called for it yet
		return model.SourceReading{}
	}
	return o.readingOf(ErrPending)
}

func (o *scheduleOf[T]) isDue(j Job, e *entry[T]) bool {
	if o.Due != nil {
		return o.Due(j, &e.value)
	}
	if n := j.Node; n != nil && n.Up() {
		if n.Sample.Slow.Variables == nil { // they say where its files are
			return false
		}
		if n.Since.After(j.Began) {
			return true
		}
	}
	every := o.Every
	if e.found || e.last.State == model.Cut {
		every = min(every, whileFound)
	}
	if e.last.State == model.Denied && !e.found { // each refusal is counted by the server, and may be logged
		every = max(every, whileDenied)
	}
	if e.failures > 0 {
		every = min(every, retries.Delay(e.failures-1))
	}
	return j.Age() >= every
}

func (o *scheduleOf[T]) startIfDue(c *Scheduler, j Job, e *entry[T]) {
	if o.Read == nil || e.busy {
		return
	}
	if !o.isDue(j, e) {
		return
	}
	e.busy, e.began = true, j.At
	value := e.value
	var err error
	read := func(ctx context.Context) { err = o.read(ctx, j, &value) }
	take := func(bug error) {
		e.take(value, o.readingOf(cmp.Or(bug, err)))
		if o.Took != nil {
			o.Took(j, value)
		}
	}
	c.starts = append(c.starts, func() { c.background(cmp.Or(o.What, o.ID), o.Timeout, read, take) })
}

func (o *Of[T]) read(ctx context.Context, j Job, value *T) error {
	if o.Grows != cost.Fixed && j.Node != nil {
		if cost.LoadOf(j.Node.Status(), j.At).PiledUp() {
			return cost.ErrRefused
		}
	}
	err := o.Read(ctx, j, value)
	if ctx.Err() != nil { // also for a reader that has no way to say so
		return fmt.Errorf("no answer within %v", o.Timeout)
	}
	return err
}

func (e *entry[T]) take(value T, r model.SourceReading) {
	r.At = time.Now()
	e.value, e.last = value, r
	e.busy, e.answered = false, true
	e.failures++
	if r.State != model.Failed {
		e.failures = 0
	}
}
