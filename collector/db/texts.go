package db

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

const (
	longTextLimit = 32 << 10
	longTextsKept = 16 << 20 // bytes, for one server
)

// textMemory has the texts of long-running statements that a process list cuts. Each is read once.
type textMemory struct {
	of       map[uint64]longText
	budget   cost.Budget
	meanSize int // in the last answer
	next     time.Time
}

type longText struct {
	text, start string
	cut         bool      // start is not the whole statement
	asked       time.Time // a statement that is older than this is still the same
}

// AskThreads reads a process list for a sample that has its status. In a pile-up it takes only the start of each
// statement. It then adds what it can of the texts that are cut: of all, or else of those that wait for a table.
func (s *Session) AskThreads(
	ctx context.Context, list *Statement, sample *model.Sample, rows int, first []uint64, allTexts bool,
) error {
	if list == Processes && piledUp(sample) {
		list = withTextLimit(list, showTextLimit)
	}
	if err := s.Ask(ctx, list, sample, rows, first...); err != nil {
		return err
	}
	steady(sample.Processes.Rows, s.lastList)
	sample.Processes.Arrange(s.Thread)
	s.lastList = sample.Processes.Rows
	listed := time.Now()
	missing := s.texts.fill(sample.Processes.Rows, listed, allTexts)
	if len(missing) == 0 || listed.Before(s.texts.next) {
		return nil
	}
	if err := s.readTexts(ctx, missing); Broken(err) {
		return err
	}
	s.texts.fill(sample.Processes.Rows, listed, allTexts)
	return nil
}

// fill adds the known texts to the rows, forgets those that have ended, and returns the threads to ask about.
func (m *textMemory) fill(rows []model.Process, listed time.Time, all bool) (missing []uint64) {
	known, size := m.of, 0
	m.of = make(map[uint64]longText, len(known))
	for i := range rows {
		p := &rows[i]
		t, found := known[p.ID]
		switch {
		case !p.Active() || p.Time < time.Second:
		case found && p.Time >= listed.Sub(t.asked) && threads.SameStatement(p.Query, t.text):
			m.of[p.ID] = t
			size += len(t.text)
			p.Query, p.Cut = t.start, t.cut
			if t.cut {
				p.LongQuery = t.text
			}
		case p.Cut && (all || threads.WaitKind(p) == model.LockMetadata):
			missing = append(missing, p.ID)
		}
	}
	if size > longTextsKept {
		return nil
	}
	return missing
}

func (s *Session) readTexts(ctx context.Context, ids []uint64) error {
	const firstBatch, growth, perRow = 32, 8, 100
	m, begin := &s.texts, time.Now()
	// The sizes are unknown, so the batches start small.
	ids = ids[:min(len(ids), max(firstBatch, growth*len(m.of)), cost.BytesPerSecond/(m.meanSize+perRow))]
	read, size := model.Sample{Server: s.Server}, 0
	st := withTextLimit(ThreadsOf(ids), longTextLimit)
	st.Forms = slices.DeleteFunc(st.Forms, func(f Form) bool { return f.PerfS }) // it has only a kilobyte
	st.Row = func(_ *model.Sample, r Row) {
		size += len(r.Raw(8))
		t := longText{asked: begin}
		t.text, _ = r.statement(8, longTextLimit)
		t.start, t.cut = r.statement(8, QueryLimit)
		m.of[thread(r, 0)] = t
	}
	err := s.Ask(ctx, st, &read, len(ids))
	m.meanSize = size / len(ids)
	m.budget.Spend(size, time.Now())
	m.next = begin.Add(max(m.budget.Wait(begin), expensiveFactor*time.Since(begin)))
	return err
}
