package db

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Profile samples the process list for about a second. It takes all that time, so it needs a connection of its own.
var Profile = &Statement{
	Name: "profile", Subject: model.SubjectProfile, Grant: "PROCESS",
	Cadence: Cadence{Visible: time.Nanosecond},
	Start:   func(s *model.Sample) { s.Slow.Profile = &model.Profile{} },
	Then:    (*Session).sampleCalls,
}

// The limits of sampling, for one server.
const (
	profileRound = time.Second
	profileKept  = 10 * time.Second     // snapshots may be that far apart without a loss
	profileShare = 0.02                 // of one core of the server
	gapPerMember = 2 * time.Millisecond // bounds our own work in a large cluster
	exampleLimit = 16 << 10
)

// profiler is what sampling keeps between its rounds.
type profiler struct {
	forms     sqltext.Forms
	moments   []model.Moment
	logins    map[uint64]login
	next      time.Time
	budget    cost.Budget
	gap       time.Duration // the mean
	roundTrip time.Duration // the shortest, which is no work of the server
}

type login struct{ user, host string }

func (s *Session) sampleCalls(ctx context.Context, sample *model.Sample) error {
	p, end := &s.profiler, time.Now().Add(profileRound)
	if piledUp(sample) || mayHaveMegabytes(sample) { // the ticks' lists are sampled instead
		p.next = end
	}
	if err := s.timeRoundTrip(ctx); err != nil {
		return err
	}
	least := time.Duration(max(sample.Status.ClusterSize.V, 1)) * gapPerMember
	for {
		select {
		case <-time.After(min(time.Until(p.next), time.Until(end))):
		case <-ctx.Done():
			return ctx.Err()
		}
		begin := time.Now()
		if !begin.Before(end) {
			break
		}
		if p.budget.Wait(begin) > 0 {
			p.next = begin.Add(p.budget.Wait(begin))
			continue
		}
		bytes, err := s.readMoment(ctx)
		if err != nil {
			return err
		}
		p.pace(time.Since(begin), bytes)
		gap := max(p.gap, least)
		p.next = time.Now().Add(gap/2 + rand.N(gap)) //nolint:gosec // it only avoids the rhythm of periodic jobs
		p.budget.Spend(bytes, time.Now())
	}
	p.moments = slices.DeleteFunc(p.moments, func(m model.Moment) bool { return end.Sub(m.At) > profileKept })
	sample.Slow.Profile.Moments = slices.Clone(p.moments)
	return nil
}

// mayHaveMegabytes reports whether several long-running statements are of unknown length. SHOW cannot cut them.
func mayHaveMegabytes(s *model.Sample) bool {
	const several = 3
	unknown := 0
	for i := range s.Processes.Rows {
		if p := &s.Processes.Rows[i]; p.Active() && p.Time >= time.Second && strings.HasSuffix(p.Statement(), "…") {
			unknown++
		}
	}
	return unknown >= several
}

// timeRoundTrip uses a statement that also keeps the samples out of a slow log that takes everything.
func (s *Session) timeRoundTrip(ctx context.Context) error {
	begin := time.Now()
	if err := s.Exec(ctx, "SET SESSION long_query_time = 10"); Broken(err) {
		return err
	}
	took := time.Since(begin)
	s.profiler.roundTrip = min(took, cmp.Or(s.profiler.roundTrip, took))
	return nil
}

// pace sets the mean gap by what a sample has cost. It follows slowly, or else busy moments would be sampled less.
func (p *profiler) pace(took time.Duration, bytes int) {
	const inertia, anyStatement = 16, 250 * time.Microsecond
	work := max(took-p.roundTrip, 0) + anyStatement
	needed := max(time.Duration(float64(work)/profileShare), time.Duration(bytes)*time.Second/cost.BytesPerSecond)
	p.gap = cmp.Or(p.gap, needed)
	p.gap += (needed - p.gap) / inertia
}

// readMoment uses SHOW, which has whole statements, and needs no temporary table.
func (s *Session) readMoment(ctx context.Context) (bytes int, err error) {
	const columns, bytesPerRow = 8, 60
	p, own := &s.profiler, Own.List(s.Server.UUID)
	if p.logins == nil || len(p.logins) > maxRows {
		p.logins = map[uint64]login{}
	}
	var calls []model.Call
	err = s.Each(ctx, "SHOW FULL PROCESSLIST", 0, func(r Row) {
		if len(r) < columns {
			return
		}
		id, text := thread(r, 0), r.Raw(7)
		bytes += bytesPerRow + len(text)
		if _, known := p.logins[id]; !known && r.Raw(4) == "Sleep" {
			p.logins[id] = login{r.Word(1, 128), r.Text(2, 256)}
		}
		if text != "" && !slices.Contains(own, id) {
			calls = append(calls, p.call(r))
		}
	})
	if err == nil {
		p.moments = append(p.moments, model.Moment{At: time.Now(), Calls: calls})
	}
	return bytes, err
}

func (p *profiler) call(r Row) model.Call {
	c := model.Call{Process: shownProcess(r, exampleLimit), Form: model.Printable(p.forms.Of(r.Raw(7)), 0)}
	c.Whole = !c.Cut && sqltext.HideSecrets(r.Raw(7)) == r.Raw(7)
	if l, known := p.logins[c.ID]; known { // within a routine or trigger, the list names its definer
		c.User, c.Host = l.user, l.host
	}
	return c
}
