package ddl

import "strings"

// settings reads one item of a SET, as the variables that it sets.
func (p *parser) settings() []Setting {
	constant := func(name, value string) Setting {
		return Setting{Name: name, Value: value, Constant: value != "DEFAULT"}
	}
	switch {
	case p.accept("names", "character set", "charset"):
		all := []Setting{constant("character_set_client", strings.ToUpper(p.value()))}
		if p.accept("collate") {
			all = append(all, constant("collation_connection", strings.ToUpper(p.value())))
		}
		return all
	case p.accept("transaction isolation level", "session transaction isolation level"):
		level := p.expect("read committed", "read uncommitted", "repeatable read", "serializable")
		name := either(p.server.since(110101, 50720), "transaction_isolation", "tx_isolation")
		return []Setting{constant(name, strings.ReplaceAll(level, " ", "-"))}
	}
	return []Setting{p.setting()}
}

func (p *parser) setting() Setting {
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

func (p *parser) insert(s *Statement) {
	s.Replace = p.expect("insert", "replace") == "replace"
	p.accept("low_priority", "high_priority")
	s.Merges = p.accept("ignore") || s.Replace
	p.accept("into")
	s.Kind, s.Tables = Insert, []Name{p.table()}
	if !p.accept("( )") && p.at("(") && !p.at(queryStarts...) {
		s.Columns = bracketed(p, p.writtenColumn)
	}
	switch {
	case p.accept("values", "value"):
		s.Values = list(p, p.row)
	case p.accept("set"):
		p.assignments(s, "on duplicate key", "returning")
	default:
		p.query(s)
	}
	s.Merges = s.Merges || p.at("on duplicate key", "as")
	if p.accept("on duplicate key", "as", "returning") {
		p.until()
	}
}

func (p *parser) row() []Value {
	if p.accept("( )") {
		return nil
	}
	return bracketed(p, func() Value { return p.valueUntil(")") })
}

// writtenColumn reads a column, and leaves out its table and database.
func (p *parser) writtenColumn() string {
	name := p.name()
	for p.accept(".") {
		name = p.name()
	}
	return name
}

// assignments reads what follows SET, up to one of the phrases.
func (p *parser) assignments(s *Statement, ends ...string) {
	s.Values = [][]Value{list(p, func() Value {
		s.Columns = append(s.Columns, p.writtenColumn())
		p.expect("=", ": =")
		return p.valueUntil(ends...)
	})}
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
	s.Merges = p.accept("ignore")
	if s.Kind == Delete {
		s.Joined = len(p.until("from")) > 0
		p.expect("from")
	}
	p.target(s)
	if s.Kind == Update {
		p.expect("set")
		if !s.Merges && !s.Joined {
			s.Fills = filledColumn(*p)
		}
		p.assignments(s, "where", "order by", "limit", "returning")
	}
	p.condition(s)
}

// target reads a table, and passes over those that are joined to it.
func (p *parser) target(s *Statement) {
	s.Tables = []Name{p.table()}
	p.accept("as")
	if rest := p.until("set", "where", "order by", "limit", "returning"); len(rest) == 1 {
		s.Alias = rest[0].text
	} else if len(rest) > 1 {
		s.Joined = true
	}
}

func (p *parser) condition(s *Statement) {
	if p.accept("where") {
		s.Where = p.source(p.until("order by", "limit", "returning"))
		p.require(s.Where != "")
	}
	p.until("limit")
	s.Limited = p.accept("limit")
	if s.Limited {
		s.Limit = p.number()
	}
}
