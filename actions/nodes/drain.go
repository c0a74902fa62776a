package nodes

import (
	"fmt"
	"strconv"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

var (
	onPXC = []model.Flavour{model.FlavourPXC}
	noPXC = []model.Flavour{model.FlavourMariaDB, model.FlavourMySQL}
)

// drainRows send clients away from a node and let them back.
var drainRows = []*nodeRow{
	{
		id: "drain", name: "Drain", title: "Drain {node}: send its clients elsewhere",
		about: "turns clients away while the node stays a member and keeps up", level: actions.LevelNode, opposite: "undrain",
		statements: []statementSpec{
			{flavours: onPXC, setting: pxcMaintMode, to: "MAINTENANCE"},
			{flavours: noPXC, setting: rejectQueries, to: "ALL"},
		},
		checks: []Check{Answers, drainable, AnotherServes}, effects: drainEffects,
		unknowns:    []string{"how soon the load balancer notices, and where it sends the clients"},
		verify:      verifyByValue,
		checkEffect: verifyDrained,
	},
	{
		id: "drain-kill", name: "Drain and disconnect", title: "Drain {node} and disconnect its clients",
		about: "turns clients away and closes their connections at once", level: actions.LevelNode, opposite: "undrain",
		statements: []statementSpec{{setting: rejectQueries, to: "ALL_KILL"}},
		checks:     []Check{Answers, drainable, AnotherServes},
		effects: func(c *Case) []string {
			return []string{
				fmt.Sprintf("all its clients are disconnected (%s now), and their open transactions are rolled back", Connections(c.node)),
				"clients that reconnect get error 1047 for every statement that touches data",
				"it stays a member, keeps its vote and keeps applying writes",
			}
		},
		unknowns:    []string{"how long the rollbacks take", "how soon the load balancer notices, and where it sends the clients"},
		verify:      verifyByValue,
		checkEffect: verifyDrained,
	},
	{
		id: "undrain", name: "Undrain", title: "Undrain {node}: let clients back",
		about: "ends a drain: the node takes clients again", level: actions.LevelYes, opposite: "drain",
		statements:  []statementSpec{{setting: rejectQueries, to: "NONE"}, {flavours: onPXC, setting: pxcMaintMode, to: "DISABLED"}},
		checks:      []Check{Answers, settingKnown(rejectQueries), isPrimary},
		effects:     func(c *Case) []string { return []string{c.node.Name + " accepts clients again"} },
		verify:      verifyByValue,
		checkEffect: func(*Case) (actions.Stage, string) { return actions.Done, "it takes clients again" },
	},
}

// drainable requires that the node's drain setting has been read.
func drainable(c *Case) actions.Check {
	return settingKnown(c.drainSetting())(c)
}

// drainSetting returns the setting that turns clients away on this node.
func (c *Case) drainSetting() setting {
	if c.node.Sample.Server.Flavour == model.FlavourPXC {
		return pxcMaintMode
	}
	return rejectQueries
}

func drainEffects(c *Case) []string {
	stays := "it stays a member, keeps its vote and keeps applying writes"
	if c.node.Sample.Server.Flavour == model.FlavourPXC {
		return []string{"a load balancer that reads pxc_maint_mode (ProxySQL does) sends it no new clients; open connections stay usable", stays}
	}
	return []string{
		fmt.Sprintf("its clients (%s now) get error 1047 for every statement that touches data; their connections stay open", Connections(c.node)),
		"open transactions (" + openTransactions(c.node) + " now) can no longer COMMIT: that gets error 1047 too, and they hold their locks until their connections end",
		stays,
	}
}

// Connections describes how many connections a node has open.
func Connections(n *model.Node) string {
	open := n.Status().ThreadsConnected
	if !open.Known {
		return "an unknown number"
	}
	return phrase.Count(int(open.V), "connection")
}

func openTransactions(n *model.Node) string {
	t := n.Sample.Slow.Transactions
	if t == nil || t.Error != "" {
		return "an unknown number"
	}
	return strconv.Itoa(len(t.Rows) + t.Left)
}

func verifyDrained(c *Case) (actions.Stage, string) {
	return actions.Done, "it turns clients away; " + Connections(c.node) + " open, including galeratop's own"
}
