package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/galeratop/galeratop/internal/humanize"
)

// formatsKey is the annotation of --format that lists its values.
const formatsKey = "formats"

// formatFlag adds --format. Any other value than these ends the command as a wrong flag does, with that exit code.
func formatFlag(c *cobra.Command, format *string, preset string, formats ...string) {
	c.Flags().StringVar(format, "format", preset, humanize.Or(formats))
	c.Flag("format").Annotations = map[string][]string{formatsKey: formats}
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if *format != preset && !slices.Contains(formats, *format) {
			return c.FlagErrorFunc()(c, fmt.Errorf("--format %s: use %s", *format, humanize.Or(formats)))
		}
		return nil
	}
}

// jsonFlags adds --format for text or JSON, and --json as another way to write --format json.
func jsonFlags(c *cobra.Command, asJSON *bool) {
	var format string
	formatFlag(c, &format, "text", "text", "json")
	c.Flags().BoolVar(asJSON, "json", false, "same as --format json")
	validate := c.PreRunE
	c.PreRunE = func(c *cobra.Command, args []string) error {
		if err := validate(c, args); err != nil || !c.Flags().Changed("format") {
			return err
		}
		if c.Flags().Changed("json") && *asJSON != (format == "json") {
			return c.FlagErrorFunc()(c, fmt.Errorf("--json contradicts --format %s: use only one of them", format))
		}
		*asJSON = format == "json"
		return nil
	}
}

// columns returns the width for tables.
func (std *streams) columns() int {
	const inPipe = 160
	width, _ := strconv.Atoi(os.Getenv("COLUMNS"))
	screen := terminalOf(std.out)
	if screen != nil {
		columns, _, _ := term.GetSize(screen.Fd())
		width = cmp.Or(columns, width)
	}
	return min(cmp.Or(width, inPipe), 1000)
}

func (std *streams) printJSON(document any) error {
	out := json.NewEncoder(std.out)
	out.SetIndent("", "  ")
	return out.Encode(document)
}
