package salvage

import (
	"bufio"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

const rulesPreamble = `# Guessed from names and values. Review each line, then pass this file to --rules.
#   renumber  a row whose id is taken gets another, in these places too
#             ("a+b": the data cannot tell which of these tables is meant)
#   merge     a new row that both sides have made alike is one row
#   add       changes are applied as differences, as for a stock
#   skip      "*": the rows are not restored; a column: it is never compared
#   ignore    numbers here are no ids. If one is, it will point to a wrong row
# After a rule stands the number of transactions that it releases. One with 0
# may still matter, since ids can be taken by the time that the SQL runs.
`

// questions returns the rules that would release more, but of which the data cannot tell whether they are right.
func (p *Proposal) questions(all int) (lines []string) {
	const most = 10
	asked := map[selector]bool{}
	ask := func(a action, s selector, why string) {
		r := &rule{action: a, table: s.table, selectors: []selector{s}}
		if needless := asked[s] || s.table.guessed; needless || len(asked) == most {
			return
		}
		asked[s] = true
		_, with := p.NewPlan(append(slices.Clone(p.Rules), r), p.despiteGaps).Restored()
		if a != skip || with > all {
			lines = append(lines, fmt.Sprintf("%s # %d more, %s", r.line(), max(with-all, 0), why))
		}
	}
	for _, r := range p.lost.rows {
		if p.plan.clashes[r] == nil || p.plan.causes[r.entry.index].reason != Conflict {
			continue
		}
		if c := r.table.firstColumn(func(c *Column) bool { return c.kind != nil }); c != nil {
			s := r.placeOf(c, r.last()).selector()
			s.column = nil
			ask(skip, s, "if the kept value may stay")
		}
	}
	for _, at := range p.unsure.Keys {
		ask(ignore, at.selector(), "unless it has ids of "+phrase.Or(p.unsure.Of[at]))
	}
	return lines
}

// text names the table too if a schema is given, as for a rule of another table in that.
func (s selector) text(schema string) string {
	text := "*"
	if s.column != nil {
		text = s.column.Name
	}
	if schema != "" {
		text = s.table.Table + "." + text
	}
	if schema != "" && schema != s.table.Schema {
		text = s.table.Schema + "." + text
	}
	if s.pattern != "" {
		text += " as " + s.pattern
	}
	if s.where != nil {
		text += " where " + s.where.Name + "=" + s.value
	}
	return text
}

// Write writes the file. Errors are those of the writer's Flush.
func (p *Proposal) Write(out *bufio.Writer) {
	_, _ = out.WriteString(rulesPreamble)
	_, all := p.plan.Restored()
	for i, r := range p.Rules {
		if i == 0 || p.Rules[i-1].table.Schema != r.table.Schema {
			_, _ = out.WriteString("\n[" + tomlKey(r.table.Schema) + "]\n")
		}
		_, without := p.NewPlan(slices.Concat(p.Rules[:i], p.Rules[i+1:]), p.despiteGaps).Restored()
		_, _ = fmt.Fprintf(out, "%s # %d\n", r.line(), max(all-without, 0))
	}
	for i, line := range p.questions(all) {
		if i == 0 {
			_, _ = out.WriteString("\n# Only you can decide on these. A table has one list for each kind of rule.\n")
		}
		_, _ = out.WriteString("# " + model.Printable(line, 0) + "\n")
	}
}

func (r *rule) line() string {
	const width = 115
	tables := []string{r.table.Table}
	for _, c := range r.targets {
		tables = lists.AppendNew(tables, c.table.Table)
	}
	line, texts := string(r.action)+"."+tomlKey(strings.Join(tables, "+"))+" = [", ""
	for i, s := range r.selectors {
		schema := ""
		if r.action == renumber {
			schema = r.table.Schema
		}
		text := tomlString(s.text(schema))
		switch {
		case i > 0 && len(line)+len(text) > width:
			texts, line = texts+line+",\n", "  "
		case i > 0:
			line += ", "
		}
		line += text
	}
	return texts + line + "]"
}

var bareKey = regexp.MustCompile(`^[\w-]+$`)

func tomlKey(name string) string {
	if bareKey.MatchString(name) {
		return name
	}
	return tomlString(name)
}

func tomlString(text string) string {
	var out strings.Builder
	for _, r := range text {
		switch {
		case r == '"' || r == '\\':
			out.WriteString(`\` + string(r))
		case strconv.IsPrint(r):
			out.WriteRune(r)
		default:
			fmt.Fprintf(&out, `\U%08X`, r)
		}
	}
	return `"` + out.String() + `"`
}
