package configuration

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/settings"
)

const filesSource = "the option files, as the server resolves them"

// fileRules compare the option files, which are the wanted state, with what runs and with each other.
var fileRules = []rule.Rule{
	{
		ID: "option-hidden", Level: model.LevelWarning, Kind: model.KindExposed,
		Source: filesSource, Find: findHiddenOptions, Reads: []string{"next-start"},
	},
	{
		ID: "restart-changes", Level: model.LevelNotice, Kind: model.KindStanding,
		Source: filesSource, Find: findRestartChanges, Reads: []string{"next-start"},
	},
	{
		ID: "starts-differently", Level: model.LevelNotice, Kind: model.KindForecast,
		Source: filesSource, Find: findDifferentStarts, Reads: []string{"next-start", "stopped-files"},
	},
}

func withFiles(v *rule.View) []*model.Node {
	return model.NodesWhere(v.Nodes, func(n *model.Node) bool { return n.Found.Files != nil })
}

func findHiddenOptions(v *rule.View) (out []model.Finding) {
	for _, n := range withFiles(v) {
		var options []string
		f := model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Action: model.WriteOptionFile,
			Why: "Whatever you write for these options in your own files has no effect.",
			Do:  []string{"In the console, press v, select this, and press a. That moves the values into your lines."},
		}
		for _, line := range n.Found.Files.Hiding {
			options = append(options, line.Option)
			f.Evidence = append(f.Evidence, rule.Reported(n, line.Option, "in effect from "+line.File))
			f.Title = path.Base(line.File) + " on " + n.Name + " hides your " + humanize.Some(options)
		}
		if options != nil {
			out = append(out, f)
		}
	}
	return out
}

// isPerNode reports whether it tells nothing that a setting differs.
func isPerNode(name string) bool {
	class, _ := settings.ClassOf(name)
	return class == settings.ConfigLocal || class == settings.ConfigUnique || name == "wsrep_provider" ||
		name == addressName // findNextStart knows which differences matter
}

func findRestartChanges(v *rule.View) []model.Finding {
	f := model.Finding{
		Why: "The option files say something else than what runs. The next restart takes their value, also after a crash.",
		Do: []string{
			"To keep a running value, set it with C in the Configuration pane, or put it into the option files.",
			"If the files are right, set their value with C.",
		},
	}
	var names []string
	for _, n := range model.NodesWhere(withFiles(v), (*model.Node).Up) {
		for _, c := range n.Found.Files.Changes {
			if isPerNode(c.Name) {
				continue
			}
			names, f.Nodes = lists.AppendNew(names, c.Name), lists.AppendNew(f.Nodes, n.ID)
			next := cmp.Or(shownValue(c.Name, c.Next), "its default")
			f.Evidence = append(f.Evidence, rule.Reported(n, c.Name, shownValue(c.Name, c.Now)+" now, then "+next))
		}
	}
	if names == nil {
		return nil
	}
	f.Title = "A restart of " + humanize.Some(v.Names(f.Nodes)) + " would change " + humanize.Some(names)
	return []model.Finding{f}
}

func shownValue(name, value string) string { return cutValue(settings.FormatSize(name, value)) }

func findDifferentStarts(v *rule.View) (out []model.Finding) {
	nodes, written := withFiles(v), map[string]bool{}
	for _, n := range nodes {
		for _, name := range n.Found.Files.Written {
			if !isPerNode(name) {
				written[name] = true
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(written)) {
		var values lists.Groups[string, *model.Node]
		for _, n := range nodes {
			if next, isKnown := n.Found.Files.Next[name]; isKnown {
				values.Add(sameAs(values.Keys, name, shownValue(name, next)), n)
			}
		}
		if len(values.Keys) > 1 && wouldPart(name, &values) {
			out = append(out, differentStart(name, &values))
		}
	}
	return out
}

// sameAs returns the one of some values that means the same as another, or else that other.
func sameAs(values []string, name, value string) string {
	if at := slices.IndexFunc(values, func(v string) bool { return settings.Equivalent(name, v, value) }); at >= 0 {
		return values[at]
	}
	return value
}

// wouldPart reports whether a difference of the files matters, and is not one of the running values already.
func wouldPart(name string, values *lists.Groups[string, *model.Node]) bool {
	class, _ := settings.ClassOf(name)
	changes := func(n *model.Node) bool {
		return slices.ContainsFunc(n.Found.Files.Changes, func(c model.SettingChange) bool { return c.Name == name })
	}
	valuesOfRunning, isChanging := 0, false
	for _, nodes := range values.Of {
		isChanging = isChanging || slices.ContainsFunc(nodes, changes)
		if slices.ContainsFunc(nodes, (*model.Node).Up) {
			valuesOfRunning++
		}
	}
	if class == settings.ConfigEqual {
		return isChanging || valuesOfRunning < len(values.Keys)
	}
	return valuesOfRunning == 1 // only stopped nodes differ, as if they had missed a change
}

func differentStart(name string, values *lists.Groups[string, *model.Node]) model.Finding {
	_, why := settings.ClassOf(name)
	f := model.Finding{
		About: name, Title: name + " differs in the option files: " + describeValues(values.Of, values.Keys),
		Why: cmp.Or(why, "A node that is stopped would come back with another value than the others have."),
		Do:  []string{"Set the right value with C in the Configuration pane, or correct the option files."},
	}
	for _, e := range settings.Equal {
		if e.Name == name {
			f.Level = e.Level
		}
	}
	for _, value := range values.Keys {
		for _, n := range values.Of[value] {
			f.Nodes, f.Evidence = append(f.Nodes, n.ID), append(f.Evidence, rule.Reported(n, name+" at a start", value))
		}
	}
	return f
}
