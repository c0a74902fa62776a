package ddl

import "slices"

// kept returns an old column as it is afterwards, or nil.
func (e *edit) kept(old *Column) *Column { return e.after.Column(e.newName(old.Name)) }

func (p *plan) compareColumns() {
	kept := map[string]bool{}
	last := map[bool]int{false: -1, true: -1} // the new position of the latest stored column, and of the latest virtual one
	for i := range p.before.Columns {
		old := &p.before.Columns[i]
		c := p.kept(old)
		if c == nil {
			p.note(either(old.virtual(), dropVirtual, dropColumn), old.Name)
			continue
		}
		kept[c.Name] = true
		p.compareColumn(old, c)
		at := position(p.after.Columns, c.Name)
		if at < last[c.virtual()] {
			p.note(either(c.virtual(), changeVirtual, moveColumn), c.Name)
		}
		if c.virtual() && at != i {
			p.note(shiftVirtual, c.Name)
		}
		last[c.virtual()] = at
	}
	for i, c := range p.after.Columns {
		if !kept[c.Name] && c.lacksValue() {
			p.note(addWithoutValue, c.Name)
		}
		if !kept[c.Name] {
			p.note(p.ruleForNew(&c, i > last[c.virtual()]), c.Name)
		}
	}
}

func either[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}

func (p *plan) ruleForNew(c *Column, last bool) *rule {
	switch {
	case c.Rare != nil, among(c.Name, "FTS_DOC_ID"):
		return rareColumn
	case c.virtual():
		return addVirtual
	case c.Stored, len(c.Default) > 1 && (!p.server.mariaDB() || c.Default.variesByRow()):
		return compute
	case c.AutoIncrement:
		return addCounter
	}
	return either(last, appendColumn, insertColumn)
}

func (p *plan) compareColumn(old, c *Column) {
	for _, r := range []*rule{p.ruleForType(old, c), p.ruleForCollation(old, c), p.ruleForNull(old, c), p.ruleForValue(old, c)} {
		if r != nil {
			p.note(r, c.Name)
		}
	}
	// With a CHECK of its own, JSON is stored as LONGTEXT, so MariaDB sees a new type each time.
	if d := find(p.columns, c.Name); d != nil && d.Type == "json" && d.Check != nil {
		p.note(convertColumn, c.Name)
	}
	if old.Name != c.Name {
		p.note(renameColumn, old.Name)
	}
	if slices.ContainsFunc(p.columns, func(d columnClause) bool { return among(d.old, old.Name) }) {
		// Only MySQL 8 recognises an expression that is written again.
		recomputed := c.Generated != nil && !p.server.since(never, 80000) && (c.Stored || p.after.indexed(c.Name))
		p.note(either(recomputed, changeVirtual, describeColumn), c.Name)
	}
}

func (p *plan) ruleForType(old, c *Column) *rule {
	switch {
	case old.Type != c.Type, old.Unsigned != c.Unsigned, old.Scale != c.Scale, old.checksJSON() != c.checksJSON():
		return convertColumn
	case c.class() == integerClass:
		return nil
	case c.class() == listClass && !slices.Equal(old.Values, c.Values):
		appended := len(c.Values) > len(old.Values) && slices.Equal(old.Values, c.Values[:len(old.Values)])
		return either(appended && old.Bytes() == c.Bytes(), appendValues, convertValues)
	case c.varying() && c.Length >= old.Length:
		return p.ruleForLength(old.maxBytes(), c.maxBytes())
	case old.Length != c.Length:
		return convertColumn
	}
	return nil
}

func (p *plan) ruleForLength(from, to int64) *rule {
	// InnoDB stores a length below 128 in one byte in any column, but only MariaDB makes use of that.
	same := (from > 255) == (to > 255) || (p.server.mariaDB() && (from < 128 || p.before.rowFormat() == "redundant"))
	if to <= from {
		return nil
	}
	return either(same, extendColumn, convertLength)
}

func (p *plan) ruleForCollation(old, c *Column) *rule {
	widened := old.Charset == "utf8mb3" && c.Charset == "utf8mb4"
	switch {
	case old.Collation == c.Collation:
		return nil
	case c.class() == listClass && p.server.mariaDB():
		return convertCharset
	case old.Charset != c.Charset && !widened, !p.server.since(0, 80014):
		return convertCharset
	case widened && c.Type == "char" && p.before.rowFormat() == "redundant": // it is padded to its full width
		return convertCharset
	case p.collationNeedsCopy(old, c):
		return recollateKey
	case c.class() == listClass:
		return describeColumn
	}
	return recollate
}

func (p *plan) collationNeedsCopy(old, c *Column) bool {
	if !p.server.mariaDB() || c.class() == blobClass {
		return p.before.indexed(old.Name) || p.after.indexed(c.Name)
	}
	if !p.server.since(100600, never) && p.before.indexed(old.Name) { // MDEV-26294
		return true
	}
	prefix := func(part Part) bool { return part.Prefix > 0 && among(old.Name, part.Column) }
	if slices.ContainsFunc(p.before.Indexes, func(x Index) bool { return slices.ContainsFunc(x.Parts, prefix) }) {
		return true
	}
	key := p.clustered(p.before)
	return key != nil && among(old.Name, key.Columns()...) && !p.sameKeys(old, c)
}

func (t *Table) indexed(column string) bool {
	return slices.ContainsFunc(t.Indexes, func(x Index) bool { return among(column, x.Columns()...) })
}

func (p *plan) ruleForNull(old, c *Column) *rule {
	switch {
	case old.Nullable == c.Nullable:
		return nil
	case c.Nullable:
		return either(p.before.rowFormat() == "redundant", allowNullOld, allowNull)
	case c.Type == "timestamp", !p.server.mariaDB() && !p.server.Strict():
		return replaceNull
	}
	return forbidNull
}

func (p *plan) ruleForValue(old, c *Column) *rule {
	switch {
	case !slices.Equal(old.Rare, c.Rare):
		return rareColumn
	case old.Stored != c.Stored, !slices.Equal(old.Generated.renamed(p.names), c.Generated):
		return changeVirtual
	case old.AutoIncrement != c.AutoIncrement:
		return either(c.AutoIncrement, makeCounter, dropCounter)
	}
	return nil
}

// lacksValue reports whether the rows that exist would get no valid value in a new column.
func (c *Column) lacksValue() bool {
	return !c.Nullable && c.Default == nil && c.Generated == nil && (among(c.Type, "date", "datetime") || c.class() == spatialClass)
}

// checksJSON recognises what MariaDB makes of the type JSON.
func (c *Column) checksJSON() bool { return len(c.Check) > 0 && c.Check[0] == "json_valid" }
