package errorlog

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/model"
)

// Host is what a node's host tells about its server: the error log, and what has been read beside it.
type Host struct {
	Notes []hostnotes.Note // that consoles have left there
	Hold  string           // the file with which a console keeps its server from starting, if it is there

	Log string // the error log's path, or which journal it is
	// Running and Gone are both false if the process table was not read.
	Running, Gone bool
	// Total and Free are the bytes of the data directory's file system; 0 if unknown.
	Total, Free int64
	Unread      []string // what could not be read, and why
	Tally       *Tally   // of the log's warnings and errors; nil if they were not counted. Set it before AddLog
	Present     Present

	events []Event // requests and troubles, those of other files included
	runs   []*Run  // the last few
	unit   unitStart

	service    Unit
	serviceEnd unitEnd
	cutOff     []time.Time
}

// unitStart is the last start in the journal of the unit.
type unitStart struct {
	Run
	failed   bool
	lastWord Line
}

// What a Host keeps of a log.
const (
	maxHostEvents = 1000
	maxHostRuns   = 100
)

// AddLog takes the error log. It comes before the other files.
func (h *Host) AddLog(text string, zone *time.Location) {
	events := Parse(text, zone)
	h.cutOff = cutOffs(events)
	if h.Tally != nil {
		h.Tally.MarkRoutine(Changes(slices.Values(events)))
	}
	for _, e := range events {
		switch {
		case e.Kind == Summary:
			h.runs = append(h.runs, e.Run)
		case e.Kind == Requested, e.Kind == TransferFailed, explains(e.Line, e.Cause):
			h.events = append(h.events, e)
		}
	}
	h.events = slices.Clone(h.events[max(len(h.events)-maxHostEvents, 0):])
	h.runs = slices.Clone(h.runs[max(len(h.runs)-maxHostRuns, 0):])
}

// LastRun returns nil if the log shows none.
func (h *Host) LastRun() *Run {
	if len(h.runs) == 0 {
		return nil
	}
	return h.runs[len(h.runs)-1]
}

// FailedAsDonor reports whether a transfer failed after the last request that the log has. The backup tool's log may say why.
func (h *Host) FailedAsDonor() bool {
	run, failed := h.LastRun(), false
	for i := range h.events {
		switch e := &h.events[i]; {
		case run == nil || e.At.Before(run.Start.At):
		case e.Kind == TransferFailed:
			failed = failed || run.Name == "" || e.Transfer.Donor.Name == run.Name
		case e.Cause != nil && e.Cause.Side == JoinerDonor:
			failed = true
		}
	}
	return failed
}

// Full reports whether the data directory's file system has no room to speak of.
func (h *Host) Full() bool { return model.NoRoom(h.Free, h.Total) }

// add puts a line of another file among the events, after those of the same time.
func (h *Host) add(file string, l Line) {
	l.File = file
	cause := Match(l)
	if !explains(l, cause) || l.At.IsZero() {
		return
	}
	at := len(h.events)
	for at > 0 && h.events[at-1].At.After(l.At) {
		at--
	}
	h.events = slices.Insert(h.events, at, Event{Line: cleanLine(l), Kind: Trouble, Cause: cause})
}

func linesOf(text string, zone *time.Location) (lines []Line) {
	for l, err := range Lines(strings.NewReader(text), zone) {
		if err == nil && strings.TrimSpace(l.Text) != "" {
			lines = append(lines, l)
		}
	}
	return lines
}

// backupErrors are in the errors of the backup tools, whose lines have no level.
var backupErrors = []string{"rror: ", "ERROR", " failed", "Failed ", "Errcode", "errno"}

// AddBackupLog takes the end of a log of mariadb-backup or xtrabackup.
func (h *Host) AddBackupLog(file, text string, zone *time.Location) {
	lines := linesOf(text, zone)
	if len(lines) == 0 || strings.Contains(lines[len(lines)-1].Text, "completed OK!") {
		return
	}
	for _, l := range lines {
		if l.Level == Plain && containsAny(l.Text, backupErrors) {
			l.Level = Error
		}
		l.At = lines[len(lines)-1].At // each transfer writes the file anew, and its first lines have no time
		h.add(file, l)
	}
}

// AddJournal takes the end of the unit's journal. It has what the service manager did, and what the server and the
// recovery of its position wrote before the error log was open.
func (h *Host) AddJournal(file, text string, zone *time.Location) {
	lines := linesOf(text, zone)
	if len(lines) == 0 {
		return
	}
	u := unitStart{Run: Run{Start: Line{At: lines[0].At}}}
	for _, l := range lines {
		h.add(file, l)
		l.File = file
		switch cause := Match(l); {
		case isUnitStart(l.Text):
			u = unitStart{Run: Run{Start: Line{At: l.At}, Whole: true}}
		case strings.HasPrefix(l.Text, "Started "):
			u.Joined, u.Clues = true, nil
		case explains(l, cause):
			u.Clues = withClue(u.Clues, Clue{cleanLine(l), cause})
		case strings.Contains(l.Text, "Failed with result"), strings.HasPrefix(l.Text, "Failed to start "):
			u.failed = true
		case strings.Contains(l.Text, "process exited") && u.lastWord.Text != "":
		case !u.failed:
			u.lastWord = cleanLine(l)
		}
		u.failed = u.failed || l.Level == Error && strings.HasPrefix(l.Text, "Aborting")
		u.Last = l.At
	}
	u.End = EndAborted
	if len(u.Clues) == 0 && !u.Joined {
		u.lastWord.Level = Error
		u.Clues = []Clue{{Line: u.lastWord}}
	}
	h.unit = u
}

// BackFromKill reports whether the last run began after a time, and the one before it was ended without a word.
func (h *Host) BackFromKill(since time.Time) bool {
	if len(h.runs) < 2 || h.Gone {
		return false
	}
	before := h.runs[len(h.runs)-2]
	return before.End == EndVanished && before.Joined && h.LastRun().Start.At.After(since)
}

// KernelKill is in each line with which the kernel tells of a process that it has killed.
const KernelKill = "Killed process "

// AddKernelLog takes the kernel's messages, for its kill of this server, or of the one before if this one runs.
func (h *Host) AddKernelLog(file, text string, zone *time.Location) {
	process, run := KernelKill, h.LastRun()
	if h.BackFromKill(time.Time{}) {
		run = h.runs[len(h.runs)-2]
		if !strings.Contains(run.Start.Text, " as process ") {
			return // the kernel may have killed another server, at any time since
		}
	}
	if run != nil && strings.Contains(run.Start.Text, " as process ") {
		process += wordAfter(run.Start.Text, " as process ") + " "
	}
	for line := range strings.Lines(text) {
		if !strings.Contains(line, process) {
			continue
		}
		if len(line) > len(time.DateTime) && line[len(time.DateTime)] == ',' {
			line = strings.Replace(line, ",", ".", 1) // dmesg's fraction of a second
		}
		for _, l := range linesOf(line, zone) {
			if c := Match(l); c != nil && c.ID == model.CauseOOM {
				h.add(file, l)
			}
		}
	}
}
