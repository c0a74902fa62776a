package model

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
)

// AcceptLines returns the lines for config.toml that silence a finding for its subject alone, or nil if none can.
// cluster is its name there, or "" if it has no section.
func AcceptLines(cluster string, f *Finding) []string {
	subjects, wide := narrowestSubjects(f)
	if cluster == "" || subjects == nil {
		return nil
	}
	if f.Lowered != nil || f.Cluster != "" {
		return nil
	}
	if f.Kind == KindFault && f.Level == LevelCritical { // an outage is no time to offer that
		return nil
	}
	var lines []string
	if wide {
		lines = append(lines, "# This also hides every later "+f.Rule+" finding on "+f.Blame.Node+". until can end it.")
	}
	for _, subject := range subjects {
		header := "[clusters." + tomlKey(cluster) + "." + acceptKey(f.Rule, subject) + "]"
		lines = append(lines, header, `level = "silenced"`, `reason = "intended"`)
	}
	return lines
}

// narrowestSubjects returns what to accept. It is wide if that is a whole node.
func narrowestSubjects(f *Finding) (subjects []string, wide bool) {
	aboutNode := slices.ContainsFunc(f.Nodes, func(id string) bool { return strings.HasPrefix(f.About, id) })
	switch {
	case f.Blame.Tables != nil:
		return f.Blame.Tables, false
	case f.Blame.Subject != "":
		return []string{f.Blame.Subject}, false
	case f.Blame.Node == "":
		return nil, false
	case f.About != "" && !aboutNode && f.About != f.Blame.Node: // such as a setting
		return []string{f.About}, false
	}
	return []string{f.Blame.Node}, true
}

func acceptKey(rule, subject string) string { return "accept." + rule + "." + tomlKey(subject) }

// Unmatched returns a line for each accepted subject of these rules that no finding has.
func (limits Limits) Unmatched(findings []Finding, checked func(rule string) bool) (lines []string) {
	for _, rule := range slices.Sorted(maps.Keys(limits)) {
		if limits[rule].For == nil || !checked(rule) {
			continue
		}
		var present []string
		for i := range findings {
			if f := &findings[i]; f.Rule == rule {
				present = slices.Concat(present, f.Blame.Tables, []string{f.Blame.Subject, f.Blame.Node, f.About})
			}
		}
		for _, subject := range slices.Sorted(maps.Keys(*limits[rule].For)) {
			if slices.Contains(present, subject) {
				continue
			}
			line := acceptKey(rule, subject) + " in config.toml matches no finding now"
			if nearest := humanize.Nearest(subject, present); nearest != "" {
				line += "; did you mean " + nearest + "?"
			}
			lines = append(lines, Printable(line, 500))
		}
	}
	return lines
}

var bareKey = regexp.MustCompile(`^[\w-]+$`)

func tomlKey(name string) string {
	if bareKey.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}
