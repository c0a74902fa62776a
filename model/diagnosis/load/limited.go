package load

import (
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

var limitedRule = rule.Rule{
	ID: "account-limited", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 1, Clear: 1,
	Reads:  []string{"own-limits"},
	Source: "galeratop's state directory, and mysql.user", Find: findLimitedAccounts, Label: "user limited",
}

// findLimitedAccounts reminds of a limit that was meant for the length of an incident.
func findLimitedAccounts(v *rule.View) []model.Finding {
	nodes := v.Select(func(n *model.Node) bool { return n.Up() && len(n.Found.Limited) > 0 })
	if len(nodes) == 0 || v.LinkedCluster != "" {
		return nil
	}
	n := nodes[0]
	first := n.Found.Limited[0]
	f := model.Finding{
		Nodes: []string{n.ID}, Since: first.Since, Action: model.LiftLimit, Blame: model.Blame{User: first.User},
		Title: "galeratop has limited " + mark.User(first.User) + " to " + humanize.Count(int(first.Limit), "connection") +
			" on each node",
		Why: "Its further clients get error 1226. The limit stays until it is lifted, also across restarts.",
		Do:  []string{"Fix the statement or the leak first, or the overload comes back. Then lift the limit."},
	}
	for _, l := range n.Found.Limited {
		text := fmt.Sprintf("%d for %s from %s; it was %d", l.Limit, mark.User(l.User), mark.Host(l.Host), l.Before)
		f.Evidence = append(f.Evidence, rule.Reported(n, "max_user_connections", text))
	}
	return []model.Finding{f}
}
