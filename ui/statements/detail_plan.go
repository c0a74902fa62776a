package statements

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// planLines renders the execution plan, or why there is none.
func (d *detail) planLines(e *console.Env, width int) []string {
	title := "EXPLAIN"
	if d.json {
		title = "EXPLAIN FORMAT=JSON"
	}
	p := d.shownPlan()
	switch {
	case d.planning:
		asking := e.Line(width).To(1).Put(e.St.Dim, "asking "+d.node.Name+e.G.Ellipsis).String()
		return []string{e.Rule(width, title, "", "", ""), asking}
	case d.planFailed != "":
		return append([]string{e.Rule(width, title, "", "", "")}, remarks(e, d.planFailed, "", width)...)
	case p.Refused != "":
		lines := append([]string{e.Rule(width, title, "no plan", "", "")}, remarks(e, p.Refused, "", width)...)
		for _, message := range p.ServerMessages {
			lines = append(lines, remarks(e, "the server says: "+e.Query(message), "", width)...)
		}
		if p.Grant != "" {
			lines = append(lines, remarks(e, "", "EXPLAIN needs the statement's own privileges: GRANT "+p.Grant+" TO this account", width)...)
		}
		return lines
	}
	note, look := p.At.Local().Format("15:04:05"), e.St.Dim
	earlier := !sameStatement(p.Statement, d.text())
	if earlier {
		note, look = "for an earlier statement", e.St.Warn
	}
	source := p.Source
	if p.Live && (d.gone != "" || earlier || !d.process.Active()) {
		source = "read while it ran"
	}
	lines := []string{e.Rule(width, title, source, note, look)}
	if p.JSON != "" {
		return append(lines, jsonLines(e, p.JSON, width)...)
	}
	return append(lines, planTable(e, p, width)...)
}

// sameStatement compares two possibly truncated statements, ignoring differences in white space.
func sameStatement(a, b string) bool {
	a = strings.Join(strings.Fields(strings.TrimSuffix(a, "…")), " ")
	b = strings.Join(strings.Fields(strings.TrimSuffix(b, "…")), " ")
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// planColumns are the columns of EXPLAIN by priority on a narrow screen; most is the
// maximum width.
var planColumns = []struct {
	name string
	most int
}{
	{"table", 24},
	{"type", 11},
	{"key", 24},
	{"rows", 12},
	{"Extra", 60},
	{"id", 3},
	{"select_type", 12},
	{"ref", 28},
	{"possible_keys", 28},
	{"filtered", 8},
	{"key_len", 7},
	{"partitions", 16},
}

const minExtraWidth = 22

// planTable renders EXPLAIN output in the server's column order. Columns that do not fit are dropped, and Extra wraps.
func planTable(e *console.Env, p *model.Explanation, width int) []string {
	widths := planWidths(p, width-1)
	head := e.Line(width).To(1)
	for i, name := range p.Columns {
		if widths[i] > 0 {
			head.Field(e.St.Title, name, widths[i], name == "rows").Fill("", " ", 2)
		}
	}
	lines := append(make([]string, 0, 1+len(p.Rows)), head.String())
	for _, row := range p.Rows {
		lines = append(lines, planRow(e, p.Columns, row, widths, width)...)
	}
	return lines
}

func planRow(e *console.Env, names, row []string, widths []int, width int) []string {
	l := e.Line(width).To(1)
	var more []string
	at := 0
	for i, value := range row {
		if i >= len(widths) || widths[i] == 0 {
			continue
		}
		st := e.St.Text
		switch {
		case value == "":
			value, st = draw.Unknown, e.St.Dim
		case names[i] == "type" && strings.EqualFold(value, "ALL"):
			st = e.St.Warn
		case names[i] == "table" || names[i] == "key":
			st = e.St.Accent
		}
		if names[i] == "Extra" {
			parts := draw.Wrap(e.Query(value), widths[i], 0)
			value, more, at = parts[0], parts[1:], l.At
			if value == draw.Unknown {
				value = ""
			}
		}
		l.Field(st, value, widths[i], names[i] == "rows").Fill("", " ", 2)
	}
	lines := append(make([]string, 0, 1+len(more)), l.String())
	for _, part := range more {
		lines = append(lines, e.Line(width).To(at).Put(e.St.Text, part).String())
	}
	return lines
}

// planWidths returns the width of each column, 0 if it is dropped.
func planWidths(p *model.Explanation, width int) []int {
	widths := make([]int, len(p.Columns))
	left, extra, full := width, -1, false
	for _, c := range planColumns {
		for i, name := range p.Columns {
			if !strings.EqualFold(name, c.name) {
				continue
			}
			need := draw.Cells(name)
			for _, row := range p.Rows {
				if i < len(row) {
					need = max(need, draw.Cells(row[i]))
				}
			}
			need = min(need, c.most)
			if name == "Extra" {
				extra, need = i, min(need, minExtraWidth)
			}
			if need+2 > left {
				full = true
			}
			if !full {
				widths[i] = need
				left -= need + 2
			}
		}
	}
	if extra >= 0 && widths[extra] > 0 {
		widths[extra] += left
	}
	return widths
}

// jsonLines renders a JSON plan. Fragments of the statement in it are redacted like the statement itself.
func jsonLines(e *console.Env, text string, width int) []string {
	var lines []string
	for line := range strings.SplitSeq(text, "\n") {
		body := strings.TrimLeft(line, " ")
		indent := min(len(line)-len(body), width/3)
		key, value := JSONMember(body)
		key, value = RedactJSONLine(e, key, value)
		l := e.Line(width).To(1+indent).Put(e.St.Keyword, key)
		room := max(width-1-indent-2, 10)
		for i, part := range draw.Wrap(value, max(room-draw.Cells(key), 8), 1<<20) {
			if i > 0 {
				lines = append(lines, l.String())
				l = e.Line(width).To(min(1+indent+draw.Cells(key), width/2))
			}
			l.Put(e.St.Text, part)
		}
		lines = append(lines, l.String())
	}
	return lines
}

// JSONMember splits a line of pretty-printed JSON after its key.
func JSONMember(line string) (key, value string) {
	if !strings.HasPrefix(line, `"`) {
		return "", line
	}
	end := jsonStringEnd(line)
	if end < len(line) && line[end] == ':' {
		return line[:end+1], line[end+1:]
	}
	return "", line
}

// jsonStringEnd returns the offset just past the string that text starts with.
func jsonStringEnd(text string) int {
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(text)
}

// The parts of a JSON plan that need no redaction.
var (
	// jsonFrame matches a line of punctuation only.
	jsonFrame = regexp.MustCompile(`^[\s\[\]{},]*$`)
	jsonName  = regexp.MustCompile(`^"[a-z_][a-z0-9_/-]*":$`)
	jsonPlain = regexp.MustCompile(`^\s*(?:true|false|null|-?[0-9][0-9.eE+-]*)[\s\]},]*$`)
	// jsonNumericKey matches the keys whose numeric values MySQL quotes.
	jsonNumericKey = regexp.MustCompile(`^"(?:key_length|filtered|data_read_per_join|[a-z_]*cost|[a-z_]*size)":$`)
	jsonQuoted     = regexp.MustCompile(`^\s*"[0-9][0-9.eE+-]*[KMGTP]?"[\s\]},]*$`)
)

// RedactJSONLine masks the literals in one line of a JSON plan in privacy mode.
func RedactJSONLine(e *console.Env, key, value string) (shownKey, shownValue string) {
	switch {
	case !e.Privacy || jsonFrame.MatchString(key+value):
		return key, value
	case key != "" && !jsonName.MatchString(key):
		return "", e.Query(key + value)
	case key != "" && (jsonPlain.MatchString(value) || jsonFrame.MatchString(value)),
		jsonNumericKey.MatchString(key) && jsonQuoted.MatchString(value):
		return key, value
	case key == "" && value[0] != '"', !json.Valid([]byte(strings.TrimRight(value, " ,"))):
		// Some servers do not escape quotes, so the end of the string is unknown: mask the whole value.
		return key, " " + e.Query(strings.Trim(value, ` ",`))
	}
	return key, redactJSONStrings(e, value)
}

// redactJSONStrings hides the literals within all strings of a value.
func redactJSONStrings(e *console.Env, value string) string {
	var b strings.Builder
	for value != "" {
		if value[0] != '"' {
			b.WriteByte(value[0])
			value = value[1:]
			continue
		}
		end := jsonStringEnd(value)
		inner := ""
		if err := json.Unmarshal([]byte(value[:end]), &inner); err != nil {
			return e.Query(value)
		}
		inner = strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(e.Query(model.Printable(inner, 0)))
		b.WriteString(`"` + inner + `"`)
		value = value[end:]
	}
	return b.String()
}
