package ddl

import "slices"

var queryStarts = []string{"select", "with", "( select", "( with", "( ("}

func (p *parser) query(s *Statement) {
	p.require(p.at(queryStarts...))
	tokens := p.until("on duplicate key", "returning")
	s.Query = p.source(tokens)
	ahead := parser{text: p.text, schema: p.schema, tokens: tokens}
	if source := ahead.selection(); ahead.err == nil && ahead.done() && !source.Joined {
		s.Source = source
	}
}

// selection reads a SELECT that gives one row for each of a table's rows that meet a condition, or one for all.
func (p *parser) selection() *Statement {
	regroups := func(t token) bool { return slices.ContainsFunc([]string{"distinct", "group", "having", "union"}, t.is) }
	p.require(!slices.ContainsFunc(p.tokens, regroups))
	p.expect("select")
	s := &Statement{Kind: Select}
	if !p.accept("*") {
		s.Values = [][]Value{list(p, func() Value {
			name, v := p.selected()
			s.Columns = append(s.Columns, name)
			return v
		})}
	}
	p.expect("from")
	p.require(!p.at("dual"))
	p.target(s)
	p.condition(s)
	return s
}

// selected reads one item of a SELECT, and returns the name of its column too.
func (p *parser) selected() (name string, v Value) {
	ahead := *p
	name = ahead.writtenColumn()
	v = p.valueUntil("as", "from")
	switch {
	case p.accept("as"):
		name = p.value()
	case ahead.err != nil || len(ahead.tokens) != len(p.tokens):
		name = v.Text
	}
	return name, v
}

// WithColumns returns a CreateTable that also defines the columns which its query gives, unless it has them already.
func (s *Statement) WithColumns(selected []Column) *Statement {
	with, c := *s, *s.clauses
	with.clauses, c.columns = &c, slices.Clone(c.columns)
	for _, column := range selected {
		// The server puts those of the query last.
		own := columnClause{Column: column}
		if i := position(c.columns, column.Name); i >= 0 {
			own = c.columns[i]
			c.columns = slices.Delete(c.columns, i, i+1)
		}
		c.columns = append(c.columns, own)
	}
	return &with
}

// KeyColumns names the columns that the indexes of a CreateTable have.
func (s *Statement) KeyColumns() (names []string) {
	for _, x := range s.clauses.indexes {
		names = append(names, x.Columns()...)
	}
	return names
}
