package exporter

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
)

func verdictFamilies() []family {
	return []family{
		{
			name: "up", always: true,
			help:    "1 if the last snapshot is current. Otherwise only its time and an unknown verdict are exported.",
			collect: single(func(v *view) model.Real { return truth(v.current) }),
		},
		{
			name: "snapshot_timestamp_seconds", always: true,
			help:    "When the last snapshot was made, as Unix time.",
			collect: single(func(v *view) model.Real { return timestamp(v.At) }),
		},
		{
			name: "verdict", labels: []string{"level"}, always: true,
			help:    "1 for the level of the verdict: ok, notice, warning, critical or unknown.",
			collect: collectVerdict,
		},
		{
			name: "incident", labels: []string{"level"},
			help:    "1 for the level of the worst problem that fires: warning or critical.",
			collect: collectIncident,
		},
		{
			name:    "problems",
			help:    "How many problems fire, as on_finding is told of them.",
			collect: single(func(v *view) model.Real { return count(len(v.firing)) }),
		},
		{
			name: "problem", labels: []string{"rule", "level", "node", "linked"},
			help:    "How many problems fire, by the finding with which they began or became critical.",
			collect: collectProblems,
		},
		{
			name: "findings", labels: []string{"rule", "level", "node", "linked"},
			help:    "How many findings a rule has, by level: notice, warning, critical or silenced. A series ends with its findings.",
			collect: func(v *view, add adder) { countFindings(v, v.Findings, add) },
		},
	}
}

func collectVerdict(v *view, add adder) {
	level := "unknown"
	if v.current && !diagnosis.Undecided(v.Snapshot) {
		level = v.Headline.Level.String()
	}
	oneOf(add, level, []string{"ok", "notice", "warning", "critical", "unknown"})
}

func collectIncident(v *view, add adder) {
	worst := model.LevelOK
	for i := range v.firing {
		worst = max(worst, v.firing[i].Finding.Level)
	}
	oneOf(add, worst.String(), []string{"warning", "critical"})
}

func collectProblems(v *view, add adder) {
	findings := make([]model.Finding, len(v.firing))
	for i := range v.firing {
		findings[i] = v.firing[i].Finding
	}
	countFindings(v, findings, add)
}

// countFindings gives no title, and of a subject only the name of a node: the rest may quote clients.
func countFindings(v *view, findings []model.Finding, add adder) {
	var order [][4]string
	counts := map[[4]string]int{}
	for i := range findings {
		f := &findings[i]
		node := v.nodeName(f.About)
		if node == "" && len(f.Nodes) == 1 {
			node = v.nodeName(f.Nodes[0])
		}
		labels := [4]string{f.Rule, f.LevelName(), node, f.Cluster}
		if counts[labels] == 0 {
			order = append(order, labels)
		}
		counts[labels]++
	}
	for _, labels := range order {
		add(count(counts[labels]), labels[:]...)
	}
}
