package errorlog

import (
	"cmp"
	"encoding/json"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
)

// unwrapper takes lines out of what carried them. Wrappers nest: a collector's JSON in a pod's log with timestamps.
type unwrapper struct {
	zone   *time.Location
	pasted bool
	number int
	at     time.Time
	times  map[string]time.Time // at, by container
	dated  bool                 // a line has had a year
	held   []Line               // that wait for one

	prefixes map[string]int // how many words a viewer puts before a line, by the first

	quoted      string // the file that an SST script is copying into the log
	quotedLines int
}

// maxQuoted keeps a quoted file whose end was lost from swallowing the log.
const maxQuoted = 20000

// maxWrappers bounds the work on one line.
const maxWrappers = 5

// wrapping is what the wrappers of a line said about it.
type wrapping struct {
	stamp
	file      string
	container string
	depth     int
}

func (u *unwrapper) unwrap(raw string, yield func(Line) bool) bool {
	u.number++
	if strings.HasPrefix(raw, "←[") { // as Windows' console shows an escape
		raw = strings.ReplaceAll(raw, "←[", "\x1b[")
	}
	if strings.IndexByte(raw, '\x1b') >= 0 {
		raw = ansi.Strip(raw) // entrypoints and compose use colours
	}
	if u.pasted {
		raw = unmark(raw)
		for end := nextLineIn(raw); end > 0; end = nextLineIn(raw) {
			if !u.peel(raw[:end], wrapping{}, yield) {
				return false
			}
			raw = raw[end+1:]
		}
	}
	return u.peel(raw, wrapping{}, yield)
}

func (u *unwrapper) peel(text string, w wrapping, yield func(Line) bool) bool {
	for ; w.depth < maxWrappers; w.depth++ {
		bare := strings.TrimLeft(text, " \t") // the journal indents the further lines of a message
		s, rest, timed := cutStamp(bare, u.zone)
		if !timed {
			s, rest, timed = cutSyslogStamp(bare, u.zone, u.at)
		}
		if timed {
			if s.zoned || !w.zoned { // a wrapper that knows the zone beats a server that does not
				w.stamp = s
			}
			if level, message, ok := cutLevel(rest); ok {
				return u.message(Line{Stamped: true, Level: level, Text: message}, w, yield)
			}
			text = cutSender(strings.TrimPrefix(rest, " "))
			continue
		}
		if r, ok := decodeRecord(bare); ok {
			return u.record(r, w, yield)
		}
		if u.pasted && w.depth == 0 {
			if rest, file, ok := cutGrep(bare); ok {
				w.container, text = file, rest
				continue
			}
			text = bare
		}
		rest, cut := cutSource(text)
		container := containerIn(text[:len(text)-len(rest)])
		if !cut && w.depth == 0 {
			rest, container, cut = u.cutViewer(text)
		}
		if !cut {
			break
		}
		w.container, text = cmp.Or(w.container, container), rest
	}
	return u.message(u.unstamped(text, &w), w, yield)
}

// Unwrap returns what docker, kubectl, a collector or the journal carried in a line of another log, and its container.
// It removes each wrapper only once, because a line of SQL may look like one.
func Unwrap(line string) (text, container string) {
	if strings.HasPrefix(line, "\x1b") {
		line = ansi.Strip(line)
	}
	text = line
	_, _, stampFirst := cutStamp(line, time.UTC)
	mayNameSource := !stampFirst && !strings.HasPrefix(line, "{")
	if rest, ok := cutSource(line); ok && mayNameSource {
		text, container = rest, clean(containerIn(line[:len(line)-len(rest)]))
	}
	s, rest, timed := cutStamp(text, time.UTC)
	if timed {
		timed = s.zoned && !ByServer(text)
	} else {
		_, rest, timed = cutSyslogStamp(text, time.UTC, time.Time{})
	}
	if timed {
		text = cutSender(strings.TrimPrefix(rest, " "))
	}
	if r, ok := decodeRecord(text); ok {
		text = cmp.Or(r.Log, r.Message)
	}
	return text, container
}

// unstamped reads a line that the server gave no time. An SST script of MariaDB puts its own at the end.
func (u *unwrapper) unstamped(text string, w *wrapping) Line {
	rest, byScript := strings.CutPrefix(text, "WSREP_SST: ")
	if byScript {
		if open := strings.LastIndex(rest, " ("); open >= 0 {
			if s, after, ok := cutStamp(rest[open+2:], u.zone); ok && after == ")" {
				rest = rest[:open]
				if !w.zoned {
					w.stamp = s
				}
			}
		}
	}
	if level, message, ok := cutLevel(rest); ok {
		tagged := u.pasted && strings.Contains(rest, "] [MY-") // so it had a time once
		return Line{Stamped: tagged, Level: level, Text: message, bySST: byScript}
	}
	if level, message, ok := cutBitnami(text); ok {
		return Line{Level: level, Text: message}
	}
	if u.pasted {
		return cutDown(text)
	}
	return Line{Level: levelInside(text), Text: text}
}

// message yields a line with its time and file. rsyslog has put the lines of a message into one.
func (u *unwrapper) message(l Line, w wrapping, yield func(Line) bool) bool {
	if !w.at.IsZero() {
		u.at, u.dated = w.at, u.dated || !w.guess
	}
	if w.container != "" {
		u.keepTimeOf(w.container, !w.at.IsZero())
	}
	l.Number, l.At, l.Container = u.number, u.at, w.container
	l.File = cmp.Or(w.file, u.quote(l.Text))
	if w.depth == 0 || !strings.Contains(l.Text, "#01") {
		return yield(l)
	}
	for part := range strings.SplitSeq(l.Text, "#012") {
		l.Text = strings.ReplaceAll(part, "#011", "\t")
		if !yield(l) {
			return false
		}
		l.Stamped, l.Level = false, Plain
	}
	return true
}

// keepTimeOf gives a line without a time that of its own container's last line: those of others may have come between.
func (u *unwrapper) keepTimeOf(container string, timed bool) {
	last, known := u.times[container]
	switch {
	case !timed && known:
		u.at = last
	case timed && (known || len(u.times) < maxContainers):
		if u.times == nil {
			u.times = map[string]time.Time{}
		}
		u.times[container] = u.at
	}
}

// The lines with which PXC's SST script frames another file: ------------ innobackup.backup.log (START) ------------
const (
	quoteStart = " (START) ---"
	quoteEnd   = " (END) ---"
)

// quote returns the name of the file that the line was copied from, or "".
func (u *unwrapper) quote(text string) string {
	u.quotedLines++
	if u.quotedLines > maxQuoted {
		u.quoted = ""
	}
	file := u.quoted
	if !strings.HasPrefix(text, "---") {
		return file
	}
	if name, _, ok := strings.Cut(strings.TrimLeft(text, "- "), quoteStart); ok {
		u.quoted, u.quotedLines = clean(name), 0
		return u.quoted
	}
	if strings.Contains(text, quoteEnd) {
		u.quoted = ""
	}
	return file
}

// senderForm matches what syslog and the journal put after their time: the host and the program.
var senderForm = regexp.MustCompile(
	`^ ?[\w.-]+ (kernel|[\w.@/()-]+\[\d+\]|mysqld|mariadbd|-?wsrep-sst-\w+|-innobackupex-\w+):( |$)`)

// cutSender removes what follows the time of a wrapper.
func cutSender(text string) string {
	for _, stream := range []string{"stdout F ", "stderr F ", "stdout P ", "stderr P "} { // Kubernetes' files
		if rest, ok := strings.CutPrefix(text, stream); ok {
			return rest
		}
	}
	// The expression is slow, and most lines fail a cheaper test.
	if _, rest, _ := strings.Cut(strings.TrimPrefix(text, " "), " "); !strings.HasSuffix(firstWord(rest), ":") {
		return text
	}
	return text[len(senderForm.FindString(text)):]
}

func firstWord(text string) string {
	word, _, _ := strings.Cut(text, " ")
	return word
}

// cutSource removes a prefix that names the source of a line: kubectl's, compose's, a program's with its process id,
// the backup tool's thread.
func cutSource(text string) (rest string, ok bool) {
	word, rest, _ := strings.Cut(text, " ")
	switch {
	case word == "":
		return text, false
	case strings.HasPrefix(word, "[pod/"), word == "[00]", word == "[01]":
		return rest, true
	case strings.HasSuffix(word, "]:") && word[0] != '[':
		return rest, true
	}
	rest, ok = strings.CutPrefix(strings.TrimLeft(rest, " "), "|")
	return strings.TrimPrefix(rest, " "), ok
}

// containerIn returns the pod or container that a prefix names, or "". Swarm's tasks go by their host, which outlasts them.
func containerIn(prefix string) string {
	if path, ok := strings.CutPrefix(prefix, "[pod/"); ok {
		pod, _, _ := strings.Cut(path, "/")
		return pod
	}
	if !strings.Contains(prefix, " |") {
		return ""
	}
	name := firstWord(prefix)
	return name[strings.LastIndexByte(name, '@')+1:]
}

// record is a line of Docker's files, of a log collector, or of journalctl -o json.
type record struct {
	Log     string `json:"log"`
	Message string `json:"message"`
	Time    string `json:"time"`
	File    string `json:"file"`
}

func decodeRecord(text string) (r record, ok bool) {
	if !strings.HasPrefix(text, `{"`) && !strings.HasPrefix(text, `{ "`) {
		return record{}, false
	}
	var decoded record
	if json.Unmarshal([]byte(text), &decoded) != nil {
		return record{}, false
	}
	return decoded, decoded.Log != "" || decoded.Message != ""
}

// otherFiles are in the names of what a collector gathers beside the error log.
var otherFiles = []string{"backup", "post.processing", "wsrep_recovery", "slow"}

func (u *unwrapper) record(r record, w wrapping, yield func(Line) bool) bool {
	if s, _, ok := cutStamp(r.Time, u.zone); ok {
		w.stamp = s
	}
	if name := path.Base(r.File); containsAny(name, otherFiles) {
		w.file = clean(name)
	}
	w.depth++
	for line := range strings.Lines(cmp.Or(r.Log, r.Message)) {
		if !u.peel(strings.TrimRight(line, "\r\n"), w, yield) {
			return false
		}
	}
	return true
}
