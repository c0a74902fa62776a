package host

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
)

// Failure is the error from a stopped server's last start. Text is empty if no failure is known.
type Failure struct {
	At    string `json:"at,omitempty"` // in the log's time zone
	Text  string `json:"text,omitempty"`
	Cause Cause  `json:"cause,omitempty"`
}

// Cause classifies a server's startup error.
type Cause string

// The recognised causes.
const (
	CauseOwner   Cause = "owner"   // it may not read or write its files
	CauseOptions Cause = "options" // it refuses an option
	CausePort    Cause = "port"    // something else listens on its port
	CauseSpace   Cause = "space"
	CauseMemory  Cause = "memory"
	CauseLocked  Cause = "locked"  // another server uses its data
	CauseLibrary Cause = "library" // the Galera library cannot be loaded
	CauseKeys    Cause = "keys"    // its data is encrypted
	CauseCorrupt Cause = "corrupt" // it has read its data and cannot use it
	CauseAlone   Cause = "alone"   // it found no member of its cluster
)

// causes maps error fragments to causes. Environment problems come first, because they also make the data look corrupt.
var causes = []struct {
	cause Cause
	words []string
}{
	{CauseOwner, []string{"ermission denied", "rrcode: 13", "errno: 13", "must be writable"}},
	{CauseOptions, []string{"unknown variable", "unknown option", "ambiguous option"}},
	{CausePort, []string{"Address already in use", "another server running on port"}},
	{CauseSpace, []string{"No space left", "isk is full"}},
	{CauseMemory, []string{"annot allocate memory"}},
	{CauseLocked, []string{"Unable to lock"}},
	{CauseLibrary, []string{"wsrep_load(): dlopen"}},
	{CauseKeys, []string{"encrypt"}},
	{"", []string{"Operating system error"}},
	{CauseCorrupt, []string{
		"is in the future", "orrupt", "Missing FILE_CHECKPOINT", "Invalid log header", "No valid checkpoint", "Data Dictionary initialization failed",
		"ria recovery failed", "./ib_logfile0 was not found", "Space id and page no stored in the page",
	}},
	{CauseAlone, []string{"failed to reach primary view"}},
}

func causeOf(text string) (c Cause, known bool) {
	for i := range causes {
		if slices.ContainsFunc(causes[i].words, func(words string) bool { return strings.Contains(text, words) }) {
			return causes[i].cause, true
		}
	}
	return "", false
}

var (
	stampForm = regexp.MustCompile(`\d{4}-\d\d-\d\d[ T]+\d{1,2}:\d\d:\d\d`)
	// labelForm matches MySQL's message prefix: [MY-010119] [Server].
	labelForm = regexp.MustCompile(`^(\[[\w-]+\] )+`)
)

// failureIn returns the error of the newest start in a log, if it failed, preferring the first with a known cause. last
// is the log's final timestamp.
func failureIn(lines []string) (f Failure, last string) {
	var first Failure
	for i, line := range lines {
		_, text, wrong := strings.Cut(line, "[ERROR] ")
		if wrong {
			text = labelForm.ReplaceAllString(text, "")
		}
		switch {
		case strings.Contains(line, "as process "), strings.Contains(line, "ready for connections"), strings.Contains(line, "hutdown complete"):
			f, first = Failure{}, Failure{}
		case !wrong:
		case strings.HasPrefix(text, "Aborting"):
			f, first = first, Failure{}
			f.At = lastStamp(lines[:i+1])
		default:
			if c, known := causeOf(text); first.Text == "" || first.Cause == "" && known {
				first = Failure{Text: model.Printable(sqltext.HideSecrets(strings.TrimSpace(text)), lineLimit), Cause: c}
			}
		}
	}
	if f.Text == "" {
		f = Failure{}
	}
	return f, lastStamp(lines)
}

// lastStamp returns the final timestamp in a log, or "".
func lastStamp(lines []string) string {
	for _, line := range slices.Backward(lines) {
		if all := stampForm.FindAllString(line, -1); len(all) > 0 { // the server's timestamp follows the journal's
			return strings.Replace(all[len(all)-1], "T", " ", 1)
		}
	}
	return ""
}

// failure reads why a stopped server did not start. The position recovery that precedes a start logs to the unit's
// journal, regardless of log_error.
func (r *reader) failure(s *State) Part[Failure] {
	if !s.Server.Known() || s.Server.Value.Running || !s.Log.Known() {
		return Part[Failure]{}
	}
	f, last := failureIn(s.Log.Value.Lines)
	unit := r.facts.journalUnit()
	if unit == "" || s.Log.Value.journal {
		return known(f)
	}
	text, err := r.run("journalctl", "--no-pager", "-o", "short-iso", "-n", strconv.Itoa(logLines), "-u", unit)
	if err != nil {
		return known(f) // no systemd, or no permission
	}
	if before, _ := failureIn(strings.Split(text, "\n")); before.Text != "" && before.At >= last {
		return known(before)
	}
	return known(f)
}
