package ddl

// plainStatements are known by their first words alone. The first match counts.
var plainStatements = []struct {
	kind    Kind
	phrases []string
}{
	{Account, []string{"grant", "revoke", "rename user", "set password", "set default role", "flush privileges"}},
	{Set, []string{"set transaction", "set session transaction", "set role"}},
	{Savepoint, []string{"savepoint", "release savepoint", "rollback to", "rollback work to"}},
	{Begin, []string{"start transaction"}},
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
	case p.accept("insert", "replace"):
		p.insert(s)
	case p.at("update", "delete"):
		p.updateOrDelete(s)
	case p.accept("use"):
		s.Kind, s.Schema = Use, p.name()
	case p.accept("set"):
		s.Kind, s.Settings = Set, list(p, p.setting)
	case p.accept("begin work", "begin"):
		s.Kind = Begin
	case p.accept("commit work", "commit", "rollback work", "rollback"):
		s.Kind = Commit
	case p.accept("unlock tables", "unlock table"):
		s.Kind = UnlockTables
	default:
		p.maintenance(s)
	}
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
			p.until(",")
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
	verb := p.choose("create", "alter", "drop")
	s.Replace, s.Temporary = p.accept("or replace"), p.accept("temporary")
	switch {
	case verb == "alter" && p.at("table", "online", "ignore"):
		p.alterTable(s)
	case verb == "create" && p.accept("table"):
		p.createTable(s)
	case verb == "drop" && p.accept("table", "tables"):
		s.Kind, s.IfExists, s.Tables = DropTable, p.accept("if exists"), list(p, p.lockedTable)
		p.accept("restrict", "cascade")
	case verb != "alter" && p.at("index", "unique", "fulltext", "spatial"):
		p.indexStatement(s, verb)
	case p.accept("database", "schema"):
		p.database(s, verb)
	default:
		p.object(s, verb)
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
	p.accept("ignore", "replace")
	if p.accept("as") || !p.done() {
		s.Query = p.query()
	}
}

func (p *parser) indexStatement(s *Statement, verb string) {
	c := &clauses{count: 1}
	s.Kind, s.clauses = AlterTable, c
	if verb == "drop" {
		p.require(p.at("index"))
		c.drops = []dropClause{p.drop()}
		p.expect("on")
		s.Tables = []Name{p.table()}
	} else {
		kind := indexKinds[p.choose("unique", "fulltext", "spatial")]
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

func (p *parser) database(s *Statement, verb string) {
	s.Kind = map[string]Kind{"create": CreateDatabase, "alter": AlterDatabase, "drop": DropDatabase}[verb]
	s.IfExists, s.Schema = p.accept("if exists", "if not exists"), p.schema
	if verb != "alter" || !p.at("default", "character set", "charset", "collate") {
		s.Schema = p.name()
	}
	c := newClauses()
	for !p.done() {
		p.accept("default")
		p.require(p.tableOption(c))
	}
	_, s.Collation = p.server.collate(c.charset, c.collation, &Table{})
}

// object reads the head of a statement about something that holds no rows.
func (p *parser) object(s *Statement, verb string) {
	p.accept("algorithm = undefined", "algorithm = merge", "algorithm = temptable")
	if p.accept("definer =") {
		p.value()
		p.until("sql security", "view", "trigger", "procedure", "function", "event")
	}
	p.accept("sql security definer", "sql security invoker", "aggregate")
	what := p.expect("view", "trigger", "procedure", "function", "event", "sequence", "user", "role")
	s.IfExists = p.accept("if exists", "if not exists")
	switch what {
	case "view":
		s.Kind, s.Tables = View, list(p, p.table)
	case "sequence":
		s.Kind = Sequence
	case "user", "role":
		s.Kind = Account
	case "trigger":
		s.Kind, p.schema = Trigger, p.table().Schema
		if verb == "create" {
			p.until("on")
			p.expect("on")
			s.Tables = []Name{p.table()}
		}
	default:
		s.Kind = Routine
	}
	// Only a body that ends in END, or END and a word, has semicolons of its own.
	n := len(p.tokens)
	if (s.Kind == Trigger || s.Kind == Routine) && verb != "drop" && n > 1 && (p.peek(n-1).is("end") || p.peek(n-2).is("end")) {
		p.tokens = nil
	}
	p.until()
}
