package ddl

import (
	"cmp"
	"errors"
)

// Algorithm is how a server changes a table, by the name that this server has for it. The known ones are in order of cost.
type Algorithm int

// The algorithms. MySQL has no NoCopy, and 5.7 no Instant: there, they are InPlace without a rebuild.
const (
	Unknown Algorithm = iota
	Instant
	NoCopy
	InPlace
	Copy
)

func (a Algorithm) String() string {
	return [...]string{"UNKNOWN", "INSTANT", "NOCOPY", "INPLACE", "COPY"}[a]
}

// MarshalText gives JSON the name.
func (a Algorithm) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// Change is what a statement would do to a table. If the algorithm is known, and it neither rebuilds nor builds an index,
// its time does not depend on the rows.
type Change struct {
	After     *Table
	Algorithm Algorithm
	Rebuilds  bool       // it writes all rows and indexes anew
	Builds    []Index    // the new or changed indexes
	Reason    string     // contains names as they were written
	Rejection *Rejection // if set, After is the table as it was
	Risks     []Risk
	Computed  []Computed
	Index     *IndexChange      // set if that is all that the statement does
	Names     map[string]string // of the columns that stay: the old name in lower case, and the new one
}

// Apply predicts a statement of kind AlterTable or OptimizeTable. It leaves t as it is.
func (s *Statement) Apply(t *Table, server Server) Change {
	if s.Kind != AlterTable && s.Kind != OptimizeTable {
		return Change{After: t, Reason: "the statement does not alter a table"}
	}
	e := s.clauses.apply(t, s.session(server))
	e.validate()
	p := e.plan()
	if e.rejection != nil {
		return Change{After: t, Reason: e.rejection.Reason, Rejection: e.rejection}
	}
	p.updateStorage()
	return Change{
		After: e.after, Algorithm: p.algorithm(), Rebuilds: p.cost == rebuild || p.cost == copying, Builds: p.builds,
		Reason: p.reason, Risks: p.risks(), Computed: e.computed(), Index: p.indexChange(), Names: e.names,
	}
}

// ErrNoDefinition means that a statement does not spell out a new table.
var ErrNoDefinition = errors.New("the statement does not define the table")

// Create returns the table that a CreateTable makes, or a *Rejection, or for LIKE ErrNoDefinition. The columns that come
// from a Query are missing, unless WithColumns has added them.
func (s *Statement) Create(server Server) (*Table, error) {
	if s.Kind != CreateTable || s.Like != nil {
		return nil, ErrNoDefinition
	}
	server = s.session(server)
	t := &Table{Name: s.Tables[0], Engine: server.value("default_storage_engine", "innodb")}
	t.Charset, t.Collation = server.collate("utf8mb4", newParser(server.value("collation_database", ""), "", server).charset(), t)
	e := s.clauses.apply(t, server)
	e.validate()
	if e.rejection != nil && (s.Query == "" || e.rejection.Cause != Missing) {
		return nil, e.rejection
	}
	if e.after.Engine == "aria" {
		e.after.Options["page_checksum"] = cmp.Or(e.after.Options["page_checksum"], "1")
	}
	e.after.storeAnew(server)
	return e.after, nil
}

func (t *Table) rowFormat() string { return cmp.Or(t.RowFormat, t.declaredFormat(), "dynamic") }

func (t *Table) declaredFormat() string {
	if t.Options["key_block_size"] != "" {
		return "compressed"
	}
	return t.Options["row_format"]
}

func (t *Table) hasDocID() bool { return t.HiddenDocID || t.has(Fulltext) }

func (t *Table) storeAnew(s Server) {
	t.RowFormat = cmp.Or(t.declaredFormat(), s.value("innodb_default_row_format", "dynamic"))
	t.HiddenDocID, t.RowVersions, t.oldTimes = t.has(Fulltext), 0, false
}

// updateStorage keeps what later statements on the table depend on.
func (p *plan) updateStorage() {
	if p.cost == rebuild || p.cost == copying {
		p.after.storeAnew(p.server)
		return
	}
	p.after.HiddenDocID = p.before.hasDocID()
	if p.does(layout...) && p.server.since(never, 80029) {
		p.after.RowVersions++
	}
}

func (p *plan) indexChange() *IndexChange {
	if p.count != 1 || p.cost > noRebuild || len(p.columns)+len(p.foreign)+len(p.checks) > 0 {
		return nil
	}
	c := &IndexChange{Table: p.before.Name}
	switch {
	case len(p.indexes) == 1 && len(p.builds) == 1 && !p.builds[0].Hidden:
		c.Index = p.builds[0]
	case len(p.drops) == 1 && p.drops[0].what == "index" && p.before.Index(p.drops[0].name) != nil:
		c.Index, c.Drop = *p.before.Index(p.drops[0].name), true
	}
	if x := c.Index; x.Kind != Plain || x.Comment+x.Options != "" || functional(x) {
		return nil
	}
	return c
}
