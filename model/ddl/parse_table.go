package ddl

import "strings"

// ParseTable reads the output of SHOW CREATE TABLE. Its errors are a *SyntaxError or a *Rejection.
func ParseTable(schema, showCreateTable string) (*Table, error) {
	// Servers print no strings in double quotes, only names under ANSI_QUOTES.
	p := newParser(showCreateTable, schema, Server{}.With("sql_mode", "ansi_quotes"))
	p.expect("create table", "create temporary table")
	name := p.table()
	p.tolerant = true
	c := p.tableBody()
	if !p.done() {
		c.unread = append(c.unread, expressionOf(p.until()).String())
	}
	p.require(len(c.columns) > 0)
	if p.err != nil {
		return nil, p.err
	}
	e := c.apply(&Table{Name: name, oldTimes: strings.Contains(showCreateTable, "/* mariadb-5.3 */")}, Server{})
	if e.rejection != nil {
		return nil, e.rejection
	}
	e.after.Unread = c.unread
	return e.after, nil
}

func (p *parser) tableBody() *clauses {
	c := newClauses()
	if !p.at("( select") && p.accept("(") {
		p.elements(c, false)
	}
	for p.tableOption(c) {
		p.accept(",")
	}
	c.versioned = p.accept("with system versioning")
	if p.accept("partition by") {
		c.partitioning = expressionOf(p.until("as", "select", "( select"))
	}
	return c
}

// elements reads columns and constraints up to the closing bracket.
func (p *parser) elements(c *clauses, optional bool) {
	for more := true; more; more = p.accept(",") {
		if p.tolerant {
			p.elementOrUnread(c)
		} else {
			p.element(c, optional)
		}
	}
	p.expect(")")
}

func (p *parser) element(c *clauses, optional bool) {
	if p.accept("period for") {
		c.periods = append(c.periods, expressionOf(p.until(",", ")"))...)
	} else if !p.constraint(&c.constraints) {
		c.addColumn(p.column(), "", optional)
	}
}

// elementOrUnread skips an element that it does not understand, so that the rest of the table is known.
func (p *parser) elementOrUnread(c *clauses) {
	start, before := *p, *c
	if p.element(c, false); p.err == nil && p.at(",", ")") {
		return
	}
	*p, *c = start, before
	if p.peek(0).kind == nameToken {
		c.addColumn(columnClause{Column: Column{Name: p.peek(0).text, Type: p.peek(1).text, Nullable: true}}, "", false)
	}
	c.unread = append(c.unread, expressionOf(p.until(",", ")")).String())
}

var tableOptions = []string{
	"engine", "auto_increment", "comment", "row_format", "key_block_size", "stats_persistent", "stats_auto_recalc",
	"stats_sample_pages", "avg_row_length", "max_rows", "min_rows", "pack_keys", "checksum", "delay_key_write",
	"page_checksum", "transactional", "page_compressed", "page_compression_level", "encrypted", "encryption_key_id",
	"encryption", "compression", "tablespace", "data directory", "index directory", "insert_method", "autoextend_size",
	"sequence", "storage",
}

func (p *parser) tableOption(c *clauses) bool {
	name := p.choose(tableOptions...)
	switch {
	case name != "":
	case p.accept("default character set", "default charset", "character set", "charset"):
		c.charset = p.charset()
		return true
	case p.accept("default collate", "collate"):
		c.collation = p.charset()
		return true
	case p.peek(0).kind == nameToken && p.peek(1).is("="): // an option that the engine defines
		name = strings.ToLower(p.name())
	default:
		return false
	}
	p.accept("=")
	value := p.value()
	if !among(name, "comment", "data directory", "index directory") {
		value = strings.ToLower(value)
	}
	c.options[name] = value
	return true
}
