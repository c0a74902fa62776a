package indexadvice

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Plan is the server's plan of a statement.
type Plan struct {
	Server model.Server // what it can do decides which indexes help
	blocks []*block
}

// block is one SELECT of a statement.
type block struct {
	parent       *block
	fills        *step   // the derived table that holds its result, if any
	steps        []*step // in join order
	sorts        bool
	sortKey      tokens // MariaDB only
	id           int
	materialized bool   // a subquery that is run once
	text         tokens // without its subqueries; nil if not identified
	shape

	sorted, grouped   *step      // the tables that ORDER BY and GROUP BY refer to, if an index could give that order
	sortBy, groupedBy []ddl.Part // the latter ends with the column of MIN and MAX
	lookedUp          *step      // the one with an offered filter
}

// step reads one table.
type step struct {
	alias, access, key string
	keyParts, refs     []string
	rows               float64 // each time, by the server's estimate
	conditions         []tokens
	derived            bool // the result of a subquery
	buffered           bool // read once for many rows of the tables before it

	outer     bool    // it must follow the tables that it is joined to
	unprinted bool    // MariaDB has left its conditions out
	total     float64 // the rows of a derived table

	block    *block
	table    *Table   // nil if derived or not identified
	offered  []filter // a join that the server would use instead of materializing the block, if an index served it
	filters  []filter
	narrowed bool // by one that may keep very few rows
	opaque   bool // some condition is not understood
}

func (s *step) scans() bool { return s.access == "ALL" || s.access == "index" && !s.searchesVectors() }

// ErrPlan means that a plan is truncated, too large, or in an unknown format.
var ErrPlan = errors.New("the server's plan is not understood")

// Bounds on a plan.
const (
	mostSteps      = 24
	mostConditions = 64 // of a step, and within one OR
	mostRows       = 1e15
)

// ReadPlan reads the output of EXPLAIN FORMAT=JSON.
func ReadPlan(text string) (*Plan, error) {
	var root map[string]any
	if json.Unmarshal([]byte(repair(text)), &root) != nil || root["query_block"] == nil {
		return nil, ErrPlan
	}
	p := &Plan{}
	p.walk("query_block", root["query_block"], nil)
	if len(p.blocks) == 0 || len(p.steps()) > mostSteps {
		return nil, ErrPlan
	}
	return p, nil
}

var textMember = regexp.MustCompile(`(?m)^(\s*"\w+": )"(.*)"(,?)$`)

// repair escapes the expressions that MariaDB puts between quotes as they are.
func repair(text string) string {
	return textMember.ReplaceAllStringFunc(text, func(line string) string {
		m := textMember.FindStringSubmatch(line)
		if json.Valid([]byte(`"` + m[2] + `"`)) {
			return line
		}
		quoted, _ := json.Marshal(m[2])
		return m[1] + string(quoted) + m[3]
	})
}

// walk visits every member, since releases wrap tables in ever new operations.
func (p *Plan) walk(key string, value any, b *block) {
	list, _ := value.([]any)
	for _, item := range list {
		p.walk(key, item, b)
	}
	object, ok := value.(map[string]any)
	if !ok {
		return
	}
	if key == "query_block" {
		id, _ := object["select_id"].(float64)
		b = &block{parent: b, id: int(id)}
		p.blocks = append(p.blocks, b)
	}
	if key == "filesort" || object["using_filesort"] == true {
		b.sorts, b.sortKey = true, tokenize(textOf(object["sort_key"]))
	}
	if table, ok := object["table"].(map[string]any); ok && table["table_name"] != nil {
		s := readStep(table, object)
		s.unprinted = key == "range-checked-for-each-record"
		b.distinguish(s)
		s.block, b.steps = b, append(b.steps, s)
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		next := len(p.blocks)
		p.walk(key, object[key], b)
		if strings.HasPrefix(key, "materializ") && next < len(p.blocks) {
			p.blocks[next].fills, p.blocks[next].materialized = b.step(textOf(object["table_name"])), true
		}
	}
}

// distinguish appends a space, which ends no name, to the alias of a subquery's table that the block has already.
func (b *block) distinguish(s *step) {
	given := s.alias
	for slices.ContainsFunc(b.steps, func(o *step) bool { return o.alias == s.alias }) {
		s.alias += " "
	}
	for _, ts := range s.conditions {
		for i := range ts {
			if ts[i].text == given && ts.is(i+1, ".") {
				ts[i].text = s.alias
			}
		}
	}
}

// readStep reads a table. MariaDB puts the condition of a buffered join into the object around it.
func readStep(table, around map[string]any) *step {
	maria, _ := table["rows"].(float64)
	mysql, _ := table["rows_examined_per_scan"].(float64)
	s := &step{
		alias: textOf(table["table_name"]), access: textOf(table["access_type"]), key: textOf(table["key"]),
		keyParts: textsOf(table["used_key_parts"]), refs: textsOf(table["ref"]), rows: min(max(cmp.Or(maria, mysql), 1), mostRows),
		derived:  table["materialized"] != nil || table["materialized_from_subquery"] != nil,
		buffered: table["using_join_buffer"] != nil || around["buffer_type"] != nil,
	}
	if access, hashed := strings.CutPrefix(s.access, "hash_"); hashed {
		s.access, s.key, s.refs = access, "", nil
	}
	for _, condition := range []any{table["index_condition"], table["attached_condition"], around["attached_condition"]} {
		text := strings.ReplaceAll(textOf(condition), "subquery#", "subquery") // it starts no comment
		s.conditions = append(s.conditions, conjuncts(tokenize(text))...)
	}
	// Servers guard the conditions of an outer join. Without a guard, they have made it an inner one.
	attached := textOf(table["attached_condition"])
	s.outer = attached == "" || strings.Contains(attached, "trigcond(") || strings.Contains(attached, "<if>(")
	if len(s.conditions) > mostConditions {
		s.conditions, s.opaque, s.narrowed = s.conditions[:mostConditions], true, true
	}
	return s
}

// conjuncts returns the conditions that must all hold, without the guards of outer joins.
func conjuncts(ts tokens) (all []tokens) {
	ts = ts.bare()
	switch {
	case ts.is(0, "trigcond") && ts.enclosed(1) && !ts.is(len(ts)-3, "is"): // IS NULL asks for rows without a match
		return conjuncts(ts[1:])
	case ts.is(0, "<if>") && ts.enclosed(1) && ts.is(2, "is_not_null_compl"):
		return conjuncts(ts[2:].after(",").before(","))
	case ts.find("or", "xor", "case") < len(ts):
		return []tokens{ts}
	}
	parts := ts.split("and")
	if len(parts) == 1 {
		return parts
	}
	for _, part := range parts {
		all = append(all, conjuncts(part)...)
	}
	return all
}

func (p *Plan) steps() (all []*step) {
	for _, b := range p.blocks {
		all = append(all, b.steps...)
	}
	return all
}

// step returns the step of this block or one around it that has the alias, or nil.
func (b *block) step(alias string) *step {
	named := func(s *step) bool { return s.alias == alias }
	unnamed := func(s *step) bool { return alias != "" && strings.HasPrefix(s.alias, "<derived") } // MariaDB omits its alias
	for _, match := range []func(*step) bool{named, unnamed} {
		for in := b; in != nil; in = in.parent {
			if i := slices.IndexFunc(in.steps, match); i >= 0 {
				return in.steps[i]
			}
		}
	}
	return nil
}

func textOf(value any) string {
	text, _ := value.(string)
	return text
}

func textsOf(value any) (all []string) {
	list, _ := value.([]any)
	for _, item := range list {
		all = append(all, textOf(item))
	}
	return all
}
