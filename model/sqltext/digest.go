package sqltext

import (
	"slices"
	"strings"
	"sync"

	"github.com/galeratop/galeratop/model"
)

// DigestLimit is how many bytes of a statement are normalised. Process lists and digest tables hold no more, so a
// statement has the same digest whether it was read in full or truncated.
const DigestLimit = 1024

// CutMark ends the normal form of a truncated statement.
const CutMark = " …"

// Normalise returns a statement's normal form, which ignores literals, case, white space and comments. Value lists and
// the rows of an INSERT collapse to one. A performance_schema digest text has the same form as its statement. A
// truncated statement (one that ends in an ellipsis or reaches DigestLimit) keeps its complete clauses and ends in
// CutMark; a truncated list of rows is treated as complete.
func Normalise(sql string) string {
	return normalised.get(sql)
}

// IsWhole reports whether a statement from a server is certain to have its end.
func IsWhole(sql string) bool { return complete(sql) }

// IsCut reports whether a normal form comes from a truncated statement.
func IsCut(normal string) bool { return strings.HasSuffix(normal, CutMark) }

// StatementTables returns the tables that a statement names, sorted. Some may be missing if it is truncated.
func StatementTables(sql string) []string {
	var out []string //nolint:prealloc // nil if there are none
	for _, t := range Tables(sql) {
		out = append(out, strings.TrimPrefix(t.Schema+"."+t.Name, "."))
	}
	slices.Sort(out)
	return out
}

// truncate returns the part of a statement that is normalised, and whether there was more.
func truncateAt(sql string, limit int) (text string, cut bool) {
	text = strings.TrimRight(sql, " \t\r\n")
	for _, mark := range []string{"…", "..."} {
		if rest, ok := strings.CutSuffix(text, mark); ok {
			text, cut = rest, true
		}
	}
	if len(text) >= limit {
		text, cut = text[:limit], true
	}
	if !model.IsPrintableASCII(text) {
		text = strings.ToValidUTF8(text, "")
		text = strings.ReplaceAll(text, "\x00", " ")
	}
	return text, cut
}

// normalForms caches the results of Normalise in two generations: entries unused for a whole generation are dropped.
type normalForms struct {
	mu         sync.Mutex
	young, old map[string]string
}

// generation is the number of entries per cache generation.
const generation = 2048

var normalised = normalForms{young: make(map[string]string)}

func (c *normalForms) get(sql string) string {
	if len(sql) > 2*DigestLimit {
		sql = sql[:2*DigestLimit]
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if form, ok := c.young[sql]; ok {
		return form
	}
	form, ok := c.old[sql]
	if !ok {
		form = normalForm(sql)
	}
	if len(c.young) >= generation {
		c.old, c.young = c.young, make(map[string]string, generation)
	}
	c.young[strings.Clone(sql)] = form
	return form
}
