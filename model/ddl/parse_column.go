package ddl

import (
	"cmp"
	"strings"
)

// columnClause adds or changes a column.
type columnClause struct {
	Column
	old         string        // "" adds it
	edit        func(*Column) // changes one attribute, in place of a whole definition
	optional    bool          // IF [NOT] EXISTS
	saysNull    bool
	defaultNull bool
	first       bool
	after       string
	inline      constraints
}

func (p *parser) column() columnClause {
	c := columnClause{Column: Column{Name: p.name(), Nullable: true}}
	if p.at("serial") {
		c.Unsigned, c.Nullable, c.AutoIncrement = true, false, true
		c.index(Unique)
	}
	p.columnType(&c.Column)
	for more := true; more; {
		more = p.typeAttribute(&c.Column) || p.valueAttribute(&c) || p.inlineConstraint(&c)
	}
	if c.Type == "timestamp" && p.server.Release > 0 && !p.server.on("explicit_defaults_for_timestamp", p.server.since(101000, 80000)) {
		c.Nullable = c.saysNull
	}
	c.first = p.accept("first")
	if !c.first && p.accept("after") {
		c.after = p.name()
	}
	return c
}

func (p *parser) columnType(c *Column) {
	if p.accept("national") || p.at("nchar", "nvarchar") {
		c.Charset = "utf8mb3"
	}
	word := p.choose("double precision", "character varying", "char varying", "long varchar", "long varbinary")
	if word == "" {
		word = strings.ToLower(p.peek(0).text)
		p.require(types[cmp.Or(synonyms[word], word)].class != unknownClass)
		p.next(wordToken)
	}
	c.Type = cmp.Or(synonyms[word], word)
	switch {
	case c.class() == listClass:
		c.Values = bracketed(p, func() string { return strings.TrimRight(p.literal(), " ") })
	case among(word, "bool", "boolean"):
		c.Length = 1
	case p.at("(") || c.varying():
		p.length(c)
	case c.class() != integerClass:
		c.Length = types[c.Type].length
	}
}

func (p *parser) length(c *Column) {
	p.expect("(")
	c.Length = p.number()
	switch {
	case p.accept(","):
		c.Scale = p.number()
	case c.Type == "float" && c.Length > 24: // bits of precision
		c.Type, c.Length = "double", 0
	case c.Type == "float":
		c.Length = 0
	}
	p.expect(")")
}

func (p *parser) typeAttribute(c *Column) bool {
	from := p.tokens
	switch {
	case p.accept("signed", "visible"):
	case p.accept("unsigned"):
		c.Unsigned = true
	case p.accept("zerofill"):
		c.Unsigned, c.Zerofill = true, true
	case p.accept("character set", "charset"):
		c.Charset = p.charset()
	case p.accept("collate"):
		c.Collation = p.charset()
	case p.accept("binary"):
		c.Collation = "bin"
	case p.accept("invisible"):
		c.Invisible = true
	case p.accept("comment"):
		c.Comment = p.literal()
	case p.accept("srid", "ref_system_id =", "column_format", "storage", "compressed ="):
		p.value()
		fallthrough
	case p.accept("compressed", "with system versioning", "without system versioning",
		"generated always as row start", "generated always as row end"):
		c.Rare = append(c.Rare, expressionOf(p.since(from))...)
	default:
		return false
	}
	return true
}

func (p *parser) valueAttribute(c *columnClause) bool {
	switch {
	case p.accept("not null"):
		c.Nullable, c.saysNull = false, false
	case p.accept("null"):
		c.Nullable, c.saysNull = true, true
	case p.accept("default"):
		c.defaultNull = p.at("null")
		c.Default = p.defaultValue()
	case p.accept("on update"):
		p.require(p.currentTime())
		c.OnUpdate = true
	case p.accept("auto_increment"):
		c.AutoIncrement, c.Nullable = true, false
	case p.accept("generated always as", "as"):
		c.Generated = p.expression()
		c.Stored = among(p.choose("virtual", "stored", "persistent"), "stored", "persistent")
	default:
		return false
	}
	return true
}

func (p *parser) inlineConstraint(c *columnClause) bool {
	name := p.constraintName()
	switch {
	case p.accept("primary key", "key"):
		c.index(Primary)
	case p.accept("unique key", "unique"):
		c.index(Unique)
	case p.acceptMariaDB("check"):
		c.Check = p.expression()
	case p.accept("check"):
		p.check(&c.inline, name, false)
	case p.at("references"):
		key := p.references(name, []string{c.Name})
		if p.server.since(100500, 90000) { // older servers ignore it
			c.inline.foreign = append(c.inline.foreign, foreignClause{ForeignKey: key, index: name})
		}
	default:
		p.require(name == "")
		return false
	}
	return true
}

func (c *columnClause) index(kind IndexKind) {
	c.inline.indexes = append(c.inline.indexes, indexClause{Index: Index{Kind: kind, Parts: []Part{{Column: c.Name}}}})
}
