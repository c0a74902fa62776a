package recovery

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model/judge"
)

const (
	ownWritesWait = 3 * time.Second // then the question is asked without them: clients are on the wrong side meanwhile
	ownWritesTime = 2 * time.Minute
	// Sides that still write are counted again after recountPause, and recountFactor times as long as the last count
	// took: large gcaches must not keep the hosts busy.
	recountPause  = 2 * time.Second
	recountFactor = 4
)

// ownWrites is what the gcaches say of the sides of one conflict.
type ownWrites struct {
	read   string             // the ID of the move
	lines  map[string]ownLine // by the ID of each node of a side; replaced, never changed
	busy   bool
	seqnos int64     // the sum of the sides' positions when they were read
	due    time.Time // no recount starts earlier
}

type ownLine struct {
	text    string
	counted bool   // else text says why not
	count   int    // of the transactions that were found
	partial bool   // there may be more than were found
	missing string // set if nothing could be read
}

// with returns the line, or adds it to the estimate from seqnos.
func (l ownLine) with(estimate string) string {
	if l.counted {
		return l.text
	}
	return strings.TrimSuffix(estimate+"; "+l.text, "; ")
}

// readOwnWrites reads one node of each side, for each question, whenever the person asks to look again, and now and
// then while the sides write.
func (a *Assistant) readOwnWrites(ctx context.Context) {
	e, err := a.Evidence()
	if err != nil {
		return
	}
	m := Next(e)
	all := sidesAtStake(e, m)
	if len(all) < 2 {
		return
	}
	var seqnos int64
	for _, side := range all {
		seqnos += side.Seqno.V
	}
	a.mutex.Lock()
	began, again := a.now(), a.own.read == m.ID()
	outdated := asksForSide(m) && seqnos != a.own.seqnos && began.After(a.own.due)
	if a.own.busy || (again && !outdated) {
		a.mutex.Unlock()
		return
	}
	if !again {
		a.own.lines = linesOf(all, func(int) ownLine { return ownLine{text: "its gcache is still being read"} })
	}
	a.own.read, a.own.busy, a.own.seqnos = m.ID(), true, seqnos
	a.mutex.Unlock()
	done := make(chan struct{})
	safe.Go(func() {
		defer close(done)
		lines := newWorld(e).compareSides(ctx, all)
		a.mutex.Lock()
		defer a.mutex.Unlock()
		a.own.lines, a.own.busy = lines, false
		a.own.due = a.now().Add(recountPause + recountFactor*a.now().Sub(began))
		a.foreseeUnsaved(newWorld(e), m, lines[m.Node].missing)
	})
	select {
	case <-done:
	case <-time.After(ownWritesWait):
	}
}

// foreseeUnsaved has the words for an incomplete save asked before an SST is confirmed, and not after its first task
// has failed. The caller holds the mutex.
func (a *Assistant) foreseeUnsaved(w *world, m *steps.Move, missing string) {
	if missing == "" || m.Kind != steps.Act || !replaces(*m.Order) {
		return
	}
	n, r := w.find(m.Node), *a.readings[m.Node] // readings are shared
	if !r.Saved && !n.copied && newRejoin(w).loss(n).Kind == service.LossWrites {
		r.Unsaved, a.readings[m.Node] = missing, &r
	}
}

// sidesAtStake returns the sides between whose data a person is asked to choose. A step that runs by itself has none.
func sidesAtStake(e *Evidence, m *steps.Move) []steps.Side {
	asks := func(need steps.Need) bool { return m.Question != nil && m.Question.Need == need }
	needsConfirmation := m.Kind == steps.Act && !m.Agreed
	switch {
	case m.Kind == steps.Act && replaces(*m.Order), m.Question != nil && slices.Contains(copyRefusals, m.Code):
		w, id := newWorld(e), m.Node
		donors := judge.Of(e.Snapshot).Donors(id)
		if len(donors) > 0 && (e.Snapshot.GivenUp(id) || e.Snapshot.Divergence(id) != nil) {
			kept := sides.Counterpart(donors, e.Logs, w.find(id).lastPosition().UUID) // as in the save
			return []steps.Side{sideOf(w.withIDs([]string{id})), sideOf(w.withIDs([]string{kept.ID}))}
		}
	case asks(steps.NeedSide), needsConfirmation && !movesClients(*m.Order):
		return m.Sides
	}
	return nil
}

func (w *world) compareSides(ctx context.Context, all []steps.Side) map[string]ownLine {
	ctx, cancel := context.WithTimeout(ctx, ownWritesTime)
	defer cancel()
	sources := make([]*sides.Source, len(all))
	savedBefore := make([]bool, len(all))
	for i, side := range all {
		nodes := w.withIDs(side.Nodes)
		if len(nodes) == 0 {
			return nil
		}
		n := slices.MaxFunc(nodes, func(a, b *node) int {
			return cmp.Compare(a.lastPosition().Seqno, b.lastPosition().Seqno)
		})
		sources[i] = sides.OnHost(w.Hosts, n.Node, n.latest)
		sources[i].Log, savedBefore[i] = n.log, service.SavedBefore(w.Snapshot, n.Node, n.latest)
	}
	found := sides.Compare(ctx, w.restoredFork(), sources...)
	return linesOf(all, func(i int) ownLine {
		count := len(found[i].Transactions)
		switch {
		case count == 0 && savedBefore[i]:
			return ownLine{text: "its own writes, if any, were saved before the last try of an SST"}
		case found[i].Unread != "":
			return ownLine{text: "its gcache cannot be read, so galeratop cannot save them", missing: found[i].Missing()}
		case all[i].Clients.Known && count > 0:
			return ownLine{text: "so far " + found[i].Line(), counted: true, count: count, partial: true}
		}
		return ownLine{text: found[i].Line(), counted: true, count: count, partial: found[i].Missing() != ""}
	})
}

func linesOf(all []steps.Side, of func(side int) ownLine) map[string]ownLine {
	lines := map[string]ownLine{}
	for i, side := range all {
		line := of(i)
		for _, id := range side.Nodes {
			lines[id] = line
		}
	}
	return lines
}
