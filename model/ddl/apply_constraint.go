package ddl

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

const primaryName = "PRIMARY"

func (x *Index) unique() bool { return x.Kind == Primary || x.Kind == Unique }

// on returns the part as the server stores it for this column.
func (p Part) on(c *Column) Part {
	p.Column = c.Name
	if c.class() != blobClass && (c.class() != stringClass || p.Prefix >= c.Length) {
		p.Prefix = 0
	}
	return p
}

func (t *Table) keyBytes(parts ...Part) int64 {
	var sum int64
	for _, p := range parts {
		if c := t.Column(p.Column); c != nil {
			sum += cmp.Or(int64(p.Prefix)*int64(charBytes(c.Charset)), c.maxBytes())
		}
	}
	return sum
}

func (t *Table) serves(columns []string) bool {
	return slices.ContainsFunc(t.Indexes, func(x Index) bool { return x.IsSorted() && x.StartsWith(columns) })
}

func (e *edit) editIndexes() {
	old := slices.Clone(e.after.Indexes)
	for _, change := range e.indexEdits {
		switch i := position(old, change.name); {
		case i < 0:
			e.missing(change.optional, "index", change.name)
		case old[i].Kind == Primary && (change.to != "" || change.hidden):
			e.reject(Invalid, "the primary key cannot be renamed or hidden")
		case change.to != "":
			e.after.Indexes[i].Name = change.to
		default:
			e.after.Indexes[i].Hidden = change.hidden
		}
	}
}

func (e *edit) addConstraints(all []constraints) {
	for _, c := range all {
		for _, x := range c.indexes {
			e.addIndex(x)
		}
	}
	for _, c := range all {
		for _, k := range c.foreign {
			e.addForeignKey(k)
		}
		for _, k := range c.checks {
			e.addCheck(k)
		}
	}
	if key := e.after.Index(primaryName); key != nil {
		for _, p := range key.Parts {
			if c := e.after.Column(p.Column); c != nil {
				c.Nullable = false
			}
		}
	}
}

func (e *edit) addIndex(x indexClause) {
	t := e.after
	x.Parts = slices.Clone(x.Parts)
	for i, p := range x.Parts {
		if c := t.Column(p.Column); c != nil {
			x.Parts[i] = p.on(c)
		} else if p.Column != "" {
			e.missing(false, "column", p.Column)
		}
	}
	if x.Kind == Primary {
		x.Name = primaryName
	}
	if !x.optional || t.Index(x.Name) == nil {
		t.Indexes = slices.DeleteFunc(t.Indexes, func(old Index) bool { return old.implicit && x.StartsWith(old.Columns()) })
	}
	if x.Name == "" {
		base := cmp.Or(x.Parts[0].Column, "functional_index")
		x.Name = base
		for n := 2; !x.optional && t.Index(x.Name) != nil; n++ {
			x.Name = base + "_" + strconv.Itoa(n)
		}
	}
	if t.Index(x.Name) != nil {
		e.duplicate(x.optional, "index", x.Name)
		return
	}
	t.Indexes = append(t.Indexes, x.Index)
}

func (e *edit) addForeignKey(k foreignClause) {
	t := e.after
	if find(t.Foreign, k.Name) != nil {
		e.duplicate(k.optional, "foreign key", k.Name)
		return
	}
	k.Name = cmp.Or(k.Name, nextName(slices.Concat(e.before.Foreign, t.Foreign), t.Name.Table+"_ibfk_"))
	k.Child, k.Parent.Schema = t.Name, cmp.Or(k.Parent.Schema, t.Name.Schema)
	if !t.serves(k.Columns) && e.server.Release > 0 {
		x := Index{Name: k.index, Kind: Plain, implicit: true}
		for _, name := range k.Columns {
			x.Parts = append(x.Parts, Part{Column: name})
		}
		e.addIndex(indexClause{Index: x})
	}
	if among(t.Engine, "innodb", "") { // other engines ignore it
		t.Foreign = append(t.Foreign, k.ForeignKey)
		e.newForeign = append(e.newForeign, k.ForeignKey)
	}
}

func (e *edit) addCheck(k checkClause) {
	t := e.after
	if find(t.Checks, k.Name) != nil {
		e.duplicate(k.optional, "check", k.Name)
		return
	}
	prefix := t.Name.Table + "_chk_"
	if e.server.mariaDB() {
		prefix = "CONSTRAINT_"
	}
	k.Name = cmp.Or(k.Name, nextName(t.Checks, prefix))
	t.Checks = append(t.Checks, k.Check)
	e.newChecks = append(e.newChecks, k.Check)
}

func nextName[T named](list []T, prefix string) string {
	highest := 0
	for _, item := range list {
		if n, err := strconv.Atoi(strings.TrimPrefix(item.name(), prefix)); err == nil {
			highest = max(highest, n)
		}
	}
	return prefix + strconv.Itoa(highest+1)
}
