package configuration

import (
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

const flushing = "innodb_flush_log_at_trx_commit"

var durability = rule.Rule{
	ID: "durability", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 2,
	Source: "Jepsen, MariaDB Galera Cluster 12.1.2, 2026; documentation of " + flushing, Find: findNonDurable,
}

// Durable reports whether a node flushes each commit to disk before confirming it; known is false if the setting was
// not read.
func Durable(n *model.Node) (durable, known bool) {
	value, ok := n.Variable(flushing)
	return value == "1", ok && value != ""
}

// findNonDurable finds members that confirm commits before flushing them. This is often intentional, so it yields one
// notice for all.
func findNonDurable(v *rule.View) []model.Finding {
	var nodes []*model.Node
	var names []string
	f := model.Finding{About: flushing}
	for _, n := range v.Nodes {
		value, ok := n.Running(flushing)
		if !ok || value == "" || value == "1" || !n.Status().InPrimary() {
			continue
		}
		nodes, names = append(nodes, n), append(names, n.Name)
		f.Evidence = append(f.Evidence, rule.Reported(n, flushing, value))
	}
	if len(nodes) == 0 {
		return nil
	}
	f.Nodes = model.IDs(nodes)
	f.Title = humanize.Some(names) + " can lose confirmed commits if nodes crash together"
	f.Why = "They flush commits to disk about once a second. If one node crashes, nothing is lost: the others have the data. " +
		"If all go down within that second, as in a power cut, the last commits are lost even though clients got an OK for them."
	f.Do = []string{
		"If this was chosen for speed, leave it: nothing is wrong.",
		"Otherwise set " + flushing + " to 1 on all nodes, in the option files too. Each commit then waits for the disk.",
	}
	if strings.Count(f.Title, "") > 90 && len(names) > 2 {
		f.Title = "The nodes can lose confirmed commits if they crash together"
	}
	return []model.Finding{f}
}
