package errorlog

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/repair"
)

// Troubles returns what has gone wrong with a node's server since a time.
func (h *Host) Troubles(node string, since time.Time) (all []model.Trouble) {
	add := func(kind model.TroubleKind, at time.Time, line string, cause *Cause) {
		t := model.Trouble{Kind: kind, At: at, Line: line}
		if cause != nil {
			t.Meaning, t.Cure, t.Rivals = cause.Meaning, cause.Cure, cause.Rivals
		}
		if !at.After(since) {
			return
		}
		if h.refutation(cause, Line{At: at, Text: line}) == hasRoom {
			t.Meaning, t.Cure, t.Over = "its disk was full, and has room again", "Find out what filled it.", true
		}
		all = append(all, t)
	}
	for i, run := range h.runs[:max(len(h.runs)-1, 0)] {
		// A server that is killed logs nothing, so only the next start is dated.
		next := h.runs[i+1].Start.At
		orderly := run.Told || run.End == EndStopped
		if run.Joined && !orderly && next.After(since) {
			why := Explain(node, run, h.eventsWith(node, nil))
			add(model.TroubleCrash, next, why.Line.Text, why.Cause)
		}
	}
	for _, at := range h.cutOff {
		add(model.TroubleCutOff, at, "", nil)
	}
	for i := range h.events {
		if e := &h.events[i]; h.LastRun().suffers(e) {
			add(model.TroubleError, e.At, e.Text, e.Cause)
		}
	}
	return append(all, h.unusual(since)...)
}

// unusual returns the lines that are new or much more frequent, except those that are told with their cause.
func (h *Host) unusual(since time.Time) (all []model.Trouble) {
	if h.Tally == nil {
		return nil
	}
	for _, p := range h.Tally.Patterns(since, since.Add(model.TroubleSpan)) {
		told := p.Cause != nil && p.Cause.Running
		if !p.Unusual || told {
			continue
		}
		all = append(all, model.Trouble{
			Kind: model.TroubleUnusual, At: p.At, Line: p.Text, Meaning: p.Hint(),
			Count: p.Count, IsError: p.Level == Error,
		})
	}
	return all
}

// suffers reports whether an event is trouble that a server has lived on with. r may be nil.
func (r *Run) suffers(e *Event) bool {
	if r == nil || !r.Joined || e.Cause == nil {
		return false
	}
	duringRun := e.File == "" && !e.At.Before(r.Start.At)
	return e.Cause.Running && duringRun && r.End == Unended
}

// cutOffs returns when a server came back into the Primary Component, which it had lost without being stopped.
func cutOffs(events []Event) (times []time.Time) {
	var inside, lost bool
	for i := range events {
		switch e := &events[i]; {
		case e.Kind == Summary:
			inside, lost = false, false
		case e.Kind != Viewed:
		case !e.View.Primary:
			lost = inside && e.View.Own >= 0
		case lost:
			times, lost = append(times, e.At), false
		default:
			inside = true
		}
	}
	return times
}

// survivedDamage is damage of a MyISAM or Aria table that never stops a server, and so is no cause of a failed start.
var survivedDamage = []string{"Read page with wrong checksum", "Couldn't repair table"}

// ShowsDamage reports whether the server could not read some of its lasting data. A full disk breaks temporary tables.
func (e *Event) ShowsDamage() bool {
	corrupt := e.Cause != nil && e.Cause.ID == model.CauseCorrupt
	corrupt = corrupt || (repair.For(e.Text) != "" && containsAny(e.Text, survivedDamage))
	return corrupt && e.Kind != Summary && !strings.Contains(e.Text, "#sql")
}

// FailedToApply reports whether the line of an Outvoted event says that the node itself could not apply the write-set.
// Otherwise it may be the only one that could.
func FailedToApply(line string) bool { return strings.Contains(line, "Inconsistent by consensus") }

var (
	failedEvent = regexp.MustCompile(`Could not execute \w+ event on table ([^.;]+)\.([^;]+);`)
	foreignKey  = regexp.MustCompile("fails \\(`(.+?)`\\.`(.+?)`, CONSTRAINT .*? REFERENCES (?:`(.+?)`\\.)?`(.+?)` ")
)

// FailedTables returns the tables, as schema.table, whose rows may have kept an applier from writing; nil for any
// other line. If a foreign key failed, the difference may be at either end of it.
func (e *Event) FailedTables() []string {
	if !strings.Contains(e.Text, "Could not execute") {
		return nil
	}
	event := failedEvent.FindStringSubmatch(e.Text)
	if event == nil {
		return nil
	}
	tables := []string{event[1] + "." + event[2]}
	if key := foreignKey.FindStringSubmatch(e.Text); key != nil {
		tables = append(tables, key[1]+"."+key[2], cmp.Or(key[3], key[1])+"."+key[4])
	}
	return tables
}
