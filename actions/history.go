package actions

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// PastRun is one run as the journal or the audit log tells it.
type PastRun struct {
	ID     string // random
	Action string
	Title  string
	Part   string // the procedure that it was a part of; "" if none
	User   string // who began it, and on which machine
	Host   string
	PID    int
	Began  time.Time // by the clock of the console's machine
	Last   time.Time // when something was last written about it
	Steps  []PastStep
	Ended  bool
	Died   bool   `json:"-"` // its console is gone, and it has no end; only a Tail tells
	Stage  string // how it ended, in the log's words; "" before
	Text   string
	Came   Arrival
}

// PastStep is what is known of one step of a past run.
type PastStep struct {
	Node  string // name
	Text  string // what was to be run
	Stage string // in the log's words; "waiting" for one that was not begun
	Words string
}

// Procedure is something that is made of several runs, such as a rolling restart.
// The journal tells how far it is, for a console that comes after.
type Procedure struct {
	ID      string          `json:"id"`   // random; Plan.Part of its runs
	Kind    string          `json:"kind"` // "rolling-restart"
	State   string          `json:"state"`
	Details json.RawMessage `json:"details,omitempty"`

	At   time.Time `json:"at,omitzero"` // of the newest line
	User string    `json:"user,omitempty"`
}

// History is what was done to a cluster, the oldest first.
type History struct {
	Runs       []PastRun
	Procedures []Procedure // the newest line of each
}

func (h *History) add(line *AuditLine) {
	if p := line.Procedure; p != nil {
		p.At = line.At
		if line.Console != nil {
			p.User = line.Console.User
		}
		h.Procedures = append(slices.DeleteFunc(h.Procedures, func(o Procedure) bool { return o.ID == p.ID }), *p)
		return
	}
	if line.Event == "intent" && line.Plan != nil {
		r := PastRun{ID: line.Run, Action: line.Action, Title: line.Plan.Title, Part: line.Plan.Part, Began: line.At, Last: line.At}
		if c := line.Console; c != nil {
			r.User, r.Host, r.PID = cmp.Or(c.Sudo, c.User), c.Host, c.PID
		}
		for _, s := range line.Plan.Steps {
			r.Steps = append(r.Steps, PastStep{Node: s.Node, Text: s.Text, Stage: Waiting.String()})
		}
		h.Runs = append(h.Runs, r)
		return
	}
	i := len(h.Runs) - 1
	for i >= 0 && h.Runs[i].ID != line.Run {
		i--
	}
	if i < 0 {
		return
	}
	r := &h.Runs[i]
	r.Last = line.At
	switch s := line.Step; {
	case s != nil && s.Index >= 0 && s.Index < len(r.Steps):
		r.Steps[s.Index].Stage, r.Steps[s.Index].Words = s.Stage, s.Text
	case line.Result != nil:
		r.Ended, r.Stage, r.Text, r.Came = true, line.Result.Stage, line.Result.Text, line.Result.Came
	}
}

// Open are the runs without an end: their consoles are at work on them, or died.
func (h *History) Open() []PastRun {
	return slices.DeleteFunc(slices.Clone(h.Runs), func(r PastRun) bool { return r.Ended })
}

// silence is how long nothing may be written about a run of a console on another
// machine, which cannot be looked at from here, before it counts as dead.
const silence = 10 * time.Minute

// Alive reports whether the console that began the run may still be at work.
func (r *PastRun) Alive(now time.Time) bool {
	if name, err := os.Hostname(); err != nil || name != r.Host {
		return now.Sub(r.Last) < silence
	}
	return processAlive(r.PID)
}

// processAlive reports whether a process exists that may be a console.
func processAlive(pid int) bool {
	if pid <= 0 || errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
		return false
	}
	// A number that was given to another program since is no console. Where there is
	// no /proc that cannot be told.
	theirs, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "comm"))
	ours, errOurs := os.ReadFile("/proc/self/comm")
	return err != nil || errOurs != nil || bytes.Equal(theirs, ours)
}

// Words say a run that has no end for people.
func (r *PastRun) Words(now time.Time) string {
	last := ""
	for _, s := range r.Steps {
		if s.Stage != Waiting.String() {
			last = fmt.Sprintf("; %s: %s", s.Text, strings.TrimSpace(s.Stage+" "+s.Words))
		}
	}
	return model.Printable(fmt.Sprintf("%q, started by %s on %s (process %d) %s ago%s", r.Title, orUnknownUser(r.User), r.Host, r.PID,
		phrase.Span(max(now.Sub(r.Began), 0)), last), 500)
}

func orUnknownUser(name string) string { return cmp.Or(name, "an unknown user") }

// busy says which other run keeps one from beginning: one that was begun before it,
// by a console that lives, and that is not just a kill. "" if none does. Of two that
// begin at once, the journal's order decides.
func (a *Audit) busy(cluster, id string) string {
	h, err := a.History(cluster)
	if err != nil {
		return "cannot check for other consoles: " + err.Error()
	}
	now := time.Now()
	at := slices.IndexFunc(h.Runs, func(r PastRun) bool { return r.ID == id })
	if at < 0 {
		return a.Journal().Path + " was just removed: try again"
	}
	for i := range at {
		if r := &h.Runs[i]; !r.Ended && !r.lets(&h.Runs[at]) && r.Alive(now) {
			return "another run is in progress in this cluster: " + r.Words(now)
		}
	}
	return ""
}

// lets reports whether another run may go on beside this one.
func (r *PastRun) lets(other *PastRun) bool {
	kind := actionOf(r.Action)
	return kind != nil && kind.Besides && r.Action == other.Action && !sameNode(r, other)
}

// CutOff are the runs whose console died before their end, the newest last: what
// they left half done has to be looked at. Those after which something else was
// done on the same node count no more.
func (h *History) CutOff(now time.Time) []PastRun {
	var out []PastRun
	for i := range h.Runs {
		r := &h.Runs[i]
		later := slices.ContainsFunc(h.Runs[i+1:], func(o PastRun) bool { return o.Ended && sameNode(r, &o) })
		if !r.Ended && !later && !r.Alive(now) {
			out = append(out, *r)
		}
	}
	return out
}

func sameNode(a, b *PastRun) bool {
	return slices.ContainsFunc(a.Steps, func(s PastStep) bool {
		return slices.ContainsFunc(b.Steps, func(o PastStep) bool { return o.Node == s.Node })
	})
}

// Others is what other consoles do to a cluster, or did not bring to an end, each in
// one line for people.
type Others struct {
	Busy   []string // at work now
	CutOff []string // died in the middle
}

// Others reads from the journal what other runs there are.
func (a *Audit) Others(cluster string, now time.Time) (Others, error) {
	h, err := a.History(cluster)
	if err != nil {
		return Others{}, err
	}
	var o Others
	for _, r := range h.Open() {
		if r.Alive(now) {
			o.Busy = append(o.Busy, r.Words(now))
		}
	}
	for _, r := range h.CutOff(now) {
		o.CutOff = append(o.CutOff, r.Words(now))
	}
	return o, nil
}

// Tell writes a line about a procedure.
func (a *Audit) Tell(cluster string, p Procedure, now time.Time) error {
	p.At, p.User = time.Time{}, "" // the line has its own
	return a.write(&AuditLine{Version: AuditVersion, At: now, Event: "procedure", Run: p.ID, Cluster: cluster, Action: p.Kind, Procedure: &p})
}

// NewProcedure is a procedure with a name of its own.
func NewProcedure(kind string) Procedure { return Procedure{ID: token(), Kind: kind} }
