package nodes

import (
	"fmt"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/judge/effect"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

var (
	queueLimit     = setting{option: "gcs.fc_limit"}
	queueFactor    = setting{option: "gcs.fc_factor"}
	applierThreads = setting{names: []string{"wsrep_applier_threads", "wsrep_slave_threads"}}
	pcWeight       = setting{option: "pc.weight"}
)

// verifyByValue describes the verification of a setting that takes effect at once.
const verifyByValue = "the setting is checked until it has its new value"

// tuningRows set a number on a node.
var tuningRows = []*nodeRow{
	{
		id: "fc-limit", name: "Flow-control limit", title: "Set gcs.fc_limit of {node} to {value}",
		does:  effect.Adjusts,
		about: "queue length at which it pauses the cluster", level: actions.LevelNode, opposite: "fc-limit",
		ask:        &question{setting: queueLimit, minimum: 1, maximum: 1_000_000, integer: true},
		statements: []statementSpec{{setting: queueLimit}},
		checks:     []Check{Answers, settingKnown(queueLimit)},
		effects: func(c *Case) []string {
			return append([]string{
				"a higher limit blocks writers later and lets " + c.node.Name + " fall further behind; a lower one does the opposite",
				"Galera multiplies it by the square root of the number of members, unless gcs.fc_single_primary is on",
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
		effects: func(c *Case) []string {
			return append([]string{
				"after a pause the cluster resumes when the queue of " + c.node.Name + " is down to this share of its limit: " +
					"near 1, pauses are short and frequent; near 0, long and rare",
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
		effects: func(c *Case) []string {
			out := []string{"new appliers start at once; surplus ones end after their next write-set"}
			if could := c.node.Status().CertDepsDist; could.Known {
				out = append(out, fmt.Sprintf("by wsrep_cert_deps_distance, an average since startup, about %.0f write-sets could be applied in parallel", could.V))
			}
			return out
		},
		unknowns: []string{"whether more appliers would block each other on row locks"},
		verify:   verifyByValue,
	},
	{
		id: "weight", name: "Weight in quorum", title: "Set pc.weight of {node} to {value}",
		does:  effect.Adjusts,
		about: "how much its vote counts if the cluster splits", level: actions.LevelNode, opposite: "weight",
		ask:        &question{setting: pcWeight, minimum: 0, maximum: 255, integer: true},
		statements: []statementSpec{{setting: pcWeight}},
		checks:     []Check{Answers, settingKnown(pcWeight), isPrimary, OnePrimary, Stable, votesKnown, votesLeft},
		effects: func(c *Case) []string {
			q := c.Quorum()
			if q == nil {
				return nil
			}
			out := []string{"now: " + Forecast(q, c.node)}
			if weight := model.ParseNum(c.value); weight.Known {
				out = append(out, "then: "+Forecast(q.WithWeight(c.node.ID, weight.V), c.node))
			}
			return out
		},
		verify: "the option and the weight of the component are checked until they have their new values",
		checkEffect: func(c *Case) (actions.Stage, string) {
			if q := c.Quorum(); q != nil {
				return actions.Done, "in force: " + Forecast(q, c.node)
			}
			return actions.Verifying, "the option is set; the weight of the component has not followed yet"
		},
	},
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
	return []string{fmt.Sprintf("%s then differs from %s (%s there); the node with the lowest limit pauses the cluster first",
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
	text := fmt.Sprintf("total weight %d, ", q.Total)
	switch {
	case len(q.Votes) == 1:
		text += "one member alone"
	case q.Crashes == 0:
		text += "a single crash can cost quorum"
	default:
		text += "survives any " + phrase.Number(q.Crashes, "crash", "simultaneous crashes")
	}
	if v := q.Vote(n.ID); v != nil && len(q.Votes) > 1 {
		text += fmt.Sprintf("; without %s (weight %d) the rest %s", n.Name, v.Weight, map[bool]string{true: "stays Primary", false: "stops"}[v.CrashKeeps])
	}
	if q.EvenSplit {
		text += "; it can split into two halves of equal weight, and then both stop"
	}
	return text
}
