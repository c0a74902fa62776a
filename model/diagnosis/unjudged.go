package diagnosis

import (
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
)

// notJudged is the id of the finding about a panic. It is none of Rules and is tracked apart from their findings, since
// that tracking may be what panics.
const notJudged = "not-judged"

// The parts of the diagnosis that are no rule. They are the finding's About, as a rule's id is.
const (
	partSnapshot   = "snapshot"   // the past, the causes, the order of findings, the headline
	partBottleneck = "bottleneck" // the search for what slows a node
	partEvents     = "events"
)

var partNames = map[string]string{
	partSnapshot: "The cluster", partBottleneck: "The speed of the nodes", partEvents: "What changed",
}

const panicLimit = 200 // bytes of a panic's value

// guard runs one part of the diagnosis of a cluster, and reports whether it came to its end.
func (d *Diagnosis) guard(cluster, part string, run func()) (ok bool) {
	defer func() {
		if value := recover(); value != nil {
			d.panics = append(d.panics, panicFinding(cluster, part, fmt.Sprint(value), panicPlace()))
		}
	}()
	run()
	return true
}

// panicPlace returns the file and line that panicked. Only a deferred function can call it.
func panicPlace() string {
	var callers [16]uintptr
	const own = 3 // runtime.Callers, this function and the deferred one
	frames := runtime.CallersFrames(callers[:runtime.Callers(own, callers[:])])
	for {
		frame, more := frames.Next()
		if !more || !strings.HasPrefix(frame.Function, "runtime.") {
			dir, file := path.Split(frame.File)
			return fmt.Sprintf("%s/%s:%d", path.Base(dir), file, frame.Line)
		}
	}
}

func panicFinding(cluster, part, value, place string) model.Finding {
	title, known := partNames[part]
	if !known {
		title = "The rule " + part
	}
	if cluster != "" {
		title = cluster + ": " + title
	}
	return model.Finding{
		Rule: notJudged, About: part, Cluster: cluster, Level: model.LevelWarning, Kind: model.KindFault,
		Title: title + " could not be judged: a bug in galeratop",
		Evidence: []model.Evidence{
			{Variable: "error", Value: mark.Message(model.Printable(value, panicLimit))},
			{Variable: "in", Value: place},
		},
		Why: "A problem of the cluster may go unseen. What was found before stays listed, and may be out of date. " +
			"galeratop tries again with each refresh.",
		Do: []string{
			"Look at the nodes yourself: do not rely on the verdict.",
			"Report the bug at github.com/galeratop/galeratop, with this evidence and galeratop --version.",
		},
	}
}

// unjudged reports whether a panic in this snapshot may be why a finding was not found again.
func (d *Diagnosis) unjudged(f *model.Finding) bool {
	return slices.ContainsFunc(d.panics, func(p model.Finding) bool {
		return p.Cluster == f.Cluster && (p.About == f.Rule || p.About == partBottleneck)
	})
}

// reportPanics adds the findings about this snapshot's panics, after the open problems of the cluster and before all
// else. With a warning in the lead, the verdict needs no look at the nodes, which might panic again.
func (d *Diagnosis) reportPanics(s *model.Snapshot, earlier []model.Finding) {
	d.emitPanics(s.At, earlier)
	if len(d.panics) == 0 {
		return
	}
	at := slices.IndexFunc(s.Findings, func(f model.Finding) bool {
		return f.Level < model.LevelWarning || headlineRank(&f) > 0
	})
	if at < 0 {
		at = len(s.Findings)
	}
	findings := slices.Clone(s.Findings[:at]) // they may be those of a published snapshot
	for _, f := range d.panics {
		findings = append(findings, mark.Finding(graded(f, step.Allowed(&f))))
	}
	s.Findings = append(findings, s.Findings[at:]...)
	s.Headline = Verdict(s)
}

// emitPanics dates the panics, and emits an event for each that has begun or ended.
func (d *Diagnosis) emitPanics(now time.Time, earlier []model.Finding) {
	for i := range d.panics {
		f := &d.panics[i]
		if at := indexOf(earlier, f.ID()); at >= 0 {
			f.Since = earlier[at].Since
			continue
		}
		f.Since = now
		d.emit(model.Event{At: now, Kind: model.EventFinding, Level: f.Level, Text: f.Title, Rule: f.Rule})
	}
	for _, f := range earlier {
		if indexOf(d.panics, f.ID()) < 0 {
			d.emit(model.Event{
				At: now, Kind: model.EventCleared, Rule: f.Rule, Peak: f.Level, Lasted: now.Sub(f.Since),
				Text: "over after " + humanize.Span(now.Sub(f.Since)) + ": " + f.Title,
			})
		}
	}
}

func indexOf(findings []model.Finding, id model.FindingID) int {
	return slices.IndexFunc(findings, func(f model.Finding) bool { return f.ID() == id })
}
