package cli

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// noVerdict ends check as unknown. Nagios shows only stdout, so in its format the error goes there too.
func noVerdict(std *streams, format string, err error) error {
	if format == "nagios" {
		text := strings.NewReplacer("\n", "; ", "|", "/").Replace(err.Error()) // a bar would start the performance data
		_, _ = fmt.Fprintf(std.out, "GALERA UNKNOWN - %s\n", model.Printable(text, 2000))
	}
	return &exitError{exitUnknown, err}
}

// formatIn returns the last value of --format in a command line that cannot be parsed, or "".
func formatIn(args []string) (format string) {
	for i, arg := range args {
		value, attached := strings.CutPrefix(arg, "--format=")
		switch {
		case arg == "--":
			return format
		case attached:
			format = value
		case arg == "--format" && i+1 < len(args):
			format = args[i+1]
		}
	}
	return format
}
