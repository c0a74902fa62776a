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

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// PastRun is a run as recorded in the journal or the audit log.
type PastRun struct {
	ID     string // random
	Action string
	Title  string
	Part   string // ID of its procedure, if any
	User   string // who started it
	Host   string
	PID    int
	Began  time.Time // by the console's clock
	Last   time.Time // time of its latest entry
	Steps  []PastStep
	Ended  bool
	Died   bool   `json:"-"` // its console exited mid-run; set only by Tail
	Stage  string // final stage as logged; "" while running
	Text   string
	Came   Arrival
	Places []Place `json:",omitempty"` // see Plan
}

// PastStep is one step of a PastRun.
type PastStep struct {
	Node     string // name, at that time
	Address  string // as dialled
	Text     string // the planned statement or command
	Stage    string // as logged; "waiting" if never started
	Words    string
	Balancer string     `json:",omitempty"` // see Step
	Sets     Assignment `json:",omitzero"`
}

// Assigns returns the value that the step gives to a global variable, if it does.
func (s PastStep) Assigns(name string) (value string, ok bool) {
	if s.Sets.Name == "" { // older releases have stored only the statement
		return strings.CutPrefix(s.Text, "SET GLOBAL "+name+" = ")
	}
	return s.Sets.Value, s.Sets.Name == name
}

// RanOn reports whether the step was for the node with this name and address. Either may differ: another console may
// dial another address, and a node's name changes when another node takes it too, or gives it up.
func (s PastStep) RanOn(name, address string) bool {
	return s.Node == name || address != "" && (s.Address == address || s.Node == address)
}

// Procedure is a sequence of runs, such as a rolling restart. The journal records its progress so that another console
// can resume it.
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
		r.Places = line.Plan.Places
		if c := line.Console; c != nil {
			r.User, r.Host, r.PID = cmp.Or(c.Sudo, c.User), c.Host, c.PID
		}
		for _, s := range line.Plan.Steps {
			r.Steps = append(r.Steps, PastStep{
				Node: s.Node, Address: s.Address, Text: s.Text, Stage: Waiting.String(), Balancer: s.Balancer, Sets: s.Sets,
			})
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
		r.Ended, r.Stage, r.Text, r.Came = true, line.Result.Stage, line.Result.Text, line.Result.Arrival
	}
}

// Open returns the unfinished runs, whether or not their consoles are alive.
func (h *History) Open() []PastRun {
	return slices.DeleteFunc(slices.Clone(h.Runs), func(r PastRun) bool { return r.Ended })
}

// remoteRunTimeout is how long a run on another machine, whose process cannot be checked, may log nothing before it
// counts as dead.
const remoteRunTimeout = 10 * time.Minute

// Alive reports whether the console that started the run may still be running.
func (r *PastRun) Alive(now time.Time) bool {
	if name, err := os.Hostname(); err != nil || name != r.Host {
		return now.Sub(r.Last) < remoteRunTimeout
	}
	return processAlive(r.PID)
}

// processAlive reports whether a process exists that may be a console.
func processAlive(pid int) bool {
	if pid <= 0 || errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
		return false
	}
	// The PID may have been reused by another program. Without /proc, assume it was not.
	theirs, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "comm"))
	ours, errOurs := os.ReadFile("/proc/self/comm")
	return err != nil || errOurs != nil || bytes.Equal(theirs, ours)
}

// Describe summarises an unfinished run in one line.
func (r *PastRun) Describe(now time.Time) string {
	last := ""
	for _, s := range r.Steps {
		if s.Stage != Waiting.String() {
			last = fmt.Sprintf("; %s: %s", s.Text, strings.TrimSpace(s.Stage+" "+s.Words))
		}
	}
	return model.Printable(fmt.Sprintf("%q, started by %s on %s (process %d) %s ago%s", r.Title, cmp.Or(r.User, "an unknown user"), r.Host, r.PID,
		humanize.Span(max(now.Sub(r.Began), 0)), last), 500)
}

// busy describes an earlier run by a live console that blocks this one, or returns "". Kills block nothing. If two runs
// start at once, journal order decides.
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
		if r := &h.Runs[i]; !r.Ended && !r.allowsConcurrent(&h.Runs[at]) && r.Alive(now) {
			return "another run is in progress in this cluster: " + r.Describe(now)
		}
	}
	return ""
}

func (r *PastRun) allowsConcurrent(other *PastRun) bool {
	if r.holdsUpNothing() {
		return true
	}
	if r.Action != other.Action || sameNode(r, other) {
		return false
	}
	kind := actionOf(r.Action)
	return kind != nil && kind.Concurrent
}

func (r *PastRun) holdsUpNothing() bool {
	kind := actionOf(r.Action)
	return kind != nil && kind.Concurrent && !kind.Exclusive
}

// Interrupted returns the runs whose console died mid-run, oldest first; they may have left work half done. A run is
// dropped once a later one has ended on the same node.
func (h *History) Interrupted(now time.Time) []PastRun {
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
		return slices.ContainsFunc(b.Steps, func(o PastStep) bool { return o.RanOn(s.Node, s.Address) })
	})
}

// Others describes other consoles' unfinished runs on a cluster, one line each.
type Others struct {
	Busy        []string // still running
	Interrupted []string // their console died
}

// Others reads the unfinished runs from the journal.
func (a *Audit) Others(cluster string, now time.Time) (Others, error) {
	h, err := a.History(cluster)
	if err != nil {
		return Others{}, err
	}
	var o Others
	for _, r := range h.Open() {
		if r.Alive(now) && !r.holdsUpNothing() {
			o.Busy = append(o.Busy, r.Describe(now))
		}
	}
	for _, r := range h.Interrupted(now) {
		o.Interrupted = append(o.Interrupted, r.Describe(now))
	}
	return o, nil
}

// LogProcedure logs the state of a procedure.
func (a *Audit) LogProcedure(cluster string, p Procedure, now time.Time) error {
	p.At, p.User = time.Time{}, "" // the line has its own
	return a.write(&AuditLine{Version: AuditVersion, At: now, Event: "procedure", Run: p.ID, Cluster: cluster, Action: p.Kind, Procedure: &p})
}

// NewProcedure returns a procedure with a random ID.
func NewProcedure(kind string) Procedure { return Procedure{ID: randomID(), Kind: kind} }
