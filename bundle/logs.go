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
const slack = time.Minute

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
		all.Go(func() { logs[i], errs[i] = b.Hosts.LogEnd(ctx, n) })
	}
	all.Wait()
	for i, n := range nodes {
		if errs[i] != nil {
			b.Missing = append(b.Missing, "the error log of "+n.Name+": "+errs[i].Error())
			continue
		}
		b.takeLog(n.Name, logs[i])
	}
}

// addLog adds the log lines that fall within the bundle's period.
func (b *bundle) takeLog(node string, log *host.History) {
	var out strings.Builder
	seen := map[string]int{} // timeline index by message
	first, within, hidden := time.Time{}, false, 0
	for line := range strings.Lines(log.Text) {
		line = strings.TrimRight(line, "\r\n")
		at, text, stamped := apart.Stamp(line, log.Zone)
		if stamped {
			within = !at.Before(b.From) && !at.After(b.To.Add(slack))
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
			b.remark(seen, node, at, text)
		}
	}
	if log.Cut && first.After(b.From) {
		b.Missing = append(b.Missing, fmt.Sprintf("the error log of %s before %s: only its end is read", node, first.Local().Format(time.DateTime)))
	}
	about := "the error log of " + node
	if hidden > 0 {
		about += ", without " + phrase.Count(hidden, "line") + " that may contain data"
	}
	b.files = append(b.files, file{"logs/" + fileName(node) + ".log", about, out.String()})
}

var (
	levelForm  = regexp.MustCompile(`^[^\[\]]{0,40}\[(ERROR|Warning|Note|System)\] (?:\[[A-Za-z0-9-]+\] )*`)
	figures    = regexp.MustCompile(`[0-9]+`)
	logLevels  = map[string]model.Level{"ERROR": model.LevelCritical, "Warning": model.LevelWarning}
	lifecycles = []string{"ready for connections", "Normal shutdown", "Shutdown complete", " as process "}
)

// addLogEntry adds errors, warnings, startups and shutdowns to the timeline. A repeated error or warning gets a single
// entry.
func (b *bundle) remark(seen map[string]int, node string, at time.Time, text string) {
	m := levelForm.FindStringSubmatch(text)
	if m == nil {
		return
	}
	level := logLevels[m[1]]
	text = text[len(m[0]):]
	if level == model.LevelOK && !slices.ContainsFunc(lifecycles, func(part string) bool { return strings.Contains(text, part) }) {
		return
	}
	if level > model.LevelOK {
		key := m[1] + figures.ReplaceAllString(text, "0")
		if i, again := seen[key]; again {
			b.line[i].times++
			b.line[i].until = at
			return
		}
		seen[key] = len(b.line)
	}
	b.line = append(b.line, entry{at: at, level: level, source: "log of " + node, what: text})
}
