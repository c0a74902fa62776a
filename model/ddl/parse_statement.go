package ddl

import "slices"

// plainStatements are known by their first words alone. The first match counts.
var plainStatements = []struct {
	kind    Kind
	phrases []string
}{
	{Account, []string{"grant", "revoke", "rename user", "set password", "set default role", "flush privileges"}},
	{Select, []string{"select", "show"}},
	{Prepare, []string{"prepare", "deallocate prepare", "drop prepare"}},
	{Call, []string{"call", "execute", "do"}},
}

func (p *parser) statement(s *Statement) {
	for _, plain := range plainStatements {
		if p.accept(plain.phrases...) {
			s.Kind = plain.kind
			p.until()
			return
		}
	}
	switch {
	case p.at("create", "alter", "drop"):
		p.definition(s)
	case p.at("insert", "replace"):
		p.insert(s)
	case p.at("update", "delete"):
		p.updateOrDelete(s)
	case p.accept("use"):
		s.Kind, s.Schema = Use, p.name()
	case p.accept("set"):
		s.Kind, s.Settings = Set, slices.Concat(list(p, p.settings)...)
	case p.accept("unlock tables", "unlock table"):
		s.Kind = UnlockTables
	case !p.transaction(s):
		p.maintenance(s)
	}
}

func (p *parser) transaction(s *Statement) bool {
	s.Undoes = p.at("rollback")
	switch {
	case p.accept("start transaction with consistent snapshot", "start transaction read write", "start transaction", "begin work", "begin"):
		s.Kind = Begin
	case p.accept("savepoint"):
		s.Kind, s.Verb, s.Savepoint = Savepoint, Create, p.name()
	case p.accept("release savepoint", "rollback to savepoint", "rollback work to savepoint", "rollback to", "rollback work to"):
		s.Kind, s.Savepoint = Savepoint, p.name()
	case p.accept("commit work", "commit", "rollback work", "rollback"):
		s.Kind = Commit
	}
	return s.Kind != Empty
}

func (p *parser) maintenance(s *Statement) {
	verb := p.expect("rename", "truncate", "optimize", "analyze", "lock")
	p.accept("no_write_to_binlog", "local")
	p.require(p.accept("table", "tables") || verb == "truncate")
	s.Kind = map[string]Kind{
		"rename": RenameTable, "truncate": TruncateTable, "optimize": OptimizeTable, "analyze": AnalyzeTable, "lock": LockTables,
	}[verb]
	s.IfExists = p.acceptMariaDB("if exists")
	s.Tables = list(p, func() Name {
		name := p.lockedTable()
		switch verb {
		case "rename":
			p.expect("to")
			s.To = append(s.To, p.table())
		case "lock":
			s.Writable = append(s.Writable, p.expect("read local", "read", "write") == "write")
		}
		return name
	})
	if s.Kind == OptimizeTable {
		s.clauses = &clauses{force: true}
	}
}

// lockedTable reads a name that a lock timeout may follow.
func (p *parser) lockedTable() Name {
	defer p.wait()
	return p.table()
}

func (p *parser) wait() {
	if !p.acceptMariaDB("nowait") && p.acceptMariaDB("wait") {
		p.number()
	}
}

func (p *parser) definition(s *Statement) {
	verb := Verb(p.choose("create", "alter", "drop"))
	s.Verb = verb
	s.Replace, s.Temporary = p.accept("or replace"), p.accept("temporary")
	switch {
	case verb == Alter && p.at("table", "online", "ignore"):
		p.alterTable(s)
	case verb == Create && p.accept("table"):
		p.createTable(s)
	case verb == Drop && p.accept("table", "tables"):
		s.Kind, s.IfExists, s.Tables = DropTable, p.accept("if exists"), list(p, p.lockedTable)
		p.accept("restrict", "cascade")
	case verb != Alter && p.at("index", "unique", "fulltext", "spatial", "vector"):
		p.indexStatement(s)
	case p.accept("database", "schema"):
		p.database(s)
	default:
		p.object(s)
	}
}

func (p *parser) alterTable(s *Statement) {
	c := newClauses()
	if p.acceptMariaDB("online") {
		c.lock = "none"
	}
	c.ignore = p.acceptMariaDB("ignore")
	p.expect("table")
	s.Kind, s.clauses = AlterTable, c
	s.IfExists, s.Tables = p.acceptMariaDB("if exists"), []Name{p.lockedTable()}
	p.alterClauses(c)
}

func (p *parser) createTable(s *Statement) {
	s.Kind, s.IfExists, s.Tables = CreateTable, p.accept("if not exists"), []Name{p.table()}
	if like := p.choose("like", "( like"); like != "" {
		s.Like = new(p.table())
		p.require(like == "like" || p.accept(")"))
		return
	}
	s.clauses = p.tableBody()
	s.Merges = p.accept("ignore", "replace")
	if p.accept("as") || !p.done() {
		p.query(s)
	}
}

func (p *parser) indexStatement(s *Statement) {
	c := &clauses{count: 1}
	s.Kind, s.clauses = AlterTable, c
	if s.Verb == Drop {
		p.require(p.at("index"))
		c.drops = []dropClause{p.drop()}
		p.expect("on")
		s.Tables = []Name{p.table()}
	} else {
		kind := indexKinds[p.choose("unique", "fulltext", "spatial", "vector")]
		p.expect("index")
		x := p.indexName(kind)
		p.expect("on")
		s.Tables, x.Parts = []Name{p.table()}, bracketed(p, p.part)
		p.wait()
		p.indexOptions(&x.Index)
		c.indexes = []indexClause{x}
		if s.Replace {
			c.drops = []dropClause{{"index", x.Name, true}}
			c.count++
		}
	}
	p.wait()
	for !p.done() {
		p.require(p.method(c))
	}
}

func (p *parser) database(s *Statement) {
	s.Kind = map[Verb]Kind{Create: CreateDatabase, Alter: AlterDatabase, Drop: DropDatabase}[s.Verb]
	s.IfExists, s.Schema = p.accept("if exists", "if not exists"), p.schema
	if s.Verb != Alter || !p.at("default", "character set", "charset", "collate") {
		s.Schema = p.name()
	}
	c := newClauses()
	for !p.done() {
		p.accept("default")
		p.require(p.tableOption(c))
	}
	_, s.Collation = p.server.collate(c.charset, c.collation, &Table{})
}
