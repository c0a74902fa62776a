package console

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// HealthCheck is an on-demand check of schemas, servers or rows in the Health pane. It is read-only and takes seconds
// to hours.
type HealthCheck struct {
	Key  string
	Word string // label for the footer and the list: "schemas"
	Desc string
	Cost string // what it does to the servers, for the question before it starts
	Run  func(ctx context.Context, s *model.Snapshot, progress func(string)) (*Health, error)
	Last HealthRun
}

// Health is what a check found.
type Health struct {
	Findings []model.Finding
	Summary  string // "120 tables"
	Values   bool   // the evidence contains row data
	// CanWait has the rules whose findings are not among the things to do first.
	CanWait map[string]bool
}

// HealthRun holds a check's progress and its last result.
type HealthRun struct {
	Found  *Health // nil until the first run ends
	At     time.Time
	Failed string
	Stop   context.CancelFunc // nil unless running
	Reads  atomic.Value       // progress text, a string
}

// Severity returns the symbol and the style of a finding. A silenced one must not look like good news.
func (e *Env) Severity(f *model.Finding) (string, draw.Style) {
	if f.Silenced() {
		return e.G.Dot, e.St.Dim
	}
	return e.G.Level[min(f.Level, model.LevelCritical)], e.St.Level(f.Level)
}

// LoweredWord says in a word what config.toml does to a finding, or returns "".
func LoweredWord(f *model.Finding) string {
	switch {
	case f.Lowered == nil:
		return ""
	case f.Silenced():
		return "silenced"
	}
	return "lowered"
}

// LimitedChecks renders what cannot be checked and why, if there is any such thing.
func (e *Env) LimitedChecks(width int) []string {
	if len(e.Snap.NotSeen) == 0 {
		return nil
	}
	p := e.FindingPage(width, false).Heading("Limited checks")
	for _, u := range e.Snap.GapsByReason() {
		p.Bullets(e.St.Text, "galeratop cannot check "+u.What+": "+u.Why+".")
	}
	p.Bullets(e.St.Dim, "galeratop doctor --details says how to close each gap.")
	return p.Lines()
}
