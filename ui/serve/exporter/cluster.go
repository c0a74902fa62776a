package exporter

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/judge"
)

func clusterFamilies() []family {
	return []family{
		{
			name:    "components",
			help:    "Groups of members that see one another, among those that answer.",
			collect: ofGroup(func(s *model.Snapshot) model.Real { return count(len(s.Components)) }),
		},
		{
			name:    "primary_components",
			help:    "How many of those groups are Primary. A sound cluster has 1.",
			collect: ofGroup(func(s *model.Snapshot) model.Real { return count(len(s.Primaries())) }),
		},
		{
			name:    "split_brain",
			help:    "1 if several parts of the cluster accept writes. Unknown while a node that has left the group does not answer.",
			collect: ofGroup(splitBrain),
		},
		{
			name:    "data_diverged",
			help:    "1 from a split brain until the data of all sides but one is replaced or verified. 0 if no divergence is known.",
			collect: single(diverged),
		},
		{
			name:    "crashes_survived",
			help:    "How many members may crash at once, in the worst case, before the rest loses quorum.",
			collect: ofGroup(crashesSurvived),
		},
		{
			name:    "backup_age_seconds",
			help:    "Time since the last finished backup ended. Unknown if no backup is known.",
			collect: single(backupAge),
		},
	}
}

// ofGroup makes a family of one fact about the group, which is unknown unless a member answers.
func ofGroup(value func(members *model.Snapshot) model.Real) func(*view, adder) {
	return func(v *view, add adder) {
		if !v.members.AllUnreachable() && !v.PlainOnly() {
			add(value(v.members))
		}
	}
}

// splitBrain trusts the rules, since two Primary Components may also be two clusters, or one between two views.
func splitBrain(s *model.Snapshot) model.Real {
	split := func(f model.Finding) bool {
		return f.Cluster == "" && (f.Rule == "split-brain" || f.Rule == "founded-alone")
	}
	if slices.ContainsFunc(s.Findings, split) {
		return truth(true)
	}
	mayBeApart := func(n *model.Node) bool { return judge.IsAway(n) && !n.Defunct() }
	if s.Looking || len(s.Primaries()) > 1 || slices.ContainsFunc(s.Nodes, mayBeApart) {
		return model.Real{}
	}
	return truth(false)
}

// diverged stays 1 while no node answers: stopping them does not make their data equal.
func diverged(v *view) model.Real {
	if len(v.Partings) == 0 && (v.members.AllUnreachable() || v.PlainOnly()) {
		return model.Real{}
	}
	return truth(len(v.Partings) > 0)
}

func backupAge(v *view) model.Real {
	age, known := backup.Age(v.Snapshot)
	return model.Real{V: age.Seconds(), Known: known}
}

func crashesSurvived(s *model.Snapshot) model.Real {
	if c := s.SolePrimary(); c != nil && c.Quorum != nil {
		return count(c.Quorum.Crashes)
	}
	return model.Real{}
}
