package impact

import (
	"regexp"
	"strings"
)

// doubts remembers which tables the unknown statements may have changed.
type doubts struct {
	count int
	all   doubt            // the last that may have changed any table
	words map[string]doubt // the last that has this word
}

type doubt struct{ number, line int }

var (
	// explicitVerb begins a statement that changes only what it names.
	explicitVerb = regexp.MustCompile(`(?i)^(alter|create|drop|rename|insert|replace|update|delete|load|flush|check|repair|analyze) `)
	word         = regexp.MustCompile(`[\pL\d_$]+`)
)

func (d *doubts) add(r *Result, anything bool) {
	d.count++
	if anything || !explicitVerb.MatchString(r.SQL) {
		d.all = doubt{d.count, r.Line}
		return
	}
	for _, w := range word.FindAllString(strings.ToLower(r.SQL), -1) {
		d.words[w] = doubt{d.count, r.Line}
	}
}

// about returns the zero value for a table that is beyond doubt.
func (d *doubts) about(t *table) doubt {
	for _, found := range []doubt{d.words[word.FindString(strings.ToLower(t.name.Table))], d.all} {
		if found.number > t.doubtsBefore {
			return found
		}
	}
	return doubt{}
}
