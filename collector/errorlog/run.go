package errorlog

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// life follows a Run while it is read.
type life struct {
	Run
	last      Line // of its last event
	lastDonor string
	loopback  Line  // in which it offers its donor such an address
	success   Event // of its last SST
	ended     time.Time
	members   []history.Member  // of its last view; nil before the first
	uuids     map[string]string // the first eight digits of the peers', by address
	// late are the clues after its end: the service manager's, or those of a start that fails before its first line.
	late []Clue

	loading, library bool // it has logged these two lines about its provider
	galera           bool
	synced, ready    bool
	saidAborting     bool
	onlyRecovers     bool
	scripted         bool // only an entrypoint has run
	onlyIST          bool // it rejoins while it runs, and so has not asked for an SST
	refusedSST       bool // its donor has canceled the transfer for that reason
}

// Bounds of a run's clues.
const (
	maxOtherErrors = 5
	// clueAge is how long an error of a member may have to do with its end. Members log harmless ones for months.
	clueAge = 10 * time.Minute
	// windDown is how long the lines about one end may take.
	windDown = 5 * time.Second
)

// current returns the run. A log that begins in the middle of one is a member's, until it shows otherwise.
func (p *reader) current() *life {
	if p.run == nil {
		p.run = &life{Run: Run{Start: cleanLine(p.line), Joined: true}}
	}
	return p.run
}

// joining notes a line that only a node on its way in writes.
func (r *life) joining() { r.Joined = r.ready && r.Joined }

func (r *life) name(name string) {
	if name != "" && name != "unspecified" {
		r.Name = name
	}
}

// begin closes the run before, which has vanished if it has not ended.
func (p *reader) begin() {
	if r := p.run; r != nil && r.End == Unended {
		// A log may begin with the position that the unit recovers before a start. No server has run then.
		r.onlyRecovers = r.onlyRecovers || (!r.Whole && r.last == Line{})
		r.End = EndVanished
		r.Joined = r.Joined || r.synced && len(r.Clues) == 0 // a log that someone has cut down to Galera's lines lacks the rest
	}
	early := p.takeClues(windDown) // MySQL reads its options before it says that it starts
	p.closeRun()
	p.run = &life{Run: Run{Start: cleanLine(p.line), Whole: true, Clues: early}}
	p.group, p.command, p.unitStopping = gcommView{own: -1}, Line{}, false
}

// takeClues takes from the run before what cannot be about it, and is recent.
func (p *reader) takeClues(age time.Duration) []Clue {
	r := p.run
	if r == nil {
		return nil
	}
	from, since := &r.late, r.ended.Add(windDown)
	if !r.Whole && r.Joined && r.ended.IsZero() && !r.synced {
		from, since = &r.Clues, time.Time{}
	}
	isNext := func(c Clue) bool { return p.line.At.Sub(c.At) <= age && (c.At.After(since) || r.End == EndStopped) }
	first := slices.IndexFunc(*from, isNext)
	if first < 0 {
		return nil
	}
	taken := slices.Clone((*from)[first:])
	*from = (*from)[:first]
	return taken
}

func (p *reader) closeRun() {
	r := p.run
	idle := r == nil || r.onlyRecovers || (r.scripted && !p.endScript())
	p.run = nil
	if idle {
		return
	}
	r.Last = r.last.At
	if r.End != EndStopped {
		for _, c := range r.late {
			if c.At.Sub(r.ended) < clueAge && !r.cleansUp(c) {
				r.Clues = withClue(r.Clues, c)
			}
		}
	}
	if r.Joined {
		r.Clues = since(r.Clues, r.Last.Add(-clueAge))
	}
	run := r.Run
	p.out(Event{Line: r.last, Kind: Summary, Run: &run})
}

// cleansUp reports whether a clue after the end only follows from it. The service manager tells its part late, and so
// may an SST script.
func (r *life) cleansUp(late Clue) bool {
	if late.Cause != nil && (late.Cause.ID == model.CauseOOM || late.Cause.ID == model.CauseTimeout) {
		return false
	}
	telling := func(c Clue) bool { return c.Level == Error && (c.Cause == nil || c.Cause.Rank != Vague) }
	return isCleanup(late.Text) || slices.ContainsFunc(r.Clues, telling)
}

func since(clues []Clue, t time.Time) []Clue {
	return slices.DeleteFunc(clues, func(c Clue) bool { return c.At.Before(t) })
}

func (p *reader) addClue() {
	if p.cause == nil && isConsequence(p.line.Text) {
		return
	}
	r, c := p.current(), Clue{cleanLine(p.line), p.cause}
	if c.Cause != nil && !r.synced && slices.Contains([]string{model.CauseAlone, model.CauseNotLast, model.CauseTimeout, causeEarlierSST}, c.Cause.ID) {
		r.joining()
	}
	switch {
	case r.success.Overcomes(c):
	case r.End != Unended:
		r.late = withClue(since(r.late, c.At.Add(-clueAge)), c)
	case r.Joined:
		r.Clues = withClue(since(r.Clues, c.At.Add(-clueAge)), c)
	default:
		r.Clues = withClue(r.Clues, c)
	}
}

func withClue(clues []Clue, c Clue) []Clue {
	alike := 0
	for i := range clues {
		if clues[i].Text == c.Text {
			return clues
		}
		if clues[i].Cause == c.Cause {
			alike++
		}
	}
	if alike >= maxOtherErrors || alike > 0 && c.Cause != nil {
		return clues
	}
	return append(clues, c)
}

func (p *reader) started() {
	text := p.line.Text
	version := wordAfter(text, "(mysqld ")
	switch {
	case strings.HasPrefix(text, "Starting M"):
		version = wordAfter(text, wordAfter(text, "Starting ")+" ")
	case !strings.Contains(text, "starting as process"):
		return
	}
	server := &Server{Version: strings.TrimSuffix(version, ")"), UID: wordAfter(text, " server_uid ")}
	p.leaveScript()
	p.begin()
	p.tell(Event{Kind: Started, Server: server})
}

// recovered reads the server's line, or that of the script which ran it with another log.
func (p *reader) recovered() {
	if r := p.run; r != nil && r.Whole && !r.scripted && !r.galera && !r.ready && r.End == Unended {
		r.onlyRecovers = true
	}
	last := p.current().last
	p.tell(Event{Kind: Recovered, Position: positionIn(p.line.Text)})
	p.run.last = last // it is about the next start
}

// startUnlogged begins a run at the provider's first line. Older servers write the line about their start before they
// open the log.
func (p *reader) startUnlogged(again bool) {
	p.leaveScript()
	if r := p.run; r == nil || again || !r.Whole || r.End != Unended || r.ready || r.onlyRecovers {
		p.begin()
		p.tell(Event{Kind: Started, Server: &Server{}})
	}
}

func (p *reader) loading() {
	if strings.Contains(p.line.Text, "provider none") {
		return
	}
	p.startUnlogged(p.run != nil && p.run.loading)
	p.run.loading, p.run.galera = true, true
	p.tell(Event{Kind: Loaded, Position: positionIn(p.line.Text)})
}

func (p *reader) loadingLibrary() {
	if strings.Contains(p.line.Text, "'none'") {
		return
	}
	p.startUnlogged(p.run != nil && p.run.library)
	p.run.library, p.run.galera = true, true
}

// synced alone is not enough: a node that bootstraps is Synced before it has opened its data or read all its options.
func (p *reader) synced() {
	r := p.current()
	r.synced, r.onlyIST, r.refusedSST = true, false, false
	if r.End == Unended && (r.ready || !r.Whole) {
		r.Joined, r.Clues = true, nil
	}
}

func (p *reader) ready() {
	r := p.current()
	r.ready, r.opened = true, p.line.At
	if r.synced || !r.galera && r.Whole {
		r.Joined, r.Clues = true, nil
	}
	p.line.Text, _, _ = strings.Cut(p.line.Text, " Version: ") // where MariaDB begins a new line
	p.tell(Event{Kind: Ready})
}

func (p *reader) unitStops() { p.unitStopping = true }

func (p *reader) commandFailed() {
	if !p.unitStopping && containsAny(p.line.Text, []string{"mariadb", "mysql"}) {
		p.command = cleanLine(p.line)
	}
}

func (p *reader) stopping() {
	if r := p.current(); !r.Told && r.End == Unended {
		if p.command.Text != "" && p.line.At.Sub(p.command.At) <= windDown {
			cause := CauseByID(model.CauseStartPost)
			r.Clues = withClue(r.Clues, Clue{p.command, cause})
			p.out(Event{Line: p.command, Kind: Trouble, Cause: cause})
		}
		r.Told = true
		p.signalled(model.CauseSSTEnded)
		p.tell(Event{Kind: Stopping})
	}
}

func (p *reader) stopped() {
	if !strings.Contains(p.line.Text, "Shutdown completed") { // InnoDB's
		ends(Stopped, EndStopped)(p)
	}
}

// ends returns the reader of a line that ends a run. The first such line counts: MySQL says "Shutdown complete" after
// "Aborting", and a provider that gives up raises a signal.
func ends(kind Kind, how Ending) func(*reader) {
	return func(p *reader) {
		r := p.current()
		if r.End != Unended {
			return
		}
		if p.cause != nil {
			p.addClue()
		}
		r.End, r.ended = how, p.line.At
		p.tell(Event{Kind: kind})
	}
}

// fatal returns the reader of a line after which the provider aborts, whether or not it says so.
func fatal(kind Kind) func(*reader) {
	return func(p *reader) {
		p.addClue()
		p.tell(Event{Kind: kind})
		if r := p.current(); r.End == Unended {
			r.End, r.ended = EndAborted, p.line.At
		}
	}
}

// aborting reads the line with which a start gives up. It may be all that is logged of that start, beside its errors.
func (p *reader) aborting() {
	if p.line.Level != Error || strings.Trim(p.line.Text, "', ") != "Aborting" {
		return
	}
	r := p.current()
	longOver := r.End != Unended && (r.saidAborting || r.End == EndStopped || p.line.At.Sub(r.ended) > windDown)
	if longOver || r.Joined && r.ready {
		clues := p.takeClues(clueAge)
		if r.End == Unended {
			clues, r.Clues, r.End = since(r.Clues, p.line.At.Add(-windDown)), nil, EndVanished
		} else if clues == nil {
			clues, r.late = r.late, nil
		}
		p.closeRun()
		r = p.current()
		r.Clues = clues
		if len(clues) > 0 {
			r.Start = clues[0].Line
		}
	}
	r.Joined, r.saidAborting = false, true
	ends(Aborted, EndAborted)(p)
}

// exited reads systemd's "Main process exited, code=killed, status=9/KILL".
func (p *reader) exited() {
	switch {
	case !strings.Contains(p.line.Text, "code=exited"):
		ends(Crashed, EndCrashed)(p)
	case !strings.Contains(p.line.Text, "status=0"):
		ends(Aborted, EndAborted)(p)
	}
}
