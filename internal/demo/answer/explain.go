package answer

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/protocol"
)

// explainForm is SHOW EXPLAIN [FORMAT=JSON] FOR n, EXPLAIN [FORMAT=JSON] FOR CONNECTION n and
// EXPLAIN [FORMAT=JSON] statement.
var explainForm = regexp.MustCompile(`(?s)^(?:SHOW )?EXPLAIN (?:FORMAT=(\w+) )?(?:FOR (?:CONNECTION )?(\d+)|(.+))$`)

// codeLookup asks for the functions and views that a statement may use. The shop has none.
var codeLookup = regexp.MustCompile(`^SELECT (ROUTINE_NAME|[\w, ]+ VIEW_DEFINITION) FROM information_schema\.(?:ROUTINES|VIEWS) `)

// plan explains the statement of a running thread, or the given text.
func (s *Session) plan(format, number, text string) (*protocol.Result, error) {
	if number != "" {
		t, err := s.explainable(number)
		if err != nil {
			return nil, err
		}
		text, s.note = t.Text, t.Text
	} else if err := s.checkExplainable(text); err != nil {
		return nil, err
	}
	s.Node.PostponeRollback()
	steps, columns := planOf(text), planColumns
	if step := s.lookup(text); step != nil {
		steps = list(step)
	}
	if s.Node.Engine.Profile.Flavour == group.MariaDB {
		columns = slices.DeleteFunc(slices.Clone(columns), func(c column) bool { return c.name == "partitions" || c.name == "filtered" })
	}
	if format == "JSON" {
		steps, columns = []any{planJSON(steps)}, texts("EXPLAIN")
	}
	names := make([][]byte, len(columns))
	for i, c := range columns {
		names[i] = protocol.Column(c.name)
	}
	return s.encode(names, columns, steps), nil
}

// explainable returns the thread with this ID, if its statement has a plan.
func (s *Session) explainable(number string) (*group.Thread, error) {
	id, _ := strconv.ParseUint(number, 10, 64)
	for _, t := range threads(s.Node) {
		switch {
		case t.ID != id:
		case t.WaitsForRow():
			return nil, protocol.Errorf(protocol.ErrTooLong, "Query execution was interrupted (max_statement_time exceeded)")
		case !t.Running || t.System || len(tablesOf(t.Text)) == 0:
			return nil, protocol.Errorf(protocol.ErrNotExplainable, "Target is not executing an operation with a query plan")
		default:
			return t, nil
		}
	}
	return nil, protocol.Errorf(protocol.ErrNoThread, "Unknown thread id: %d", id)
}

// checkExplainable rejects, as servers do, writes in a read-only transaction and statements without a plan.
func (s *Session) checkExplainable(text string) error {
	word, _, _ := strings.Cut(strings.ToLower(strings.TrimLeft(text, " (")), " ")
	switch word {
	case "select", "with":
		if s.readOnly && strings.Contains(strings.ToLower(text), "for update") {
			break
		}
		return nil
	case "insert", "update", "delete", "replace":
		if !s.readOnly {
			return nil
		}
	default:
		return unsupported(text)
	}
	return protocol.Errorf(protocol.ErrReadOnlyTrx, "Cannot execute statement in a READ ONLY transaction")
}

var tableNames = regexp.MustCompile("(?i)\\b(?:from|join|update|into)\\s+([\\w.`]+)")

// tablesOf returns the tables that a statement names, in order.
func tablesOf(text string) (out []string) {
	for _, m := range tableNames.FindAllStringSubmatch(text, -1) {
		out = append(out, strings.ReplaceAll(m[1], "`", ""))
	}
	return out
}

// planStep is a row of EXPLAIN.
type planStep struct {
	table, access, keys, key, ref, extra, condition string
	rows                                            int64
}

var lookupForm = regexp.MustCompile(`FROM (?:shop\.)?(\w+) WHERE (\w+) = (\d+)$`)

// lookup plans a search of the shop by one column, with the indexes of this node. It returns nil for other statements.
func (s *Session) lookup(text string) *planStep {
	m := lookupForm.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	r := s.relation("shop", m[1])
	if r == nil {
		return nil
	}
	step := &planStep{table: r.name, access: "ALL", rows: r.rows, extra: "Using where", condition: r.name + "." + m[2] + " = " + m[3]}
	if i := slices.IndexFunc(r.keys, func(k indexPart) bool { return k.at == 1 && k.column == m[2] }); i >= 0 {
		step.access, step.keys, step.key, step.ref, step.rows = "ref", r.keys[i].name, r.keys[i].name, "const", rowsPerValue
		if r.keys[i].unique {
			step.rows = 1
		}
	}
	return step
}

// planOf makes up a plan: the first table by its conditions, all others by their
// keys.
func planOf(text string) []any {
	named := tablesOf(text)
	out := make([]any, 0, len(named))
	whole := !strings.Contains(text, "id = ") && !strings.Contains(text, "_id =")
	if strings.Contains(text, "LIKE '%") {
		whole = true
	}
	for i, name := range named {
		step := &planStep{table: name[strings.LastIndexByte(name, '.')+1:]}
		switch {
		case i == 0 && whole:
			step.access, step.rows, step.extra = "ALL", 4_812_331, "Using where"
		case i == 0:
			step.access, step.keys, step.key, step.ref, step.rows, step.extra = "ref", "PRIMARY", "PRIMARY", "const", 24, "Using where"
		default:
			step.access, step.keys, step.key, step.ref, step.rows = "eq_ref", "PRIMARY", "PRIMARY", "shop.parent.id", 1
		}
		if i == 0 && strings.Contains(text, "ORDER BY") {
			step.extra += "; Using temporary; Using filesort"
		}
		if _, where, ok := strings.Cut(text, "WHERE "); ok && i == 0 {
			step.condition, _, _ = strings.Cut(where, " GROUP BY")
			step.condition, _, _ = strings.Cut(step.condition, " ORDER BY")
		}
		out = append(out, step)
	}
	return out
}

var planColumns = []column{
	constant("id", intValue(1)),
	constant("select_type", textValue("SIMPLE")),
	of("table", func(p *planStep) value { return textValue(p.table) }),
	constant("partitions", null),
	of("type", func(p *planStep) value { return textValue(p.access) }),
	of("possible_keys", func(p *planStep) value { return textOrNull(p.keys) }),
	of("key", func(p *planStep) value { return textOrNull(p.key) }),
	of("key_len", func(p *planStep) value { return value{"8", p.key != ""} }),
	of("ref", func(p *planStep) value { return textOrNull(p.ref) }),
	of("rows", func(p *planStep) value { return intValue(p.rows) }),
	constant("filtered", intValue(100)),
	of("Extra", func(p *planStep) value { return textValue(p.extra) }),
}

// planJSON prints a plan as MariaDB does.
func planJSON(steps []any) string {
	var b strings.Builder
	b.WriteString("{\n  \"query_block\": {\n    \"select_id\": 1,\n    \"nested_loop\": [\n")
	for i, of := range steps {
		p := of.(*planStep)
		fmt.Fprintf(&b, "      {\n        \"table\": {\n          \"table_name\": %q,\n          \"access_type\": %q,\n", p.table, p.access)
		if p.key != "" {
			fmt.Fprintf(&b, "          \"possible_keys\": [%q],\n          \"key\": %q,\n          \"ref\": [%q],\n", p.keys, p.key, p.ref)
		}
		fmt.Fprintf(&b, "          \"rows\": %d,\n          \"filtered\": 100", p.rows)
		if p.condition != "" {
			fmt.Fprintf(&b, ",\n          \"attached_condition\": %q", p.condition)
		}
		b.WriteString("\n        }\n      }")
		if i < len(steps)-1 {
			b.WriteByte(',')
		}
		b.WriteByte('\n')
	}
	b.WriteString("    ]\n  }\n}")
	return b.String()
}
