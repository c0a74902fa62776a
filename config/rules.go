package config

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/diagnosis"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/clue/headroom"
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

func (d *document) checkAccepted(cluster string, c *clusterConfig) error {
	for _, id := range slices.Sorted(maps.Keys(c.Accept)) {
		for _, subject := range slices.Sorted(maps.Keys(c.Accept[id])) {
			err := c.Accept[id][subject].check(id)
			if subjectKey(subject) == "" {
				err = &Error{What: "the subject is empty", Hint: "name a table, an account, a path or a node"}
			}
			if err != nil {
				err.Where = d.where("clusters", cluster, "accept", id, subject)
				return err
			}
		}
	}
	return nil
}

func subjectKey(subject string) string {
	subject = strings.TrimSpace(subject)
	if path.IsAbs(subject) {
		return path.Clean(subject)
	}
	return subject
}

func (d *document) checkHeadroom(cluster string, c *clusterConfig) error {
	var known []string
	for _, resource := range slices.Sorted(maps.Keys(headroom.Kinds)) {
		if resource != clue.Directory {
			known = append(known, string(resource))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Headroom)) {
		where, least := d.where("clusters", cluster, "headroom", name), 10
		if !slices.Contains(known, name) {
			return &Error{Where: where, What: "there is no such resource", Hint: keyHint(strings.ToLower(name), known)}
		}
		if name == string(clue.IDs) { // lower counters are not read
			least = 70
		}
		if percent := c.Headroom[name]; percent < least || percent > 100 {
			return &Error{Where: where, What: fmt.Sprintf("must be the percentage in use, from %d to 100", least)}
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
	if len(c.Rules)+len(c.Accept)+len(c.Headroom) == 0 {
		return nil
	}
	limits := limitsOf(c.Rules)
	ofRule := func(id string) model.Limit { return cmp.Or(limits[id], model.Limit{Level: model.LevelCritical}) }
	for id, subjects := range c.Accept {
		limit := ofRule(id)
		limit.For = new(limitsOf(subjects))
		limits[id] = limit
	}
	if len(c.Headroom) > 0 {
		limit, shares := ofRule(headroom.Rule), clue.Shares{}
		for name, percent := range c.Headroom {
			shares[clue.Resource(name)] = float64(percent) / 100
		}
		limit.Shares = &shares
		limits[headroom.Rule] = limit
	}
	return limits
}

func limitsOf(entries map[string]ruleLimit) model.Limits {
	limits := model.Limits{}
	for key, r := range entries {
		level, _ := r.level()
		limits[subjectKey(key)] = model.Limit{Level: level, Reason: r.reason()}
	}
	return limits
}
