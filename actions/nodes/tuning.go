package nodes

import (
	"fmt"
	"strconv"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
)

var (
	queueLimit     = setting{option: "gcs.fc_limit"}
	queueFactor    = setting{option: "gcs.fc_factor"}
	applierThreads = setting{names: []string{"wsrep_applier_threads", "wsrep_slave_threads"}}
	pcWeight       = setting{option: "pc.weight"}
)

// verifyByValue describes the verification of a setting that takes effect at once.
const verifyByValue = "The setting is checked until it has its new value."

// tuningRows set a number on a node.
var tuningRows = []*nodeRow{
	{
		id: "fc-limit", name: "Flow-control limit", title: "Set gcs.fc_limit of {node} to {value}",
		does:  effect.Adjusts,
		about: "queue length at which it pauses the cluster", level: actions.LevelNode, opposite: "fc-limit",
		ask:        &question{setting: queueLimit, minimum: 1, maximum: 1_000_000, integer: true},
		statements: []statementSpec{{setting: queueLimit}},
		checks:     []Check{Answers, settingKnown(queueLimit)},
		risks: func(c *Case) []string {
			if c.lowers(queueLimit) {
				return []string{"With a lower limit, " + c.node.Name + " blocks all writers sooner."}
			}
			return []string{"With a higher limit, " + c.node.Name + " may fall further behind, " +
				"and its readers see older data."}
		},
		effects: func(c *Case) []string {
			return append([]string{
				"Galera multiplies the limit by the square root of the number of members, " +
					"unless gcs.fc_single_primary is on.",
			}, mismatchEffects(c, queueLimit)...)
		},
		verify: verifyByValue,
	},
	{
		id: "fc-factor", name: "Flow-control factor", title: "Set gcs.fc_factor of {node} to {value}",
		does:  effect.Adjusts,
		about: "share of the limit at which the cluster resumes", level: actions.LevelNode, opposite: "fc-factor",
		ask:        &question{setting: queueFactor, minimum: 0, maximum: 1},
		statements: []statementSpec{{setting: queueFactor}},
		checks:     []Check{Answers, settingKnown(queueFactor)},
		risks: func(c *Case) []string {
			if c.lowers(queueFactor) {
				return []string{"With a lower factor, pauses of all writes are rarer, but last longer."}
			}
			return []string{"With a higher factor, pauses of all writes are shorter, but more frequent."}
		},
		effects: func(c *Case) []string {
			return append([]string{
				"After a pause, the cluster resumes when the queue of " + c.node.Name + " is down to this share of " +
					"its limit.",
			}, mismatchEffects(c, queueFactor)...)
		},
		verify: verifyByValue,
	},
	{
		id: "appliers", name: "Appliers", title: "Set the number of appliers of {node} to {value}",
		does:  effect.Adjusts,
		about: "how many threads apply the others' writes", level: actions.LevelNode, opposite: "appliers",
		ask:        &question{setting: applierThreads, minimum: 1, maximum: 512, integer: true},
		statements: []statementSpec{{setting: applierThreads}},
		checks:     []Check{Answers, settingKnown(applierThreads)},
		risks: func(c *Case) []string {
			if c.lowers(applierThreads) {
				return []string{"With fewer appliers, " + c.node.Name + " may fall behind and block all writers."}
			}
			return nil
		},
		effects: func(c *Case) []string {
			out := []string{"New appliers start at once, and surplus ones end after their next write-set."}
			if could := c.node.Status().CertDepsDist; could.Known {
				const text = "On average since startup, %.0f write-sets could be applied in parallel " +
					"(wsrep_cert_deps_distance)."
				out = append(out, fmt.Sprintf(text, could.V))
			}
			return out
		},
		unknowns: []string{"More appliers may block each other on row locks."},
		verify:   verifyByValue,
	},
	{
		id: "weight", name: "Weight in quorum", title: "Set pc.weight of {node} to {value}",
		does:  effect.Adjusts,
		about: "how much its vote counts if the cluster splits", level: actions.LevelNode, opposite: "weight",
		ask:        &question{setting: pcWeight, minimum: 0, maximum: 255, integer: true},
		statements: []statementSpec{{setting: pcWeight}},
		checks:     []Check{Answers, settingKnown(pcWeight), isPrimary, OnePrimary, Stable, votesKnown, votesLeft},
		risks: func(c *Case) []string {
			q, weight := c.Quorum(), model.ParseNum(c.value)
			if q == nil || !weight.Known {
				return nil
			}
			return []string{"Afterwards, " + Forecast(q.WithWeight(c.node.ID, weight.V), c.node) + "."}
		},
		effects: func(c *Case) []string {
			if q := c.Quorum(); q != nil {
				return []string{"Until now, " + Forecast(q, c.node) + "."}
			}
			return nil
		},
		verify: "The option and the weight of the component are checked until they have their new values.",
		checkEffect: func(c *Case) (actions.Stage, string) {
			if q := c.Quorum(); q != nil {
				return actions.Done, "From now on, " + Forecast(q, c.node) + "."
			}
			return actions.Verifying, "The option is set, but the weight of the component has not followed yet."
		},
	},
}

// lowers reports whether the chosen value is below the current one.
func (c *Case) lowers(l setting) bool {
	now, _ := l.value(c.node)
	was, errWas := strconv.ParseFloat(now, 64)
	to, errTo := strconv.ParseFloat(c.value, 64)
	return errWas == nil && errTo == nil && to < was
}

// mismatchEffects warns of nodes with another value: flow control settings should be the same everywhere.
func mismatchEffects(c *Case, l setting) []string {
	if c.value == "" {
		return nil
	}
	differ := c.Others(func(n *model.Node) bool {
		value, ok := l.value(n)
		return ok && !equal(value, c.value)
	})
	if len(differ) == 0 {
		return nil
	}
	value, _ := l.value(differ[0])
	return []string{fmt.Sprintf("%s then differs from %s (%s there). The lowest limit pauses the cluster first.",
		c.node.Name, actions.Names(differ), value)}
}

// Quorum returns the quorum of the node's Primary Component; nil if unknown.
func (c *Case) Quorum() *model.Quorum {
	if p := c.Primary(); p != nil {
		return p.Quorum
	}
	return nil
}

func votesKnown(c *Case) actions.Check {
	const text = "the weights of all members are known"
	q := c.Quorum()
	if q == nil || q.Vote(c.node.ID) == nil {
		return actions.Unproven(text, "the weights of the members are not known, or do not add up").RefusedAs("weights-unknown")
	}
	evidence := fmt.Sprintf("%d in total", q.Total)
	if q.Assumed {
		evidence += ", assuming 1 for members whose weight cannot be read"
	}
	return actions.Require(true, text, evidence)
}

func votesLeft(c *Case) actions.Check {
	const text = "at least one member keeps a weight"
	q, weight := c.Quorum(), model.ParseNum(c.value)
	if q == nil || !weight.Known {
		return actions.Require(true, text, "no value was chosen yet")
	}
	total := q.WithWeight(c.node.ID, weight.V).Total
	return actions.Require(total > 0, text, fmt.Sprintf("the total weight would be %d", total)).RefusedAs("zero-weight")
}

// Forecast describes which failures the component would survive.
func Forecast(q *model.Quorum, n *model.Node) string {
	text := fmt.Sprintf("the total weight is %d, and ", q.Total)
	switch {
	case len(q.Votes) == 1:
		text += "one member is alone"
	case q.Crashes == 0:
		text += "a single crash can cost quorum"
	default:
		text += "the cluster survives " + humanize.Number(q.Crashes, "crash", "simultaneous crashes")
	}
	if v := q.Vote(n.ID); v != nil && len(q.Votes) > 1 {
		text += fmt.Sprintf(". Without %s (weight %d), the rest %s", n.Name, v.Weight,
			map[bool]string{true: "stays Primary", false: "stops"}[v.CrashKeeps])
	}
	if q.EvenSplit {
		text += ". The cluster can split into two halves of equal weight, and then both stop"
	}
	return text
}
