package kill

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/threads"
)

// Watch applies a rule to successive snapshots. It starts as a preview, which only counts what it would kill, until it
// is armed. It does no I/O: the caller kills the threads that it returns.
type Watch struct {
	Rule  *Rule
	Began time.Time // time of the first snapshot
	Looks int       // number of snapshots seen
	Hits  []Hit     // the last maxHits matches, newest last
	Total int       // all matches, including those dropped from Hits
	Armed bool
	// DisarmReason says why the watch disarmed itself; "" if it did not.
	Over string

	at    time.Time // of the newest snapshot
	last  map[threads.ThreadKey]*model.Process
	told  map[threads.ThreadKey]*model.Process
	spent []time.Time // times of the kills within the last minute
}

// Hit is a statement that matched a rule.
type Hit struct {
	Thread threads.Thread
	At     time.Time // of the snapshot that showed it
}

// The limits of a watch.
const (
	// MaxPerMinute is how many threads a rule may kill within a minute. One more disarms it: either the rule is wrong
	// or its kills do not help.
	MostPerMinute = 10
	hitsKept      = 200
	// A preview lasts for the rule's duration, within these bounds on the number of snapshots.
	previewMost  = 300
	previewLeast = 10
)

// NewWatch starts the preview of a rule.
func NewWatch(r *Rule) *Watch {
	return &Watch{Rule: r, last: make(map[threads.ThreadKey]*model.Process), told: make(map[threads.ThreadKey]*model.Process)}
}

// Observe returns the threads of a snapshot that match the rule and were not returned before. A thread must match in
// two consecutive snapshots, so that one odd sample kills nothing; a gap between them restarts the count.
func (w *Watch) Look(s *model.Snapshot) []threads.Thread {
	if w.Looks++; w.Looks == 1 {
		w.Began = s.At
	}
	gap := s.At.Sub(w.at) > patience(s)
	w.at = s.At
	now := make(map[threads.ThreadKey]*model.Process)
	var due []threads.Thread
	threads := threads.Threads(s)
	for i := range threads {
		t := &threads[i]
		if t.Node.Age > patience(s) || !w.Rule.Match(t) {
			continue
		}
		key := t.Key()
		now[key] = t.Process
		if was := w.last[key]; gap || was == nil || !t.Continues(was) {
			continue
		}
		if told := w.told[key]; told != nil && t.Continues(told) {
			w.told[key] = t.Process
			continue
		}
		w.told[key] = t.Process
		due = append(due, *t)
	}
	for key := range w.told {
		if now[key] == nil {
			delete(w.told, key)
		}
	}
	w.last = now
	return w.name(s, due)
}

// record counts the hits. When armed, it cuts them off at the rate limit.
func (w *Watch) name(s *model.Snapshot, due []threads.Thread) []threads.Thread {
	for len(w.spent) > 0 && s.At.Sub(w.spent[0]) >= time.Minute {
		w.spent = w.spent[1:]
	}
	for i := range due {
		if w.Armed && len(w.spent) == MostPerMinute {
			w.Armed = false
			w.Over = fmt.Sprintf("disarmed itself: more than %d kills within a minute", MostPerMinute)
			return due[:i]
		}
		if w.Armed {
			w.spent = append(w.spent, s.At)
		}
		w.Total++
		w.Hits = append(w.Hits, Hit{due[i].Bare(), s.At})
		if len(w.Hits) > hitsKept {
			w.Hits = w.Hits[len(w.Hits)-hitsKept:]
		}
	}
	return due
}

// maxSampleAge returns the age at which a sample becomes stale.
func patience(s *model.Snapshot) time.Duration { return 2*s.Interval + 2*time.Second }

// Watched returns the time between the first and the newest snapshot.
func (w *Watch) Watched() time.Duration { return w.at.Sub(w.Began) }

// PreviewPending describes the progress of an unfinished preview; "" once it has run long enough.
func (w *Watch) Early() string {
	switch left := w.Rule.After - w.Watched(); {
	case w.Looks < previewLeast:
		return fmt.Sprintf("%d of at least %d refreshes watched", w.Looks, previewLeast)
	case left > 0 && w.Looks < previewMost:
		return fmt.Sprintf("watched for %s of %s, or for %d of %d refreshes", whole(w.Watched()), whole(w.Rule.After), w.Looks, previewMost)
	}
	return ""
}

func whole(d time.Duration) string { return phrase.Span(d.Truncate(time.Second)) }

// Arm makes the rule kill from the next snapshot on, including threads that matched in the preview and still run.
func (w *Watch) Arm() {
	w.Armed, w.Over = true, ""
	w.Hits, w.Total, w.spent = nil, 0, nil
	clear(w.told)
}

// Disarm stops the rule from killing.
func (w *Watch) Disarm() { w.Armed = false }

// PlanWatch returns the plan to arm a rule after its preview.
func PlanWatch(s *model.Snapshot, sess actions.Session, w *Watch) *actions.Plan {
	seen := actions.Check{
		Text:     "the preview ran long enough",
		Evidence: fmt.Sprintf("watched for %s and %d refreshes, would have killed %d", whole(w.Watched()), w.Looks, w.Total),
		Verdict:  actions.Met,
	}
	if early := w.Early(); early != "" {
		seen.Evidence, seen.Verdict = early, actions.Failed
	}
	p := &actions.Plan{
		Action: "arm-watch-rule", Title: "Arm the watch rule: " + w.Rule.Text, Cluster: cmp.Or(sess.Cluster, s.Cluster),
		Level: sess.Raise(actions.LevelNode), Word: "arm", Checks: []actions.Check{seen.RefusedAs("preview-too-short")},
		Effects: []string{
			"While it is armed, this console kills every match without asking.",
			fmt.Sprintf("At most %d kills a minute: one more, and it disarms itself and says so.", MostPerMinute),
			"Every kill passes the same checks as a manual one. Kills and arming go to the audit log. Protected threads are never killed.",
			"It kills nothing while the screen is frozen, while a node does not answer, or without fresh data.",
		},
		Unknowns: []string{"what the rule will match from now on: the preview shows only the past"},
		Verify:   "the top line of the screen shows that it is armed and counts its kills",
		Undo:     "W, then d disarms it; so does closing this console. Its kills cannot be undone.",
	}
	p.Steps = []actions.Step{{Name: "any node", Text: "KILL " + strings.ToUpper(killWords[w.Rule.Kind].one) + " for each thread that matches the rule"}}
	p.Tick = s.Tick
	if p.Level == actions.LevelCluster {
		p.Word = p.Cluster
	}
	if sess.ReadOnly {
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	}
	return p
}

// hitsLogged limits the preview hits written to the audit log.
const hitsLogged = 50

// Preview summarises the hits so far for the audit log.
func (w *Watch) Preview() *actions.Preview {
	out := &actions.Preview{Rule: w.Rule.Text, Watched: w.Watched(), Looks: w.Looks, Total: w.Total}
	for i := max(0, len(w.Hits)-hitsLogged); i < len(w.Hits); i++ {
		h := &w.Hits[i]
		out.Would = append(out.Would, actions.PreviewHit{
			At: h.At, Node: h.Thread.Node.Name, Thread: h.Thread.ID, About: about(h.Thread.Process), Time: h.Thread.Time,
		})
	}
	return out
}
