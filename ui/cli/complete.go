package cli

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/config"
)

// addCompletions teaches the shell the cluster names and flag values of a command and of those below it.
func addCompletions(env config.Env, c *cobra.Command) {
	if strings.Contains(c.Use, "CLUSTER") {
		c.ValidArgsFunction = completeCluster(env)
	}
	for flag, complete := range map[string]cobra.CompletionFunc{
		"format": completeFormat, "scenario": completeScenario, "theme": completeTheme,
	} {
		if c.Flags().Lookup(flag) != nil {
			_ = c.RegisterFlagCompletionFunc(flag, complete) // fails only for a flag that is unknown or has one
		}
	}
	for _, below := range c.Commands() {
		addCompletions(env, below)
	}
}

// completeCluster offers the configured clusters. It connects to nothing and runs no password_command.
func completeCluster(env config.Env) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		file, _ := c.Flags().GetString("config")
		var names []string
		if len(args) == 0 {
			names, _ = new(config.Fleet).Names(env, file) // then there are none
		}
		if strings.Contains(c.Use, "FILE...") {
			return startingWith(typed, names), cobra.ShellCompDirectiveDefault
		}
		return startingWith(typed, names), cobra.ShellCompDirectiveNoFileComp
	}
}

func completeFormat(c *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	formats := slices.Sorted(slices.Values(c.Flag("format").Annotations[formatsKey]))
	if watch, _ := c.Flags().GetBool("watch"); watch {
		formats = slices.Sorted(maps.Keys(changeFormats))
	}
	return startingWith(typed, formats), cobra.ShellCompDirectiveNoFileComp
}

func completeScenario(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	scenarios := demo.Scenarios()
	names := make([]string, 0, len(scenarios))
	for _, s := range scenarios {
		names = append(names, cobra.CompletionWithDesc(s.Name, s.About))
	}
	return startingWith(typed, names), cobra.ShellCompDirectiveNoFileComp
}

// completeTheme leaves it to the shell to offer files if no name fits.
func completeTheme(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	names := slices.Compact(slices.Sorted(slices.Values(append(themes.Names(), "auto"))))
	return startingWith(typed, names), cobra.ShellCompDirectiveDefault
}

// completeTopic offers what help knows: commands, and pages of the manual.
func completeTopic(help *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	var topics []string
	if c, rest, err := help.Root().Find(args); err == nil && len(rest) == 0 {
		for _, e := range commandEntries(c) {
			topics = append(topics, cobra.CompletionWithDesc(e.term, e.meaning))
		}
	}
	if len(args) == 0 {
		topics = append(append(topics, commandsTopic), pageTopics(help.Root())...)
	}
	return startingWith(typed, topics), cobra.ShellCompDirectiveNoFileComp
}

func startingWith(prefix string, words []string) []string {
	return slices.DeleteFunc(words, func(word string) bool { return !strings.HasPrefix(word, prefix) })
}
