package configuration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/settings"
)

// Rules are about settings, the dangerous before the merely different.
var Rules = rule.Table(
	[]rule.Rule{{
		ID: "desync-left", Level: model.LevelNotice, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of wsrep_desync", Find: desyncLeft,
		Routes: rule.RoutesAreEvidence,
	}},
	closedRules,
	certificateRules,
	settingRules(),
	routineRules, fileRules,
	[]rule.Rule{
		durability,
		sharedNames,
		halfRetired,
		halfChanged,
		backupRule,
		{
			ID: "event-runs-nowhere", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 2,
			Source: "information_schema.EVENTS", Find: findIdleEvents,
		},
		{
			ID: "settings-differ", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 3, Clear: 2,
			Source: "documentation of the variables", Find: differing,
		},
		{
			ID: "versions-differ", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 3, Clear: 2,
			Source: "PXC 8.0.41 release notes: GCS protocol 5", Find: versionsDiffer,
		},
	},
)

// setting is a variable whose value on a running node is dangerous or left over.
type setting struct {
	rule  string
	names []string // variables or provider options that mean the same
	level model.Level
	kind  model.Kind
	// diverges is true if it can make the data of the nodes differ.
	diverges bool
	// bad reports whether value is a problem on n.
	bad     func(n *model.Node, value string) bool
	title   string // {node}, {value} and {name} are filled in
	why     string
	do      []string // same placeholders as title
	action  string   // the action that fixes it, if any
	source  string
	label   string // these three as in rule.Rule
	refuses bool
	routes  rule.Routes
	// judge, if set, takes the place of the search for bad values.
	judge func(*setting, *rule.View) []model.Finding
}

// not returns a predicate that matches any value except the given ones.
func not(good ...string) func(*model.Node, string) bool {
	return func(_ *model.Node, value string) bool {
		return !slices.ContainsFunc(good, func(g string) bool { return strings.EqualFold(g, value) })
	}
}

func on(_ *model.Node, value string) bool  { return model.ParseFlag(value) == model.On }
func off(_ *model.Node, value string) bool { return model.ParseFlag(value) == model.Off }

// wouldBootstrap reports whether a cluster address would bootstrap a new cluster although the node has peers.
func wouldBootstrap(n *model.Node, value string) bool {
	return settings.IsBootstrapAddress(value) && n.Status().ClusterSize.Or(0) > 1
}

// ownSSTPassword reports whether the password is set, and by somebody who could do without: operators and charts insist on it.
func ownSSTPassword(n *model.Node, value string) bool {
	m := n.Manager
	return value != "" && (m == nil || !m.Kind.Recovers() || m.Kind == model.ManagerPacemaker)
}

// settingRules returns one rule per entry of risky.
func settingRules() []rule.Rule {
	rules := make([]rule.Rule, len(risky))
	for i := range risky {
		s := &risky[i]
		rules[i] = rule.Rule{
			ID: s.rule, Level: s.level, Kind: s.kind, Confirm: 2, Clear: 2, Source: s.source, Find: s.find,
			Label: s.label, Refuses: s.refuses, Routes: s.routes,
		}
	}
	return rules
}

func (s *setting) find(v *rule.View) []model.Finding {
	if s.judge != nil {
		return s.judge(s, v)
	}
	var out []model.Finding
	for _, n := range v.Nodes {
		if !n.Up() || n.WithoutGalera() {
			continue
		}
		if s.action == "undrain" && v.Drained(n) { // it is part of that drain, which has its own finding
			continue
		}
		if name, value, is := s.badValue(n); is {
			out = append(out, s.finding(n, name, value))
		}
	}
	return out
}

// badValue returns the first of the setting's names that has a bad value on n.
func (s *setting) badValue(n *model.Node) (name, value string, is bool) {
	for _, name := range s.names {
		if value, ok := n.Running(name); ok && value != "" && s.bad(n, value) {
			return name, value, true
		}
	}
	return "", "", false
}

func (s *setting) finding(n *model.Node, name, value string) model.Finding {
	f := model.Finding{
		About: n.ID, Title: fillTemplate(s.title, n.Name, value, name), Why: s.why, Nodes: []string{n.ID}, Action: s.action,
		Evidence: []model.Evidence{rule.Reported(n, name, value)},
	}
	for _, step := range s.do {
		f.Do = append(f.Do, fillTemplate(step, n.Name, value, name))
	}
	return f
}

func fillTemplate(text, node, value, name string) string {
	return strings.NewReplacer("{node}", node, "{value}", value, "{name}", name).Replace(text)
}

// desyncWarns is how long a desync by hand may last before it looks forgotten.
const desyncWarns = 5 * time.Minute

func desyncLeft(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Nodes {
		value, ok := n.Running("wsrep_desync")
		if !ok || !on(n, value) || n.Status().DesyncCount.Or(1) < 1 {
			continue
		}
		if backup.Running(n) { // its script has desynced the node, and it has its own finding
			continue
		}
		from := v.Past.Node(n.ID).Desynced
		lasted, level := time.Duration(0), model.LevelNotice
		if !from.IsZero() {
			lasted = v.At.Sub(from)
		}
		if lasted >= desyncWarns {
			level = model.LevelWarning
		}
		f := model.Finding{
			About: n.ID, Level: level, Title: n.Name + " is desynced by hand", Since: from, Nodes: []string{n.ID}, Action: "resync",
			Why: "A desynced node is exempt from flow control: it can fall behind without limit, its readers see stale data, " +
				"and if it falls behind the others' gcache, it cannot catch up by IST.",
			Do: []string{
				"Ask whether somebody is working on it: a backup, a rolling schema change, a planned SST.",
				fmt.Sprintf("Its queue holds %s write-sets. Set wsrep_desync to OFF once that is near 0; any sooner, all writers pause until it has caught up.", n.Status().RecvQueue.Text()),
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_desync", value),
				rule.Reported(n, "wsrep_desync_count", n.Status().DesyncCount.Text()),
				rule.Reported(n, "wsrep_local_recv_queue", n.Status().RecvQueue.Text()),
			},
		}
		out = append(out, explainDesync(f, n, ownDesync(v, n)))
	}
	return out
}

// differing finds settings that are not the same on all nodes of the group.
func differing(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, e := range settings.Equal {
		if identical(v.Nodes, e.Name) {
			continue
		}
		values, order := valuesOf(v, e.Name)
		if len(order) < 2 {
			continue
		}
		f := model.Finding{
			About: e.Name, Level: e.Level, Why: e.Why,
			Title: e.Name + " differs: " + describeValues(values, order),
			Do: []string{
				"Decide which value is right; check configuration management before you change it by hand.",
				"Set it on the nodes that differ, in their configuration files too, or it will differ again after the next restart.",
			},
		}
		if len(order) == 2 {
			for i, part := range order {
				if missing := settings.MissingItems(e.Name, order[1-i], part); missing != "" {
					has := values[part]
					f.Title = e.Name + " differs: " + humanize.Some(model.Names(has)) + humanize.Agree(len(has), " lacks ", " lack ") + cutValue(missing)
				}
			}
		}
		for _, value := range order {
			for _, n := range values[value] {
				f.Nodes = append(f.Nodes, n.ID)
				f.Evidence = append(f.Evidence, rule.Reported(n, e.Name, cutValue(value)))
			}
		}
		out = append(out, f)
	}
	return out
}

// identical reports whether all nodes that have a setting spell it the same. That is the usual case, and much cheaper to
// test than valuesOf.
func identical(nodes []*model.Node, name string) bool {
	first := ""
	for _, n := range nodes {
		if value, _ := n.Running(name); first == "" {
			first = value
		} else if value != "" && value != first {
			return false
		}
	}
	return true
}

// valuesOf groups the Primary nodes by their value of a setting, most common first.
func valuesOf(v *rule.View, name string) (values map[string][]*model.Node, order []string) {
	spelled := make(map[string]string, 2) // first spelling of each normalised value
	return grouped(v, func(n *model.Node) string {
		value, _ := n.Running(name)
		if value == "" {
			return ""
		}
		m := settings.Normalize(name, value)
		if spelled[m] == "" {
			spelled[m] = value
		}
		return spelled[m]
	})
}

func grouped(v *rule.View, of func(*model.Node) string) (values map[string][]*model.Node, order []string) {
	var g lists.Groups[string, *model.Node]
	for _, n := range v.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		if value := of(n); value != "" {
			g.Add(value, n)
		}
	}
	slices.SortStableFunc(g.Keys, func(a, b string) int { return len(g.Of[b]) - len(g.Of[a]) })
	return g.Of, g.Keys
}

// describeValues lists the nodes by value: "db1 and db2 have 30, db3 has 20".
func describeValues(values map[string][]*model.Node, order []string) string {
	parts := make([]string, len(order))
	for i, value := range order {
		names := model.Names(values[value])
		parts[i] = humanize.Some(names) + humanize.Agree(len(names), " has ", " have ") + cutValue(value)
	}
	return strings.Join(parts, ", ")
}

func cutValue(value string) string { return model.Printable(value, 60) }

// versionsDiffer finds a mixed group: an upgrade under way, or one that was never
// finished.
func versionsDiffer(v *rule.View) []model.Finding {
	servers, kinds := grouped(v, func(n *model.Node) string { return n.Sample.Server.Build() })
	providers, builds := grouped(v, func(n *model.Node) string { return n.Status().ProviderVersion })
	title, values, order := "Mixed versions: "+describeReleases(v, servers, kinds), servers, kinds
	if len(kinds) < 2 {
		title, values, order = "Mixed Galera libraries: "+describeValues(providers, builds), providers, builds
	}
	if len(order) < 2 {
		return nil
	}
	f := model.Finding{
		Title: title,
		Why: "A mixed group works, but new features stay off, and once the last old node has left, old ones may be unable to rejoin. " +
			"Downgrading is not possible.",
		Do: []string{
			"If an upgrade is under way, continue it, one node at a time, and finish it soon.",
			"Until then, run no schema changes and do not restart an old node: an old Galera library cannot join a group with a newer protocol, and an old server cannot start on the data of a newer donor.",
			"If nobody is upgrading, find out how the other version got installed.",
		},
	}
	for _, value := range order {
		for _, n := range values[value] {
			f.Nodes = append(f.Nodes, n.ID)
			f.Evidence = append(f.Evidence, rule.Reported(n, "version", n.Sample.Server.Version), rule.Reported(n, "wsrep_provider_version", n.Status().ProviderVersion))
		}
	}
	return []model.Finding{f}
}

// describeReleases names the nodes on the oldest release: "db2 is still on 10.6.5". Builds of one release are spelled out.
func describeReleases(v *rule.View, servers map[string][]*model.Node, builds []string) string {
	releases, order := grouped(v, func(n *model.Node) string { return model.ParseRelease(n.Sample.Server.Version).String() })
	if len(order) < 2 {
		return describeValues(servers, builds)
	}
	oldest := slices.MinFunc(order, func(a, b string) int { return cmp.Compare(model.ParseRelease(a), model.ParseRelease(b)) })
	names := model.Names(releases[oldest])
	return humanize.Some(names) + humanize.Agree(len(names), " is", " are") + " still on " + oldest
}

// findSSTPasswords needs the option files to be sure: a server masks "mysql:", which has no password, like any value.
func findSSTPasswords(s *setting, v *rule.View) (out []model.Finding) {
	for _, n := range v.Nodes {
		value, has := n.Setting(s.names[0]), n.Found.SSTPassword
		if !n.Up() || !ownSSTPassword(n, value) {
			continue
		}
		f := s.finding(n, s.names[0], value)
		if has == nil {
			f.Kind, f.Title = model.KindStanding, n.Name+" has wsrep_sst_auth set; whether with a password is unknown"
		}
		if has == nil || *has {
			out = append(out, f)
		}
	}
	return out
}
