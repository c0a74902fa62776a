package actions

import (
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/settings"
)

// SettingChanges are the settings that restarts change, by the name of the node.
type SettingChanges map[string][]settings.Change

// SettingsForecast is what the restarts of some nodes do to their settings.
type SettingsForecast struct {
	Changes SettingChanges

	ineffective lists.Groups[string, string] // the names of nodes, by provider option
	unknown     []string                     // the names of nodes whose settings or files were not read
}

// ForecastSettings compares what nodes run with to their option files.
func ForecastSettings(nodes []*model.Node, readings []*inventory.Reading) *SettingsForecast {
	f := &SettingsForecast{Changes: SettingChanges{}}
	for _, n := range nodes {
		r := lists.Find(readings, func(r *inventory.Reading) bool { return r != nil && r.Node == n.ID })
		if r == nil || r.State == nil || !r.State.Options.Known() || !settings.AreRead(n) {
			f.unknown = append(f.unknown, n.Name)
			continue
		}
		files := &r.State.Options.Value.All
		for _, c := range settings.AtRestart(n, files.Values) {
			c.Now, c.Next = privacy.MaskSetting(c.Name, c.Now), privacy.MaskSetting(c.Name, c.Next)
			f.Changes[n.Name] = append(f.Changes[n.Name], c)
		}
		for _, option := range files.Ineffective() {
			f.ineffective.Add(model.Printable(option, 80), n.Name)
		}
	}
	return f
}

// Risks has the values that are lost, with the step that keeps them, and those in the files that have no effect.
func (f *SettingsForecast) Risks() (risks []string) {
	same := f.Changes.grouped()
	for _, c := range same.Keys {
		if !c.Lost {
			continue
		}
		risks = append(risks, c.Name+" goes back from "+settingText(c.Name, c.Now)+" to "+nextText(c)+" on "+
			humanize.And(same.Of[c])+".")
	}
	if len(risks) > 0 {
		risks[len(risks)-1] += " To keep a value that was only set at runtime, first set it with C in the console's " +
			"Configuration pane, or in the option files."
	}
	for _, option := range f.ineffective.Keys {
		risks = append(risks, option+" in the option files of "+humanize.And(f.ineffective.Of[option])+
			" has no effect. Galera gets only the last wsrep_provider_options.")
	}
	if len(f.unknown) > 0 {
		risks = append(risks, "It is not known which settings the restart changes on "+humanize.And(f.unknown)+".")
	}
	return risks
}

// Effects has the values that wait in the option files.
func (f *SettingsForecast) Effects() (effects []string) {
	same := f.Changes.grouped()
	for _, c := range same.Keys {
		if !c.Lost {
			effects = append(effects, c.Name+" changes from "+settingText(c.Name, c.Now)+" to "+nextText(c)+" on "+
				humanize.And(same.Of[c])+", by the option files.")
		}
	}
	return effects
}

// grouped returns the names of the nodes by their changes.
func (all SettingChanges) grouped() (same lists.Groups[settings.Change, string]) {
	for _, name := range slices.SortedFunc(maps.Keys(all), humanize.CompareNatural) {
		for _, c := range all[name] {
			same.Add(c, name)
		}
	}
	return same
}

// Awaited returns the name of a node with changes whose settings have not been read since its restart, or "".
func (all SettingChanges) Awaited(s *model.Snapshot) string {
	for _, n := range s.Nodes {
		if len(all[n.Name]) > 0 && !settings.AreRead(n) {
			return n.Name
		}
	}
	return ""
}

// Result says which values the restarted nodes run with. unexpected has those that are not the ones foreseen.
func (all SettingChanges) Result(s *model.Snapshot) (confirmed string, unexpected []string) {
	var good, bad lists.Groups[string, string]
	for _, n := range s.Nodes {
		for _, c := range all[n.Name] {
			a, _, read := settings.AssignmentOf(n, c.Name)
			now := privacy.MaskSetting(c.Name, a.Value)
			switch {
			case !read:
				bad.Add(c.Name+" could not be read", n.Name)
			case c.HasHappened(now):
				good.Add(c.Name+" is now "+settingText(c.Name, now), n.Name)
			default:
				bad.Add(c.Name+" should be "+nextText(c)+", but is "+settingText(c.Name, now), n.Name)
			}
		}
	}
	sentences := func(g *lists.Groups[string, string]) (out []string) {
		for _, text := range g.Keys {
			out = append(out, "On "+humanize.And(g.Of[text])+", "+text+".")
		}
		return out
	}
	return strings.Join(sentences(&good), " "), sentences(&bad)
}

func nextText(c settings.Change) string {
	if c.ToDefault && c.Next == "" {
		return "its default"
	}
	return settingText(c.Name, c.Next)
}

func settingText(name, value string) string {
	if value == "" {
		return "(empty)"
	}
	return model.Printable(settings.FormatSize(name, value), 80)
}
