package timeline

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// Words tell an event. The text has no subject: it follows the name of the node whose log has the event.
type Words struct {
	Level model.Level
	Text  string
}

// Teller words the events of one log, which it must be given all of and in order: what a line means depends on earlier
// ones. The zero value is ready for use.
type Teller struct {
	// Redact, if set, is applied to whatever is quoted from a line.
	Redact func(string) string

	before   history.Position // where the node was when it asked for a transfer
	copied   history.Position // where an SST left it
	founding bool
	stopping bool
}

// Tell returns the words for an event, or false if it is not worth a row. A failed start is told by its Summary, without
// the reason: that may be in another log, see errorlog.Explain.
func (t *Teller) Tell(e *errorlog.Event) (Words, bool) {
	var w Words
	switch e.Kind {
	case errorlog.Started:
		*t = Teller{Redact: t.Redact}
		w.Text = "started"
		if e.Server != nil && e.Server.Version != "" {
			number, _, _ := strings.Cut(e.Server.Version, "-")
			w.Text += ", " + number
		}
	case errorlog.Founding:
		if !t.founding { // several lines say so
			w = Words{model.LevelNotice, "bootstrapped"}
		}
		t.founding = true
	case errorlog.Viewed:
		t.founding = false
		w = viewWords(e.View, t.stopping)
	case errorlog.Shifted:
		w = stateWords[e.State]
	case errorlog.Summary:
		*t = Teller{Redact: t.Redact}
		w = runWords(e.Run)
	case errorlog.Trouble:
		w = Words{model.LevelWarning, t.Quote(&e.Line)}
	case errorlog.Crashed:
		w = Words{model.LevelCritical, "crashed" + signalIn(e.Text)}
	case errorlog.Recovered:
		if e.Position.Known() && t.before == (history.Position{}) { // it also does so after a transfer
			w.Text = fmt.Sprintf("recovered seqno %d", e.Position.Seqno)
		}
	case errorlog.Voted:
		w = Words{model.LevelWarning, "vote on a write-set that failed" + atSeqno(e.Position)}
	default:
		t.stopping = t.stopping || e.Kind == errorlog.Stopping
		w = cmp.Or(fixedWords[e.Kind], t.transferWords(e))
	}
	return w, w.Text != ""
}

// Quote returns the text of a line, redacted if that is asked for.
func (t *Teller) Quote(l *errorlog.Line) string {
	text := strings.TrimPrefix(strings.TrimSpace(l.Text), "WSREP: ")
	switch {
	case t.Redact == nil:
		return text
	case l.Stamped:
		return t.Redact(text)
	}
	return "(hidden: a line without a time may be part of a row or a statement)"
}

var signalForm = regexp.MustCompile(`got signal (\d+)|status=(\d+)`)

func signalIn(text string) string {
	if m := signalForm.FindStringSubmatch(text); m != nil {
		return " with signal " + m[1] + m[2]
	}
	return ""
}

var fixedWords = map[errorlog.Kind]Words{
	errorlog.Ready:     {model.LevelOK, "ready for clients"},
	errorlog.Suspected: {model.LevelWarning, "lost contact with a member"},
	errorlog.Outvoted:  {model.LevelCritical, "left as inconsistent with the group"},
	errorlog.Reversed:  {model.LevelCritical, "aborted: it is ahead of the group"},
	errorlog.Conflict:  {model.LevelCritical, "left: two Primary Components met"},
	errorlog.Stopping:  {model.LevelNotice, "shutdown requested"},
	errorlog.Aborted:   {model.LevelCritical, "gave up"},
}

// stateWords leave out the states that a view or a transfer tells better.
var stateWords = map[string]Words{
	"SYNCED":         {model.LevelOK, "Synced"},
	"DONOR/DESYNCED": {model.LevelNotice, "Donor/Desynced"},
}

func (t *Teller) transferWords(e *errorlog.Event) Words {
	var joiner, donor string
	if e.Transfer != nil {
		joiner, donor = e.Transfer.Joiner.Name, e.Transfer.Donor.Name
	}
	joiner, donor = cmp.Or(joiner, "a joiner"), cmp.Or(donor, "a donor")
	switch e.Kind {
	case errorlog.Behind:
		t.before = e.Position
		if !e.Position.Known() {
			return Words{model.LevelNotice, "has no position, needs an SST"}
		}
		return Words{model.LevelNotice, "needs a transfer, is" + atSeqno(e.Position)}
	case errorlog.Requested:
		return Words{model.LevelNotice, "transfer " + donor + " -> " + joiner + " begins"}
	case errorlog.Transferred:
		return Words{model.LevelOK, "transfer " + donor + " -> " + joiner + " sent"}
	case errorlog.TransferFailed:
		return Words{model.LevelWarning, "transfer " + donor + " -> " + joiner + " failed"}
	case errorlog.ReceivedSST:
		if history.Replaced(t.before, e.Position) {
			t.copied = e.Position
			return Words{model.LevelNotice, "data replaced by SST" + atSeqno(e.Position)}
		}
	case errorlog.ReceivedIST:
		if e.Position != t.copied { // Galera 4 ends each SST with one
			return Words{model.LevelOK, "IST received" + atSeqno(e.Position)}
		}
	}
	return Words{}
}

func atSeqno(p history.Position) string {
	if p.Seqno < 0 || p == (history.Position{}) {
		return ""
	}
	return fmt.Sprintf(" at seqno %d", p.Seqno)
}

func viewWords(v *history.Membership, stopping bool) Words {
	switch {
	case v.FromSST, v.Primary && v.Own < 0: // of the past, and of other nodes
		return Words{}
	case v.Primary:
		return Words{model.LevelOK, "Primary" + atSeqno(v.Position) + ": " + members(v)}
	case v.Own < 0 || v.Size == 0:
		return Words{model.LevelNotice, "left the group" + atSeqno(v.Position)}
	case stopping:
		return Words{}
	}
	return Words{model.LevelWarning, "non-Primary: " + members(v)}
}

// members lists the members of a view by name, or counts them if the log does not name them all.
func members(v *history.Membership) string {
	names := memberNames(v)
	if len(names) == 0 || len(names) != v.Size {
		return humanize.Count(v.Size, "member")
	}
	return strings.Join(names, ", ")
}

func memberNames(v *history.Membership) []string {
	var names []string
	for _, m := range v.Members {
		if m.Name != "" && m.Name != "unspecified" {
			names = append(names, m.Name)
		}
	}
	slices.SortFunc(names, humanize.CompareNatural)
	return names
}

func runWords(r *errorlog.Run) Words {
	switch {
	case r.Failed():
		return Words{model.LevelCritical, "start failed"}
	case r.End == errorlog.EndStopped:
		return Words{model.LevelNotice, "shut down"}
	case r.End == errorlog.EndVanished:
		return Words{model.LevelCritical, "killed some time after this, or its host went down"}
	}
	return Words{}
}
