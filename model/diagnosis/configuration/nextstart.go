package configuration

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/settings"
)

const (
	addressName = "wsrep_cluster_address"
	emptyRule   = "empty-gcomm"

	secondCluster = "A node that bootstraps a new cluster instead of joining takes its own writes, " +
		"and the two clusters' data can never be merged again."
	holdRestart  = "Do not restart {node} until this is corrected, and stop configuration management from restarting it."
	askTheHost   = "To settle it, use --ssh HOST or host_command, or run galeratop preflight on {node}."
	nameManager  = `If Pacemaker starts the servers, say so in config.toml: manager = "pacemaker".`
	findStarter  = "Find out what starts {node} before you restart it."
	onceOrAlways = "Given once, by hand or by Pacemaker, the address is harmless. " +
		"In a container's command or a start script, it bootstraps a second cluster at the next start."
)

// findNextStart judges what the next start of each member would do. The running address is only a hint at that.
func findNextStart(s *setting, v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Nodes {
		if !n.Up() || n.WithoutGalera() || n.Status().ClusterSize.Or(0) < 2 {
			continue
		}
		judged, is := nextStart(*s, n)
		if !is {
			continue
		}
		if hostPending := v.Looking && n.NextStart == nil && n.Manager == nil; hostPending && !v.Active(emptyRule) {
			v.Suspect(judged.level)
			continue
		}
		address, _ := n.Running(addressName)
		if settings.IsBootstrapAddress(address) && !hasReadOrigin(n, address) {
			v.Want(n, model.SubjectSettings)
		}
		f := judged.finding(n, addressName, address)
		f.Level, f.Kind, f.Evidence = judged.level, judged.kind, append(f.Evidence, startEvidence(n)...)
		out = append(out, f)
	}
	return out
}

// hasReadOrigin reports whether the settings were asked for since a node has its present address.
func hasReadOrigin(n *model.Node, address string) bool {
	read := n.Sample.Slow.Settings
	return read != nil && (read.Error != "" || read.Rows[addressName].Value == address)
}

// nextStart adapts s, which blames the option file, to what is known of a node. is says whether there is anything to report.
func nextStart(s setting, n *model.Node) (_ setting, is bool) {
	address, _ := n.Running(addressName)
	origin, filesAreRight := n.Assignment(addressName).Origin, n.NextStart.Joins()
	switch {
	case n.Pod != nil && n.Pod.ForcedBootstrap != "":
		return forced(s, n), true
	case n.NextStart != nil && n.NextStart.Bootstraps != "":
		s.title, s.why = "The next restart of {node} would bootstrap a second cluster: "+n.NextStart.Bootstraps, secondCluster
		s.do = []string{holdRestart, "Correct it on {node} and in configuration management, and check the other hosts for the same mistake."}
	case !settings.IsBootstrapAddress(address):
		return s, false
	case galera.ManagerSetsAddress(n):
		return unlessForced(s, n)
	case filesAreRight && n.Manager == nil && origin == model.OriginCommand:
		s.level, s.title = model.LevelWarning, "{node} was given {value} on its command line; its option files are right"
		s.why = "No manager is known, so neither is its next command line. " + onceOrAlways
		s.do = []string{findStarter, nameManager}
	case filesAreRight:
		s.level, s.kind = model.LevelNotice, model.KindStanding
		s.title = "{node} runs with {value}, but its next start would join the cluster"
		s.why = "It was started to bootstrap this cluster. Neither its option files nor anything else on its host would do that again."
		s.do = []string{"Nothing needs correcting: its next restart clears this. Until then, do not set its address at runtime."}
	case origin == model.OriginCommand || origin == model.OriginRuntime:
		s.level, s.title = model.LevelWarning, "{node} runs with {value}, and whether its next start would bootstrap again is unknown"
		s.why = "The address does not come from an option file. " + onceOrAlways
		s.do = []string{findStarter, askTheHost, nameManager}
	case origin == model.OriginUnknown:
		s.do = append([]string{s.do[0], "Its origin is unknown. " + askTheHost}, s.do[1:]...)
	}
	return s, true
}

// forced describes a setting that was needed for one recovery, and left in place.
func forced(s setting, n *model.Node) setting {
	name := n.Pod.ForcedBootstrap
	s.title, s.why = "The next restart of {node} would bootstrap a second cluster: "+name+" is still set", secondCluster
	s.do = []string{"Do not delete or restart {node} until this is corrected.", "Unset " + name + " once all pods have joined."}
	if n.Manager != nil && n.Manager.Kind == model.ManagerMariaDBOperator {
		s.level, s.title = model.LevelWarning, "The next recovery would start from {node}, even if it is behind: "+name+" is still set"
		s.why = "The operator then compares no positions. Whatever only the other nodes have is lost when they join."
		s.do = s.do[1:]
	}
	return s
}

// unlessForced judges a founder whose manager chooses the address anew for each start. Only Bitnami's can be told to
// choose the empty one for ever.
func unlessForced(s setting, n *model.Node) (_ setting, is bool) {
	s.level, s.kind = model.LevelNotice, model.KindStanding
	s.title = "{node} bootstrapped this cluster; whether it is forced to do so again is unknown"
	s.why = "Bitnami's image joins at its next start, unless the setting that forced the bootstrap was left in place. " + secondCluster
	s.do = []string{
		"Make sure that galera.bootstrap.forceBootstrap in the chart's values, or MARIADB_GALERA_CLUSTER_BOOTSTRAP, is no longer set.",
		"With --kube, galeratop checks that itself.",
	}
	settled := n.Pod != nil || n.NextStart.Joins()
	return s, n.Manager.Kind == model.ManagerBitnami && !settled
}

func startEvidence(n *model.Node) (out []model.Evidence) {
	if a := n.Assignment(addressName); a.Origin != model.OriginUnknown && settings.IsBootstrapAddress(a.Value) {
		out = append(out, rule.Reported(n, "origin of the address", strings.TrimSpace(string(a.Origin)+" "+a.Path)))
	}
	if next := n.NextStart; next != nil && next.Unknown != "" {
		out = append(out, rule.Reported(n, "next start", "unknown: "+next.Unknown))
	}
	return out
}
