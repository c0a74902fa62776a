package bundle

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

// logSlack is how long after the last snapshot log lines are still included: clocks differ, and servers log late.
const logSlack = time.Minute

// readLogs reads the error logs of all nodes concurrently.
func (b *bundle) readLogs(ctx context.Context) {
	if !b.Hosts.Known() {
		b.Missing = append(b.Missing, "error logs: no host can be read; "+access.UseSSH)
		b.unreadLogs = []string{"No host can be read."}
		return
	}
	nodes := b.last.Nodes
	logs, errs := make([]*host.History, len(nodes)), make([]error, len(nodes))
	var all safe.Group
	for i, n := range nodes {
		all.Go(func() { logs[i], errs[i] = b.Hosts.LogTail(ctx, n) })
	}
	all.Go(func() { b.notes = b.Hosts.Notes(ctx, nodes) })
	all.Wait()
	var sources []timeline.Source
	for i, n := range nodes {
		if errs[i] != nil {
			b.Missing = append(b.Missing, "the error log of "+n.Name+": "+errs[i].Error())
			b.unreadLogs = append(b.unreadLogs, n.Name)
			continue
		}
		clean := withoutSecrets(*logs[i])
		b.addLog(n.Name, clean)
		b.addWarnings(n.Name, clean)
		sources = append(sources, timeline.Fetched(n.Name, logs[i].Text, logs[i].Zone, logs[i].Truncated))
	}
	b.addLogEntries(ctx, sources)
}

// withoutSecrets is for lines that are copied. Those that become events are cleaned by their reader.
func withoutSecrets(log host.History) *host.History {
	var out strings.Builder
	var cleaner errorlog.Cleaner
	for line := range strings.Lines(log.Text) {
		line = strings.TrimRight(line, "\r\n")
		_, text, stamped := errorlog.CutTime(line, log.Zone)
		if !stamped {
			text = line
		}
		clean := cleaner.Clean(errorlog.Line{Text: text, Stamped: stamped}, 0)
		out.WriteString(line[:len(line)-len(text)] + clean.Text + "\n")
	}
	log.Text = out.String()
	return &log
}

// addLog adds the log lines that fall within the bundle's period.
func (b *bundle) addLog(node string, log *host.History) {
	var out strings.Builder
	first, within, hidden := time.Time{}, false, 0
	for line := range strings.Lines(log.Text) {
		line = strings.TrimRight(line, "\r\n")
		at, text, stamped := errorlog.CutTime(line, log.Zone)
		if stamped {
			within = b.covers(at)
			if first.IsZero() {
				first = at
			}
		}
		switch {
		case !within:
			continue
		case b.redactor == nil:
		case stamped:
			line = line[:len(line)-len(text)] + b.redactor.LogLine(text)
		default: // lines without a timestamp may contain rows and statements
			hidden++
			continue
		}
		out.WriteString(model.Printable(line, 0) + "\n")
	}
	if log.Truncated && first.After(b.From) {
		b.Missing = append(b.Missing, fmt.Sprintf("the error log of %s before %s: only its end is read", node, first.Local().Format(time.DateTime)))
		b.unreadLogs = append(b.unreadLogs, node)
	}
	about := "the error log of " + node
	if hidden > 0 {
		about += ", without " + humanize.Count(hidden, "line") + " that may contain data"
	}
	b.files = append(b.files, file{"logs/" + fileName(node) + ".log", about, out.String()})
}

// addLogEntries adds what the logs tell together.
func (b *bundle) addLogEntries(ctx context.Context, sources []timeline.Source) {
	o := timeline.Options{Zone: time.Local, Since: timeline.BoundAt(b.From), Until: timeline.BoundAt(b.To.Add(logSlack))}
	o.Kills = service.KillsIn(b.runs)
	if len(sources) < len(b.last.Members().Nodes) {
		o.Missing = b.unreadLogs
	}
	if b.redactor != nil {
		o.Redact = b.redactor.LogLine
	}
	account, err := timeline.Read(ctx, sources, o)
	if err != nil {
		b.unreadLogs = append(b.unreadLogs, err.Error())
		return
	}
	b.account = *account
	for _, i := range account.Interruptions {
		if t := b.loggedTrouble(&i); t.killed && b.covers(t.began) {
			what := "went down without warning " + b.beginning(t.period)
			b.entries = append(b.entries, entry{at: t.began, level: model.LevelCritical, logs: t.nodes, what: what})
		}
	}
	for i := range account.Entries {
		e := &account.Entries[i]
		told := func(i timeline.Interruption) bool {
			return i.Fault == timeline.FaultDied && slices.Contains(i.Nodes, e.Node) && !e.At.After(i.Began)
		}
		vanished := e.Kind == timeline.KindKilled && e.Cause == model.CauseKilled
		if vanished && slices.ContainsFunc(account.Interruptions, told) {
			continue
		}
		b.entries = append(b.entries, entry{
			at: e.At, level: e.Level, logs: []string{e.Node}, what: e.Text, repeats: e.Count - 1, until: e.Until,
		})
	}
}

var digits = regexp.MustCompile(`[0-9]+`)

// addWarnings adds the warnings that are no events of the cluster, such as aborted connections: a post-mortem may be
// about clients. A repeated one gets a single entry.
func (b *bundle) addWarnings(node string, log *host.History) {
	seen := map[string]int{} // timeline index by message
	for l, err := range errorlog.Lines(strings.NewReader(log.Text), log.Zone) {
		if err != nil || !l.Stamped || l.Level != errorlog.Warning || !b.covers(l.At) || errorlog.Match(l) != nil {
			continue
		}
		if b.redactor != nil {
			l.Text = b.redactor.LogLine(l.Text)
		}
		key := digits.ReplaceAllString(l.Text, "0")
		if i, again := seen[key]; again {
			b.entries[i].repeats++
			b.entries[i].until = l.At
			continue
		}
		seen[key] = len(b.entries)
		b.entries = append(b.entries, entry{at: l.At, level: model.LevelWarning, logs: []string{node}, what: l.Text})
	}
}

func (b *bundle) covers(at time.Time) bool {
	return !at.Before(b.From) && !at.After(b.To.Add(logSlack))
}
