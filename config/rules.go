package config

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/report"
)

// ruleLimit is one entry of [clusters.NAME.rules].
type ruleLimit struct {
	Level  string `toml:"level"`
	Reason string `toml:"reason"`
}

// maxReason keeps a reason to a line or two of the screen.
const maxReason = 200

// level ignores case, since the console writes levels in capitals.
func (r ruleLimit) level() (level model.Level, valid bool) {
	i := slices.Index([]string{"silenced", "notice", "warning"}, strings.ToLower(strings.TrimSpace(r.Level)))
	return model.Level(max(i, 0)), i >= 0 //nolint:gosec // at most 2
}

// reason returns the reason on one line.
func (r ruleLimit) reason() string {
	return strings.TrimSpace(model.Printable(strings.Join(strings.Fields(r.Reason), " "), 0))
}

func (d *document) checkRules(cluster string, rules map[string]ruleLimit) error {
	for _, id := range slices.Sorted(maps.Keys(rules)) {
		if err := rules[id].check(id); err != nil {
			err.Where = d.where("clusters", cluster, "rules", id)
			return err
		}
	}
	return nil
}

func (r ruleLimit) check(id string) *Error {
	if why := diagnosis.WhyFixed(id); why != "" {
		hint := "remove it here, and acknowledge the finding while you work on it"
		return &Error{What: "cannot be lowered or silenced: " + why, Hint: hint}
	}
	known := report.CheckIDs()
	for _, rule := range diagnosis.Rules() {
		known = append(known, rule.ID)
	}
	_, valid := r.level()
	switch {
	case !slices.Contains(known, id):
		hint := "the ids are rule in check --format json and in report --format json"
		if nearest := phrase.Nearest(strings.ToLower(id), known); nearest != "" {
			hint = "did you mean " + nearest + "?"
		}
		return &Error{What: "there is no such rule", Hint: hint}
	case !valid:
		return &Error{What: `level must be "warning", "notice" or "silenced"`, Hint: "a rule can only be lowered"}
	case r.reason() == "":
		return &Error{What: "the reason is missing", Hint: `add reason = "..." for whoever sees the finding`}
	case utf8.RuneCountInString(r.reason()) > maxReason:
		return &Error{What: "the reason is longer than " + phrase.Count(maxReason, "character"), Hint: "shorten it"}
	}
	return nil
}

// limits returns the cluster's rules, which have been checked; nil if it has none.
func (c *clusterConfig) limits() model.Limits {
	if len(c.Rules) == 0 {
		return nil
	}
	limits := model.Limits{}
	for id, r := range c.Rules {
		level, _ := r.level()
		limits[id] = model.Limit{Level: level, Reason: r.reason()}
	}
	return limits
}
