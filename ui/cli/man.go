package cli

import (
	"context"
	_ "embed"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// manEnd has the sections of the man page that do not follow from the commands.
//
//go:embed man.roff
var manEnd string

func newManCommand(std *streams) *cobra.Command {
	c := &cobra.Command{Use: "man", Short: "Print the man page", Hidden: true, Args: cobra.NoArgs}
	c.RunE = command(func(context.Context, []string) error {
		_, err := io.WriteString(std.out, manPage(c.Root()))
		return err
	})
	return c
}

func manPage(root *cobra.Command) string {
	root.InitDefaultVersionFlag()
	own, connection := flagEntries(root)
	return `.TH GALERATOP 1 "" "galeratop ` + root.Version + `" "User Commands"` + "\n" +
		".nr HY 0\n.nh\n.ds AD l\n.ad l\n" + // no hyphenation in flags and paths, and a ragged margin
		".SH NAME\ngaleratop \\- " + root.Short + "\n" +
		".SH SYNOPSIS\n.nf\n" + roff(synopsis(root)) + ".fi\n" +
		".SH DESCRIPTION\n" + manDescription(root) +
		".SH OPTIONS\n" + manList(own) +
		".SH CONNECTION OPTIONS\nFor the console and every command that connects.\n" + manList(connection) +
		".SH COMMANDS\n" + manCommands(root, connection) + manEnd
}

// manCommands describes the commands below parent, without the flags that all share.
func manCommands(parent *cobra.Command, shared []helpEntry) string {
	var b strings.Builder
	for _, c := range parent.Commands() {
		if c.Hidden {
			continue
		}
		flags := slices.DeleteFunc(slices.Concat(flagEntries(c)), func(e helpEntry) bool {
			return slices.Contains(shared, e) || strings.HasSuffix(e.term, "--help")
		})
		b.WriteString(".SS " + roff(c.UseLine()) + manDescription(c) + manList(flags))
		if c.Name() != "completion" { // a page for each shell would bury the rest
			b.WriteString(manCommands(c, shared))
		}
	}
	return b.String()
}

func manDescription(c *cobra.Command) string {
	var b strings.Builder
	for _, p := range paragraphs(c) {
		b.WriteString(".PP\n")
		if list := listEntries(p); list != nil {
			b.WriteString(manList(list))
		} else {
			b.WriteString(roff(p))
		}
	}
	return b.String()
}

func manList(list []helpEntry) string {
	var b strings.Builder
	for _, e := range list {
		b.WriteString(".TP\n.B " + roff(e.term) + roff(e.meaning))
	}
	return b.String()
}

var roffEscapes = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, `"`, `\(dq`, "~", `\(ti`, "\n", "\n\\&")

// roff returns text as lines that are printed as they are, even if one starts with a dot.
func roff(text string) string { return `\&` + roffEscapes.Replace(text) + "\n" }
