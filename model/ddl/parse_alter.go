package ddl

// clauses are what an ALTER TABLE says. A CREATE TABLE says them about an empty table.
type clauses struct {
	unread []string // see Table.Unread

	constraints
	count                 int // without ALGORITHM and LOCK
	columns               []columnClause
	drops                 []dropClause
	indexEdits            []indexEdit
	options               map[string]string
	charset, collation    string
	convert               *Column // holds the character set and collation of CONVERT TO
	rename                *Name
	partitioning, periods Expression
	versioned             bool
	operation             string // one that concerns the whole table, as its keywords
	force, ignore         bool
	algorithm, lock       string
}

type dropClause struct {
	what     string // "column", "index", "foreign key", "check" or "constraint"
	name     string
	optional bool // IF EXISTS
}

// indexEdit renames an index, or else sets whether it is hidden.
type indexEdit struct {
	name, to         string
	hidden, optional bool
}

// maxClauses bounds the time to apply a statement. InnoDB allows 1,017 columns and 64 indexes.
const maxClauses = 1200

func (c *clauses) size() int {
	return len(c.columns) + len(c.indexes) + len(c.foreign) + len(c.checks) + len(c.drops) + len(c.indexEdits)
}

func newClauses() *clauses { return &clauses{options: map[string]string{}} }

func (c *clauses) addColumn(column columnClause, old string, optional bool) {
	column.old, column.optional = old, optional
	c.columns = append(c.columns, column)
}

func (p *parser) alterClauses(c *clauses) {
	for more := !p.done(); more; more = p.accept(",") || p.at("partition by", "remove partitioning") {
		if p.method(c) {
			continue
		}
		c.count++
		if !p.operation(c) {
			p.alterClause(c)
		}
	}
}

// method reads ALGORITHM or LOCK.
func (p *parser) method(c *clauses) bool {
	switch {
	case p.accept("algorithm =", "algorithm"):
		c.algorithm = p.expect("default", "instant", "nocopy", "inplace", "copy")
	case p.accept("lock =", "lock"):
		c.lock = p.expect("default", "none", "shared", "exclusive")
	default:
		return false
	}
	return true
}

func (p *parser) operation(c *clauses) bool {
	words := p.choose("partition by", "remove partitioning", "add system versioning", "drop system versioning", "order by",
		"enable keys", "disable keys", "add partition", "drop partition", "truncate partition", "coalesce partition",
		"reorganize partition", "rebuild partition", "optimize partition")
	if words == "" {
		return false
	}
	p.require(c.operation == "")
	c.operation = words
	switch words {
	case "partition by":
		c.partitioning = expressionOf(p.until())
	case "drop partition", "truncate partition":
		p.acceptMariaDB("if exists")
		list(p, p.name)
	case "add partition":
		p.acceptMariaDB("if not exists")
		if p.accept("partitions") {
			p.number()
		} else {
			p.expression()
		}
	case "order by", "coalesce partition", "reorganize partition", "rebuild partition", "optimize partition":
		p.until()
	}
	return true
}

func (p *parser) alterClause(c *clauses) {
	switch {
	case p.accept("add"):
		p.add(c)
	case p.accept("drop"):
		c.drops = append(c.drops, p.drop())
	case p.accept("modify column", "modify"):
		optional, column := p.acceptMariaDB("if exists"), p.column()
		c.addColumn(column, column.Name, optional)
	case p.accept("change column", "change"):
		optional, old := p.acceptMariaDB("if exists"), p.name()
		c.addColumn(p.column(), old, optional)
	case p.accept("alter index", "alter key"):
		p.require(p.server.HidesIndexes())
		edit := indexEdit{optional: p.acceptMariaDB("if exists"), name: p.name()}
		if p.server.mariaDB() {
			edit.hidden = p.expect("ignored", "not ignored") == "ignored"
		} else {
			edit.hidden = p.expect("invisible", "visible") == "invisible"
		}
		c.indexEdits = append(c.indexEdits, edit)
	case p.accept("alter column", "alter"):
		c.columns = append(c.columns, columnClause{optional: p.acceptMariaDB("if exists"), old: p.name(), edit: p.columnEdit()})
	case p.accept("rename"):
		p.rename(c)
	case p.accept("convert to character set", "convert to charset"):
		c.convert = &Column{Charset: p.charset()}
		if p.accept("collate") {
			c.convert.Collation = p.charset()
		}
	case p.accept("force"):
		c.force = true
	default:
		p.require(p.tableOption(c))
		for p.tableOption(c) {
			c.count++
		}
	}
}

func (p *parser) add(c *clauses) {
	if p.constraint(&c.constraints) {
		return
	}
	p.accept("column")
	if optional := p.acceptMariaDB("if not exists"); p.accept("(") {
		p.elements(c, optional)
		p.require(c.periods == nil)
	} else {
		c.addColumn(p.column(), "", optional)
	}
}

func (p *parser) drop() dropClause {
	what := p.choose("primary key", "column", "index", "key", "foreign key", "check", "constraint")
	switch what {
	case "primary key":
		return dropClause{what: "index", name: primaryName}
	case "key":
		what = "index"
	case "", "column":
		what = "column"
		defer p.accept("cascade", "restrict")
	}
	return dropClause{what: what, optional: p.acceptMariaDB("if exists"), name: p.name()}
}

func (p *parser) columnEdit() func(*Column) {
	var value Expression
	switch words := p.expect("set default", "drop default", "set visible", "set invisible"); words {
	case "set default":
		value = p.defaultValue()
	case "set visible", "set invisible":
		return func(c *Column) { c.Invisible = words == "set invisible" }
	}
	return func(c *Column) { c.setDefault(value) }
}

func (p *parser) rename(c *clauses) {
	p.require(!p.at("column") || p.server.since(100502, 80000))
	what := p.choose("column", "index", "key")
	if what == "" {
		p.accept("to", "as")
		c.rename = new(p.table())
		return
	}
	optional, from := p.acceptMariaDB("if exists"), p.name()
	p.expect("to")
	to := p.name()
	if what == "column" {
		c.addColumn(columnClause{edit: func(c *Column) { c.Name = to }}, from, optional)
	} else {
		c.indexEdits = append(c.indexEdits, indexEdit{name: from, to: to, optional: optional})
	}
}
