package ddlimpact

import (
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model/ddl"
)

// doubts remembers which tables the unknown statements may have changed.
type doubts struct {
	count int
	all   doubt             // the last that may have changed any table
	words map[string]doubt  // the last that has this word
	texts map[string]string // what a user variable or a prepared statement may hold
}

type doubt struct{ number, line int }

var (
	// explicitVerb begins a statement that changes only what it names.
	explicitVerb = lazy.Regexp(`^(select|alter|create|drop|rename|insert|replace|update|delete|load|flush|` +
		`check|repair|analyze) `)
	word   = lazy.Regexp(`[\w$[:^ascii:]]+`)
	choice = lazy.Regexp(`(?s)^(?:\( ?select )?if ?\(.*, ?'((?:[^'\\]|'')*)' ?, ?'((?:[^'\\]|'')*)' ?\) ?\)?$`)
)

// follow knows MySQL's way to a conditional change: SET @s = IF(..., 'ALTER ...', 'SELECT 1'), PREPARE and EXECUTE.
func (d *doubts) follow(sql string, s *ddl.Statement) {
	switch s.Kind {
	case ddl.Set:
		for _, setting := range s.Settings {
			delete(d.texts, setting.Name)
			m := choice().FindStringSubmatch(strings.ToLower(setting.Value))
			if m != nil && explicitVerb().MatchString(m[2]) {
				d.texts[setting.Name] = m[1] + " " + m[2]
			}
		}
	case ddl.Prepare:
		name, source, _ := strings.Cut(strings.TrimPrefix(strings.ToLower(sql), "prepare "), " from")
		d.texts[name] = d.texts[strings.TrimSpace(source)]
	default: // it may assign to a variable
		clear(d.texts)
	}
}

func (d *doubts) add(r *Result, anything bool) {
	d.count++
	sql := strings.ToLower(r.SQL)
	if name, executes := strings.CutPrefix(sql, "execute "); executes {
		sql = d.texts[name]
	}
	if anything || !explicitVerb().MatchString(sql) {
		d.all = doubt{d.count, r.Line}
		return
	}
	for _, w := range word().FindAllString(sql, -1) {
		d.words[w] = doubt{d.count, r.Line}
	}
}

// about returns the zero value for a table that is beyond doubt.
func (d *doubts) about(t *table) doubt {
	for _, found := range []doubt{d.words[word().FindString(strings.ToLower(t.name.Table))], d.all} {
		if found.number > t.doubtsBefore {
			return found
		}
	}
	return doubt{}
}
