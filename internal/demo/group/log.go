package group

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// logLine is an error log entry. It is formatted for the flavour when the log is read.
type logLine struct {
	at    time.Time
	level string
	text  string
}

// keptLines bounds an error log.
const keptLines = 1000

type errorLog struct {
	Path   string // @@log_error
	engine *Engine
	lines  []logLine

	text      strings.Builder // the lines formatted so far
	formatted int
}

func (l *errorLog) note(format string, args ...any) { l.add("Note", format, args...) }

func (l *errorLog) warn(format string, args ...any) { l.add("Warning", format, args...) }

// Errorf logs an error.
func (l *errorLog) Errorf(format string, args ...any) { l.add("ERROR", format, args...) }

func (l *errorLog) add(level, format string, args ...any) {
	if l.lines = append(l.lines, logLine{l.engine.Clock(), level, fmt.Sprintf(format, args...)}); len(l.lines) > keptLines {
		l.lines = append(l.lines[:0], l.lines[len(l.lines)-keptLines/2:]...)
		l.text.Reset()
		l.formatted = 0
	}
}

// Rotate drops all lines.
func (l *errorLog) Rotate() { *l = errorLog{Path: l.Path, engine: l.engine} }

var seqnoInLog = regexp.MustCompile(`\b\d{7,}\b`)

// rewind lowers the seqnos that led up to the last one.
func (l *errorLog) rewind(last, by int64) {
	for i := range l.lines {
		l.lines[i].text = seqnoInLog.ReplaceAllStringFunc(l.lines[i].text, func(number string) string {
			if seqno, _ := strconv.ParseInt(number, 10, 64); last-by < seqno && seqno <= last {
				return strconv.FormatInt(max(seqno-by, 0), 10)
			}
			return number
		})
	}
	l.text.Reset()
	l.formatted = 0
}

// Text returns the contents of the log file.
func (l *errorLog) Text() string {
	for _, line := range l.lines[l.formatted:] {
		l.text.WriteString(l.engine.Profile.LogLine(line.at, line.level, line.text))
	}
	l.formatted = len(l.lines)
	return l.text.String()
}

// LogLine formats a line of the flavour's error log.
func (f *Profile) LogLine(at time.Time, level, text string) string {
	at = at.UTC()
	if f.Flavour == PXC {
		return at.Format("2006-01-02T15:04:05.000000Z") + " 0 " + pxcMessage(level, text) + "\n"
	}
	return fmt.Sprintf("%s %2d:%02d:%02d 0 [%s] %s\n", at.Format("2006-01-02"), at.Hour(), at.Minute(), at.Second(), level, text)
}

// byServer begins those of the messages about replication that the server writes, and not the provider.
var byServer = []string{"Synchronized with group", "Running: ", "SST failed", "SST script", "Shutdown replication", "Recovered position"}

// pxcMessage tags a message as PXC 8 does.
func pxcMessage(level, text string) string {
	code, part := "MY-000000", "Server"
	if rest, ok := strings.CutPrefix(text, "WSREP: "); ok {
		part, text = "Galera", rest
		if slices.ContainsFunc(byServer, func(words string) bool { return strings.HasPrefix(rest, words) }) {
			part = "WSREP"
		}
	}
	if rest, ok := strings.CutPrefix(text, "WSREP_SST: [INFO] "); ok {
		part, text = "WSREP-SST", rest
	}
	switch {
	case strings.Contains(text, " starting as process "):
		level, code = "System", "MY-010116"
	case strings.HasSuffix(text, ": ready for connections."):
		level, code = "System", "MY-010931"
	case strings.HasPrefix(text, "Received SHUTDOWN"):
		level, code = "System", "MY-013172"
	case strings.HasSuffix(text, ": Shutdown complete"):
		level, code = "System", "MY-010910"
	case text == "Aborting":
		code = "MY-010119"
	}
	return fmt.Sprintf("[%s] [%s] [%s] %s", level, code, part, text)
}

// shortUUID abbreviates a UUID as gcomm does.
func shortUUID(uuid string) string {
	if groups := strings.Split(uuid, "-"); len(groups) == 5 {
		return groups[0] + "-" + groups[3]
	}
	return uuid
}

// logView logs gcomm's messages about a new view.
func (n *Node) logView(v *view) {
	kind := "NON_PRIM"
	if v.Primary {
		kind = "PRIM"
	}
	var b strings.Builder
	for _, m := range v.Members {
		b.WriteString("\t" + shortUUID(m.UUID) + ",0\n")
	}
	form := "WSREP: view(view_id(%s,%s,%d) memb {\n%s} joined {\n} left {\n} partitioned {\n})"
	if n.Engine.Profile.Flavour == PXC {
		form = "WSREP: Current view of cluster as seen by this node\nview (view_id(%s,%s,%d)\nmemb {\n%s\t}\n" +
			"joined {\n\t}\nleft {\n\t}\npartitioned {\n\t}\n)"
	}
	n.Log.note(form, kind, shortUUID(v.Members[0].UUID), v.Conf, b.String())
	if !v.Primary {
		n.Log.note("WSREP: New COMPONENT: primary = no, bootstrap = no, my_idx = %d, memb_num = %d", n.LocalIndex, len(v.Members))
		n.Log.note("WSREP: Received NON-PRIMARY.")
		return
	}
	n.Log.note("WSREP: save pc into disk")
	n.Log.note("WSREP: New COMPONENT: primary = yes, bootstrap = no, my_idx = %d, memb_num = %d", n.LocalIndex, len(v.Members))
}

func (n *Node) logStart() {
	banner := n.Engine.Profile.banner
	if uid := n.Engine.Profile.Variable("server_uid"); uid != nil {
		banner += " server_uid " + uid.Initial(n)
	}
	if n.Engine.Profile.Flavour == PXC {
		n.Log.note("%s starting as process %d", banner, n.PID())
	} else {
		n.Log.note("Starting %s as process %d", banner, n.PID())
	}
	n.Log.note("WSREP: Loading provider %s initial position: %s", n.Engine.Profile.Variable("wsrep_provider").Initial(n), n.Position())
	n.Log.note("WSREP: wsrep_load(): Galera %s by Codership Oy <info@codership.com> loaded successfully.", n.Engine.Profile.Provider)
}

// logLeave logs a shutdown or an abort.
func (n *Node) logLeave(aborted bool) {
	if aborted {
		n.Log.note("%s", viewText(NilUUID, -1, false, -1, nil))
		n.Log.note("WSREP: %s: Terminated.", n.Engine.Profile.Program)
		return
	}
	if n.Engine.Profile.Flavour == PXC {
		n.Log.note("Received SHUTDOWN from user <via user signal>. Shutting down mysqld.")
	} else {
		n.Log.note("%s (initiated by: unknown): Normal shutdown", n.Engine.Profile.Program)
	}
	n.Log.note("WSREP: Shutdown replication")
	n.Log.note("%s", viewText(OrNil(n.History), n.Committed, false, -1, nil))
	n.Log.note("WSREP: Shifting OPEN -> CLOSED (TO: %d)", n.Committed)
	n.Log.note("%s: Shutdown complete", n.Engine.Profile.Program)
}
