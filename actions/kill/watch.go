package kill

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/threads"
)

// Watch applies a rule to successive snapshots. It starts as a preview, which only counts what it would kill, until it
// is armed. It does no I/O: the caller kills the threads that it returns.
type Watch struct {
	Rule      *Rule
	Began     time.Time // time of the first snapshot
	Snapshots int       // number of snapshots seen
	Hits      []Hit     // the last maxHits matches, newest last
	Total     int       // all matches, including those dropped from Hits
	Spared    int       // threads that match now, unless the unread rest of their statement exempts them
	Armed     bool
	// DisarmReason says why the watch disarmed itself; "" if it did not.
	DisarmReason string

	at          time.Time // of the newest snapshot
	last        map[threads.ThreadKey]*model.Process
	reported    map[threads.ThreadKey]*model.Process
	recentKills []time.Time // times of the kills within the last minute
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
	MaxPerMinute = 10
	maxHits      = 200
	// A preview lasts for the rule's duration, within these bounds on the number of snapshots.
	maxPreview = 300
	minPreview = 10
)

// NewWatch starts the preview of a rule.
func NewWatch(r *Rule) *Watch {
	return &Watch{Rule: r, last: make(map[threads.ThreadKey]*model.Process), reported: make(map[threads.ThreadKey]*model.Process)}
}

// Observe returns the threads of a snapshot that match the rule and were not returned before. A thread must match in
// two consecutive snapshots, so that one odd sample kills nothing; a gap between them restarts the count.
func (w *Watch) Observe(s *model.Snapshot) []threads.Thread {
	if w.Snapshots++; w.Snapshots == 1 {
		w.Began = s.At
	}
	gap := s.At.Sub(w.at) > maxSampleAge(s)
	w.at, w.Spared = s.At, 0
	now := make(map[threads.ThreadKey]*model.Process)
	calls := make(map[*model.Node]*overload.Calls)
	var due []threads.Thread
	threads := threads.Threads(s)
	for i := range threads {
		t := &threads[i]
		if t.Node.Age > maxSampleAge(s) || !w.Rule.matchesAsRead(t) {
			continue
		}
		calls[t.Node] = cmp.Or(calls[t.Node], overload.CallsOn(t.Node))
		hasChanges := t.Trx != nil && t.Trx.Modified > 0
		if hasChanges || calls[t.Node].Sign(t.Process) != overload.NoSign { // only a person may choose that kill
			continue
		}
		if !w.Rule.terms.Certain(t) {
			w.Spared++
			continue
		}
		key := t.Key()
		now[key] = t.Process
		if was := w.last[key]; gap || was == nil || !t.Continues(was) {
			continue
		}
		if told := w.reported[key]; told != nil && t.Continues(told) {
			w.reported[key] = t.Process
			continue
		}
		w.reported[key] = t.Process
		due = append(due, *t)
	}
	for key := range w.reported {
		if now[key] == nil {
			delete(w.reported, key)
		}
	}
	w.last = now
	return w.record(s, due)
}

// record counts the hits. When armed, it cuts them off at the rate limit.
func (w *Watch) record(s *model.Snapshot, due []threads.Thread) []threads.Thread {
	for len(w.recentKills) > 0 && s.At.Sub(w.recentKills[0]) >= time.Minute {
		w.recentKills = w.recentKills[1:]
	}
	if w.Armed && len(w.recentKills)+len(due) > MaxPerMinute { // in a storm, the oldest end before a KILL arrives
		slices.SortStableFunc(due, func(a, b threads.Thread) int { return cmp.Compare(a.Time, b.Time) })
	}
	for i := range due {
		if w.Armed && len(w.recentKills) == MaxPerMinute {
			w.Armed = false
			w.DisarmReason = fmt.Sprintf("disarmed itself: more than %d kills within a minute", MaxPerMinute)
			return due[:i]
		}
		if w.Armed {
			w.recentKills = append(w.recentKills, s.At)
		}
		w.Total++
		w.Hits = append(w.Hits, Hit{due[i].Bare(), s.At})
		if len(w.Hits) > maxHits {
			w.Hits = w.Hits[len(w.Hits)-maxHits:]
		}
	}
	return due
}

// maxSampleAge returns the age at which a sample becomes stale.
func maxSampleAge(s *model.Snapshot) time.Duration { return 2*s.Interval + 2*time.Second }

// Watched returns the time between the first and the newest snapshot.
func (w *Watch) Watched() time.Duration { return w.at.Sub(w.Began) }

// PreviewPending describes the progress of an unfinished preview; "" once it has run long enough.
func (w *Watch) PreviewPending() string {
	switch left := w.Rule.After - w.Watched(); {
	case w.Snapshots < minPreview:
		return fmt.Sprintf("%d of at least %d refreshes watched", w.Snapshots, minPreview)
	case left > 0 && w.Snapshots < maxPreview:
		return fmt.Sprintf("watched for %s of %s, or for %d of %d refreshes", wholeSeconds(w.Watched()), wholeSeconds(w.Rule.After), w.Snapshots, maxPreview)
	}
	return ""
}

func wholeSeconds(d time.Duration) string { return humanize.Span(d.Truncate(time.Second)) }

// Arm makes the rule kill from the next snapshot on, including threads that matched in the preview and still run.
func (w *Watch) Arm() {
	w.Armed, w.DisarmReason = true, ""
	w.Hits, w.Total, w.recentKills = nil, 0, nil
	clear(w.reported)
}

// Disarm stops the rule from killing.
func (w *Watch) Disarm() { w.Armed = false }

// PlanWatch returns the plan to arm a rule after its preview.
func PlanWatch(s *model.Snapshot, sess actions.Session, w *Watch) *actions.Plan {
	seen := actions.Check{
		Text:     "the preview ran long enough",
		Evidence: fmt.Sprintf("watched for %s and %d refreshes, would have killed %d", wholeSeconds(w.Watched()), w.Snapshots, w.Total),
		Verdict:  actions.Met,
	}
	if early := w.PreviewPending(); early != "" {
		seen.Evidence, seen.Verdict = early, actions.Failed
	}
	p := &actions.Plan{
		Action: "arm-watch-rule", Title: "Arm the watch rule: " + w.Rule.Text, Cluster: cmp.Or(sess.Cluster, s.Cluster),
		Level: sess.Raise(actions.LevelNode), Word: "arm", Checks: []actions.Check{seen.RefusedAs("preview-too-short")},
		Verify: "The top line of the screen shows that the rule is armed, and counts its kills. " +
			"Each kill is checked like a manual one, and goes to the audit log. " +
			"Nothing is killed while the screen is frozen, or without fresh data.",
		Undo: "W and then d disarms the rule, and so does closing this console. Its kills cannot be undone.",
	}
	p.AddEffect(
		fmt.Sprintf("The rule disarms itself after %d kills within a minute.", MaxPerMinute),
		"The rule spares protected threads, stored procedures, and transactions that have changed a row.",
	)
	p.AddRisk(Dangers(model.NodesWhere(s.Nodes, (*model.Node).Up), overload.NoSign, false)...)
	p.AddRisk("This console kills every match without asking.")
	p.AddUnknownRisk("The rule may match more than the preview has shown.")
	p.Steps = []actions.Step{{Name: "any node", Text: "KILL for each thread that matches the rule"}}
	var foreign []actions.Step // the kills of the preview stand for those to come
	for i := range w.Hits {
		t := &w.Hits[i].Thread
		if n := s.Node(t.Node.ID); n != nil && n.Sample != nil && !isOwn(n, t.Process) {
			foreign = append(foreign, actions.Step{Node: n.ID, Text: killStatement(w.Rule.Kind, n, t.Process)})
		}
	}
	p.CheckPrivileges(s, foreign)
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
func (w *Watch) Preview() *actions.WatchReport {
	out := &actions.WatchReport{Rule: w.Rule.Text, Watched: w.Watched(), Looks: w.Snapshots, Total: w.Total}
	for i := max(0, len(w.Hits)-hitsLogged); i < len(w.Hits); i++ {
		h := &w.Hits[i]
		out.Would = append(out.Would, actions.WatchHit{
			At: h.At, Node: h.Thread.Node.Name, Thread: h.Thread.ID, Time: h.Thread.Time,
			About: mark.Plain(describeThread(h.Thread.Process)),
		})
	}
	return out
}
