package config

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/model/headroom"
)

// ruleLimit is one entry of [clusters.NAME.rules].
type ruleLimit struct {
	Level  string `toml:"level"`
	Reason string `toml:"reason"`
	Until  any    `toml:"until"` // a date or a time, with or without quotes
}

// end is a local time unless it names its zone. A date alone includes that day.
func (r ruleLimit) end() (at time.Time, valid bool) {
	if r.Until == nil {
		return time.Time{}, false
	}
	if zoned, is := r.Until.(time.Time); is {
		return zoned, true
	}
	until, err := timeline.ParseBound(strings.ToUpper(fmt.Sprint(r.Until)))
	if err != nil || !until.Dated() {
		return time.Time{}, false
	}
	at = until.In(time.Local, time.Time{})
	if until.IsDay() {
		return at.AddDate(0, 0, 1), true
	}
	return at, true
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
		if resource != model.Directory {
			known = append(known, string(resource))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Headroom)) {
		where, least := d.where("clusters", cluster, "headroom", name), 10
		if !slices.Contains(known, name) {
			return &Error{Where: where, What: "there is no such resource", Hint: keyHint(strings.ToLower(name), known)}
		}
		if name == string(model.AutoIDs) { // lower counters are not read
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
	_, isTime := r.end()
	switch {
	case !slices.Contains(known, id):
		hint := "the ids are rule in check --format json and in report --format json"
		if nearest := humanize.Nearest(strings.ToLower(id), known); nearest != "" {
			hint = "did you mean " + nearest + "?"
		}
		return &Error{What: "there is no such rule", Hint: hint}
	case !valid:
		return &Error{What: `level must be "warning", "notice" or "silenced"`, Hint: "a rule can only be lowered"}
	case r.Until != nil && !isTime:
		return &Error{What: "until is not a date or a time", Hint: `write it like "2027-03-14 06:00"`}
	case r.reason() == "":
		return &Error{What: "the reason is missing", Hint: `add reason = "..." for whoever sees the finding`}
	case utf8.RuneCountInString(r.reason()) > maxReason:
		return &Error{What: "the reason is longer than " + humanize.Count(maxReason, "character"), Hint: "shorten it"}
	}
	return nil
}

// limits returns the cluster's rules that have not ended, which have been checked; nil if it has none.
func (c *clusterConfig) limits(now time.Time) model.Limits {
	if len(c.Rules)+len(c.Accept)+len(c.Headroom) == 0 {
		return nil
	}
	limits := limitsOf(c.Rules, now)
	ofRule := func(id string) model.Limit { return cmp.Or(limits[id], model.Limit{Level: model.LevelCritical}) }
	for id, subjects := range c.Accept {
		limit := ofRule(id)
		limit.For = new(limitsOf(subjects, now))
		limits[id] = limit
	}
	if len(c.Headroom) > 0 {
		limit, shares := ofRule(headroom.Rule), model.Shares{}
		for name, percent := range c.Headroom {
			shares[model.Resource(name)] = float64(percent) / 100
		}
		limit.Shares = &shares
		limits[headroom.Rule] = limit
	}
	return limits
}

func limitsOf(entries map[string]ruleLimit, now time.Time) model.Limits {
	limits := model.Limits{}
	for key, r := range entries {
		level, _ := r.level()
		limit := model.Limit{Level: level, Reason: r.reason()}
		end, ends := r.end()
		if ends && !now.Before(end) {
			continue
		}
		if ends {
			limit.Reason += "; until " + end.Local().Format("2006-01-02 15:04")
		}
		limits[subjectKey(key)] = limit
	}
	return limits
}

// checkNotStray fails for a cluster that only the header of a rule or an accepted finding has made, beside real ones.
func (d *document) checkNotStray(name string) error {
	onlyRules := func(other string) bool {
		rest := *d.config.Clusters[other]
		has := rest.Rules != nil || rest.Accept != nil || rest.Headroom != nil
		rest.Rules, rest.Accept, rest.Headroom = nil, nil, nil
		return has && reflect.ValueOf(rest).IsZero()
	}
	if !onlyRules(name) {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(d.names), onlyRules)
	if len(others) == 0 { // the option files say where it is
		return nil
	}
	what := "has rules, but neither seeds nor a socket"
	return &Error{Where: d.where("clusters", name), What: what, Hint: humanize.Hint(name, others)}
}

// straySections returns a warning for each such cluster.
func (d *document) straySections() (warnings []string) {
	for _, name := range d.names {
		if err := d.checkNotStray(name); err != nil {
			warnings = append(warnings, err.Error())
		}
	}
	return warnings
}
