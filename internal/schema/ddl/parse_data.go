package ddl

import "strings"

func (p *parser) setting() Setting {
	if p.accept("names", "character set", "charset") {
		return Setting{Name: "names", Value: p.source(p.until(","))}
	}
	s := Setting{Global: p.accept("global", "persist", "persist_only", "@ @ global .", "@ @ persist .", "@ @ persist_only .")}
	p.accept("session", "local", "@ @ session .", "@ @ local .", "@ @")
	s.Name = p.choose("@") + strings.ToLower(p.value())
	p.expect("=", ": =")
	value := p.until(",", "for")
	p.require(len(value) > 0)
	s.Value = p.source(value)
	if len(value) == 1 && !value[0].is("default") {
		s.Value, s.Constant = value[0].text, true
	}
	return s
}

var queryStarts = []string{"select", "with", "( select", "( with", "( ("}

func (p *parser) query() string {
	p.require(p.at(queryStarts...))
	return p.source(p.until("on duplicate key", "returning"))
}

func (p *parser) insert(s *Statement) {
	p.accept("low_priority", "high_priority", "delayed")
	p.accept("ignore")
	p.accept("into")
	s.Kind, s.Tables = Insert, []Name{p.table()}
	if !p.accept("( )") && p.at("(") && !p.at(queryStarts...) {
		s.Columns = bracketed(p, p.writtenColumn)
	}
	switch {
	case p.accept("values", "value"):
		s.Rows = len(list(p, p.brackets))
	case p.accept("set"):
		s.Rows, s.Columns = 1, p.assignments("on duplicate key", "returning")
	default:
		s.Query = p.query()
	}
	if p.accept("on duplicate key", "as", "returning") {
		p.until()
	}
}

// writtenColumn reads a column, and leaves out its table and database.
func (p *parser) writtenColumn() string {
	name := p.name()
	for p.accept(".") {
		name = p.name()
	}
	return name
}

// assignments reads what follows SET, up to one of the phrases, and returns the columns.
func (p *parser) assignments(ends ...string) []string {
	ends = append([]string{","}, ends...)
	return list(p, func() string {
		column := p.writtenColumn()
		p.expect("=", ": =")
		p.until(ends...)
		return column
	})
}

// filledColumn returns c if the rest is "c = CONSTANT WHERE c IS NULL". It looks ahead on a copy of the parser.
func filledColumn(p parser) string {
	column := p.writtenColumn()
	p.expect("= -", "=")
	if !p.accept("true", "false") {
		p.next(stringToken, numberToken)
	}
	p.expect("where")
	if strings.EqualFold(column, p.writtenColumn()) && p.accept("is null") && p.done() {
		return column
	}
	return ""
}

func (p *parser) updateOrDelete(s *Statement) {
	s.Kind = map[string]Kind{"update": Update, "delete": Delete}[p.choose("update", "delete")]
	p.accept("low_priority")
	p.accept("quick")
	ignores := p.accept("ignore")
	if s.Kind == Delete {
		s.Joined = len(p.until("from")) > 0
		p.expect("from")
	}
	s.Tables = []Name{p.table()}
	ends := []string{"set", "where", "order by", "limit", "returning"}
	p.accept("as")
	if rest := p.until(ends...); len(rest) == 1 {
		s.Alias = rest[0].text
	} else if len(rest) > 1 {
		s.Joined = true
	}
	if s.Kind == Update {
		p.expect("set")
		if !ignores && !s.Joined {
			s.Fills = filledColumn(*p)
		}
		s.Columns = p.assignments(ends[1:]...)
	}
	if p.accept("where") {
		s.Where = p.source(p.until(ends[2:]...))
		p.require(s.Where != "")
	}
	p.until("limit")
	if p.accept("limit") {
		s.Limit = p.number()
	}
}
