package threadfilter

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// Column is a thread attribute that a filter can refer to.
type Column struct {
	Name, About string
	// Exactly one of text, derived and value is set. derived returns the texts that follow from a statement, of which one
	// must match. For numeric columns, expects describes a valid operand and parse parses it.
	derived func(form string) []string
	text    func(*threads.Thread, lens) string
	value   func(*threads.Thread) model.Real
	expects string
	parse   func(string) (float64, bool)
}

// Numeric reports whether the column is compared rather than searched.
func (t *Column) Numeric() bool { return t.value != nil }

// Columns returns the columns available to filters.
func Columns() []Column { return allColumns }

const (
	wantsTime  = "a duration such as 5, 90s or 2m"
	wantsCount = "a number such as 5, 2k or 1e6"
	wantsBytes = "a size such as 4096, 64K or 1.5G"
)

func textTerm(name, about string, text func(*threads.Thread, lens) string) Column {
	return Column{Name: name, About: about, text: text}
}

func timeTerm(name, about string, value func(*threads.Thread) model.Real) Column {
	return Column{Name: name, About: about, value: value, expects: wantsTime, parse: parseSeconds}
}

func countTerm(name, about string, value func(*threads.Thread) model.Real) Column {
	return Column{Name: name, About: about, value: value, expects: wantsCount, parse: func(s string) (float64, bool) {
		return parseScaled(s, 1000)
	}}
}

func realOf(n model.Num) model.Real { return model.Real{V: float64(n.V), Known: n.Known} }

var allColumns = []Column{
	textTerm("node", "node name", func(t *threads.Thread, _ lens) string { return t.Node.Name }),
	countTerm("id", "thread ID on its node", func(t *threads.Thread) model.Real { return model.R(float64(t.ID)) }),
	textTerm("user", "account name", func(t *threads.Thread, _ lens) string { return t.User }),
	textTerm("host", "client host", func(t *threads.Thread, _ lens) string { return t.Host }),
	textTerm("db", "default database", func(t *threads.Thread, _ lens) string { return t.DB }),
	textTerm("command", "Query, Sleep, Execute, ...", func(t *threads.Thread, _ lens) string { return t.Command }),
	timeTerm("time", "time in this command", func(t *threads.Thread) model.Real { return model.R(t.Time.Seconds()) }),
	timeTerm("trx", "age of the open transaction", (*threads.Thread).TrxAge),
	countTerm("rows", "rows changed by the open transaction", func(t *threads.Thread) model.Real { return realOf(t.Changed()) }),
	countTerm("locked", "rows locked by the open transaction", func(t *threads.Thread) model.Real { return realOf(t.Locked()) }),
	countTerm("examined", "rows read by the statement", func(t *threads.Thread) model.Real { return realOf(t.Examined) }),
	countTerm("sent", "rows sent to the client", func(t *threads.Thread) model.Real { return realOf(t.Sent) }),
	{
		Name: "memory", About: "bytes used by the thread", value: func(t *threads.Thread) model.Real { return realOf(t.Memory) },
		expects: wantsBytes, parse: func(s string) (float64, bool) { return parseScaled(strings.TrimSuffix(s, "B"), 1024) },
	},
	countTerm("progress", "percent of the current stage", func(t *threads.Thread) model.Real { return t.Progress }),
	countTerm("blocks", "threads waiting for it", blocks),
	countTerm("blocker", "the thread it waits for", blocker),
	textTerm("state", "what the thread is doing", func(t *threads.Thread, _ lens) string { return t.State }),
	textTerm("wsrep", "its stage in replication", func(t *threads.Thread, _ lens) string { return t.Phase().String() }),
	textTerm("query", "the statement", func(t *threads.Thread, l lens) string { return l(t.Statement()) }),
	{
		Name: "shape", About: "the statement without its values",
		derived: func(form string) []string { return []string{form} },
	},
	{Name: "table", About: "any table of the statement", derived: tablesOf},
}

// forms is shared, since the copies of a storm are matched twenty times a second.
var forms = sync.Pool{New: func() any { return new(sqltext.Forms) }}

func formOf(statement string) string {
	known, _ := forms.Get().(*sqltext.Forms)
	defer forms.Put(known)
	return model.Printable(known.Of(statement), 0)
}

// tablesOf returns each name alone, and with its schema if the statement has that.
func tablesOf(form string) (names []string) {
	for _, t := range sqltext.Tables(form) {
		names = append(names, t.Name)
		if t.Schema != "" {
			names = append(names, t.Schema+"."+t.Name)
		}
	}
	return names
}

func blocks(t *threads.Thread) model.Real {
	if t.Blocks > 0 || locksRead(t) {
		return model.R(float64(t.Blocks))
	}
	return model.Real{}
}

func blocker(t *threads.Thread) model.Real {
	switch {
	case t.Wait != nil && t.Wait.Blocker != 0:
		return model.R(float64(t.Wait.Blocker))
	case t.Wait == nil && locksRead(t):
		return model.R(0)
	}
	return model.Real{}
}

func locksRead(t *threads.Thread) bool {
	s := t.Node.Sample
	return s != nil && s.Slow.Locks.Complete()
}

// parseSeconds parses durations such as 5, 0.2, 90s, 1m30s, 2h and 3d04h.
func parseSeconds(text string) (float64, bool) {
	if v, err := strconv.ParseFloat(text, 64); err == nil {
		return v, finite(v)
	}
	if text == "" {
		return 0, false
	}
	days, rest, ok := strings.Cut(text, "d")
	if !ok {
		days, rest = "0", text
	}
	n, err := strconv.ParseUint(days, 10, 32)
	if err != nil {
		return 0, false
	}
	var d time.Duration
	if rest != "" {
		if d, err = time.ParseDuration(rest); err != nil {
			return 0, false
		}
	}
	v := float64(n)*86400 + d.Seconds()
	return v, finite(v)
}

// parseScaled parses numbers such as 5, 1e6, 2k and 1.5M, where suffixes are powers of base.
func parseScaled(text string, base float64) (float64, bool) {
	const units = "kmgt"
	scale := 1.0
	if n := len(text); n > 1 {
		if i := strings.IndexByte(units, text[n-1]|0x20); i >= 0 {
			text, scale = text[:n-1], math.Pow(base, float64(i+1))
		}
	}
	v, err := strconv.ParseFloat(text, 64)
	return v * scale, err == nil && finite(v*scale)
}

func finite(v float64) bool { return v >= 0 && !math.IsInf(v, 0) }

// invalidValue returns the error message for a bad operand.
func (t *Column) invalidValue(got string) string {
	if got == "" {
		return fmt.Sprintf("%s needs %s", t.Name, t.expects)
	}
	return fmt.Sprintf("%s needs %s; got %q", t.Name, t.expects, got)
}
