package variables

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/settings"
)

// settingCase is a setting in a snapshot.
type settingCase struct {
	*model.Snapshot
	subject *settingSubject
	nodes   []*model.Node // the nodes to change
}

// every evaluates a precondition on each node. It reports the first failure, or else all nodes grouped by their
// evidence.
func (c *settingCase) every(text string, find func(*model.Node) actions.Check) actions.Check {
	var found lists.Groups[string, *model.Node]
	for _, n := range c.nodes {
		check := find(n)
		evidence := check.Evidence
		if check.Verdict != actions.Met {
			return actions.Check{Text: text, Evidence: n.Name + ": " + evidence, Verdict: check.Verdict, Code: check.Code}
		}
		found.Add(evidence, n)
	}
	all := make([]string, len(found.Keys))
	for i, evidence := range found.Keys {
		if all[i] = actions.Names(found.Of[evidence]); evidence != "" {
			all[i] += ": " + evidence
		}
	}
	return actions.Require(len(all) > 0, text, strings.Join(all, "; "))
}

// answering requires a fresh sample of every node to change.
func (c *settingCase) answering() actions.Check {
	return c.every(humanize.Agree(len(c.nodes), "the node answers", "all nodes answer"),
		func(n *model.Node) actions.Check {
			found := nodes.Answers(nodes.CaseOf(c.Snapshot, n, nil))
			// A full node is sampled seldom, and a higher limit may be its cure. The run reads the value again.
			if found.Verdict == actions.Met || (c.subject.name == "max_connections" && n.Up() && judge.IsFull(n)) {
				return actions.Check{Verdict: actions.Met}
			}
			return found
		})
}

// allReachable requires exactly one Primary Component, with all its nodes reachable.
func (c *settingCase) allReachable() actions.Check {
	const text = "all nodes of the one Primary Component can be reached"
	group := nodes.CaseOf(c.Snapshot, nil, nil)
	all := group.Primaries()
	if len(all) != 1 {
		found := nodes.OnePrimary(group)
		return actions.Require(false, text, found.Evidence).RefusedAs(found.Code)
	}
	if silent := all[0].Silent; len(silent) > 0 {
		return actions.Unproven(text, group.JoinNames(silent)+" may still be running, but cannot be read").RefusedAs("member-unreachable")
	}
	return actions.Require(true, text, actions.Names(c.nodes)+" "+humanize.Agree(len(c.nodes), "is", "are")+" in it")
}

// known requires that the current value has been read.
func (c *settingCase) known() actions.Check {
	return c.every("the current "+c.subject.name+" is known", func(n *model.Node) actions.Check {
		a, ok := c.subject.current(n)
		if ok {
			return actions.Check{Verdict: actions.Met, Evidence: c.subject.shown(a.Value)}
		}
		if s := n.Sample.Slow.Settings; s != nil && len(s.Rows) > 0 {
			return actions.Check{Verdict: actions.Failed, Code: "no-such-setting", Evidence: "there is no setting " + c.subject.name}
		}
		return actions.Check{Verdict: actions.Unknown, Code: "settings-unread", Evidence: "its settings have not been read yet"}
	})
}

func displayValue(value string) string { return cmp.Or(model.Printable(value, 80), "(empty)") }

// dynamic requires a setting that can be changed while the server runs, unless the plan leads to a restart.
func (c *settingCase) dynamic() actions.Check {
	const text = "the value can take effect"
	switch {
	case !c.subject.restarts:
		return actions.Require(true, text, "while the server runs")
	case c.subject.files != nil:
		return actions.Require(true, text, "by a restart")
	}
	const why = `it takes effect only after a restart. Put it into the option files, and type ":rolling restart"`
	return actions.Require(false, text, why).RefusedAs(CodeNeedsRestart)
}

// CodeNeedsRestart refuses a value that needs a restart, where no file is written.
const CodeNeedsRestart = "needs-restart"

// validValue requires a value of the right type.
func (c *settingCase) validValue() actions.Check {
	return c.every("the value has the right type", func(n *model.Node) actions.Check {
		if c.subject.undo && c.subject.target(n.ID) == nil {
			return actions.Check{Verdict: actions.Met} // only its file is changed
		}
		a, _ := c.subject.current(n)
		to, err := normalize(c.subject.name, c.subject.wanted(n.ID), a.Value)
		if err != nil {
			return actions.Check{Verdict: actions.Failed, Code: "bad-value", Evidence: err.Error()}
		}
		return actions.Check{Verdict: actions.Met, Evidence: c.subject.shown(to)}
	})
}

// wanted returns the typed value or, for an undo, the node's old value.
func (t *settingSubject) wanted(node string) string {
	if target := t.target(node); t.undo && target != nil {
		return target.to
	}
	for _, f := range t.files {
		if t.remove && f.Node == node && f.after.isSet {
			return f.nextValue()
		}
	}
	return t.value
}

// valueAfter returns the value that a node will have after the change.
func (c *settingCase) valueAfter(n *model.Node) (value string, ok bool) {
	a, ok := c.subject.current(n)
	for _, to := range c.nodes {
		if ok && to.ID == n.ID {
			wanted := c.subject.wanted(n.ID)
			if !c.setsValue() {
				wanted = cmp.Or(wanted, a.Default, a.Value)
			}
			if value, err := normalize(c.subject.name, wanted, a.Value); err == nil {
				return value, true
			}
		}
	}
	return a.Value, ok
}

// dangers returns the findings that the new value would cause, one per rule.
func (c *settingCase) dangers() []model.Finding {
	var out []model.Finding
	seen := make(map[string]bool)
	for _, n := range c.nodes {
		value, _ := c.valueAfter(n)
		for _, f := range configuration.Dangers(n, c.subject.name, value) {
			if !seen[f.Rule] {
				seen[f.Rule] = true
				out = append(out, f)
			}
		}
	}
	return out
}

// harmless requires that the value causes no critical finding.
func (c *settingCase) harmless(found []model.Finding) actions.Check {
	const text = "the value is not dangerous"
	for _, f := range found {
		if f.Level >= model.LevelCritical {
			check := actions.Require(false, text, "result: "+f.Title).RefusedAs("dangerous")
			check.Waivers = []actions.Waiver{{Risk: f.Why, Words: c.subject.name + "=" + c.subject.value, Deliberate: true}}
			return check
		}
	}
	if len(found) > 0 {
		return actions.Require(true, text, "not immediately, but it has a risk")
	}
	return actions.Require(true, text, "no rule objects to it")
}

func (c *settingCase) checkSize(p *actions.Plan) {
	if settings.IsSize(c.subject.name) {
		p.Add(c.hasUnit())
	}
	if c.subject.name == bufferPool {
		p.Add(c.poolFits())
	}
}

// hasUnit asks about a size that looks as if its unit was forgotten. A server takes most of those.
func (c *settingCase) hasUnit() actions.Check {
	t, typed := c.subject, model.ParseNum(c.subject.value)
	found := c.every("no unit seems to be missing", func(n *model.Node) actions.Check {
		a, _ := t.current(n)
		if !typed.Known || typed.V == 0 || typed.V > settings.ParseSize(a.Value).V/1000 {
			return actions.Check{Verdict: actions.Met}
		}
		why := t.value + " means " + t.value + " bytes, and it is " + t.shown(a.Value) + " now. Did you mean " +
			t.value + "M or " + t.value + "G?"
		return actions.Check{Verdict: actions.Failed, Code: "no-unit", Evidence: why}
	})
	const harm = "The size shrinks to less than a thousandth."
	found.Waivers = []actions.Waiver{{Risk: harm, Words: t.value + " bytes", Deliberate: true}}
	return found
}

const bufferPool = "innodb_buffer_pool_size"

// poolFits refuses a buffer pool that a host is known to have no memory for. The server would take it, and be killed
// once it has filled it, on all nodes at about the same time.
func (c *settingCase) poolFits() actions.Check {
	found := c.every("the hosts are not known to lack the memory", func(n *model.Node) actions.Check {
		a, _ := c.subject.current(n)
		after, _ := c.valueAfter(n)
		more, left := settings.ParseSize(after).V-settings.ParseSize(a.Value).V, n.MemoryLeft()
		if !left.Known || more <= left.V {
			return actions.Check{Verdict: actions.Met}
		}
		why := "the pool would grow by " + humanize.Bytes(more) + ", but its host has " + humanize.Bytes(left.V) + " left"
		return actions.Check{Verdict: actions.Failed, Code: "no-memory", Evidence: why}
	})
	const harm = "The kernel kills the server once the pool has filled."
	found.Waivers = []actions.Waiver{{Risk: harm, Words: "the memory is enough", Deliberate: true}}
	return found
}

// sameEverywhere keeps a setting that must be equal on all nodes from diverging.
func (c *settingCase) sameEverywhere(why string) actions.Check {
	text := c.subject.name + " ends up the same on all nodes"
	mine, _ := c.valueAfter(c.nodes[0])
	var with, apart []*model.Node
	for _, n := range c.others() {
		if value, ok := c.valueAfter(n); ok && settings.Equivalent(c.subject.name, value, mine) {
			with = append(with, n)
		} else if ok {
			apart = append(apart, n)
		}
	}
	switch {
	case len(apart) == 0:
		return actions.Require(true, text, "no other node that answers has a different value")
	case len(with) > 0 || c.clusterWide():
		return actions.Require(true, text, "more nodes agree than before; "+c.values(apart)+" still "+humanize.Agree(len(apart), "differs", "differ"))
	}
	check := actions.Require(false, text, c.subject.name+" would differ: "+c.values(apart)+". Change it on all nodes").
		RefusedAs("would-differ")
	check.Waivers = []actions.Waiver{{Risk: why, Words: "only " + c.nodes[0].Name, Deliberate: true}}
	return check
}

// clusterWide reports whether all nodes of the component are changed.
func (c *settingCase) clusterWide() bool { return c.subject.node == "" }

// others returns the reachable Primary nodes, except the first one to change.
func (c *settingCase) others() []*model.Node {
	return nodes.CaseOf(c.Snapshot, c.nodes[0], nil).Others(func(n *model.Node) bool {
		return n.Up() && n.Status().InPrimary()
	})
}

// values lists the nodes' values: "db2 has 16 and db3 has 200".
func (c *settingCase) values(nodes []*model.Node) string {
	out := make([]string, len(nodes))
	for i, n := range nodes {
		value, _ := c.valueAfter(n)
		out[i] = fmt.Sprintf("%s has %s", n.Name, displayValue(value))
	}
	return humanize.And(out)
}

// distinct requires that a setting that must be unique per node stays so.
func (c *settingCase) distinct(why string) actions.Check {
	text := c.subject.name + " differs from node to node"
	mine, _ := c.valueAfter(c.nodes[0])
	if len(c.nodes) > 1 {
		return actions.Require(false, text, "all nodes would get the same value. "+why).RefusedAs("same-everywhere")
	}
	for _, n := range c.others() {
		if value, ok := c.valueAfter(n); ok && mine != "" && !strings.EqualFold(mine, "AUTO") && settings.Equivalent(c.subject.name, value, mine) {
			return actions.Require(false, text, c.subject.name+" of "+n.Name+" is "+displayValue(value)+" already. "+why).
				RefusedAs("value-taken")
		}
	}
	return actions.Require(true, text, "no other node that answers has "+displayValue(mine))
}
