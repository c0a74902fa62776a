package actions

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
)

// Tail follows the audit log, to show what any console of this account does to a cluster. Not for concurrent use.
type Tail struct {
	Path, Cluster string

	seen History

	errand statefile.Errand
	file   os.FileInfo // like offset, used only by the errand
	offset int64
	mutex  sync.Mutex
	unseen []byte // read, but not yet added to seen
}

// These limits keep a very long log cheap to follow.
const (
	tailBytes = 512 << 10
	tailRuns  = 500
)

// Runs returns the latest runs, oldest first, or nil if nothing changed.
func (t *Tail) Runs() []PastRun {
	text := t.takeNew()
	changed := len(text) > 0
	for text := range bytes.Lines(text) {
		var line AuditLine
		// Skip steps: they would modify runs that were already returned.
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

// decisions holds the titles of events that belong to no run.
var decisions = map[string]string{
	"given-up":         "Give up the writes that only some nodes have",
	"rows-equal":       "Declare the rows equal after a split brain",
	"writes-dismissed": "Do without the lost writes",
}

// add treats an armed watch rule as a run that lasts until it is disarmed, and a decision as one that ends immediately.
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

// takeNew is readNew, except that it does not wait for a disk that hangs.
func (t *Tail) takeNew() []byte {
	t.errand.Try(statefile.Patience, func() {
		text := t.readNew()
		t.mutex.Lock()
		defer t.mutex.Unlock()
		t.unseen = append(t.unseen, text...)
	})
	t.mutex.Lock()
	defer t.mutex.Unlock()
	text := t.unseen
	t.unseen = nil
	return text
}

// readNew returns the lines completed since the last call.
func (t *Tail) readNew() []byte {
	info, err := os.Stat(t.Path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	if !os.SameFile(info, t.file) || info.Size() < t.offset { // rotated
		t.file, t.offset = info, 0
	}
	if info.Size() == t.offset {
		return nil
	}
	f, err := os.Open(t.Path)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()
	t.offset = max(t.offset, info.Size()-tailBytes)
	text := make([]byte, info.Size()-t.offset)
	n, _ := f.ReadAt(text, t.offset)
	text = text[:bytes.LastIndexByte(text[:n], '\n')+1]
	t.offset += int64(len(text))
	return text
}
