package rule

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Reported returns evidence reported by a node.
func Reported(n *model.Node, variable, value string) model.Evidence {
	return Fact(n.Name, variable, value)
}

// Fact returns evidence that is derived, or about a node given by name.
func Fact(node, variable, value string) model.Evidence {
	return model.Evidence{Node: node, Variable: variable, Value: value}
}

// Conflicts returns the evidence of what a node loses to writes on other nodes.
func Conflicts(n *model.Node) model.Evidence {
	const text = "%.1f certification failures and %.1f brute-force aborts a second; %.1f commits succeed"
	return Reported(n, "lost to conflicts", fmt.Sprintf(text, n.Rates.CertFailures.V, n.Rates.BFAborts.V, n.Rates.LocalCommits.V))
}

// OrNone returns text, or "none" if it is empty.
func OrNone(text string) string {
	if text == "" {
		return "none"
	}
	return text
}

// ConfID formats a conf_id, as "none" if it is unknown or undefined.
func ConfID(n model.Num) string {
	if !n.Known || n.Undefined() {
		return "none"
	}
	return strconv.FormatInt(n.V, 10)
}

// KnownIDs returns the IDs that are not empty.
func KnownIDs(ids ...string) []string {
	var out []string
	for _, id := range ids {
		if id != "" {
			out = append(out, id)
		}
	}
	return out
}

// Drain returns the name of the drain action, or "" if the node is already drained.
func Drain(n *model.Node) string {
	if judge.Closed(n) {
		return ""
	}
	return "drain"
}

// Proves reports whether a cause is named, and is no guess.
func Proves(cause model.Cause, rivals []model.Rival) bool { return cause.Decided() && len(rivals) == 0 }

// commitDelays are the settings that make each commit wait, unless they are off.
var commitDelays = []string{
	"binlog_commit_wait_count", "binlog_group_commit_sync_delay", "rpl_semi_sync_master_enabled",
	"rpl_semi_sync_source_enabled",
}

// CommitDelays returns those that are on.
func CommitDelays(n *model.Node) []string {
	return slices.DeleteFunc(slices.Clone(commitDelays), func(name string) bool {
		return n.Setting(name) == "" || model.ParseFlag(n.Setting(name)) == model.Off
	})
}

// LacksCPU is the rival for a node that is slow at plain reads too.
func LacksCPU(name string) model.Rival {
	return model.Rival{Cause: name + " lacks CPU", Check: "top shows no idle time, or cpu.stat that it is throttled"}
}
