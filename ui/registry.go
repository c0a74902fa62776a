package ui

import (
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/panes"
	"github.com/galeratop/galeratop/ui/statements"
)

// entry is a pane in the registry. Panes appear in the tab bar under their key.
type entry struct {
	key, name string
	short     string // for narrow screens
	about     string
	make      func(*console.Env) console.Pane
}

// registry is all panes, in the order of the tab bar.
var registry = []entry{
	{
		"1", "Overview", "Overview", "the cluster, its nodes, its busiest queries",
		func(e *console.Env) console.Pane { return panes.NewOverview(e) },
	},
	{"2", "Nodes", "Nodes", "the nodes side by side: which one differs", panes.NewNodes},
	{"3", "Flow control", "Flow", "who pauses writers, why, for how long", panes.NewFlowControl},
	{
		"4", "Queries", "Queries", "all threads on all nodes, who waits for whom",
		func(e *console.Env) console.Pane { return statements.NewQueries(e) },
	},
	{"5", "Top queries", "Top", "the cost of statements by digest, cluster-wide", statements.NewTop},
	{
		"6", "Locks", "Locks", "who blocks whom: locks, schema changes, backups",
		func(e *console.Env) console.Pane {
			locks := statements.NewLocks(e)
			locks.Spare = panes.Spare(e)
			return locks
		},
	},
	{
		"7", "Configuration", "Config", "differences between nodes, dangerous settings",
		func(e *console.Env) console.Pane { return panes.NewConfiguration(e) },
	},
	{"8", "Events", "Events", "what happened to the cluster and when", panes.NewEvents},
	{"9", "Health", "Health", "all findings, in the cluster, its schemas and servers", panes.NewHealth},
}
