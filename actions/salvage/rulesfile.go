package salvage

import (
	"bufio"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

const rulesPreamble = `# Review each line, then pass this file to --rules. merge, add and skip are guessed from names.
#   renumber  a row whose id is taken gets another, in these places too
#             ("a+b": their ids ran in step, so their rows get the same new id)
#   refer     these places have keys of the table, which must still exist
#   merge     a new row that both sides have made alike is one row
#   add       changes are applied as differences, as for a stock
#   skip      "*": the rows are not restored; a column: it is never compared
#   ignore    numbers here are no ids. If one is, it will point to a wrong row
#   separate  "*": the rows are no part of other work; a column: it is no owner and no counter
# "COLUMN where OTHER=VALUE" means only those rows; "COLUMN as order {id}", numbers after such words.
# An entry with # before it is a question: remove the # if it is true, or move it to the rule that is.
# A number that equals a new id holds its work back until renumber, refer or ignore says what it is.
#
# Of %d lost transactions, this file restores %d. It has %s.
`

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
	_, _ = fmt.Fprintf(out, rulesPreamble, len(p.lost.entries), p.restored, humanize.Count(p.questions(), "question"))
	for i, r := range p.Rules {
		if i == 0 || p.Rules[i-1].table.Schema != r.table.Schema {
			_, _ = out.WriteString("\n[" + tomlKey(r.table.Schema) + "]\n")
		}
		text := r.key() + " = [" + p.entries(r) + "]"
		if p.isLeftOut(r) {
			text = "# " + strings.ReplaceAll(text, "\n", "\n# ")
		}
		_, _ = out.WriteString(text + "\n")
	}
}

// entries has a line for each, unless there is nothing to say about them.
func (p *Proposal) entries(r *rule) string {
	const width = 80
	var lines strings.Builder
	short := make([]string, 0, len(r.selectors)+len(p.open[r]))
	noted := false
	for i, s := range slices.Concat(r.selectors, p.open[r]) {
		line := r.entry(s) + ","
		if i >= len(r.selectors) {
			line = "# " + line
		}
		if why := p.notes[note{r, s}]; why != "" {
			line, noted = line+"  # "+model.Printable(why, 0), true
		}
		short = append(short, r.entry(s))
		lines.WriteString("  " + line + "\n")
	}
	if text := strings.Join(short, ", "); !noted && len(text) <= width {
		return text
	}
	return "\n" + lines.String()
}

func (r *rule) key() string {
	tables := []string{r.table.Table}
	for _, c := range r.targets {
		tables = lists.AppendNew(tables, c.table.Table)
	}
	if len(r.targets) > 1 {
		tables = slices.Sorted(slices.Values(tables))
	}
	return string(r.action) + "." + tomlKey(strings.Join(tables, "+"))
}

func (r *rule) entry(s selector) string {
	if r.action.namesPlaces() {
		return tomlString(s.text(r.table.Schema))
	}
	return tomlString(s.text(""))
}

var bareKey = lazy.Regexp(`^[\w-]+$`)

func tomlKey(name string) string {
	if bareKey().MatchString(name) {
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
