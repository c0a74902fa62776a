package errorlog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// The causes that the state of a unit proves.
const (
	causeMasked      = "masked"
	causeAutoRestart = "auto-restart"
	causeActivating  = "activating"
)

// Unit is the state of the server's unit, in the words of systemctl show. It is zero without systemd. If only the short
// form of that command may be run, it has no more than Name, Load and Active.
type Unit struct {
	Name                      string
	Load, Active, Sub, Result string
	Restarts                  int // by systemd itself, since a person started it
	Pre, Post                 []UnitCommand
}

// UnitCommand is an ExecStartPre or ExecStartPost.
type UnitCommand struct {
	Line string
	// Failure is "" unless it made the last start fail. systemd forgets it when it reloads its units.
	Failure string
}

// Masked reports whether the unit cannot be started at all.
func (u *Unit) Masked() bool { return u.Load == "masked" }

// Failed reports whether systemd has given up. It may then refuse a start, and does not always say so in Result.
func (u *Unit) Failed() bool { return u.Active == "failed" && u.Result != "" }

// Starting reports whether systemd is at work to start a server that is not ready yet, and may have no process.
func (u *Unit) Starting() bool {
	return u.Active == "activating" && u.Sub != "" && u.Sub != "start-post"
}

// unitEnd is what the journal adds to the state of a unit that has failed.
type unitEnd struct {
	limited       bool
	commandFailed bool
	said          string // by that command
}

// AddUnit takes the unit's state and, if it has failed, enough of its journal to reach back over a shutdown.
func (h *Host) AddUnit(u Unit, journal string) {
	h.service, h.serviceEnd = u, unitEnd{}
	var said []string
	for _, l := range linesOf(journal, time.UTC) {
		switch {
		case isUnitStart(l.Text):
			h.serviceEnd, said = unitEnd{}, said[:0]
		case strings.Contains(l.Text, "Start request repeated too quickly"):
			h.serviceEnd.limited = true
		case strings.Contains(l.Text, "Control process exited"):
			h.serviceEnd.commandFailed, h.serviceEnd.said = true, gist(said)
		case l.Stamped && l.Level != Plain: // the server's
			said = said[:0]
		default:
			said = append(said, strings.TrimSpace(l.Text))
		}
	}
}

// gist returns both ends of a command's output: some programs give their verdict first, others last.
func gist(lines []string) string {
	if len(lines) > 3 {
		lines = []string{lines[0], lines[1], "...", lines[len(lines)-1]}
	}
	return strings.Join(lines, " ")
}

func isUnitStart(text string) bool {
	return strings.HasPrefix(text, "Starting ") && strings.HasSuffix(text, "...")
}

// failedCommand returns the cause, if a command around the server made the last start fail, and what became of that.
func (h *Host) failedCommand() (cause, text string) {
	u, failed := &h.service, func(c UnitCommand) bool { return c.Failure != "" }
	pre, post := slices.IndexFunc(u.Pre, failed), slices.IndexFunc(u.Post, failed)
	switch {
	case u.Result == "timeout": // systemd has killed it
		return "", ""
	case pre >= 0:
		return model.CauseStartPre, u.Pre[pre].Line + " " + u.Pre[pre].Failure
	case post >= 0:
		return model.CauseStartPost, u.Post[post].Line + " " + u.Post[post].Failure
	case h.serviceEnd.commandFailed && len(u.Pre) > 0 && h.unit.follows(h.LastRun()):
		return model.CauseStartPre, "ExecStartPre failed"
	}
	return "", ""
}

// applyUnit corrects the outage of a server without a process by the state of its unit. r is what the logs have found. A
// cause in the server stays: the unit only tells what systemd made of it.
func (h *Host) applyUnit(o *model.Outage, node string, r Reason) {
	u, telling := &h.service, r.Cause != nil && r.rank() != Vague
	state, cause, line := model.OutageFailed, "", ""
	switch {
	case u.Masked() && !telling && o.State == model.OutageEnded: // it may be so for good, beside another manager
		state, cause, line = model.OutageEnded, causeMasked, "LoadState=masked"
	case u.Starting() && o.State == model.OutageFailed && r.Found():
		o.State = model.OutageRetrying
	case u.Starting() && telling:
		o.State = model.OutageStarting
	case u.Starting():
		state, cause, line = model.OutageStarting, causeActivating, "SubState="+u.Sub
		if strings.HasPrefix(u.Sub, "auto-restart") || u.Restarts > 0 {
			cause = causeAutoRestart
		}
	case u.Failed():
		cause, line = h.whyFailed(r, telling)
	}
	if cause != "" {
		*o = model.Outage{State: state, Witness: node, File: "the unit " + u.Name, Line: clean(line), Failures: o.Failures, Unread: o.Unread}
		setCause(o, CauseByID(cause))
	}
}

// whyFailed returns why systemd has given up, unless the logs know better.
func (h *Host) whyFailed(r Reason, telling bool) (cause, line string) {
	cause, line = h.failedCommand()
	// Some units recover the position in ExecStartPre, which is a run of the server.
	recovers := containsAny(line, []string{"galera_recovery", "galera-recovery"})
	ownWords := telling && r.rank() == Root && h.unit.follows(h.LastRun())
	run := h.LastRun()
	switch {
	case cause == model.CauseStartPre && (recovers || ownWords):
		return "", ""
	case cause != "":
		return cause, line + ": " + cmp.Or(h.serviceEnd.said, "its output is not in the journal")
	case telling, r.Cause == nil && r.Line.Text != "" && r.Line.File == "": // an error of the server's own
		return "", ""
	case h.service.Result == "start-limit-hit" || h.serviceEnd.limited:
		return model.CauseStartLimit, "Start request repeated too quickly"
	case h.service.Result == "timeout" && (run == nil || !run.Joined): // else it was the stop that took too long
		return model.CauseTimeout, "Result=timeout"
	}
	return "", ""
}

// PrepareDataDir ends the name of the script by which Red Hat's units refuse a data directory without the schema mysql.
const PrepareDataDir = "-prepare-db-dir"
