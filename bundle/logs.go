package bundle

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// logSlack is how long after the last snapshot log lines are still included: clocks differ, and servers log late.
const logSlack = time.Minute

// readLogs reads the error logs of all nodes concurrently.
func (b *bundle) readLogs(ctx context.Context) {
	if !b.Hosts.Known() {
		b.Missing = append(b.Missing, "error logs: without host_command in the configuration no host can be read")
		return
	}
	nodes := b.last.Nodes
	logs, errs := make([]*host.History, len(nodes)), make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() { logs[i], errs[i] = b.Hosts.LogTail(ctx, n) })
	}
	all.Wait()
	for i, n := range nodes {
		if errs[i] != nil {
			b.Missing = append(b.Missing, "the error log of "+n.Name+": "+errs[i].Error())
			continue
		}
		b.addLog(n.Name, logs[i])
	}
}

// addLog adds the log lines that fall within the bundle's period.
func (b *bundle) addLog(node string, log *host.History) {
	var out strings.Builder
	seen := map[string]int{} // timeline index by message
	first, within, hidden := time.Time{}, false, 0
	for line := range strings.Lines(log.Text) {
		line = strings.TrimRight(line, "\r\n")
		at, text, stamped := apart.CutTimestamp(line, log.Zone)
		if stamped {
			within = !at.Before(b.From) && !at.After(b.To.Add(logSlack))
			if first.IsZero() {
				first = at
			}
		}
		switch {
		case !within:
			continue
		case b.redactor == nil:
		case stamped:
			stamp := line[:len(line)-len(text)]
			text = b.redactor.LogLine(text)
			line = stamp + text
		default: // lines without a timestamp may contain rows and statements
			hidden++
			continue
		}
		out.WriteString(model.Printable(line, 0) + "\n")
		if stamped {
			b.addLogEntry(seen, node, at, text)
		}
	}
	if log.Truncated && first.After(b.From) {
		b.Missing = append(b.Missing, fmt.Sprintf("the error log of %s before %s: only its end is read", node, first.Local().Format(time.DateTime)))
	}
	about := "the error log of " + node
	if hidden > 0 {
		about += ", without " + phrase.Count(hidden, "line") + " that may contain data"
	}
	b.files = append(b.files, file{"logs/" + fileName(node) + ".log", about, out.String()})
}

var (
	logLevelPattern   = regexp.MustCompile(`^[^\[\]]{0,40}\[(ERROR|Warning|Note|System)\] (?:\[[A-Za-z0-9-]+\] )*`)
	digits            = regexp.MustCompile(`[0-9]+`)
	logLevels         = map[string]model.Level{"ERROR": model.LevelCritical, "Warning": model.LevelWarning}
	lifecycleMessages = []string{"ready for connections", "Normal shutdown", "Shutdown complete", " as process "}
)

// addLogEntry adds errors, warnings, startups and shutdowns to the timeline. A repeated error or warning gets a single
// entry.
func (b *bundle) addLogEntry(seen map[string]int, node string, at time.Time, text string) {
	m := logLevelPattern.FindStringSubmatch(text)
	if m == nil {
		return
	}
	level := logLevels[m[1]]
	text = text[len(m[0]):]
	if level == model.LevelOK && !slices.ContainsFunc(lifecycleMessages, func(part string) bool { return strings.Contains(text, part) }) {
		return
	}
	if level > model.LevelOK {
		key := m[1] + digits.ReplaceAllString(text, "0")
		if i, again := seen[key]; again {
			b.entries[i].repeats++
			b.entries[i].until = at
			return
		}
		seen[key] = len(b.entries)
	}
	b.entries = append(b.entries, entry{at: at, level: level, source: "log of " + node, what: text})
}
