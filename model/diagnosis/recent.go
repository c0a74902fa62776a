package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// This file has the rules about the last minutes, since people arrive between two bad moments. One event is a
// notice, and trouble that repeats is a warning until it has stayed away.

// recentRules rank last: what is wrong now says more.
var recentRules = rule.Table([]rule.Rule{
	{
		ID: "crashed", Level: model.LevelNotice, Kind: model.KindForecast, Source: "the error log", Label: "crashes",
		Reads: []string{"error-log"},
		Find:  pattern{kind: model.TroubleCrash, repeats: 3, describe: describeCrashes}.find, LooksBack: true,
	},
	{
		ID: "was-cut-off", Level: model.LevelNotice, Kind: model.KindForecast, Source: "the error log", Label: "flapping",
		Find: pattern{kind: model.TroubleCutOff, repeats: 3, describe: describeCutOffs}.find, LooksBack: true,
	},
	{
		ID: "logs-errors", Level: model.LevelNotice, Kind: model.KindForecast, Source: "the error log", Label: "logs errors",
		Reads: []string{"error-log"},
		Find:  pattern{kind: model.TroubleError, repeats: 3, describe: describeErrors}.find, LooksBack: true,
	},
	{
		ID: "logs-unusual", Level: model.LevelNotice, Kind: model.KindStanding, Source: "the error log",
		Reads: []string{"error-log"},
		Find:  findUnusual, LooksBack: true, HealthOnly: true,
	},
	{
		ID: "commits-stalled", Level: model.LevelNotice, Kind: model.KindForecast, Source: "wsrep_evs_repl_latency",
		Label: "stalls", Find: findStalls, LooksBack: true,
	},
	{
		ID: "restarted", Level: model.LevelNotice, Kind: model.KindStanding, Source: "Uptime",
		Find: findRestarts, LooksBack: true,
	},
})

const (
	sameEvent = 2 * time.Second
	// Trouble has stayed away after quietGaps of its own rhythm, and at least after leastQuiet.
	leastQuiet, quietGaps = time.Minute, 3
	// nextStall is how long after a stall a one-shot check waits for another.
	nextStall = 12 * time.Second
)

// series is the separate events of one kind, oldest first.
type series []model.Trouble

func seriesOf(all []model.Trouble) (events series) {
	for _, t := range all {
		if len(events) == 0 || t.At.Sub(events.last().At) >= sameEvent {
			events = append(events, t)
		}
	}
	return events
}

func (s series) last() *model.Trouble { return &s[len(s)-1] }

// finding has the level of a series, and in its title how often and when.
func (s series) finding(now time.Time, repeats int) model.Finding {
	ago := max(now.Sub(s.last().At), time.Second)
	f := model.Finding{Title: humanize.Span(ago) + " ago", Since: s[0].At, Timed: true}
	if len(s) == 1 {
		return f
	}
	f.Title = fmt.Sprintf("%d times in %s, last %s", len(s), humanize.Span(now.Sub(s[0].At)), f.Title)
	gap := s.last().At.Sub(s[0].At) / time.Duration(len(s)-1)
	if len(s) >= repeats && ago < max(leastQuiet, quietGaps*gap) {
		f.Level, f.Kind = model.LevelWarning, model.KindExposed
	}
	return f
}

// pattern finds trouble that a node's own log has.
type pattern struct {
	kind     model.TroubleKind
	repeats  int // from so many events on, it is a warning
	describe func(f *model.Finding, name string, last *model.Trouble)
}

func (p pattern) find(v *rule.View) (found []model.Finding) {
	var byNode lists.Groups[string, model.Trouble]
	for _, t := range v.Recent(p.kind) {
		byNode.Add(t.Node, t)
	}
	for _, id := range byNode.Keys {
		n, events := v.Node(id), seriesOf(byNode.Of[id])
		if p.kind == model.TroubleCrash && n.Pod != nil { // Kubernetes says more
			continue
		}
		f, last := events.finding(v.At, p.repeats), events.last()
		f.About, f.Nodes, f.Rivals = id, []string{id}, last.Rivals
		f.Evidence = []model.Evidence{rule.Reported(n, "error log", cmp.Or(mark.LogLine(last.Line), f.Title))}
		f.Do = []string{"Run galeratop logs --since 15m: it shows what happened on all nodes, and what to do."}
		p.describe(&f, n.Name, last)
		found = append(found, f)
	}
	return found
}

func describeCrashes(f *model.Finding, name string, last *model.Trouble) {
	f.Title = name + " restarted after a crash " + f.Title
	if last.Meaning != "" {
		f.Title += ": " + last.Meaning
	}
	f.Why = "Each time, its clients lose their transactions, and all writes wait until the group has dropped it."
}

func describeCutOffs(f *model.Finding, name string, _ *model.Trouble) {
	f.Title = name + " was outside the Primary Component " + f.Title
	f.Why = "It refused its clients meanwhile."
	f.Rivals = []model.Rival{
		{Cause: "the network failed", Check: "the other nodes lost it at that time"},
		{Cause: "other members failed", Check: "their logs show crashes or pauses"},
	}
}

func describeErrors(f *model.Finding, name string, last *model.Trouble) {
	f.Title = name + " logged trouble " + f.Title + ": " + last.Meaning
	f.Why = "The server runs on, but clients may have waited or failed."
}

// findUnusual quotes what the logs did not have before. Nothing is known of such a line, so only an error or a flood
// gets into the headline, and only a flood of errors that goes on is a warning.
func findUnusual(v *rule.View) (found []model.Finding) {
	const flood, errorFlood, maxQuotes = 10, 20, 5
	var byNode lists.Groups[string, model.Trouble]
	for _, t := range v.Recent(model.TroubleUnusual) {
		byNode.Add(t.Node, t)
	}
	weight := func(t model.Trouble) int {
		if t.IsError {
			return t.Count * flood
		}
		if isClosedConnection(t.Line) {
			return 0
		}
		return t.Count
	}
	for _, id := range byNode.Keys {
		n, all := v.Node(id), byNode.Of[id]
		slices.SortStableFunc(all, func(a, b model.Trouble) int { return weight(b) - weight(a) })
		f := model.Finding{
			About: id, Nodes: []string{id}, Timed: true, Title: n.Name + " " + quoteUnusual(v, &all[0]),
			Why: "That is new in its error log, or much more frequent than before. It need not be a cause.",
			Do:  []string{"Run galeratop logs --since 15m: it shows what else happened then, on all nodes."},
		}
		if weight(all[0]) >= flood {
			f.Kind = model.KindForecast
		}
		if all[0].IsError && all[0].Count >= errorFlood && v.At.Sub(all[0].At) < leastQuiet {
			f.Level, f.Kind = model.LevelWarning, model.KindExposed
		}
		for _, t := range slices.Backward(all[:min(len(all), maxQuotes)]) {
			if advice := rule.CureIn(t.Line, mark.LogLine); advice != nil && t.IsError {
				f.Do = slices.Concat(advice, f.Do[len(f.Do)-1:])
			}
		}
		for _, t := range all[:min(len(all), maxQuotes)] {
			f.Evidence = append(f.Evidence, rule.Reported(n, "error log", quoteUnusual(v, &t)))
		}
		found = append(found, f)
	}
	return found
}

// isClosedConnection reports whether a line says only that a client has left, was idle or was killed. A pool that
// closes leaves many, and so do a drain and a kill. If clients suffer from it, the rule connections-cut says so.
func isClosedConnection(line string) bool {
	closed := strings.Contains(line, "reading communication packets") || strings.Contains(strings.ToLower(line), "killed)")
	return closed && strings.Contains(line, "Aborted connection")
}

func quoteUnusual(v *rule.View, t *model.Trouble) string {
	what := humanize.Count(t.Count, "unusual warning")
	if t.IsError {
		what = humanize.Count(t.Count, "unusual error")
	}
	text := fmt.Sprintf("has %s, last %s ago; ", what, humanize.Span(max(v.At.Sub(t.At), time.Second)))
	if t.Meaning != "" {
		text += t.Meaning + "; "
	}
	return text + model.LogQuote + mark.LogLine(model.Printable(t.Line, 240))
}

func findStalls(v *rule.View) []model.Finding {
	all := v.Recent(model.TroubleStall)
	if len(all) == 0 {
		return nil
	}
	events := seriesOf(all)
	if len(events) == 1 && v.At.Sub(events.last().At) < nextStall {
		v.Suspect(model.LevelNotice)
	}
	worst := slices.MaxFunc(all, func(a, b model.Trouble) int { return cmp.Compare(a.Lasted, b.Lasted) })
	f, writer := events.finding(v.At, 2), v.Node(worst.Node)
	if len(events) == 1 {
		f.Title = "recently"
	}
	f.Title = fmt.Sprintf("Commits on %s stalled for up to %.1fs %s", writer.Name, worst.Lasted.Seconds(), f.Title)
	f.Why = "A commit waits until every member has its write-set, so a pause of one member stops all writers."
	f.Evidence = []model.Evidence{rule.Reported(writer, "wsrep_evs_repl_latency", writer.Status().EVSReplLatency)}
	f.Do = []string{"Run galeratop logs --since 15m: a server that has paused says so."}
	f.Rivals = []model.Rival{
		{Cause: "a member pauses: a snapshot of its machine, swapping", Check: `its log has "last inactive check"`},
		{Cause: "a member crashed, or its network failed", Check: `the logs have "timed out" or "suspecting node"`},
		{Cause: "a very large write-set was sent", Check: "wsrep_replicated_bytes jumps at that time"},
	}
	for _, late := range v.Recent(model.TroubleLate) {
		if late.At.Sub(events.last().At).Abs() <= sameEvent {
			f.Nodes = lists.AppendNew(f.Nodes, late.Node)
		}
	}
	if slices.Contains(f.Nodes, writer.ID) { // frozen, it has measured nothing
		f.Evidence = []model.Evidence{rule.Reported(writer, "its write-sets", "none came while it did not answer")}
	}
	if f.Nodes != nil {
		f.Title += ", while " + v.JoinNames(f.Nodes) + " did not answer"
	}
	return []model.Finding{f}
}

// findRestarts tells of servers that are much younger than their cluster, where no log says how they had ended.
func findRestarts(v *rule.View) []model.Finding {
	uptime := func(n *model.Node) time.Duration { return time.Duration(n.Status().Uptime.V) * time.Second }
	var oldest time.Duration
	for _, n := range v.Nodes {
		oldest = max(oldest, uptime(n))
	}
	young := v.Select(func(n *model.Node) bool {
		unexplained := n.Restart.IsZero() && n.Pod == nil && slices.Contains(v.Untraced, n.ID)
		return unexplained && n.Synced() && uptime(n) < min(model.TroubleSpan, oldest-rule.RestartGrace)
	})
	if len(young) == 0 {
		return nil
	}
	f := model.Finding{
		Nodes: model.IDs(young), Title: v.JoinNames(model.IDs(young)) + " started in the last ten minutes",
		Why: "If nobody has restarted a server, it has crashed, and may do so again.",
		Do:  []string{"Add --ssh: the error log shows whether that was a crash."},
	}
	for _, n := range young {
		f.Evidence = append(f.Evidence, rule.Reported(n, "Uptime", humanize.Span(uptime(n))))
	}
	return []model.Finding{f}
}
