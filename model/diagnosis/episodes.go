package diagnosis

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/load"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

// episodes tracks flow control and state transfers, to report each with its duration when it ends.
type episodes struct {
	flow      *flowEpisode
	transfers map[string]transferEpisode // by donor and joiner
}

type transferEpisode struct {
	model.Transfer
	last    time.Time // when it was last seen
	missing int       // snapshots in a row that lacked it
}

// flowEpisode is a period of flow control, from the first pause to the last.
type flowEpisode struct {
	from, last time.Time
	worst      float64         // highest paused share
	held       time.Duration   // total time paused
	brakes     map[string]bool // names
	ids        map[string]bool
}

const (
	flowCalm     = 5 * time.Second // this long without a pause ends an episode
	transferGone = 3               // this many snapshots without a transfer end it
)

// follow updates the episodes and emits an event for each that has ended.
func (e *episodes) follow(d *Diagnosis, s *model.Snapshot) {
	e.followFlow(d, s)
	e.followTransfers(d, s)
}

func (e *episodes) followFlow(d *Diagnosis, s *model.Snapshot) {
	if s.Flow != nil && s.Flow.Paused.Known && s.Flow.Paused.V >= galera.PausedThreshold {
		if e.flow == nil {
			e.flow = &flowEpisode{from: s.At, brakes: make(map[string]bool), ids: make(map[string]bool)}
		}
		x := e.flow
		if before := d.before; before != nil && s.At.After(before.At) {
			x.held += time.Duration(s.Flow.Paused.V * float64(s.At.Sub(before.At)))
		}
		x.last, x.worst = s.At, max(x.worst, s.Flow.Paused.V)
		for _, b := range s.Flow.Brakes() {
			x.ids[b.ID], x.brakes[s.Node(b.ID).Name] = true, true
		}
		return
	}
	x := e.flow
	if x == nil || s.At.Sub(x.last) < flowCalm {
		return
	}
	e.flow = nil
	by := "an unknown node"
	if len(x.brakes) > 0 {
		by = humanize.Some(slices.Sorted(maps.Keys(x.brakes)))
	}
	level, lasted := model.LevelNotice, x.last.Sub(x.from)
	if x.worst >= load.HeavyPauses {
		level = model.LevelWarning
	}
	d.emit(model.Event{
		At: s.At, Kind: model.EventFlow, Level: level, Lasted: lasted, Nodes: slices.Sorted(maps.Keys(x.ids)),
		Text: fmt.Sprintf("flow control ended after %s: writers paused for %s, at worst %s of the time, by %s",
			humanize.Span(lasted), humanize.Span(x.held), humanize.Percent(x.worst), by),
	})
}

func (e *episodes) followTransfers(d *Diagnosis, s *model.Snapshot) {
	if e.transfers == nil {
		e.transfers = make(map[string]transferEpisode)
	}
	now := make(map[string]bool)
	for i := range s.Transfers {
		t := &s.Transfers[i]
		key := t.Donor + "\x00" + t.Joiner
		now[key] = true
		if old, ok := e.transfers[key]; ok {
			t.Since = old.Since
			if t.Kind == "" {
				t.Kind, t.Why = old.Kind, old.Why
			}
		}
		galera.InferSST(t, s, s.At.Sub(t.Since))
		e.transfers[key] = transferEpisode{Transfer: *t, last: s.At}
	}
	for _, key := range slices.Sorted(maps.Keys(e.transfers)) {
		if now[key] {
			continue
		}
		t := e.transfers[key]
		if t.missing++; t.missing < transferGone {
			e.transfers[key] = t
			continue
		}
		delete(e.transfers, key)
		// A lone donor is mostly the arbitrator's join, or one side of a pair that
		// was reported already.
		if t.Donor != "" && t.Joiner != "" {
			d.emit(transferEnded(s, t))
		}
	}
}

// transferEnded returns the event for a finished transfer, judging the outcome by the joiner's state.
func transferEnded(s *model.Snapshot, t transferEpisode) model.Event {
	e := model.Event{At: s.At, Kind: model.EventTransfer, Level: model.LevelNotice, Lasted: t.last.Sub(t.Since), Nodes: rule.KnownIDs(t.DonorID, t.JoinerID)}
	kind := "state transfer"
	if t.Kind != "" {
		kind = string(t.Kind)
	}
	e.Text = fmt.Sprintf("%s from %s to %s ended", kind, t.Donor, t.Joiner)
	if e.Lasted >= time.Second { // if seen only once, its duration is unknown
		e.Text += " after " + humanize.Span(e.Lasted)
	}
	if n := s.Node(t.JoinerID); n != nil {
		switch state := n.Status().State(); {
		case n.Up() && (state == model.StateSynced || state == model.StateJoined):
			e.Text += ": " + t.Joiner + " is " + state.String()
			e.Level = model.LevelOK
		case !n.Up():
			e.Text += ": " + t.Joiner + " does not answer"
			e.Level = model.LevelWarning
		}
	}
	return e
}
