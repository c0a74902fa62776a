package service

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/sqltext"
)

// CodeStartFailed refuses a start until "fixed" is typed.
const CodeStartFailed = "start-failed"

// RetryRisk is what happens if the cause of a failed start is still there.
const RetryRisk = "it fails the same way, which may cost a full SST"

// The causes that a start cures by itself.
var (
	// A plan waits for the unit, and resets it.
	curedByAnyStart = []string{model.CauseNotLast, errorlog.CauseAfterBoot, model.CauseStartLimit}
	curedBySST      = []string{model.CauseAhead, model.CauseOutvoted, model.CauseConflict, "system-tables", "sst-leftovers"}
	// A forced SST also removes gvwstate.dat, the gcache and, if need be, the files that the server cannot read.
	curedByForcedSST = []string{model.CauseCorrupt, model.CauseRows, "gcache", "tc-log", "same-uuid"}
	foundNobody      = []string{model.CauseAlone, "unresolved"}
	// A bootstrap needs no other node.
	groupCauses = slices.Concat(foundNobody, []string{
		model.CauseAhead, model.CauseOutvoted, model.CauseConflict, "provider-version", "server-protocol",
	})
)

// ownGuard matches the ExecStartPre that the manual recommends.
var ownGuard = regexp.MustCompile(`\bpreflight\b.* --guard\b`)

func isRefusedByOurGuard(a *actions.Attempt) bool {
	return a.Why.Cause == model.CauseStartPre && ownGuard.MatchString(a.Why.Line)
}

func lacksSystemSchema(a *actions.Attempt) bool {
	return a.Why.Cause == model.CauseStartPre && strings.Contains(a.Why.Line, errorlog.PrepareDataDir)
}

// Unmended returns the failed start that an order would only repeat; nil if there is none, or the order cures it.
func Unmended(s *model.Snapshot, o actions.HostOrder) *actions.Attempt {
	row := hostRowOf(o.ID)
	if row == nil || !row.starts() || s.Node(o.Node) == nil {
		return nil
	}
	c := newHostCase(s, newSubject(s, row, o), nil)
	if a := c.lastAttempt(); a != nil && !c.cures(a) {
		return a
	}
	return nil
}

func (r *hostRow) starts() bool { return r.tasks[len(r.tasks)-1].starts }

func (c *hostCase) lastAttempt() *actions.Attempt {
	return actions.LastAttempt(c.Snapshot, c.node, c.reading(), c.subject.order.Attempts[c.node.ID])
}

func failedWhileJoining(a *actions.Attempt) bool {
	known := errorlog.CauseByID(a.Why.Cause)
	return a.Why.Donor != "" || a.Elsewhere() || (known != nil && known.Side == errorlog.AnyMember)
}

// cures reports whether this operation, or what has happened since, does away with the cause of a failed start.
func (c *hostCase) cures(a *actions.Attempt) bool {
	row, cause := c.subject.row, a.Why.Cause
	switch {
	case a.Why.NeedsOnlyStart():
		return true
	case a.Action == row.id:
		return false // it has just been tried, with every precondition met
	case a.Action == BackupMethod, // the configured method has not been tried
		slices.Contains(curedByAnyStart, cause), a.Interrupted() && a.Why.Donor == "":
		return true
	case isRefusedByOurGuard(a), lacksSystemSchema(a):
		return true // the plan asks the same judge, or prepares the directory
	case row.does.Elects():
		return failedWhileJoining(a) || slices.Contains(groupCauses, cause)
	case slices.Contains(foundNobody, cause):
		return !c.primarySince(a.Why.At)
	case a.Elsewhere():
		return false
	case cause == "no-donor":
		return slices.Contains([]galera.Prospect{galera.ProspectIST, galera.ProspectSST}, c.forecast().Kind)
	}
	return slices.Contains(curedBySST, cause) && needsSST(c) || slices.Contains(curedByForcedSST, cause) && row.replaces
}

// searchTime is how long a Primary Component must have been there for a starting node to find it, with room for clocks
// that differ.
const searchTime = 10 * time.Second

// primarySince reports whether the members' logs prove that their Primary Component was already there at a time.
func (c *hostCase) primarySince(at time.Time) bool {
	logs := map[string]*splitbrain.Log{}
	for _, n := range c.Others((*model.Node).Synced) {
		if l := c.subject.order.Logs[n.ID]; l != nil {
			logs[n.ID] = l
		}
	}
	view := splitbrain.LatestView(logs)
	return view != nil && view.At.Add(searchTime).Before(at)
}

// addLastStart keeps a failed start from being repeated as if nothing had happened.
func (c *hostCase) addLastStart(p *actions.Plan) {
	const text = "the cause of its last failed start is fixed"
	a := c.lastAttempt()
	if a == nil {
		return
	}
	check := actions.Require(true, "what made its last start fail does not affect this one", a.String())
	if !c.cures(a) {
		check = actions.Unproven(text, a.String()).RefusedAs(CodeStartFailed)
		if first := c.subject.initial; first != nil && first.State != nil && first.LogMark() == c.reading().LogMark() {
			risk := humanize.Join("If the cause is still there, "+RetryRisk, a.Cure())
			check.Waivers = []actions.Waiver{{Words: actions.Fixed, Risk: risk}}
		} else {
			check.Verdict, check.Code, check.Evidence = actions.Failed, actions.CodeChangedByOther,
				"it has failed again since, because "+a.String()
		}
	}
	check.ID.Name = "last-start"
	p.Add(check)
}

// recordFailure remembers a start that has left no server running, and returns its cause. Otherwise it returns text.
func (c *hostCase) recordFailure(ctx context.Context, r *actions.Run, step int, text string) string {
	server := &c.state().Server
	if !c.subject.row.tasks[step].starts || !server.Known() || server.Value.Running {
		return text
	}
	a := r.Runner.RecordAttempt(ctx, c.node, c.attemptName(), c.reading(), sqltext.HideSecrets(c.unfinished()))
	if !a.Why.Explained() {
		return text
	}
	return humanize.Join(c.notRunning(), a.String())
}

// failedAnew reports whether the logs show a failed start that they did not show when the plan was made. A command that
// does not wait for the server reports none.
func (c *hostCase) failedAnew() bool {
	now := c.state().Failed.Value
	return now.Text != "" && now.At != c.subject.initial.State.Failed.Value.At
}

// whyStuck returns what keeps a running server from joining, or "".
func whyStuck(s *model.Snapshot, id string) string {
	n, o := s.Node(id), s.OutageOf(id)
	if n == nil || !o.Explained() || o.State != model.OutageStuck {
		return ""
	}
	return humanize.Join(n.Name+" cannot join.", actions.AttemptOf(n, o).String())
}
