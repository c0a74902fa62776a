package config

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
)

// Report is the result of Check for a valid configuration file.
type Report struct {
	Path     string
	Exists   bool
	Clusters []ClusterReport // in alphabetical order
}

// ClusterReport is the result of resolving one cluster.
type ClusterReport struct {
	Name     string
	Summary  string   // one line; "" when there is an error
	Warnings []string // one line each
	Target   *Target  // nil when there is an error
	Err      error    // prevents any connection attempt
}

// Check reads config.toml (the user's own if named is "") and resolves each cluster as at startup, without connecting
// or running a password_command. It returns an error if the file itself is invalid; errors in what a cluster refers to
// go into its report.
func Check(env Env, named string) (*Report, error) {
	file, err := readFile(env, named, nil)
	if err != nil {
		return nil, err
	}
	if file.mistake != nil {
		return nil, file.mistake
	}
	d := file.doc
	r := &Report{Path: d.path, Exists: d.path != ""}
	if !r.Exists {
		r.Path = Path(env)
	}
	hook := d.missingHook()
	for _, name := range d.names {
		c := ClusterReport{Name: name}
		t, err := resolve(&Flags{Args: []string{name}}, env, d, nil)
		c.Err = cmp.Or(d.checkNotStray(name), err)
		if c.Err == nil {
			c.Summary, c.Warnings, c.Target = t.summary(), slices.Concat(t.Warnings, hook), t
		}
		if c.Err == nil && IsTeamFile(d.path) {
			c.Warnings = slices.Clone(t.Warnings)
			for _, fault := range t.ServiceFaults(env) {
				c.Warnings = append(c.Warnings, fault.Text+": "+fault.Fix)
			}
		}
		r.Clusters = append(r.Clusters, c)
	}
	return r, nil
}

// summary describes the target in one line.
func (t *Target) summary() string {
	parts := []string{strings.Join(t.Seeds, " "), "user " + t.User, "ssl " + t.SSLMode}
	if t.Kube != nil {
		parts[0] = "the pods of " + t.Kube.String()
	}
	if t.Via != "" {
		parts[0] += " via " + t.Via
	}
	switch from := t.Origin("password"); {
	case t.Kube != nil && from == "":
		parts[1] = "account from their secret"
	case t.ask:
		parts = append(parts, "password prompt")
	case from == "":
		parts = append(parts, "no password")
	default:
		parts = append(parts, "password from "+from)
	}
	if n := len(t.Expected); n > 0 {
		parts = append(parts, humanize.Count(n, "member")+" expected")
	}
	if n := len(t.Limits); n > 0 {
		parts = append(parts, humanize.Count(n, "rule")+" lowered")
	}
	for _, mark := range []struct {
		on   bool
		word string
	}{{t.Production, "production"}, {t.ReadOnly, "read-only"}, {t.HostCommand == nil && t.Kube == nil, "SQL only"}} {
		if mark.on {
			parts = append(parts, mark.word)
		}
	}
	return strings.Join(parts, ", ")
}
