package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/internal/humanize"
)

// commandGroups orders the commands by purpose, the everyday ones first.
var commandGroups = []struct {
	title    string
	commands []string
}{
	{"See what is wrong", []string{"demo", "check", "logs", "top", "writes", "explain", "fleet"}},
	{"Recover or change a cluster", []string{"recover", "salvage", "ddl", "rolling", "preflight"}},
	{"Check the data", []string{"report", "verify", "equal"}},
	{"Monitor and record", []string{"serve", "record", "replay", "bundle"}},
	{"Set up", []string{"doctor", "config", "accept", "forget", "completion", "help"}},
}

// commandPages are the pages of the manual, with the commands that each shows.
var commandPages = map[string][]string{
	"start": {"demo", "doctor"}, "configure": {"config", "accept", "forget"}, "console": {"fleet"},
	"slow":       {"top", "writes", "explain"},
	"recover.md": {"recover", "salvage", "logs", "equal"},
	"change":     {"ddl", "rolling", "preflight"}, "data": {"report", "verify"},
	"monitor": {"check", "record", "replay", "bundle"}, "balancers": {"serve"},
}

func pageOf(c *cobra.Command) string {
	for page, commands := range commandPages {
		if c.Parent() == c.Root() && slices.Contains(commands, c.Name()) {
			return page
		}
	}
	return ""
}

func groupedCommands(root *cobra.Command, width int) string {
	const nameWidth = len("completion")
	var b strings.Builder
	all := commandEntries(root)
	for _, g := range commandGroups {
		var list []helpEntry
		for _, name := range g.commands {
			if i := slices.IndexFunc(all, func(e helpEntry) bool { return e.term == name }); i >= 0 {
				list = append(list, helpEntry{name + strings.Repeat(" ", nameWidth-len(name)), all[i].meaning})
			}
		}
		b.WriteString(g.title + ":\n" + twoColumns(list, width) + "\n")
	}
	return b.String()
}

// commandsTopic is the topic of the help that has a line for each command.
const commandsTopic = "commands"

// everyday are the commands that the first help explains.
var everyday = []string{"demo", "check", "logs", "top", "recover", "doctor"}

// briefCommands explains the everyday commands, and names the others.
func briefCommands(root *cobra.Command, width int) string {
	all := commandEntries(root)
	first := make([]helpEntry, 0, len(everyday))
	for _, name := range everyday {
		first = append(first, all[slices.IndexFunc(all, func(e helpEntry) bool { return e.term == name })])
	}
	var others []string
	for _, g := range commandGroups {
		others = append(others, g.commands...)
	}
	others = slices.DeleteFunc(others, func(name string) bool { return slices.Contains(everyday, name) })
	return "Everyday commands:\n" + twoColumns(first, width) +
		"\nMore commands (galeratop help " + commandsTopic + " explains them):\n" +
		humanize.Hanging("  ", strings.Join(others, ", "), width) + "\n"
}
