package host

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// Version is the server that is installed on a host, which its next start runs.
type Version struct {
	Flavour model.Flavour `json:"flavour"`
	Release model.Release `json:"release"`
	Text    string        `json:"text"` // as the program prints it
	// MissingPackage names a package that Galera needs and that is not installed.
	MissingPackage string `json:"lacks,omitempty"`
}

// versionPrinters are tried in order until one exists.
var versionPrinters = [][]string{{"mariadbd", "--version"}, {"mysqld", "--version"}}

// Installed asks a host for the version of the server that is installed there.
func Installed(ctx context.Context, w transport.Transport, name string) (Version, error) {
	var first error
	for _, argv := range versionPrinters {
		out, err := w.Run(ctx, name, transport.Reading(argv...))
		if err == nil {
			v, err := ParseVersion(string(out.Stdout))
			if err == nil {
				v.MissingPackage, err = missingPackage(ctx, w, name, v)
			}
			return v, err
		}
		if first == nil {
			first = err
		}
		// sudo refuses a program without a rule, also if it is missing
		if transport.KindOf(err) != transport.Missing && !transport.RefusedToRun(err) {
			break
		}
	}
	return Version{}, first
}

// missingPackage probes for a program from the Galera package. The error means that this is unknown.
func missingPackage(ctx context.Context, w transport.Transport, name string, v Version) (string, error) {
	const program = "galera_new_cluster"
	needs := galera.RequiredPackage(v.Flavour, v.Release)
	if needs == "" {
		return "", nil
	}
	if _, err := w.WithoutSudo().Run(ctx, name, transport.Reading("sh", "-c", "command -v "+program)); err == nil {
		return "", nil
	}
	// That may have been refused.
	r := Reader{ctx: ctx, transport: w, host: name}
	names, err := r.runPartly(append([]string{"ls", "-1"}, ProgramDirs...)...)
	if err != nil || slices.Contains(strings.Fields(names), program) {
		return "", err
	}
	return needs, nil
}

// ParseVersion reads what a server prints for --version.
func ParseVersion(text string) (Version, error) {
	text = model.Printable(strings.TrimSpace(text), lineLimit)
	_, rest, found := strings.Cut(text, " Ver ")
	v := Version{Release: model.ParseRelease(strings.TrimSpace(rest)), Text: text, Flavour: model.FlavourPlain}
	if !found || v.Release == 0 {
		return Version{}, &transport.Error{Kind: transport.Failed, Text: "the server's --version printed no version: " + text}
	}
	for _, sign := range []struct {
		text    string
		flavour model.Flavour
	}{
		{"MariaDB", model.FlavourMariaDB},
		{"Percona XtraDB Cluster", model.FlavourPXC},
		{"wsrep", model.FlavourMySQL},
	} {
		if strings.Contains(text, sign.text) {
			v.Flavour = sign.flavour
			break
		}
	}
	return v, nil
}
