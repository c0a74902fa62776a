package ddl

import (
	"cmp"
	"slices"
	"strings"
)

// edit is a table before and after a statement.
type edit struct {
	*clauses
	server        Server
	before, after *Table
	names         map[string]string // of the columns that stay: the old name in lower case, and the new one
	newForeign    []ForeignKey
	newChecks     []Check
	twice         bool // two clauses name one column, which releases treat differently
	rejection     *Rejection
}

// apply follows the server's order, not the statement's: first what is dropped, then columns, then what refers to them.
func (c *clauses) apply(t *Table, s Server) *edit {
	e := &edit{clauses: c, server: s, before: t, after: t.Clone(), names: map[string]string{}}
	e.setOptions()
	for _, d := range c.drops {
		if !e.after.drop(d) {
			e.missing(d.optional, d.what, d.name)
		}
	}
	added := e.placeColumns(e.changeColumns())
	e.editIndexes()
	e.followColumns()
	if c.convert != nil {
		e.convertColumns()
	}
	e.addConstraints(append(added, c.constraints))
	if c.rename != nil {
		e.after = e.after.Renamed(*c.rename)
	}
	return e
}

// Renamed returns the table under another name. The constraints that the server has named follow it.
func (t *Table) Renamed(to Name) *Table {
	r := t.Clone()
	r.Name = to
	follow := func(name *string, infix string) {
		if number, ok := strings.CutPrefix(*name, t.Name.Table+infix); ok {
			*name = to.Table + infix + number
		}
	}
	for i := range r.Foreign {
		k := &r.Foreign[i]
		k.Child = to
		if k.Parent == t.Name {
			k.Parent = to
		}
		follow(&k.Name, "_ibfk_")
	}
	for i := range r.Checks {
		follow(&r.Checks[i].Name, "_chk_")
	}
	return r
}

func (e *edit) setOptions() {
	t := e.after
	if e.convert != nil {
		t.Charset, t.Collation = e.server.collate(e.convert.Charset, e.convert.Collation, t)
	}
	t.Charset, t.Collation = e.server.collate(e.charset, e.collation, t)
	for name, value := range e.options {
		switch {
		case name == "engine":
			t.Engine = value
		case name == "auto_increment", value == "", value == "default" && name != "comment", value == "0" && name == "key_block_size":
			delete(t.Options, name)
		default:
			t.Options[name] = value
		}
	}
	if e.partitioning != nil || e.operation == "remove partitioning" {
		t.Partitioning = e.partitioning
	}
	t.Periods = slices.Concat(t.Periods, e.periods)
	t.Versioned = (t.Versioned || e.versioned || e.operation == "add system versioning") && e.operation != "drop system versioning"
}

func (t *Table) drop(d dropClause) bool {
	switch d.what {
	case "column":
		return remove(&t.Columns, d.name)
	case "index":
		return remove(&t.Indexes, d.name)
	case "foreign key":
		return remove(&t.Foreign, d.name)
	case "check":
		return remove(&t.Checks, d.name)
	}
	if remove(&t.Checks, d.name) || remove(&t.Foreign, d.name) {
		return true
	}
	x := t.Index(d.name)
	return x != nil && x.unique() && remove(&t.Indexes, d.name)
}

// changeColumns changes the old columns where they stand, all at once, as two may swap names. It returns
// the positions of the clauses that it has applied.
func (e *edit) changeColumns() (applied map[int]bool) {
	applied = map[int]bool{}
	for i := range e.after.Columns {
		column := &e.after.Columns[i]
		old := column.Name
		if n := slices.IndexFunc(e.columns, func(c columnClause) bool { return strings.EqualFold(c.old, old) }); n >= 0 {
			e.define(column, &e.columns[n])
			applied[n] = true
		}
		e.names[strings.ToLower(old)] = column.Name
	}
	return applied
}

func (e *edit) define(column *Column, c *columnClause) {
	if c.edit != nil {
		c.edit(column)
		return
	}
	*column = c.Column
	column.complete(e.after, e.server)
}

// placeColumns adds and moves columns, and returns the constraints that come with their definitions.
func (e *edit) placeColumns(applied map[int]bool) []constraints {
	inline := make([]constraints, 0, len(e.columns))
	t := e.after
	for n, c := range e.columns {
		existing := t.Column(cmp.Or(c.old, c.Name))
		switch {
		case applied[n]:
		case c.old != "" && existing == nil:
			e.missing(c.optional, "column", c.old)
			continue
		case c.old != "": // an earlier clause has added or changed it
			e.define(existing, &c)
			e.twice = true
		case existing != nil || (c.optional && e.before.Column(c.Name) != nil):
			e.duplicate(c.optional, "column", c.Name)
			continue
		default:
			t.Columns = append(t.Columns, Column{})
			e.define(&t.Columns[len(t.Columns)-1], &c)
		}
		inline = append(inline, c.inline)
		if column := t.Column(c.Name); column != nil && (c.first || c.after != "") {
			e.move(*column, c.after)
		}
	}
	return inline
}

func (e *edit) move(column Column, after string) {
	t := e.after
	remove(&t.Columns, column.Name)
	at := position(t.Columns, after)
	if at < 0 && after != "" {
		e.missing(false, "column", after)
	}
	t.Columns = slices.Insert(t.Columns, at+1, column)
}

// newName returns the name that an old column has afterwards, or "" if it is dropped.
func (e *edit) newName(old string) string { return e.names[strings.ToLower(old)] }

// followColumns carries renamed and dropped columns into all that refers to them.
func (e *edit) followColumns() {
	t := e.after
	for i := range t.Indexes {
		e.followInIndex(&t.Indexes[i])
	}
	t.Indexes = slices.DeleteFunc(t.Indexes, func(x Index) bool { return len(x.Parts) == 0 })
	for _, k := range t.Foreign {
		for i, name := range k.Columns {
			k.Columns[i] = cmp.Or(e.newName(name), name)
		}
	}
	for i := range t.Columns {
		c := &t.Columns[i]
		c.Generated, c.Check, c.Default = c.Generated.renamed(e.names), c.Check.renamed(e.names), c.Default.renamed(e.names)
	}
	for i := range t.Checks {
		t.Checks[i].Condition = t.Checks[i].Condition.renamed(e.names)
	}
	// A check goes with the last of its columns.
	t.Checks = slices.DeleteFunc(t.Checks, func(k Check) bool {
		mentioned := func(c Column) bool { return k.Condition.mentions(c.Name) }
		return slices.ContainsFunc(e.before.Columns, mentioned) && !slices.ContainsFunc(t.Columns, mentioned)
	})
}

func (e *edit) followInIndex(x *Index) {
	var parts []Part
	for _, p := range x.Parts {
		// A column that is dropped and added again stays in its indexes.
		if c := e.after.Column(cmp.Or(e.newName(p.Column), p.Column)); c != nil {
			parts = append(parts, p.on(c))
		} else if p.Column == "" {
			parts = append(parts, p)
		}
	}
	if e.server.mariaDB() && x.unique() && len(parts) > 0 && len(parts) < len(x.Parts) {
		e.reject(Needed, "the unique index %s needs a column that is dropped", x.Name)
	}
	x.Parts = parts
	if e.hashed(*x) { // any ALTER forgets USING HASH; fitIndex restores it where the length demands it
		x.Using = ""
	}
}

func (e *edit) convertColumns() {
	for i := range e.after.Columns {
		c := &e.after.Columns[i]
		if !c.holdsText() {
			continue
		}
		characters := c.maxBytes() / int64(charBytes(c.Charset))
		c.Charset, c.Collation = e.convert.Charset, e.convert.Collation
		defined := slices.ContainsFunc(e.columns, func(d columnClause) bool { return d.Name == c.Name })
		if c.class() == blobClass && !defined {
			c.fit(characters)
		}
		c.complete(e.after, e.server)
	}
}
