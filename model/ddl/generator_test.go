package ddl

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
)

// generator draws tables and changes. It knows none of the rules, and the server rejects some of what it draws.
type generator struct {
	*rand.Rand
	mariaDB bool
	columns []drawnColumn // those that no clause has named yet
	serial  int
}

type drawnColumn struct {
	name                       string
	family                     []string
	kind, charset, null, extra string
}

func (c drawnColumn) String() string {
	return strings.Join(strings.Fields(strings.Join([]string{c.name, c.kind, c.charset, c.null, c.extra}, " ")), " ")
}

var (
	integers = []string{"int", "int(11)", "integer(5)", "int unsigned", "bigint", "bigint(20) unsigned", "bool", "tinyint", "int zerofill"}
	varchars = []string{
		"varchar(20)", "varchar(31)", "varchar(40)", "varchar(60)", "varchar(70)", "varchar(191)", "varchar(255)", "varchar(900)",
	}
	families = [][]string{
		integers, integers, varchars, varchars, varchars,
		{"varchar(1)", "varchar(5)", "varchar(12)"},
		{"char(10)", "char(36)", "varchar(36)"},
		{"text", "mediumtext", "longtext", "text(300)"},
		{"varbinary(100)", "varbinary(200)", "varbinary(300)", "binary(16)", "blob"},
		{"decimal(10,2)", "numeric(12,2)", "decimal(9,2)", "decimal(10,3)", "double precision", "double(8,2)", "float"},
		{"datetime", "datetime(6)", "timestamp", "date"},
		{"enum('1','b')", "enum('1','b','c')", "enum('b','1')", "enum('1','b','c','d')"},
		{"set('1','b')", "set('1','b','c')", "set('1','b','c','d','e','f','g','h','i')"},
		{"json", "json", "longtext"},
		{"bit(1)", "bit(4)", "year", "time", "point"},
	}
	drawnCharsets = []string{
		"CHARACTER SET utf8mb4", "CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci", "CHARACTER SET utf8mb4 COLLATE utf8mb4_bin",
		"CHARACTER SET utf8", "CHARACTER SET utf8 COLLATE utf8_unicode_ci", "CHARACTER SET latin1", "CHARACTER SET ascii",
	}
)

func (g *generator) pick(options ...string) string { return options[g.IntN(len(options))] }

func (g *generator) maybe(percent int, options ...string) string {
	return either(g.IntN(100) < percent, g.pick(options...), "")
}

func (g *generator) name(prefix string) string {
	g.serial++
	return fmt.Sprint(prefix, g.serial)
}

func (c drawnColumn) is(parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(c.kind, part) })
}

func (g *generator) column() drawnColumn {
	c := drawnColumn{name: g.name("c"), family: families[g.IntN(len(families))], null: g.pick("NULL", "NOT NULL")}
	c.kind = g.pick(c.family...)
	if c.is("char", "text", "enum") {
		c.charset = g.maybe(20, drawnCharsets...)
	}
	c.extra = g.extra(c)
	return c
}

func (g *generator) extra(c drawnColumn) string {
	switch {
	case c.kind == "datetime" || c.kind == "timestamp":
		return g.pick("DEFAULT '2020-01-01 00:00:00'", "DEFAULT CURRENT_TIMESTAMP", "DEFAULT NOW() ON UPDATE CURRENT_TIMESTAMP")
	case g.IntN(10) == 0 && c.is("int", "char", "text", "enum"):
		return g.pick("DEFAULT (1 + 1)", "DEFAULT (rand())", "DEFAULT (ascii(uuid()))",
			"DEFAULT (n + 1)", "CHECK ("+c.name+" is not null)", "INVISIBLE")
	case c.is("int", "char", "dec", "enum", "set"):
		return g.maybe(50, "DEFAULT '1'", "DEFAULT '1'", "COMMENT 'it''s'")
	}
	return g.maybe(20, "COMMENT 'x'", "COMMENT 'x'", "CHECK ("+c.name+" is not null)")
}

func (g *generator) parts() string {
	var parts []string
	for _, i := range g.Perm(len(g.columns))[:1+g.IntN(2)] {
		c := g.columns[i]
		switch {
		case c.is("json", "point"):
			c.name = "n"
		case c.is("text", "blob", "900"):
			c.name += g.maybe(85, "(10)")
		case c.is("char") && !c.is("(1)", "(5)"):
			c.name += g.maybe(15, "(10)")
		}
		parts = append(parts, c.name+g.maybe(5, " DESC"))
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

func (g *generator) table() string {
	g.serial = 0
	g.columns = []drawnColumn{
		{name: "id", family: integers, kind: "int", null: "NOT NULL", extra: g.maybe(50, "AUTO_INCREMENT")},
		{name: "n", family: integers, kind: "int", null: "NULL"},
		{name: "s", family: varchars, kind: g.pick(varchars...), null: g.pick("NULL", "NOT NULL")},
		g.column(), g.column(), g.column(), g.column(),
	}
	var elements []string
	for _, c := range g.columns {
		elements = append(elements, c.String())
	}
	elements = append(elements,
		g.maybe(15, "v int AS (n + 1) VIRTUAL", "v int AS (n + 1) STORED", "v int AS (n + 1) VIRTUAL, z int, KEY kv (v)"),
		either(g.IntN(5) > 0, "PRIMARY KEY (id)", g.pick("KEY ki (id)", "UNIQUE ki (id)", "PRIMARY KEY (id, s)")),
		g.maybe(70, "KEY k1 "+g.parts()), g.maybe(25, "UNIQUE KEY k2 "+g.parts()), g.maybe(12, "FULLTEXT ft (s)"),
		g.maybe(20, "KEY kn (n), CONSTRAINT fk FOREIGN KEY (n) REFERENCES parent (id)"+g.maybe(30, " ON DELETE CASCADE")),
		g.maybe(4, either(g.mariaDB, "UNIQUE kh (s) USING HASH", "KEY ke ((n + 3))")),
		g.maybe(3, "g point NOT NULL DEFAULT (point(1, 1)), SPATIAL kg (g)", "uu uuid"),
		g.maybe(10, "CONSTRAINT ck CHECK (n >= 0)"))
	elements = slices.DeleteFunc(elements, func(s string) bool { return s == "" })
	return "CREATE TABLE t (" + strings.Join(elements, ", ") + ") " + g.pick(drawnCharsets...) +
		g.maybe(20, " ROW_FORMAT=COMPACT", " ROW_FORMAT=REDUNDANT", " ROW_FORMAT=COMPRESSED", " ROW_FORMAT=DYNAMIC") +
		g.maybe(4, " PAGE_COMPRESSED=1", " KEY_BLOCK_SIZE=8", either(g.mariaDB, " ENGINE=Aria", "")) +
		g.maybe(18, " ENGINE=MyISAM", " WITH SYSTEM VERSIONING", " PARTITION BY HASH (id) PARTITIONS 2",
			" PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10), PARTITION p1 VALUES LESS THAN (20))")
}

// take returns a column that no later clause will change.
func (g *generator) take() drawnColumn {
	i := g.IntN(len(g.columns))
	c := g.columns[i]
	g.columns = slices.Delete(g.columns, i, i+1)
	return c
}

func (g *generator) place() string {
	return g.pick(" FIRST", " AFTER id", " AFTER "+g.columns[g.IntN(len(g.columns))].name)
}

func (g *generator) modify() string {
	c := g.take()
	verb := "MODIFY "
	for range 1 + g.IntN(4)/3 {
		switch n := g.IntN(12); {
		case n < 4:
			c.kind = g.pick(c.family...)
		case n < 6:
			c.null = either(c.null == "NULL", "NOT NULL", "NULL")
		case n < 8 && c.is("char", "text", "enum"):
			c.charset = g.pick(drawnCharsets...)
		case n < 9:
			c.extra = g.extra(c) + either(c.name == "id", g.maybe(40, " AUTO_INCREMENT"), "")
		case n < 11:
			verb, c.name = "CHANGE "+c.name+" ", g.name("r")
		default:
			other := g.column()
			other.name = c.name
			c = other
		}
	}
	return verb + c.String() + g.maybe(15, g.place())
}

func (g *generator) clause(t *Table) string {
	index := "k1"
	if len(t.Indexes) > 0 {
		index = quote.Name(t.Indexes[g.IntN(len(t.Indexes))].Name)
	}
	switch n := g.IntN(100); {
	case n < 16:
		return "ADD COLUMN " + g.column().String() + g.maybe(30, g.place())
	case n < 23:
		return "DROP COLUMN " + g.take().name
	case n < 50:
		return g.modify()
	case n < 59:
		return "ADD " + g.pick("INDEX ", "KEY ", "UNIQUE ") + g.maybe(80, g.name("x")) + g.parts() + g.maybe(10, " USING BTREE")
	case n < 64:
		return "DROP INDEX " + index
	case n < 69:
		return fmt.Sprintf(g.pick("ALTER %s SET DEFAULT '1'", "ALTER %s DROP DEFAULT", "RENAME COLUMN %s TO %[1]s_new"), g.take().name)
	case n < 73:
		return g.pick("CONVERT TO ", "CONVERT TO ", "DEFAULT ") + g.pick(drawnCharsets...)
	}
	return g.pick(
		"RENAME INDEX "+index+" TO "+g.name("x"), "ALTER INDEX "+index+either(g.mariaDB, " IGNORED", " INVISIBLE"),
		"DROP INDEX k1, ADD INDEX k1 "+g.parts(),
		"DROP INDEX kn, ADD INDEX "+g.pick("kn", "kn2")+" (n)"+g.maybe(40, " USING BTREE", " COMMENT 'x'"),
		"ADD FULLTEXT "+g.name("x")+" (s)", "DROP INDEX ft", "ADD INDEX xe ((n + 2))", "ADD INDEX xv (v)",
		"DROP PRIMARY KEY, ADD PRIMARY KEY "+g.pick("(id)", "(id, n)"), "ADD PRIMARY KEY (id)", "ADD seq serial",
		"ADD INDEX xn (n), ADD CONSTRAINT fk2 FOREIGN KEY (n) REFERENCES parent (id)", "DROP FOREIGN KEY fk",
		"ADD p int, ADD FOREIGN KEY (p) REFERENCES parent (id)", "ADD FOREIGN KEY (id) REFERENCES parent (id)",
		"ADD CONSTRAINT ck2 CHECK (n < 5)", "DROP CONSTRAINT ck",
		"ADD w int AS (n * 2) "+g.pick("VIRTUAL", "VIRTUAL", "STORED")+g.maybe(30, g.place()), "DROP v",
		"MODIFY v int AS (n + "+g.pick("1", "2")+") "+g.pick("VIRTUAL", "STORED"),
		"COMMENT='new'", "AUTO_INCREMENT=15", g.pick("STATS_PERSISTENT=1", "MAX_ROWS=1000", "PACK_KEYS=1", "CHECKSUM=1"),
		g.pick("FORCE", "ENGINE=InnoDB", "ENGINE=MyISAM"), "ROW_FORMAT="+g.pick("DYNAMIC", "COMPACT", "COMPRESSED"),
		"RENAME TO u", g.pick("DISABLE KEYS", "ENABLE KEYS", "ORDER BY n"), g.pick("ADD", "DROP")+" SYSTEM VERSIONING",
		g.pick("ADD COLUMN IF NOT EXISTS n int", "DROP COLUMN IF EXISTS z", "ADD INDEX IF NOT EXISTS k1 (n)", "DROP INDEX IF EXISTS k2"),
	)
}

func (g *generator) change(t *Table) string {
	if t.Partitioning != nil && g.IntN(4) == 0 {
		return g.pick("ADD PARTITION (PARTITION p2 VALUES LESS THAN (30))", "ADD PARTITION PARTITIONS 1", "DROP PARTITION p1",
			"REMOVE PARTITIONING", "PARTITION BY KEY (id) PARTITIONS 3", "COALESCE PARTITION 1")
	}
	clauses := make([]string, max(1, g.IntN(4)))
	for i := range clauses {
		clauses[i] = g.clause(t)
	}
	return strings.Join(clauses, ", ")
}
