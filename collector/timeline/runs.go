package timeline

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
)

// clueAge is how long an error of a member may have to do with its end.
const clueAge = 10 * time.Minute

// piece is a run as far as some files show it.
type piece struct {
	*event                // its summary
	synced, ready, joiner bool
	lastDonor             string // of any member's request
	files                 []*file
}

func (p *piece) note(e *event) {
	p.synced, p.joiner, p.ready = p.synced || e.State == "SYNCED", p.joiner || e.State == "JOINER", p.ready || e.Kind == errorlog.Ready
	if e.Kind == errorlog.Requested {
		p.lastDonor = e.Transfer.Donor.Name
	}
}

// joinRuns completes the runs that several files have a part of, and returns the summaries that are no longer needed.
func joinRuns(files []*file) (superseded map[*event]bool) {
	superseded = map[*event]bool{}
	var pieces []*piece
	for _, f := range files {
		p := &piece{files: []*file{f}}
		for _, e := range f.events {
			switch {
			case e.Kind != errorlog.Summary:
				p.note(e)
			case !f.server:
				superseded[e] = true // a backup tool is no server
			default:
				p.event = e
				pieces, p = append(pieces, p), &piece{files: []*file{f}}
			}
		}
	}
	slices.SortStableFunc(pieces, func(a, b *piece) int { return a.Run.Start.At.Compare(b.Run.Start.At) })
	var runs []*piece
	for _, p := range pieces {
		if run := runOf(p, runs); run != nil {
			superseded[run.take(p)] = true
		} else {
			runs = append(runs, p)
		}
	}
	return superseded
}

// runOf returns the earlier run that a piece repeats or continues, or nil.
func runOf(p *piece, runs []*piece) *piece {
	from := len(runs)
	for from > 0 && runs[from-1].Run.Start.At.Equal(p.Run.Start.At) {
		from--
	}
	for _, run := range runs[from:] { // begun in the same second
		if !slices.Contains(run.files, p.file) {
			return run
		}
	}
	if len(runs) == 0 || p.Run.Whole {
		return nil
	}
	last := runs[len(runs)-1]
	goesOn := last.Run.End == errorlog.Unended || !p.Run.Start.At.After(last.Run.Last.Add(sameMoment))
	if goesOn && !slices.Contains(last.files, p.file) {
		return last
	}
	return nil
}

// take adds a piece that began no earlier, and returns the summary that is left over.
func (p *piece) take(next *piece) (spare *event) {
	a, b := p.Run, next.Run
	run := *b
	run.Start, run.Whole = a.Start, a.Whole || b.Whole
	run.Name, run.Donor = cmp.Or(b.Name, a.Name), cmp.Or(b.Donor, a.Donor)
	if next.joiner {
		run.Donor = cmp.Or(run.Donor, p.lastDonor)
	}
	run.End, run.Told = cmp.Or(a.End, b.End), cmp.Or(a.Told, b.Told)
	// A log that begins in the middle of a run only assumes that it had joined.
	proven := a.Joined && a.Whole || b.Joined && (b.Whole || next.synced)
	p.synced, p.ready = p.synced || next.synced, p.ready || next.ready
	run.Joined = proven || a.Joined && b.Joined || p.synced && (p.ready || !run.Whole)
	run.Clues = slices.DeleteFunc(slices.Concat(a.Clues, b.Clues), func(c errorlog.Clue) bool {
		return run.Joined && b.Last.Sub(c.At) > clueAge
	})
	spare = next.event
	if b.Last.After(a.Last) {
		spare, p.event = p.event, next.event
	}
	run.Last = p.Run.Last
	p.Run, p.files = &run, append(p.files, next.files...)
	return spare
}

// inOrderOfRuns sorts the events of a file in which several logs follow each other. Each run keeps its own order.
func inOrderOfRuns(events []*event) []*event {
	var runs [][]*event
	from := 0
	for i, e := range events {
		if e.Kind == errorlog.Summary || i == len(events)-1 {
			runs, from = append(runs, events[from:i+1]), i+1
		}
	}
	slices.SortStableFunc(runs, func(a, b []*event) int { return a[len(a)-1].At.Compare(b[len(b)-1].At) })
	return slices.Concat(runs...)
}
