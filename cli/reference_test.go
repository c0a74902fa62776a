package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

func TestReferenceOfCommandsAndFlags(t *testing.T) {
	root := (&app{}).root()
	docpage.Keep(t, "../docs/reference/flags.md", "commands and flags", commandReference(root, flagRows(root)),
		*program.Update)
}

// commandReference describes a command and those below it. Flags that it shares with the console are only named.
func commandReference(c *cobra.Command, ofConsole []flagRow) string {
	var text strings.Builder
	text.WriteString("## " + c.CommandPath() + "\n\n" + docpage.Plain(c.Short) + ".\n\n    " + c.UseLine() + "\n\n")
	var own, shared []string
	for _, f := range flagRows(c) {
		if c.HasParent() && slices.Contains(ofConsole, f) {
			shared = append(shared, docpage.Code("--"+f.name))
		} else {
			own = append(own, f.row)
		}
	}
	if len(own) > 0 {
		text.WriteString(docpage.Head("flag", "meaning", "default") + strings.Join(own, "") + "\n")
	}
	if len(shared) > 0 {
		text.WriteString("As for [the console](#galeratop): " + strings.Join(shared, ", ") + ".\n\n")
	}
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			text.WriteString(commandReference(sub, ofConsole))
		}
	}
	return text.String()
}

type flagRow struct{ name, row string }

func flagRows(c *cobra.Command) (rows []flagRow) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		spelling, usage, preset := describeFlag(f)
		if preset != "" {
			preset = docpage.Code(preset)
		}
		rows = append(rows, flagRow{f.Name, docpage.Row(docpage.Code(spelling), docpage.Plain(usage), preset)})
	})
	return rows
}
