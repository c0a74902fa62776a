package actions

import (
	"errors"
	"time"
)

// WatchLog audits one watch rule: its arming, with the preview's results, and its disarming.
type WatchLog struct {
	audit  *Audit
	clock  func() time.Time
	refuse string
	line   AuditLine
}

// LogWatch returns the log for a rule that p is about to arm. It writes nothing yet.
func (r *Runner) LogWatch(p *Plan, found *WatchReport) *WatchLog {
	out := &WatchLog{audit: r.Options.Audit, clock: r.Options.Clock, refuse: p.Refusal()}
	if r.Options.Session.ReadOnly {
		out.refuse = ReadOnly
	}
	out.line = AuditLine{Version: AuditVersion, Run: randomID(), Cluster: p.Cluster, Action: p.Action, Plan: auditPlanOf(p, p.Tick), Watch: found}
	return out
}

// Name returns the ID shared by the rule's log lines and the plans of its kills.
func (l *WatchLog) Name() string { return l.line.Run }

// Armed logs that the rule is armed, and what it would have killed so far. If it fails, the rule must not be armed.
func (l *WatchLog) Armed() error {
	switch {
	case l.refuse != "":
		return errors.New(l.refuse)
	case l.audit == nil:
		return errors.New("there is no audit log, and nothing is changed without one")
	}
	line := l.line
	line.At, line.Event = l.clock(), "armed"
	return l.audit.write(&line)
}

// Disarmed logs why the rule was disarmed and how many kills it ordered.
func (l *WatchLog) Disarmed(why string, ordered int) error {
	line := l.line
	line.At, line.Event, line.Plan = l.clock(), "disarmed", nil
	line.Watch = &WatchReport{Rule: l.line.Watch.Rule, Watched: l.line.Watch.Watched, Looks: l.line.Watch.Looks, Total: ordered, Why: why}
	return l.audit.write(&line)
}
