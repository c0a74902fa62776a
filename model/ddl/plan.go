package ddl

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// plan is the rules that match an edit, and the highest cost so far with its reason.
type plan struct {
	*edit
	rules     []*rule
	sentences []string // one for each of rules
	builds    []Index
	cost      cost
	reason    string
}

func (e *edit) plan() *plan {
	p := &plan{edit: e}
	p.compareColumns()
	p.compareIndexes()
	p.compareConstraints()
	p.compareOptions()
	p.reason = cmp.Or(p.reason, "it changes nothing")
	if e.server.mariaDB() {
		p.limitsOfMariaDB()
		p.copiesOfMariaDB()
	} else {
		p.limitsOfMySQL()
		p.copiesOfMySQL()
	}
	p.limitsOfBoth()
	p.doubtCollations()
	redefines := slices.ContainsFunc(p.columns, func(c columnClause) bool { return c.edit == nil && c.Generated == nil })
	if p.before.Versioned && p.after.Versioned && (redefines || p.does(appendColumn, insertColumn, dropColumn, convertColumn)) &&
		p.server.value("system_versioning_alter_history", "error") == "error" {
		p.reject(Invalid, "the table is system-versioned, and needs SET STATEMENT system_versioning_alter_history=KEEP FOR in front")
	}
	p.obey()
	p.validateCopy()
	return p
}

func (p *plan) note(r *rule, name string) {
	sentence := strings.TrimSpace("it " + r.words + " " + name)
	if p.only(describeColumn) { // any other rule says more
		p.reason = ""
	}
	p.rules, p.sentences = append(p.rules, r), append(p.sentences, sentence)
	p.raise(true, either(p.server.mariaDB(), r.mariaDB, r.mySQL), sentence)
}

// said returns the words for the first match of these rules.
func (p *plan) said(rules ...*rule) string {
	for i, r := range p.rules {
		if slices.Contains(rules, r) {
			return p.sentences[i]
		}
	}
	return ""
}

func (p *plan) raise(when bool, to cost, reason string) {
	if when && (to > p.cost || p.reason == "") {
		p.cost, p.reason = to, reason
	}
}

// does reports whether any of the rules has matched.
func (p *plan) does(rules ...*rule) bool {
	return slices.ContainsFunc(p.rules, func(r *rule) bool { return slices.Contains(rules, r) })
}

// only reports whether no other rule has matched.
func (p *plan) only(rules ...*rule) bool {
	return !slices.ContainsFunc(p.rules, func(r *rule) bool { return !slices.Contains(rules, r) })
}

func (p *plan) algorithm() Algorithm {
	if p.cost == noRebuild && !p.server.mariaDB() {
		return InPlace
	}
	return [...]Algorithm{Instant, NoCopy, InPlace, Copy, Unknown}[p.cost]
}

func (p *plan) compareOptions() {
	for _, name := range slices.Sorted(maps.Keys(p.options)) {
		p.note(cmp.Or(optionRules[name], rareOption), strings.ToUpper(name))
	}
	if p.operation != "" {
		p.note(cmp.Or(optionRules[p.operation], rareOption), strings.ToUpper(p.operation))
	}
	if p.charset+p.collation != "" || p.convert != nil {
		p.note(setOption, "default collation")
	}
	if p.force {
		p.note(setStorage, "FORCE or OPTIMIZE")
	}
	if p.rename != nil {
		p.note(renameTable, "")
	}
}
