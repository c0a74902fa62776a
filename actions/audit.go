package actions

import (
	"bytes"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
)

// AuditVersion is the version of the line format described in docs/reference/audit.md. It is incremented when a field changes
// meaning or is removed.
const AuditVersion = 1

// Audit logs everything done to a cluster as JSON lines. Several consoles may append concurrently. It contains no
// credentials and no client query text.
type Audit struct {
	ReadOnly bool // rejects all writes, and therefore all actions
	Path     string

	mutex   sync.Mutex
	console *auditConsole
}

// AuditLine is one line of the log.
type AuditLine struct {
	Version int           `json:"v"`
	At      time.Time     `json:"time"`
	Event   string        `json:"event"` // "intent", "step", "verified", "end"; "armed", "disarmed"; one of decisions
	Run     string        `json:"run"`   // the same in all lines of a run
	Console *auditConsole `json:"console"`
	Cluster string        `json:"cluster"`
	Action  string        `json:"action"`
	Plan    *auditPlan    `json:"plan,omitempty"` // for intent
	Step    *auditStep    `json:"step,omitempty"` // for step and verified
	Result  *auditResult  `json:"result,omitempty"`
	Watch   *WatchReport  `json:"watch,omitempty"` // for armed and disarmed

	Procedure *Procedure    `json:"procedure,omitempty"`
	GivenUp   *auditGivenUp `json:"given_up,omitempty"`
	Equal     *auditGivenUp `json:"equal,omitempty"` // for rows-equal: the nodes that were compared
}

// auditConsole is who did it and from where.
type auditConsole struct {
	ID   string `json:"id"` // random
	PID  int    `json:"pid"`
	Host string `json:"host"`
	User string `json:"user"` // OS user
	Sudo string `json:"sudo_user,omitempty"`
}

type auditPlan struct {
	Title      string           `json:"title"`
	Part       string           `json:"part,omitempty"` // procedure ID
	Level      int              `json:"level"`
	Word       string           `json:"word,omitempty"`
	Production bool             `json:"production"`
	Tick       uint64           `json:"tick"` // of the last snapshot it was checked against
	Checks     []CheckJSON      `json:"checks"`
	Steps      []StepJSON       `json:"steps"`
	Excluded   []auditExclusion `json:"excluded,omitempty"`
	Effects    []string         `json:"effects,omitempty"`
	Unknowns   []string         `json:"unknowns,omitempty"`
	Verify     string           `json:"verify"`
	Undo       string           `json:"undo,omitempty"`
	By         string           `json:"by,omitempty"` // the run of the watch rule that ordered it
	GivenUp    []string         `json:"given_up,omitempty"`
	Places     []Place          `json:"places,omitempty"`
}

// CheckJSON is the JSON form of a precondition, in the audit log and on the command line.
type CheckJSON struct {
	Text     string        `json:"text"`
	Evidence string        `json:"evidence"`
	Verdict  string        `json:"verdict"`
	Waivers  []auditWaiver `json:"waivers,omitempty"` // audit log only
}

type auditWaiver struct {
	Words string `json:"words"`
	Risk  string `json:"risk"`
	Typed bool   `json:"typed"`
}

// StepJSON is the JSON form of a planned step, in the audit log and on the command line.
type StepJSON struct {
	Node     string `json:"node"`
	Address  string `json:"address,omitempty"` // audit log only; a server can claim any name
	Text     string `json:"text"`
	About    string `json:"about,omitempty"`
	Balancer string `json:"balancer,omitempty"` // that it is sent to, instead of the node

	Sets Assignment `json:"sets,omitzero"`
}

// JSON returns the JSON forms of the plan's checks and steps. Neither slice is nil.
func (p *Plan) JSON() (checks []CheckJSON, steps []StepJSON) {
	checks, steps = make([]CheckJSON, len(p.Checks)), make([]StepJSON, len(p.Steps))
	for i, c := range p.Checks {
		checks[i] = CheckJSON{Text: c.Text, Evidence: c.Evidence, Verdict: c.Verdict.String()}
	}
	for i, s := range p.Steps {
		steps[i] = StepJSON{Node: s.Name, Text: s.Text, About: s.About, Balancer: s.Balancer, Sets: s.Sets}
	}
	return checks, steps
}

type auditExclusion struct {
	What   string `json:"what"`
	Reason string `json:"reason"`
}

type auditStep struct {
	Index   int           `json:"index"` // into the plan's steps
	Node    string        `json:"node"`
	Address string        `json:"address"`
	Ran     []string      `json:"ran,omitempty"`  // the exact statements sent
	Output  []string      `json:"said,omitempty"` // the tail of the commands' output
	Stage   string        `json:"stage"`
	Text    string        `json:"text,omitempty"`
	Took    time.Duration `json:"took_ns"`
}

type auditResult struct {
	Stage   string        `json:"stage"`
	Text    string        `json:"text"`
	Took    time.Duration `json:"took_ns"`
	Arrival Arrival       `json:"came,omitempty"` // how a started node caught up
}

var stageNames = [...]string{"waiting", "running", "verifying", "done", "not yet", "stopped", "wrong"}

// String returns the stage's name in the audit log.
func (s Stage) String() string { return stageNames[s] }

var verdictNames = [...]string{"unknown", "met", "failed", "waived"}

// String returns the verdict's name in the audit log.
func (v Verdict) String() string { return verdictNames[v] }

// auditRun writes the lines of one run.
type auditRun struct {
	audit     *Audit
	run       *Run
	id        string
	unwritten []*AuditLine
}

// auditBatch is how many independent steps share one wait for the disk, in a run with more than that. Its intent has
// named them all.
const auditBatch = 100

func (a *auditRun) add(line *AuditLine) error {
	if len(a.run.Plan.Steps) <= auditBatch || !a.run.action.Independent {
		return a.audit.write(line)
	}
	a.unwritten = append(a.unwritten, line)
	lastStep := line.Step != nil && line.Step.Index == len(a.run.Plan.Steps)-1
	if len(a.unwritten) < auditBatch && !lastStep && line.Result == nil {
		return nil
	}
	defer func() { a.unwritten = nil }()
	return a.audit.write(a.unwritten...)
}

// begin logs a run's intent.
func (a *Audit) begin(r *Run) (*auditRun, error) {
	out := &auditRun{audit: a, run: r, id: randomID()}
	line := out.line("intent")
	line.Plan = auditPlanOf(r.Plan, r.rest.Tick)
	return out, a.write(line)
}

func (a *auditRun) line(event string) *AuditLine {
	return &AuditLine{
		Version: AuditVersion, At: a.run.Runner.Options.Clock(), Event: event, Run: a.id,
		Cluster: a.run.Plan.Cluster, Action: a.run.Plan.Action,
	}
}

func (a *auditRun) step(i int, o Outcome, took time.Duration) error {
	line := a.line("step")
	line.Step = &auditStep{i, a.run.Plan.Steps[i].Name, a.run.Plan.Steps[i].Node, o.Ran, o.Output, o.Stage.String(), o.Text, took}
	return a.add(line)
}

func (a *auditRun) verified(i int, stage Stage, text string, took time.Duration) error {
	line := a.line("verified")
	line.Step = &auditStep{i, a.run.Plan.Steps[i].Name, a.run.Plan.Steps[i].Node, nil, nil, stage.String(), text, took}
	return a.add(line)
}

func (a *auditRun) end(result Result, took time.Duration) error {
	line := a.line("end")
	line.Result = &auditResult{result.Stage.String(), result.Text, took, a.run.Arrival}
	return a.add(line)
}

func auditPlanOf(p *Plan, tick uint64) *auditPlan {
	out := &auditPlan{
		Title: p.Title, Part: p.Part, Level: int(p.Level), Word: p.Word, Production: p.Session.Production, Tick: tick,
		Effects: p.Effects(), Unknowns: p.Unknowns(), Verify: p.Verify, Undo: p.Undo, By: p.By, GivenUp: p.GivenUp, Places: p.Places,
	}
	checks, steps := p.JSON()
	for i, c := range p.Checks {
		for _, w := range c.Waivers {
			checks[i].Waivers = append(checks[i].Waivers, auditWaiver{w.Words, w.Risk, p.declared(w.Words)})
		}
	}
	out.Checks = checks
	for i, s := range steps {
		s.Address = p.Steps[i].Node
		out.Steps = append(out.Steps, s)
	}
	for _, e := range p.Excluded {
		out.Excluded = append(out.Excluded, auditExclusion{e.What, e.Reason})
	}
	return out
}

// write appends lines in a single write, syncs them and updates the journal.
func (a *Audit) write(lines ...*AuditLine) error {
	if a.ReadOnly {
		return errors.New(ReadOnly) // entries affect what other consoles do
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.console == nil {
		a.console = thisConsole()
	}
	var text bytes.Buffer
	for _, line := range lines {
		line.Console = a.console
		if err := json.NewEncoder(&text).Encode(line); err != nil {
			return err
		}
	}
	err := statefile.WriteAnywhere(a.Path, func(path string) error { return AppendToLog(path, text.Bytes()) })
	for i := 0; i < len(lines) && err == nil; i++ {
		err = a.addToJournal(lines[i])
	}
	return err
}

// AppendToLog adds whole lines to an audit log, in one write.
func AppendToLog(path string, text []byte) error {
	f, err := openLog(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	if endsMidLine(f) {
		text = append([]byte{'\n'}, text...)
	}
	if _, err := f.Write(text); err != nil {
		return err
	}
	return f.Sync()
}

// openLog reopens the log for every line, to allow rotation.
func openLog(path string) (*os.File, error) {
	if path == "" {
		return nil, errors.New("it has no path")
	}
	f, err := statefile.Open(path, os.O_APPEND)
	if err != nil {
		return nil, err
	}
	if err := ensurePrivate(f); err != nil {
		_ = f.Close()
		return nil, err
	}
	return f, nil
}

// ensurePrivate makes sure the log is a regular file that only its owner, or their team, can access.
func ensurePrivate(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", f.Name())
	}
	if err := statefile.CheckOwner(f.Name()); err != nil {
		return err
	}
	return statefile.Protect(f)
}

// endsMidLine reports whether the last line is incomplete, as after a full disk or a crash. A race with another writer
// only causes an empty line, which readers skip.
func endsMidLine(f *os.File) bool {
	var last [1]byte
	end, err := f.Seek(0, io.SeekEnd)
	if err != nil || end == 0 {
		return false
	}
	_, err = f.ReadAt(last[:], end-1)
	return err == nil && last[0] != '\n'
}

func thisConsole() *auditConsole {
	c := &auditConsole{ID: randomID(), PID: os.Getpid(), Sudo: model.Printable(os.Getenv("SUDO_USER"), 64)}
	c.Host, _ = os.Hostname()
	if u, err := user.Current(); err == nil {
		c.User = u.Username
	}
	return c
}

func randomID() string {
	var b [8]byte
	_, _ = rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

// WatchReport describes a watch rule in the audit log.
type WatchReport struct {
	Rule    string        `json:"rule"` // as typed
	Watched time.Duration `json:"watched_ns"`
	Looks   int           `json:"looks"`
	// Total counts the threads the preview would have killed, and Would lists the newest. Once the rule is disarmed,
	// Total counts the kills it ordered.
	Total int        `json:"total"`
	Would []WatchHit `json:"would_have_killed,omitempty"`
	Why   string     `json:"why,omitempty"` // the reason for disarming
}

// WatchHit is a thread that matched a rule.
type WatchHit struct {
	At     time.Time     `json:"time"` // of the snapshot that showed it
	Node   string        `json:"node"`
	Thread uint64        `json:"thread"`
	About  string        `json:"about"`
	Time   time.Duration `json:"in_statement_ns"`
}
