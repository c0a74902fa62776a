package nodes

import (
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
	"github.com/galeratop/galeratop/model/stall"
)

// lockRows have the server name the holder of a metadata lock.
var lockRows = []*nodeRow{{
	id: model.ListLocks, name: "List locks", title: "Load the plugin metadata_lock_info on {node}",
	about: "has the server name who holds a metadata lock", level: actions.LevelYes,
	does: effect.Adjusts, flavours: []model.Flavour{model.FlavourMariaDB},
	statements: []statementSpec{{isCommand: true, script: func(*Case) []string { return model.ListLocksSQL }}},
	checks:     []Check{Answers, lacksLockList, noServerLock, hasRoom},
	effects: func(c *Case) []string {
		return []string{
			c.node.Name + " then lists its metadata locks, and the verdict names the holder.",
			"No session is ended, and nothing is replicated.",
		}
	},
	verify: "The locks are read until the server lists them, for up to 15 s.",
	undo:   "Run SET SESSION wsrep_on = OFF, and then UNINSTALL SONAME 'metadata_lock_info'.",
	checkEffect: func(c *Case) (actions.Stage, string) {
		if locks := c.node.Sample.Slow.Locks; locks == nil || !locks.Metadata {
			return actions.Verifying, "The locks of " + c.node.Name + " have not been read again yet."
		}
		return actions.Done, c.node.Name + " lists its metadata locks."
	},
	verifyTimeout: 15 * time.Second,
}}

func lacksLockList(c *Case) actions.Check {
	const text = "the server does not list its metadata locks yet"
	if locks := c.node.Sample.Slow.Locks; locks != nil && locks.Metadata {
		return actions.Require(false, text, c.node.Name+" lists them already").RefusedAs(actions.CodeNothingToDo)
	}
	return actions.Require(true, text, "")
}

func noServerLock(c *Case) actions.Check {
	const text = "no global read lock would make the statement hang"
	if !stall.CanListLocks(c.node) {
		found := c.node.Name + " is desynced, or its clients wait for a lock on the whole server"
		return actions.Require(false, text, found).RefusedAs("server-locked")
	}
	return actions.Require(true, text, "")
}
