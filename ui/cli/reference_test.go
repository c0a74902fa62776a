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
	root := testRoot()
	var connection []flagRow
	var table strings.Builder
	for _, f := range flagRows(root) {
		if f.connects {
			connection = append(connection, f)
			table.WriteString(f.row)
		}
	}
	text := commandReference(root, flagRows(root), connection) +
		"## Connection flags\n\n" + flagsHead + table.String() + "\n"
	docpage.Keep(t, "../../docs/reference/flags.md", "commands and flags", text, *program.Update)
}

var flagsHead = docpage.Head("flag", "meaning", "default")

// commandReference describes a command and those below it. Flags that it shares with the console are only named.
func commandReference(c *cobra.Command, ofConsole, connection []flagRow) string {
	var text strings.Builder
	text.WriteString("## " + c.CommandPath() + "\n\n" + docpage.Plain(c.Short) + ".\n\n    " + c.UseLine() + "\n\n")
	rows := flagRows(c)
	var lacking, own, shared []string
	for _, f := range connection {
		if !slices.Contains(rows, f) {
			lacking = append(lacking, docpage.Code("--"+f.name))
		}
	}
	connects := len(lacking) < len(connection)/2
	for _, f := range rows {
		switch {
		case connects && slices.Contains(connection, f):
		case c.HasParent() && slices.Contains(ofConsole, f):
			shared = append(shared, docpage.Code("--"+f.name))
		default:
			own = append(own, f.row)
		}
	}
	if len(own) > 0 {
		text.WriteString(flagsHead + strings.Join(own, "") + "\n")
	}
	if connects {
		text.WriteString("It takes [the connection flags](#connection-flags)")
		if lacking != nil {
			text.WriteString(", except " + strings.Join(lacking, ", "))
		}
		text.WriteString(".\n\n")
	}
	if len(shared) > 0 {
		text.WriteString("As for [the console](#galeratop): " + strings.Join(shared, ", ") + ".\n\n")
	}
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			text.WriteString(commandReference(sub, ofConsole, connection))
		}
	}
	return text.String()
}

type flagRow struct {
	name, row string
	connects  bool
}

func flagRows(c *cobra.Command) (rows []flagRow) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		spelling, usage, preset := describeFlag(f)
		if preset != "" {
			preset = docpage.Code(preset)
		}
		row := docpage.Row(docpage.Code(spelling), docpage.Plain(usage), preset)
		_, connects := f.Annotations[connectionKey]
		rows = append(rows, flagRow{f.Name, row, connects})
	})
	return rows
}
