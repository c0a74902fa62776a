package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// blindSpots are what a server may not tell. Those that leave no verdict at all are findings instead.
var blindSpots = []struct {
	model.Unseen
	on func(*model.Node) bool
}{
	{
		model.Unseen{
			ID: "sql-errors", What: "some SQL errors", Why: "performance_schema is off", Needs: "performance_schema",
		},
		func(n *model.Node) bool {
			return n.Sample.Server.PerfSchema == model.Off
		},
	},
	{
		model.Unseen{
			ID: "sql-errors", What: "some SQL errors", Why: "no SELECT on performance_schema", Needs: model.NeedsGrant,
		},
		func(n *model.Node) bool {
			t := n.Sample.Slow.Tallies
			return n.Sample.Server.PerfSchema == model.On && t != nil && t.Denied
		},
	},
	{
		model.Unseen{ID: "logins", What: "some refused logins", Why: "MySQL 5.7 does not count them"},
		func(n *model.Node) bool {
			s := &n.Sample.Server
			return s.Flavour != model.FlavourMariaDB && s.Release/100 == 507
		},
	},
	{
		model.Unseen{ID: "binlog-filters", What: "binlog filters", Why: "log_bin is off", Needs: "log_bin"},
		func(n *model.Node) bool {
			return hidesFilters(n) && !hasBinaryLog(n)
		},
	},
	{
		model.Unseen{ID: "binlog-filters", What: "binlog filters", Why: "no REPLICATION CLIENT", Needs: model.NeedsGrant},
		func(n *model.Node) bool {
			return hidesFilters(n) && hasBinaryLog(n)
		},
	},
	{
		model.Unseen{ID: "peer-names", What: "the hosts in wsrep_cluster_address", Why: "this machine's DNS does not answer"},
		func(n *model.Node) bool { return n.NamesUnchecked },
	},
}

func hasBinaryLog(n *model.Node) bool { return model.ParseFlag(n.Setting("log_bin")) == model.On }

func hidesFilters(n *model.Node) bool {
	_, known := n.Running("binlog_do_db")
	return !known && !n.WithoutGalera() && n.Sample.Slow.BinaryLogs != nil
}

func notSeen(s *model.Snapshot) (out []model.Unseen) {
	for _, spot := range blindSpots {
		for _, n := range s.Nodes {
			if n.Up() && spot.on(n) {
				spot.Nodes = append(spot.Nodes, n.ID)
			}
		}
		if spot.Nodes != nil {
			out = append(out, spot.Unseen)
		}
	}
	return out
}

// Caveats returns what a good verdict could not see, in ever shorter forms; none for a bad one.
func Caveats(s *model.Snapshot) []string {
	if len(s.NotSeen) == 0 || s.Headline.Level >= model.LevelWarning {
		return nil
	}
	const start = "not seen: "
	names, first := s.Gaps(), s.NotSeen[0]
	if len(names) == 1 {
		return []string{start + first.What + " (" + first.Why + ")", start + first.What, start + first.What}
	}
	counted := fmt.Sprintf("%s%s and %d more", start, first.What, len(names)-1)
	steps := mainSteps(s, len(names))
	if steps == "" {
		return []string{start + strings.Join(names, ", "), start + humanize.Some(names), counted}
	}
	short := fmt.Sprintf("%s%d things; %s", start, len(names), steps)
	return []string{start + strings.Join(names, ", ") + "; " + steps, short + "; see galeratop doctor", short}
}

// mainSteps names the step that closes most of the gaps, and the next one unless that is more than half.
func mainSteps(s *model.Snapshot, gaps int) string {
	var byStep lists.Groups[string, string]
	for _, u := range s.NotSeen {
		if u.Needs != "" && !slices.Contains(byStep.Of[u.Needs], u.What) {
			byStep.Add(u.Needs, u.What)
		}
	}
	steps := byStep.Keys
	if len(steps) == 0 {
		return ""
	}
	slices.SortStableFunc(steps, func(a, b string) int { return len(byStep.Of[b]) - len(byStep.Of[a]) })
	closed := len(byStep.Of[steps[0]])
	text := fmt.Sprintf("%s would show %d", steps[0], closed)
	if len(steps) > 1 && 2*closed <= gaps {
		text += fmt.Sprintf(", %s %d", steps[1], len(byStep.Of[steps[1]]))
	}
	return text
}
