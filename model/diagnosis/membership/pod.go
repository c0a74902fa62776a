package membership

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/playbook"
)

// podRules are about pods that serve. Why one does not is told by the rules for any node that is down.
var podRules = []rule.Rule{
	{
		ID: "pod-restarted", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1,
		Source: "the last state of the pod's container", Find: each(podRestarted),
		Label: "restarted",
	},
	{
		ID: "probe-too-short", Level: model.LevelWarning, Kind: model.KindForecast, Confirm: 1, Clear: 1,
		Source: "bitnami/charts 6397, mariadb-operator 1108", Find: probeTooShort,
		Label: "short probe",
	},
}

// podRestarted finds a pod whose container has ended lately. A start that failed while the others were starting too is
// part of the routine of operators and charts.
func podRestarted(v *rule.View, n *model.Node) *model.Finding {
	o := v.RestartOf(n.ID)
	if o == nil || n.Pod == nil || n.Pod.LastEnd == nil {
		return nil
	}
	f := &model.Finding{
		Title: outageTitle(n, o), Since: n.Pod.LastEnd.At, Evidence: outageEvidence(v, n, o),
		Advice: []step.Step{cureOf(v, n, o)},
		Why: "It runs again, but its clients lost their connections, and what ended it may do so again. " +
			"This is shown for an hour.",
	}
	if judge.EndedHarmlessly(o) {
		f.Level, f.Advice = model.LevelNotice, step.Harmless("Nothing, unless it happens again.")
	}
	return f
}

// assumedPace is that of an SST that fills a gigabit link, in bytes a second. Most are slower, so false alarms are rare.
const assumedPace = 100 << 20

// sstEstimate is how long an SST of the cluster's data takes, and how that is known. It is zero if the size is not.
type sstEstimate struct {
	takes time.Duration
	how   string
}

func estimateSST(v *rule.View) sstEstimate {
	size, pace, source := v.Snapshot.Whole().DataSize, float64(assumedPace), "assumed, as on an idle gigabit link"
	for i := range v.Transfers {
		if c := &v.Transfers[i].Copying; c.Pace.V > 0 && c.Whole.Known {
			size, pace, source = c.Whole, c.Pace.V, "measured on the SST under way"
		}
	}
	if !size.Known {
		return sstEstimate{}
	}
	return sstEstimate{
		takes: time.Duration(min(float64(size.V)/pace, model.Century.Seconds()) * float64(time.Second)),
		how:   fmt.Sprintf("%s of data at %s a second (%s), without preparing it", humanize.Bytes(size.V), humanize.Bytes(int64(pace)), source),
	}
}

func (e sstEstimate) evidence() model.Evidence {
	return model.Evidence{Variable: "an SST takes about", Value: humanize.Roughly(e.takes) + ": " + e.how}
}

// probeTooShort finds pods that would be killed before an SST has ended. Once that happens, the node's own finding says it.
func probeTooShort(v *rule.View) []model.Finding {
	sst := estimateSST(v)
	var short []*model.Node
	for _, n := range v.Nodes {
		if o := v.OutageOf(n.ID); o != nil && o.Cause == model.CauseProbeSST {
			return nil
		}
		if n.Pod != nil && n.Pod.ProbeLimit > 0 && n.Pod.ProbeLimit < sst.takes {
			short = append(short, n)
		}
	}
	if len(short) == 0 {
		return nil
	}
	first := short[0]
	return []model.Finding{{
		Title: fmt.Sprintf("An SST may never finish: it takes about %s, and the %s probe kills a pod after %s",
			humanize.Roughly(sst.takes), first.Pod.Probe, humanize.Span(first.Pod.ProbeLimit)),
		Evidence: []model.Evidence{probeEvidence(first), sst.evidence()}, Nodes: model.IDs(short),
		Why: "A joiner does not answer during its SST. A pod that needs one is killed halfway, starts over and occupies a donor, for ever.",
		Do:  []string{raiseProbe(first, sst), "Do it while all pods are healthy: the change restarts them, one after the other."},
	}}
}

func probeEvidence(n *model.Node) model.Evidence {
	return rule.Reported(n, string(n.Pod.Probe)+" probe", "kills a server that does not answer after "+humanize.Span(n.Pod.ProbeLimit))
}

// raiseProbe names the setting and a value. A limit that is too long costs little, so it is at least an hour.
func raiseProbe(n *model.Node, sst sstEstimate) string {
	const period, margin = 10, 3
	hours := int(max(margin*sst.takes.Hours(), 2*n.Pod.ProbeLimit.Hours())) + 1
	seconds := hours * int(time.Hour.Seconds())
	setting := fmt.Sprintf("periodSeconds: %d and failureThreshold: %d", period, seconds/period)
	switch cmp.Or(n.Manager, &model.Manager{}).Kind {
	case model.ManagerMariaDBOperator:
		setting += " in spec.startupProbe of the MariaDB resource, and spec.galera.recovery.podSyncTimeout: " + strconv.Itoa(hours) + "h"
	case model.ManagerPerconaOperator:
		setting = "spec.pxc.livenessProbes.initialDelaySeconds: " + strconv.Itoa(seconds)
	case model.ManagerBitnami:
		setting = "enabled: true, " + setting + " under startupProbe in the chart's values"
	default:
		setting += " in a startupProbe of the StatefulSet"
	}
	return "Allow an SST " + humanize.Count(hours, "hour") + ": set " + setting + "."
}

// memoryNeed is what a server can come to use with its settings. Its pool is zero if they are unknown.
type memoryNeed struct{ pool, connections, total int64 }

// needOf takes the settings of a peer if the node has never answered: the pods are made from one template.
func needOf(v *rule.View, n *model.Node) (need memoryNeed) {
	const base = 512 << 20 // the server's code and caches, Galera, and the backup tool during an SST
	for _, of := range append([]*model.Node{n}, v.Nodes...) {
		number := func(name string) int64 {
			value, _ := strconv.ParseInt(of.Setting(name), 10, 64)
			return value
		}
		if need.pool = number("innodb_buffer_pool_size"); need.pool > 0 {
			need.connections = model.SessionBytes * number("max_connections")
			need.total = need.pool + need.pool/10 + need.connections + base
			break
		}
	}
	return need
}

func memoryCure(limit model.Num, need memoryNeed) string {
	switch {
	case !limit.Known:
		return "It has no memory limit, so its Kubernetes node ran out: request as much memory for it as it uses."
	case need.pool == 0:
		return "Raise its memory limit of " + humanize.Bytes(limit.V) + ", or keep innodb_buffer_pool_size below two thirds of it."
	case need.total > limit.V:
		return fmt.Sprintf("Raise its memory limit from %s to at least %s, or lower innodb_buffer_pool_size (%s) or max_connections.",
			humanize.Bytes(limit.V), humanize.Bytes(need.total), humanize.Bytes(need.pool))
	}
	return fmt.Sprintf(
		"Its settings need about %s of its limit of %s: look for large transactions, sorts and temporary tables, or raise it.",
		humanize.Bytes(need.total), humanize.Bytes(limit.V))
}

// podCure returns the cure with the pod's own figures.
func podCure(v *rule.View, n *model.Node, o *model.Outage) step.Step {
	switch {
	case n.Pod == nil:
		return step.OfOutage(v.Snapshot, o, o.Cure)
	case o.Cause == model.CauseOOM:
		return step.Step{Text: memoryCure(n.Pod.MemoryLimit, needOf(v, n))}
	case o.Cause == model.CauseProbeSST:
		return step.On(model.EffectRestart, raiseProbe(n, estimateSST(v))+" That restarts all pods, one after the other. "+
			"Delete the pod "+n.Pod.Name+" first, since only a new one gets the setting.", n.ID)
	case o.Cause == model.CauseNotLast && n.Manager != nil && n.Manager.Kind == model.ManagerMariaDBOperator && v.AnyPrimary():
		return step.Step{Text: "The operator takes back its order to bootstrap only when all pods are ready, " +
			"and this one cannot start with it. To remove it: " + playbook.Line(playbook.Rejoin, n)}
	}
	return step.OfOutage(v.Snapshot, o, judge.PodCure(n, o))
}

// podMeaning returns the meaning of a cause with the pod's own figures.
func podMeaning(n *model.Node, o *model.Outage) string {
	switch p := n.Pod; {
	case p == nil:
	case o.Cause == model.CausePodWaits:
		return o.Meaning + " (" + p.Waiting + ")"
	case o.Cause == model.CausePodRefused && p.Holders != "":
		return "it gets no new pod, because a finished backup's pod holds its old volume claim"
	case o.Cause == model.CauseOOM && p.MemoryLimit.Known:
		return "it was OOM-killed at its limit of " + humanize.Bytes(p.MemoryLimit.V)
	case o.Cause == model.CauseProbeSST && p.LastEnd != nil && p.LastEnd.KilledBefore.IsZero():
		return fmt.Sprintf("its %s probe killed it during its state transfer, after %s", o.Probe, humanize.Span(p.LastEnd.Lived()))
	}
	return o.Meaning
}

// podEvidence returns what Kubernetes says of a node's last container.
func podEvidence(v *rule.View, n *model.Node, o *model.Outage) (rows []model.Evidence) {
	p := n.Pod
	if p == nil || p.LastEnd == nil {
		return nil
	}
	rows = append(rows, rule.Reported(n, "restarts", fmt.Sprintf("%d; the last container ended %s ago, after %s",
		p.Restarts, humanize.Span(max(v.At.Sub(p.LastEnd.At), 0)), humanize.Span(p.LastEnd.Lived()))))
	switch {
	case o.Probe != "" && !p.LastEnd.KilledBefore.IsZero():
		rows = append(rows, rule.Reported(n, "the one before", "killed by its startup probe, says an event of the pod"))
	case o.Probe != "" && p.LastEnd.KilledBy == "":
		rows = append(rows, rule.Reported(n, "killed by", "probably its "+string(o.Probe)+" probe: no event says so, but its time was up"))
	case o.Probe != "":
		rows = append(rows, rule.Reported(n, "killed by", "its "+string(o.Probe)+" probe, says an event of the pod"))
	}
	if o.Probe != "" && o.Probe == p.Probe {
		rows = append(rows, probeEvidence(n))
	}
	if sst := estimateSST(v); o.Cause == model.CauseProbeSST && sst.takes > p.ProbeLimit {
		rows = append(rows, sst.evidence())
	}
	if need := needOf(v, n); o.Cause == model.CauseOOM && need.pool > 0 {
		rows = append(rows, rule.Reported(n, "memory that it can need", fmt.Sprintf(
			"%s: a buffer pool of %s and a tenth more, %s for max_connections at 3 MiB each, 512 MiB for the rest",
			humanize.Bytes(need.total), humanize.Bytes(need.pool), humanize.Bytes(need.connections))))
	}
	return rows
}

// closedInPod reports whether nothing listens in a pod. A forward ends inside it, so no firewall can make it seem so.
func closedInPod(s *model.Snapshot, n *model.Node) bool {
	return n.Pod != nil && (judge.Stopped(s, n) || n.Failure != nil && n.Failure.Kind == model.FailRefused)
}

// describeClosedPod is for a member whose port is closed while its container runs, so that its server has not crashed.
// podComesOrGoes reports whether Kubernetes has a reason why a member does not answer, which is no hang.
func podComesOrGoes(v *rule.View, n *model.Node) bool {
	if !judge.IsMember(n) || n.Pod == nil {
		return false
	}
	return n.Pod.Deleted || !n.Pod.Started.IsZero() && v.At.Sub(n.Pod.Started) < rule.RestartGrace
}

func describeClosedPod(n *model.Node, f *model.Finding) {
	f.Title, f.Rivals = n.Name+" is a member with its port closed: it is starting, or receives an SST", []model.Rival{rivalJoining}
	if n.Pod.Deleted {
		f.Title, f.Rivals = n.Name+" is shutting down: its pod was deleted", nil
	}
	f.Why = "The group counts it as a member, but it serves no clients."
	f.Do = []string{"Wait. If it lasts, read its log with galeratop logs."}
}

// startAdvice says how a node that is down comes back.
func startAdvice(v *rule.View, n *model.Node) []step.Step {
	switch {
	case n.Pod == nil:
		return step.Harmless(startByRecovery(v, n))
	case judge.KeepsItsFault(n, v.OutageOf(n.ID)):
		return []step.Step{step.On(model.EffectRestart,
			"If you change its spec for that, delete the pod afterwards: "+
				"Kubernetes does not replace a pod that is not ready.", n.ID)}
	case !judge.PassesByItself(v.OutageOf(n.ID)):
		return step.Harmless("Do not force a bootstrap: the cluster is running.")
	}
	return step.Harmless("Kubernetes starts it again by itself. Do not force a bootstrap: the cluster is running.")
}

// atWork returns the manager of the nodes if it tells what it is doing, or nil.
func atWork(nodes []*model.Node) *model.Manager {
	for _, n := range nodes {
		if n.Manager != nil && n.Manager.Activity != "" {
			return n.Manager
		}
	}
	return nil
}

// startByRecovery is the advice for a node that may be stopped. A snapshot never proves that a plain start is safe:
// the node may have taken writes alone, before anybody here was looking.
func startByRecovery(v *rule.View, n *model.Node) string {
	command := "galeratop recover (R)"
	if len(v.Untraced) == len(v.Nodes) {
		command = access.Command("recover", n.Address)
	}
	return unlessFull(v, n, "To start a stopped node, use "+command+". "+
		"It first checks for rows that only that node has, which a plain start would keep. Never bootstrap it.")
}
