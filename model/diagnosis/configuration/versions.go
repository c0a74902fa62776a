package configuration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// VersionRules cover known bugs and the end of life of the running releases.
var VersionRules = rule.Table([]rule.Rule{
	{
		ID: "known-bug", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 2,
		Source: "release notes of the releases that fix them", Find: knownBugs,
	},
	{
		ID: "end-of-life", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 2,
		Source: "vendor announcements", Find: findEndOfLife,
	},
})

// Series drops the patch number of a release: 1011 is 10.11.
func Series(r model.Release) model.Release { return r / 100 }

// fixedIn returns the release that fixes the bug for nodes, which share one release; 0 if they are not known to be
// affected.
func (x *bug) fixedIn(nodes []*model.Node) model.Release {
	server := &nodes[0].Sample.Server
	if server.Flavour != x.flavour || x.matters != nil && !slices.ContainsFunc(nodes, x.matters) {
		return 0
	}
	i := slices.IndexFunc(x.fixed, func(r model.Release) bool { return Series(r) == Series(server.Release) })
	if i < 0 || server.Release >= x.fixed[i] {
		return 0
	}
	return x.fixed[i]
}

// isEnterprise reports whether the server is an enterprise build, which is numbered and patched separately.
func isEnterprise(n *model.Node) bool {
	return strings.Contains(strings.ToLower(n.Sample.Server.Version+n.Sample.Server.Comment), "enterprise")
}

// nodesByRelease groups the reachable Galera nodes by server release.
func nodesByRelease(v *rule.View) (releases lists.Groups[model.Release, *model.Node]) {
	for _, n := range v.Nodes {
		if n.Up() && n.Sample.Server.Release != 0 && n.Status().Galera() && !isEnterprise(n) {
			releases.Add(n.Sample.Server.Release, n)
		}
	}
	return releases
}

// knownBugs returns one finding per running release with serious bugs that are fixed later in its series.
func knownBugs(v *rule.View) []model.Finding {
	releases := nodesByRelease(v)
	var out []model.Finding
	for _, release := range releases.Keys {
		nodes := releases.Of[release]
		f := model.Finding{
			About: release.String(), Nodes: model.IDs(nodes),
			Evidence: []model.Evidence{rule.Reported(nodes[0], "version", nodes[0].Sample.Server.Version)},
		}
		var fixed model.Release
		for i := range bugs {
			if r := bugs[i].fixedIn(nodes); r != 0 {
				fixed = max(fixed, r)
				f.Evidence = append(f.Evidence, rule.Fact("", bugs[i].ticket, bugs[i].what))
			}
		}
		if fixed == 0 {
			continue
		}
		name := nodes[0].Sample.Server.Flavour.Name() + " " + release.String()
		f.Title = fmt.Sprintf("%s has serious known bugs, fixed in %s: %s", name, fixed, f.Evidence[1].Variable)
		if more := len(f.Evidence) - 2; more > 0 {
			f.Title += fmt.Sprintf(" and %d more", more)
		}
		f.Why = "They are rare, but can stop the cluster or open it to attackers. The evidence lists each with its ticket."
		f.Do = []string{
			fmt.Sprintf("Plan a rolling upgrade to %s or later, one node at a time.", fixed),
			"If you use a distribution's own packages, check their changelog first: the fix may have been backported.",
		}
		out = append(out, f)
	}
	return out
}

func findEndOfLife(v *rule.View) []model.Finding {
	releases := nodesByRelease(v)
	var out []model.Finding
	told := make(map[model.Release]bool, 1)
	for _, release := range releases.Keys {
		n := releases.Of[release][0]
		end, known := maintained[n.Sample.Server.Flavour][Series(release)]
		if !known || v.At.Before(end) || told[Series(release)] {
			continue
		}
		told[Series(release)] = true
		var nodes []*model.Node
		for _, other := range releases.Keys {
			if Series(other) == Series(release) {
				nodes = append(nodes, releases.Of[other]...)
			}
		}
		series := fmt.Sprintf("%s %d.%d", n.Sample.Server.Flavour.Name(), release/10000, release/100%100)
		out = append(out, model.Finding{
			About: series, Nodes: model.IDs(nodes),
			Title: fmt.Sprintf("%s reached end of life on %s", series, end.Format("2 January 2006")),
			Why:   "Newly found bugs, security holes included, are no longer fixed in these servers.",
			Do: []string{
				"Plan an upgrade to a maintained series, one node at a time.",
				"If a distribution maintains the packages, or you pay for extended support, ask how long that lasts.",
			},
			Evidence: []model.Evidence{rule.Reported(n, "version", n.Sample.Server.Version), rule.Fact("", "maintained until", end.Format("2006-01-02"))},
		})
	}
	return out
}
