package lookup

import (
	"cmp"
	"regexp"
	"strconv"

	"github.com/galeratop/galeratop/model"
)

// AcceptLines returns the lines for config.toml that silence a finding for its subject alone, or nil if none can.
// cluster is its name there, or "" if it has no section.
func AcceptLines(cluster string, f *model.Finding) []string {
	subject := cmp.Or(f.Blame.Subject, f.Blame.Node)
	if cluster == "" || subject == "" {
		return nil
	}
	if f.Lowered != nil || f.Cluster != "" {
		return nil
	}
	if f.Kind == model.KindFault && f.Level == model.LevelCritical { // an outage is no time to offer that
		return nil
	}
	return []string{
		"[clusters." + tomlKey(cluster) + ".accept." + f.Rule + "." + tomlKey(subject) + "]",
		`level = "silenced"`, `reason = "intended"`,
	}
}

var bareKey = regexp.MustCompile(`^[\w-]+$`)

func tomlKey(name string) string {
	if bareKey.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}
