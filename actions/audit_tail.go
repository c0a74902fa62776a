package actions

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"time"
)

// Tail follows the audit log, to show what any console of this account does to a cluster. Not for concurrent use.
type Tail struct {
	Path, Cluster string

	file os.FileInfo
	read int64 // up to here
	seen History
}

// Bounds for a log of years.
const (
	tailBytes = 512 << 10
	tailRuns  = 500
)

// Runs are the latest runs, the oldest first; nil when nothing is new.
func (t *Tail) Runs() []PastRun {
	text := t.more()
	changed := len(text) > 0
	for text := range bytes.Lines(text) {
		var line AuditLine
		// Steps are left out: they would change runs that were handed out before.
		if json.Unmarshal(text, &line) == nil && line.Version == AuditVersion && line.Cluster == t.Cluster && line.Step == nil {
			t.add(&line)
		}
	}
	t.seen.Runs = t.seen.Runs[max(0, len(t.seen.Runs)-tailRuns):]
	for i := range t.seen.Runs {
		r := &t.seen.Runs[i]
		died := !r.Ended && (r.Died || !r.Alive(time.Now()))
		changed, r.Died = changed || died != r.Died, died
	}
	if !changed {
		return nil
	}
	return slices.Clone(t.seen.Runs)
}

// decisions are the lines that have no run, in words.
var decisions = map[string]string{"given-up": "Give up a side of a split brain", "rows-equal": "Declare the rows equal after a split brain"}

// add takes an armed watch rule for a run until it is disarmed, and a decision for one that ends at once.
func (t *Tail) add(line *AuditLine) {
	title := decisions[line.Event]
	switch p := line.Procedure; {
	case p != nil:
		title, line.Procedure = p.Kind+": "+p.State, nil
	case line.Event == "armed":
		line.Event = "intent"
	case line.Event == "disarmed" && line.Watch != nil:
		line.Result = &auditResult{Stage: Done.String(), Text: "disarmed: " + line.Watch.Why}
	}
	if title != "" {
		line.Event, line.Plan = "intent", &auditPlan{Title: title}
		t.seen.add(line)
		line.Event, line.Result = "end", &auditResult{Stage: Done.String()}
	}
	t.seen.add(line)
}

// more are the lines that were completed since the last call.
func (t *Tail) more() []byte {
	info, err := os.Stat(t.Path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	if !os.SameFile(info, t.file) || info.Size() < t.read { // rotated
		t.file, t.read = info, 0
	}
	if info.Size() == t.read {
		return nil
	}
	f, err := os.Open(t.Path)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()
	t.read = max(t.read, info.Size()-tailBytes)
	text := make([]byte, info.Size()-t.read)
	n, _ := f.ReadAt(text, t.read)
	text = text[:bytes.LastIndexByte(text[:n], '\n')+1]
	t.read += int64(len(text))
	return text
}
