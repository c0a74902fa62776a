package replication

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/mark"
)

// Lag thresholds: for a finding, for a warning even if the lag shrinks, and for a critical finding unless it shrinks.
const (
	lagNotice   = time.Minute
	lagWarning  = 10 * time.Minute
	lagCritical = time.Hour
)

// lagLevel rates a lag. One that is shrinking resolves itself and rates lower.
func (l *link) lagLevel(v *rule.View, lag time.Duration, shrinks bool) model.Level {
	switch {
	case shrinks && lag < lagWarning:
		return model.LevelNotice
	case !shrinks && lag >= lagCritical && !l.outsideCluster(v):
		return model.LevelCritical
	}
	return model.LevelWarning
}

// lagEvidence returns the lag and its measure, if there is a better one than Seconds_Behind.
func (l *link) lagEvidence() (out []model.Evidence) {
	if l.Late.Known {
		out = append(out, rule.Reported(l.replica, "seconds behind", l.Late.Text()+", by "+l.LateBy.String()))
	}
	if l.Chain != nil && l.Age().Known {
		out = append(out, rule.Reported(l.replica, "seconds behind the origin", l.atLeast()+l.Age().Text()))
	}
	return out
}

func (l *link) atLeast() string {
	if l.AtLeast() {
		return "at least "
	}
	return ""
}

// laggingLink finds a replica that lags beyond its configured delay.
func laggingLink(v *rule.View, l *link) *model.Finding {
	lag := time.Duration(l.Lag().Or(0)) * time.Second
	if !l.Running() || lag < lagNotice || stalledSource(v, l) != nil {
		return nil
	}
	past := v.Past.Node(l.replica.ID)
	trend := galera.TrendOf(past.Lag)
	// Lag keeps growing while a burst of writes is applied, so use the backlog instead.
	if left := galera.TrendOf(past.Unapplied).Empty; trend.Growth.V > 0 && left.V > 0 {
		trend.Empty = left
	}
	text := l.replica.Name + " is " + l.atLeast() + humanize.Span(lag) + " behind"
	if l.Hold() == "" {
		text += " " + l.name
	}
	shrinks := trend.Empty.Known && trend.Empty.V > 0
	switch {
	case shrinks:
		text += ", caught up in about " + humanize.Roughly(time.Duration(trend.Empty.V)*time.Second)
	case trend.Growth.V > 0 && !trend.Hovers:
		text += " and falling further behind"
	}
	f := &model.Finding{
		Title: text, Timed: true, Level: l.lagLevel(v, lag, shrinks),
		Why: "Its readers get stale data, and if it has to take over, writes are missing.",
		Do: l.fillNames([]string{
			"Check what {replica} is applying: one long transaction or schema change holds up everything behind it. Without a primary key, each changed row costs a table scan.",
			"More appliers help if transactions are small and independent: {workers}.",
			l.protectReaders(),
		}),
		Evidence: append(l.lagEvidence(),
			rule.Reported(l.replica, "Seconds_Behind", l.Behind.Text()), rule.Reported(l.replica, "SQL_Delay", l.Delay.Text()),
			rule.Reported(l.replica, "applier", rule.OrNone(mark.Label(l.State))),
			rule.Reported(l.replica, "relay logs", humanize.Bytes(l.Waiting.Or(0)))),
	}
	if l.replica.InGroup() {
		f.Why = "All members get these writes through " + l.replica.Name + ", so the whole cluster has stale data."
	}
	if trend.Growth.Known {
		f.Evidence = append(f.Evidence, rule.Reported(l.replica, "lag trend", fmt.Sprintf("%+.1f s a second", trend.Growth.V)))
	}
	if l.Hold() != "" {
		f.Title += ": " + v.Whole.DescribeHold(l.Source)
		f.Do = []string{
			"Look upstream first: " + l.replica.Name + " cannot be more current than " + l.name + ".",
			l.protectReaders(),
		}
	} else if !l.othersLag() {
		l.addLagCause(v, f)
	}
	return f
}

func (l *link) protectReaders() string {
	if l.replica.InGroup() {
		return "Read from " + l.name + " what must be current, and do not switch over to the cluster until it has caught up."
	}
	return "Take " + l.replica.Name + " out of the load balancer until it has caught up."
}
