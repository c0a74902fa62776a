package ddl

import (
	"slices"
	"strings"
)

// hashed reports whether MariaDB keeps the index on a hidden column of hashes.
func (e *edit) hashed(x Index) bool {
	return e.server.mariaDB() && x.Kind == Unique && x.Using == "hash"
}

// functional reports whether MySQL keeps a part of the index on a hidden virtual column.
func functional(x Index) bool { return slices.Contains(x.Columns(), "") }

// clustered returns the index that InnoDB sorts the rows by, or nil.
func (e *edit) clustered(t *Table) *Index {
	if key := t.Index(primaryName); key != nil {
		return key
	}
	unfit := func(p Part) bool {
		c := t.Column(p.Column)
		return c == nil || c.Nullable || c.virtual() || p.Prefix > 0
	}
	for i, x := range t.Indexes {
		if x.Kind == Unique && !e.hashed(x) && !slices.ContainsFunc(x.Parts, unfit) {
			return &t.Indexes[i]
		}
	}
	return nil
}

// sameEntries reports whether the entries of an old index can stay for a new one.
func (e *edit) sameEntries(old, x *Index) bool {
	same := func(a, b Part) bool {
		from, to := e.before.Column(a.Column), e.after.Column(b.Column)
		a.Column = e.newName(a.Column)
		return a == b && (from == nil || to == nil || e.sameKeys(from, to))
	}
	return old.Kind == x.Kind && old.Options == x.Options && old.Using == x.Using && slices.EqualFunc(old.Parts, x.Parts, same)
}

func (e *edit) sameKeys(from, to *Column) bool {
	if from.maxBytes() != to.maxBytes() && either(e.server.mariaDB(), !to.holdsText(), e.server.Release < 50723) {
		return false
	}
	// The server marks keys of 8 bytes and more as packed, and takes that for another index.
	packed := func(c *Column) bool { return c.maxBytes() >= 8 }
	order := func(c *Column) string { return strings.TrimPrefix(c.Collation, c.Charset) }
	return order(from) == order(to) && packed(from) == packed(to)
}

// successor returns the index that takes over the entries of an old one, or nil.
func (p *plan) successor(old *Index, candidates []Index) *Index {
	name := old.Name
	for _, change := range p.indexEdits {
		if change.to != "" && among(old.Name, change.name) {
			name = change.to
		}
	}
	for _, x := range candidates {
		// MariaDB sees a rename in a drop and an add, though not always of a FULLTEXT index.
		renamed := p.server.mariaDB() && x.Kind != Fulltext && p.after.Index(name) == nil && p.before.Index(x.Name) == nil
		if (renamed || among(x.Name, name)) && p.sameEntries(old, &x) && !p.losesTrack(old, &x) {
			return &x
		}
	}
	return nil
}

// losesTrack reports whether MariaDB builds an index again because of two changes, each of which it would take.
func (p *plan) losesTrack(old, x *Index) bool {
	renamed, commented := old.Name != x.Name, old.Comment != x.Comment
	extended := p.before.keyBytes(old.Parts...) != p.after.keyBytes(x.Parts...)
	return p.server.mariaDB() && ((renamed && commented) || (extended && (renamed || commented)))
}

func (p *plan) compareIndexes() {
	p.builds = slices.Clone(p.after.Indexes)
	var dropped []Index
	for _, old := range p.before.Indexes {
		x := p.successor(&old, p.builds)
		if x == nil {
			dropped = append(dropped, old)
			continue
		}
		remove(&p.builds, x.Name)
		if x.Name != old.Name || x.Hidden != old.Hidden || x.Comment != old.Comment {
			p.note(describeIndex, old.Name)
		} else if slices.ContainsFunc(p.drops, func(d dropClause) bool { return d.what == "index" && among(d.name, x.Name) }) {
			p.note(repeatIndex, old.Name)
		}
	}
	p.noteIndexes(dropped)
	p.compareClustered()
}

func (p *plan) noteIndexes(dropped []Index) {
	for _, x := range p.builds {
		switch {
		case p.hashed(x):
			p.note(hashIndex, x.Name)
		case x.Kind == Fulltext && !p.before.hasDocID():
			p.note(firstFulltext, x.Name)
		default:
			p.note(either(x.unique(), addUnique, addIndex), x.Name)
		}
		if functional(x) {
			p.note(addVirtual, "for the index "+x.Name)
		}
	}
	for _, x := range dropped {
		p.note(either(p.hashed(x), hashIndex, either(x.unique(), dropUnique, dropIndex)), x.Name)
		if functional(x) {
			p.note(dropVirtual, "of the index "+x.Name)
		}
	}
	if len(p.before.Columns) != len(p.after.Columns) && slices.ContainsFunc(p.before.Indexes, functional) {
		p.note(shiftVirtual, "of an index")
	}
}

func (p *plan) compareClustered() {
	switch old, key := p.clustered(p.before), p.clustered(p.after); {
	case old == nil && key == nil:
	case key == nil:
		p.note(dropKey, "")
	case old == nil || find(p.builds, key.Name) != nil:
		p.note(changeKey, "")
	case !p.sameEntries(old, key):
		p.note(dropKey, "")
	case !p.server.mariaDB() && p.successor(old, p.after.Indexes) == nil: // MySQL does not let a duplicate take over
		p.note(dropKey, "")
	}
}

func (p *plan) compareConstraints() {
	for _, k := range p.newForeign {
		p.note(either(p.server.on("foreign_key_checks", true), checkForeign, addForeign), k.Name)
	}
	for _, k := range p.newChecks {
		p.note(addCheck, k.Name)
	}
	for _, d := range p.drops {
		if among(d.what, "foreign key", "constraint") && find(p.before.Foreign, d.name) != nil {
			p.note(dropForeign, d.name)
		}
		if among(d.what, "check", "constraint") && find(p.before.Checks, d.name) != nil {
			p.note(dropCheck, d.name)
		}
	}
}
