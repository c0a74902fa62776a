package ddl

import (
	"cmp"
	"strconv"
)

// constraints are the indexes and constraints that a statement adds.
type constraints struct {
	indexes []indexClause
	foreign []foreignClause
	checks  []checkClause
}

type indexClause struct {
	Index
	optional bool // IF NOT EXISTS
}

type foreignClause struct {
	ForeignKey
	index    string // the name of its index, if it needs a new one
	optional bool
}

type checkClause struct {
	Check
	optional bool
}

var indexKinds = map[string]IndexKind{
	"": Plain, "primary": Primary, "unique": Unique, "fulltext": Fulltext, "spatial": Spatial, "vector": Vector,
}

func (p *parser) constraintName() string {
	if p.accept("constraint") && !p.at("primary", "unique", "foreign", "check", "references") {
		return p.name()
	}
	return ""
}

// constraint reads an index or a constraint, if one follows.
func (p *parser) constraint(c *constraints) bool {
	if p.acceptMariaDB("constraint if not exists") {
		name := p.name()
		p.expect("check")
		p.check(c, name, true)
		return true
	}
	name := p.constraintName()
	switch {
	case p.accept("check"):
		p.check(c, name, false)
	case p.accept("foreign key"):
		x := p.indexName(Plain)
		key := p.references(name, bracketed(p, p.name))
		if p.server.mariaDB() {
			key.Name = cmp.Or(name, x.Name)
		}
		c.foreign = append(c.foreign, foreignClause{key, cmp.Or(name, x.Name), x.optional})
	case p.at("primary key", "unique", "fulltext", "spatial", "index", "key"), p.atVectorIndex():
		kind := indexKinds[p.choose("primary", "unique", "fulltext", "spatial", "vector")]
		p.accept("index", "key")
		x := p.indexName(kind)
		x.Name = cmp.Or(x.Name, name)
		x.Parts = bracketed(p, p.part)
		p.indexOptions(&x.Index)
		c.indexes = append(c.indexes, x)
	default:
		p.require(name == "")
		return false
	}
	return true
}

// atVectorIndex knows that other servers take the word for the name of a column.
func (p *parser) atVectorIndex() bool {
	return p.at("vector key", "vector index") || p.at("vector") && p.server.since(vectorsSince, never)
}

const vectorsSince = 110700

func (p *parser) indexName(kind IndexKind) indexClause {
	x := indexClause{Index{Kind: kind}, p.acceptMariaDB("if not exists")}
	if !p.at("(", "using") {
		x.Name = p.name()
	}
	p.indexOptions(&x.Index)
	return x
}

func (p *parser) part() Part {
	var part Part
	if p.at("(") && !p.server.mariaDB() {
		part.Expression = p.expression().String()
	} else {
		part.Column = p.name()
	}
	if p.accept("(") {
		part.Prefix = p.number()
		p.expect(")")
	}
	// Older servers ignore DESC.
	part.Descending = p.choose("asc", "desc") == "desc" && (p.server.Release == 0 || p.server.since(100800, 80000))
	return part
}

func (p *parser) indexOptions(x *Index) {
	for {
		switch from := p.tokens; {
		case p.accept("using"):
			x.Using = p.expect("btree", "hash", "rtree")
		case p.accept("comment"):
			x.Comment = p.literal()
		case p.accept("invisible") || p.acceptMariaDB("ignored"):
			x.Hidden = true
		case p.accept("visible", "not ignored"):
			x.Hidden = false
		case p.accept("with parser", "key_block_size =", "key_block_size"):
			p.value()
			x.Options += expressionOf(p.since(from)).String()
		case x.Kind == Vector && p.peek(1).is("="):
			p.vectorOption()
			x.Options += expressionOf(p.since(from)).String()
		default:
			return
		}
	}
}

func (p *parser) vectorOption() {
	name := p.name()
	p.expect("=")
	value := p.value()
	neighbours, _ := strconv.Atoi(value) // 0 is out of range too
	isM := among(name, "m") && 3 <= neighbours && neighbours <= 200
	p.require(isM || among(name, "distance") && among(value, "euclidean", "cosine"))
}

func (p *parser) references(name string, columns []string) ForeignKey {
	p.expect("references")
	qualified := p.peek(1).is(".")
	key := ForeignKey{Name: name, Columns: columns, Parent: p.table(), Referred: bracketed(p, p.name)}
	if !qualified {
		key.Parent.Schema = "" // that of the child, not of the session
	}
	p.require(len(key.Referred) == len(columns))
	p.accept("match full", "match partial", "match simple")
	for p.accept("on") {
		action := &key.OnUpdate
		if p.expect("delete", "update") == "delete" {
			action = &key.OnDelete
		}
		if !p.accept("restrict", "no action") {
			*action = p.expect("cascade", "set null", "set default")
		}
	}
	return key
}

func (p *parser) check(c *constraints, name string, optional bool) {
	check := Check{Name: name, Condition: p.expression(), NotEnforced: p.choose("enforced", "not enforced") == "not enforced"}
	if p.server.Release == 0 || p.server.since(0, 80016) { // older servers ignore it
		c.checks = append(c.checks, checkClause{check, optional})
	}
}
