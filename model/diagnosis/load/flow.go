package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// Thresholds for the paused share. Above standstill clients see a stall; above HeavyPauses their latency suffers
// visibly.
const (
	standstill       = groupstall.Standstill
	standstillClears = 0.6 // hysteresis, so that a share near the threshold is one stall, not many
	HeavyPauses      = 0.3
	// unseenFrom is the share from which a pause without a visible sender is a finding:
	// below it, the sender may have paused and resumed between two samples.
	unseenFrom = HeavyPauses
)

// FlowRules cover nodes that cannot keep up and the flow control they cause.
var FlowRules = rule.Table([]rule.Rule{
	{
		ID: "flow-control-standstill", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 3, Clear: 3,
		Stalls: true,
		Covers: []string{"flow-control"},
		Source: "galera#510",
		Find: func(v *rule.View) []model.Finding {
			return flowControl(v, func(share float64) model.Level {
				if share >= standstill || share >= standstillClears && v.Active("flow-control-standstill") {
					return model.LevelCritical
				}
				return model.LevelOK
			})
		},
		Label: "applies slowly",
	},
	{
		ID: "flow-control-unseen", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 5, Clear: 3,
		Stalls: true,
		Source: "galera#164; PXC-4453", Find: findUnattributedPause,
	},
	{
		ID: "flow-control", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 3,
		Stalls: true,
		Source: "galera#510",
		Find:   func(v *rule.View) []model.Finding { return flowControl(v, pauseLevel) },
		Label:  "applies slowly",
	},
	{
		ID: "read-lock", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 3, Covers: []string{"backup"},
		Source: "Percona blog 2013-10-08", Find: readLocked,
		Label: "read lock", Routes: rule.RoutesHarmClients,
	},
	{
		ID: "long-write-set", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 3,
		Source: "documentation of Galera's limitations; measured here", Find: longWriteSets,
		Label: "applies slowly",
	},
	{
		ID: "lagging", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 5, Clear: 3,
		Source: "documentation of wsrep_local_recv_queue", Find: lagging,
		Routes: rule.RoutesHarmClients,
	},
})

func pauseLevel(share float64) model.Level {
	switch {
	case share < galera.PausedThreshold:
		return model.LevelOK
	case share < HeavyPauses:
		return model.LevelNotice
	}
	return model.LevelWarning
}

// flowControl finds flow control caused by a known node; level maps the paused share to a severity.
func flowControl(v *rule.View, level func(share float64) model.Level) []model.Finding {
	f := v.Flow
	if f == nil || !f.Paused.Known || level(f.Paused.V) == model.LevelOK || len(f.Brakes()) == 0 {
		return nil
	}
	c := pauseCause(v)
	out := titled(c, pausedTitle(f.Paused.V)+": "+c.Title)
	out.Level = level(f.Paused.V)
	return []model.Finding{out}
}

// pauseCause describes the node that pauses the writers most.
func pauseCause(v *rule.View) *model.Finding {
	brakes := v.Flow.Brakes()
	b, n := &brakes[0], v.Node(brakes[0].ID)
	c := lagCause(v, b, n)
	c.Why = "Flow control pauses every writer in the cluster until " + n.Name + " has caught up. " + c.Why
	c.Nodes = []string{n.ID}
	c.Evidence = slices.Concat(pausedEvidence(v), flowEvidence(b, n), c.Evidence, rule.MainWriter(v).Evidence)
	for i := range brakes[1:] {
		other := v.Node(brakes[i+1].ID)
		c.Nodes = append(c.Nodes, other.ID)
		c.Evidence = append(c.Evidence, rule.Reported(other, "also pauses", string(brakes[i+1].Brake)))
	}
	return c
}

func pausedEvidence(v *rule.View) []model.Evidence {
	const name = "paused share, from wsrep_flow_control_paused_ns"
	return []model.Evidence{rule.Fact("", name, humanize.Percent(v.Flow.Paused.V))}
}

func pausedTitle(share float64) string {
	return "Writes are paused " + humanize.Percent(share) + " of the time"
}

// Reason describes why the node lags.
func Reason(f *model.FlowNode, n *model.Node) string {
	queue := "queue " + f.Queue.Text()
	if f.Cause.Decided() && f.Because != "" && f.Reason != model.BecauseKeyless {
		return fmt.Sprintf("%s %s (%s)", n.Name, f.Because, queue)
	}
	switch f.Reason {
	case model.BecauseLock:
		if f.Holder != 0 {
			return fmt.Sprintf("a lock on %s stops its appliers, held by thread %d (%s)", n.Name, f.Holder, queue)
		}
		return fmt.Sprintf("a lock on %s stops its appliers (%s)", n.Name, queue)
	case model.BecauseDDL:
		return fmt.Sprintf("%s runs a schema change in thread %d (%s)", n.Name, f.Runs, queue)
	case model.BecauseJoined:
		return fmt.Sprintf("%s has just joined and is catching up (%s)", n.Name, queue)
	case model.BecauseKeyless:
		table, _ := threads.KeylessTable(n)
		return fmt.Sprintf("%s (%s)", keylessText(table, []string{n.Name}), queue)
	case model.BecauseUnknown:
		return fmt.Sprintf("%s holds them up, cause not known yet (%s)", n.Name, queue)
	case model.BecauseStuck:
		return fmt.Sprintf("%s has applied nothing for %s (%s)", n.Name, humanize.Span(f.Trend.Frozen), queue)
	case model.BecauseHuge:
		return fmt.Sprintf("%s has been busy with one write-set for %s (%s)", n.Name, humanize.Span(f.Trend.Frozen), queue)
	}
	if f.Queue == model.N(0) && f.Because == "" { // the share of paused time looks back
		return n.Name + " was behind, and has just caught up"
	}
	if f.Appliers.Known {
		queue += ", " + humanize.Count(int(f.Appliers.V), "applier")
	}
	if f.Because != "" {
		return fmt.Sprintf("%s cannot apply fast enough, and %s (%s)", n.Name, f.Because, queue)
	}
	return fmt.Sprintf("%s cannot apply fast enough (%s)", n.Name, queue)
}

// draftReason is Reason for a finding, which may also quote a statement.
func draftReason(v *rule.View, f *model.FlowNode, n *model.Node) string {
	switch b := v.Bottleneck(n); {
	case f.Reason == model.BecauseStuck:
		return standing(n) + " (queue " + f.Queue.Text() + ")"
	case f.Cause == b.Cause && b.Subject != "":
		return b.Subject
	case f.Cause == b.Cause && b.Statement != "":
		return n.Name + " " + b.Words()
	case f.Cause == model.CauseKeyless && b.Table != "":
		return keylessText(b.Table, []string{n.Name}) + " (queue " + f.Queue.Text() + ")"
	}
	return Reason(f, n)
}

// flowEvidence returns the evidence that a node lags, and why.
func flowEvidence(f *model.FlowNode, n *model.Node) []model.Evidence {
	out := make([]model.Evidence, 0, 10)
	add := func(variable, value string) { out = append(out, rule.Reported(n, variable, value)) }
	if f.Brake != "" {
		add("flow control", string(f.Brake))
	}
	if f.Queue.Known {
		queue := f.Queue.Text()
		if f.Limit.Known {
			queue += fmt.Sprintf(" of %.0f allowed", f.Limit.V)
		}
		add("wsrep_local_recv_queue", queue)
	}
	if f.Trend.Growth.Known {
		add("receive queue", fmt.Sprintf("%+.1f write-sets a second, %s", f.Trend.Growth.V, galera.DescribeTrend(f.Trend)))
	}
	if r := n.Rates.Committed; r.Known {
		add("applied", fmt.Sprintf("%.0f write-sets a second", r.V))
	}
	if f.Appliers.Known {
		add("appliers", f.Appliers.Text())
	}
	if f.Parallel.Known {
		add("wsrep_cert_deps_distance", fmt.Sprintf("%.1f", f.Parallel.V))
	}
	if f.Reason == model.BecauseHuge && n.Rates.ReceivedBps.Known {
		add("received", formatByteRate(n.Rates.ReceivedBps))
	}
	if p := n.Process(f.Runs); p != nil && f.Runs != f.Holder {
		add("runs", rule.DraftThread(p))
	}
	return out
}

// lagCause words why a node lags: by its stall, its bottleneck, or else its rates.
func lagCause(v *rule.View, f *model.FlowNode, n *model.Node) *model.Finding {
	c := &model.Finding{Cause: f.Cause, Title: draftReason(v, f, n)}
	switch own := groupstall.On(v, n.ID); {
	case own != nil && own[0].Cause == f.Cause && f.Reason != model.BecauseSlow:
		return stalledCause(v, f, own[0])
	case f.Reason == model.BecauseStuck:
		c.Why = "No lock, schema change or large write-set was found there."
		c.Advice, c.Rivals = standingAdvice(n), standingRivals(n)
	case f.Cause != "":
		addBottleneck(c, v.Bottleneck(n), f, n)
	case f.Reason == model.BecauseJoined:
		c.Why = "It has just received its data and is now applying what was written in the meantime."
		c.Advice = catchUpAdvice(f, n)
	case f.Reason == model.BecauseUnknown:
		c.Why = "Its threads and transactions are being read."
		c.Advice = step.Harmless("Change nothing yet: a few more seconds show what " + n.Name + " is busy with.")
	default:
		c.Why = "It is being compared with the other nodes."
		c.Advice = step.Harmless("Change no setting yet: a few more seconds show what slows " + n.Name + " down.")
		offerDesync(c, n)
	}
	return c
}

func stalledCause(v *rule.View, f *model.FlowNode, s *stall.Stall) *model.Finding {
	c := describe(v, s)
	if f.Reason != model.BecauseStuck && s.Lock.Likely == nil {
		c.Title = Reason(f, s.Node) // with the queue
	}
	if s.Cause == model.CauseSchemaChange || s.Cause == model.CauseLarge {
		offerDesync(c, s.Node)
	}
	return c
}

func addBottleneck(c *model.Finding, b *rule.Bottleneck, f *model.FlowNode, n *model.Node) {
	c.Why, c.Advice, c.Action, c.Evidence, c.Rivals = b.Why, step.Join(b.Do, b.Advice), b.Action, b.Evidence, b.Rivals
	if f.Runs != 0 && b.Cause == model.CauseUndecided {
		const check = "Check thread %d, whose statement has run longest there: it may be what loads the node."
		c.Advice = append(c.Advice, step.Step{Text: fmt.Sprintf(check, f.Runs)})
	}
	ofAll := b.Shared || b.Cause == model.CauseKeyless // the next node would pause the writers instead
	if b.Action == "" && !ofAll {
		offerDesync(c, n)
	}
}

func offerDesync(c *model.Finding, n *model.Node) {
	text := "If the writers cannot wait, desync " + n.Name +
		" so that it can lag without slowing the others, and resync it once its queue is short."
	c.Action, c.Advice = string(model.EffectDesync), append(c.Advice, step.On(model.EffectDesync, text, n.ID))
}

func catchUpAdvice(f *model.FlowNode, n *model.Node) []step.Step {
	first := "Let it catch up; this resolves itself."
	if words := galera.DescribeTrend(f.Trend); words != "" {
		first = "Let it catch up (queue " + words + ")."
	}
	return step.Harmless(
		first,
		"Send no clients to "+n.Name+" until it is Synced.",
		"If its queue does not shrink, raise the number of applier threads; it takes effect at once.",
	)
}

// findUnattributedPause finds flow control that no reachable node requests.
func findUnattributedPause(v *rule.View) []model.Finding {
	f := v.Flow
	if f == nil || !f.Paused.Known || f.Paused.V < unseenFrom || len(f.Brakes()) > 0 {
		return nil
	}
	out := titled(unaskedPause(v), pausedTitle(f.Paused.V)+", but no reachable node asks for it")
	out.Level = model.LevelWarning
	if f.Paused.V >= standstill {
		out.Level = model.LevelCritical
	}
	return []model.Finding{out}
}

func unaskedPause(v *rule.View) *model.Finding {
	c := &model.Finding{
		Title: "flow control pauses the writers, but no reachable node asks for it", Evidence: pausedEvidence(v),
		Why: "A node told the group to pause and never told it to resume. It may be one that hangs or cannot be reached, " +
			"or one that lost track of its own request; writers will wait for it indefinitely.",
	}
	for i := range v.Flow.Nodes {
		n := v.Node(v.Flow.Nodes[i].ID)
		variable, asks := "wsrep_flow_control_requested", n.Status().FCRequested
		if ofPXC := n.Status().FCStatus; ofPXC != model.Unknown {
			variable, asks = "wsrep_flow_control_status", ofPXC
		}
		c.Evidence = append(c.Evidence,
			rule.Reported(n, variable, asks.String()),
			rule.Reported(n, "wsrep_local_recv_queue", v.Flow.Nodes[i].Queue.Text()))
	}
	suspect := "the node whose seqno is stuck"
	for _, n := range v.Nodes {
		if !n.Up() && n.Link != model.LinkConnecting {
			c.Nodes = append(c.Nodes, n.ID)
			c.Evidence = append(c.Evidence, rule.Reported(n, "link", string(n.Link)))
			suspect = "the member that does not answer"
		}
	}
	c.Advice = step.Harmless("Start with " + suspect + ": check its host, error log and disk space.")
	c.Rivals = []model.Rival{
		{
			Cause: "a member that does not answer, or an arbitrator, has asked for the pause",
			Check: "wsrep_cluster_size is larger than the number of nodes that answer. galeratop recover checks its host",
		},
		{
			Cause: "a node has lost track of its own request",
			Check: "its wsrep_flow_control_sent rose when the pause began: see the Flow control pane. A desync may release it",
		},
	}
	return c
}

// lagging finds nodes that fall behind without flow control, because their limit is high or they have just rejoined. A
// desynced node lags on purpose.
func lagging(v *rule.View) []model.Finding {
	var out []model.Finding
	f := v.Flow
	if f == nil {
		return nil
	}
	for i := range f.Nodes {
		b := &f.Nodes[i]
		n := v.Node(b.ID)
		if s := n.Status().State(); (s != model.StateSynced && s != model.StateJoined) || !lagged(v.Past.Node(b.ID).Queue) {
			continue
		}
		if groupstall.Pauses(v, n, galera.PausedThreshold) || explained(v, n) {
			continue
		}
		c, words := lagCause(v, b, n), galera.DescribeTrend(b.Trend)
		if c.Action == string(model.EffectDesync) { // nobody is paused yet
			c.Action = ""
		}
		level := model.LevelWarning
		if b.Trend.Growth.V < 0 || n.Status().State() == model.StateJoined {
			level = model.LevelNotice
		}
		if words != "" {
			words = ", " + words
		}
		if b.Because != "" {
			words += v.Bottleneck(n).Clause()
		}
		out = append(out, model.Finding{
			About: n.ID, Level: level, Nodes: []string{n.ID}, Action: c.Action, Thread: c.Thread, Cause: c.Cause,
			Rivals: c.Rivals,
			Title:  fmt.Sprintf("%s lags behind by %d write-sets%s", n.Name, b.Queue.V, words),
			Why: "Readers on the node see stale data, and if the queue reaches its limit, flow control pauses " +
				"every writer. " + c.Why,
			Advice: append(step.Harmless("Send no reads that need fresh data to "+n.Name+" until its queue is short."),
				c.Advice...),
			Evidence: slices.Concat(flowEvidence(b, n),
				[]model.Evidence{rule.Reported(n, "wsrep_last_committed", n.Status().LastCommitted.Text())}, c.Evidence),
		})
	}
	return out
}

// lagged reports whether the queue stayed long for several samples and seconds; a single burst is not lag.
func lagged(points []galera.QueuePoint) bool {
	const samples = 4
	if len(points) < samples {
		return false
	}
	points = points[len(points)-samples:]
	for _, p := range points {
		if judge.QueueLag(p.Queue) < judge.Lagging {
			return false
		}
	}
	return points[samples-1].At.Sub(points[0].At) >= 2*time.Second
}
