package ddl

import "slices"

// validateForeignKeys looks at the keys of the table itself. Those of other tables are the caller's matter.
func (e *edit) validateForeignKeys() {
	checked := e.server.on("foreign_key_checks", true) || e.server.since(never, 80000)
	for _, k := range e.after.Foreign {
		isNew, isOwnParent := find(e.newForeign, k.Name) != nil, k.Parent == k.Child
		switch {
		case e.after.Partitioning != nil:
			e.reject(Invalid, "a partitioned table cannot have a foreign key")
		case checked && isOwnParent && !e.after.serves(k.Referred):
			e.reject(Needed, "the foreign key %s needs an index on the columns that it refers to", k.Name)
		case (checked || isNew) && !e.after.serves(k.Columns):
			e.reject(Needed, "the foreign key %s lacks a column, or an index on its whole columns", k.Name)
		case isNew && isOwnParent && !k.Fits(e.after, e.after):
			e.reject(Invalid, "the foreign key %s needs columns of the same types and collations", k.Name)
		}
		e.validateActions(k)
		if !isNew && (checked || e.server.since(100522, never)) { // newer MariaDB refuses it without checks too
			e.validateTypesOf(k)
		}
	}
}

func (e *edit) validateActions(k ForeignKey) {
	changesChild := k.OnUpdate != "" || k.OnDelete == "set null"
	for _, name := range k.Columns {
		switch c := e.after.Column(name); {
		case c == nil:
		case !c.Nullable && among("set null", k.OnDelete, k.OnUpdate):
			e.reject(Needed, "the foreign key %s sets %s to NULL, so that must allow it", k.Name, name)
		case changesChild && c.Generated != nil:
			e.reject(Invalid, "the foreign key %s cannot change the generated column %s", k.Name, name)
		case changesChild && slices.Concat(e.after.storedExpressions()...).mentions(name):
			e.reject(Invalid, "the foreign key %s changes %s, so no CHECK or stored column can use that", k.Name, name)
		}
	}
}

// storedExpressions are those that hold for each stored row.
func (t *Table) storedExpressions() (all []Expression) {
	for _, k := range t.Checks {
		all = append(all, k.Condition)
	}
	for _, c := range t.Columns {
		if all = append(all, c.Check); c.Stored {
			all = append(all, c.Generated)
		}
	}
	return all
}

func (e *edit) validateTypesOf(k ForeignKey) {
	for _, name := range k.columnsInChild() {
		old, c := e.before.Column(e.oldName(name)), e.after.Column(name)
		if old != nil && c != nil && !e.server.KeepsForeignKey(old, c) {
			e.reject(Needed, "the foreign key %s needs the type and collation that %s has: drop the key first", k.Name, name)
		}
	}
}

// columnsInChild includes those that it refers to, if the table is its own parent.
func (k *ForeignKey) columnsInChild() []string {
	if k.Parent == k.Child {
		return slices.Concat(k.Columns, k.Referred)
	}
	return k.Columns
}

// KeepsForeignKey reports whether a column may change in this way while a foreign key is on it, or refers to it.
func (s Server) KeepsForeignKey(old, now *Column) bool {
	sameType := old.Type == now.Type && old.Unsigned == now.Unsigned && old.Scale == now.Scale
	if !sameType || old.Collation != now.Collation {
		return false
	}
	const oneByte = 255 // up to which the length of a value takes one
	extended := old.varying() && now.Length > old.Length && (old.maxBytes() > oneByte) == (now.maxBytes() > oneByte)
	return old.Length == now.Length || old.class() == integerClass || extended && !s.mariaDB()
}

// Fits reports whether InnoDB can compare the columns of a new key with those that it refers to.
func (k *ForeignKey) Fits(child, parent *Table) bool {
	return parent.Partitioning == nil && slices.EqualFunc(k.Columns, k.Referred, func(own, referred string) bool {
		switch a, b := child.Column(own), parent.Column(referred); {
		case a == nil || b == nil:
			return false
		case a.class() == listClass || b.class() == listClass: // an ENUM is stored as a number
			return a.class() != stringClass && b.class() != stringClass && a.class() != blobClass
		case a.class() == stringClass && b.class() == stringClass:
			return a.Collation == b.Collation
		default:
			return a.Type == b.Type && a.Unsigned == b.Unsigned && a.class() != blobClass
		}
	})
}

// validateCopy refuses what only a change in place can do.
func (p *plan) validateCopy() {
	for _, k := range p.after.Foreign {
		renamed := func(name string) bool { return p.oldName(name) != "" && !among(name, p.oldName(name)) }
		if p.cost == copying && find(p.newForeign, k.Name) == nil && slices.ContainsFunc(k.columnsInChild(), renamed) {
			p.reject(Unsupported, "a column of the foreign key %s cannot be renamed in a copy, and %s", k.Name, p.reason)
		}
	}
}
