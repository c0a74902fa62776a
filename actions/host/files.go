package host

import (
	"context"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// FileOptions holds everything the option files set, except secrets. It applies to the next start and may differ from
// the running values.
type Written struct {
	// Values is keyed by name with underscores. As in the server, the last duplicate wins.
	Values map[string]string `json:"values"`
	Source string            `json:"source"` // the command that read them
}

// ReadFileOptions reads the option files with the server's own tools, which handle groups, includes and their order.
// The service unit's arguments are not included.
func ReadWritten(ctx context.Context, w Way, name string, facts Facts) Part[Written] {
	readers := optionReaders[facts.Flavour]
	if readers == nil {
		return unknown[Written]("the server type is not known")
	}
	var last error
	for _, argv := range readers {
		argv = withDefaults(argv, &facts)
		out, err := w.Run(ctx, name, Command{Argv: argv})
		switch {
		case err == nil && out.Cut:
			return because[Written](&Error{Host: name, Kind: Failed, Command: Line(argv), Text: "output too long"})
		case err == nil:
			return known(Written{Values: ParseWritten(string(out.Stdout)), Source: Line(argv)})
		case kindOf(err) != Missing:
			return because[Written](err)
		}
		last = err
	}
	return because[Written](last)
}

// ParseFileOptions parses the output of my_print_defaults or mariadbd --print-defaults.
func ParseWritten(text string) map[string]string {
	values := map[string]string{}
	eachOption(text, func(name, value string) {
		if !secretOption(name) {
			values[name] = model.Printable(value, valueLimit)
		}
	})
	return values
}

func secretOption(name string) bool {
	return name == "wsrep_sst_auth" || strings.HasSuffix(name, "password") || strings.Contains(name, "keyring") || strings.Contains(name, "_key_data")
}
