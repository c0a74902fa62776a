package ddl

import "slices"

// RiskKind is a way in which the rows can make a change fail.
type RiskKind string

// The kinds of risks.
const (
	Duplicates  RiskKind = "duplicates" // rows are equal in a unique index
	Nulls       RiskKind = "nulls"      // a column becomes NOT NULL
	Narrowing   RiskKind = "narrowing"  // a value does not fit the new type
	Orphans     RiskKind = "orphans"    // a row has no parent
	FailedCheck RiskKind = "check"
)

// Risk is a condition that the rows must meet, and that the old definition does not guarantee.
type Risk struct {
	Kind    RiskKind
	Name    string      // of the index, column or constraint, afterwards
	Columns []string    // their names before the change; "" for a new column or an expression
	Index   *Index      // Duplicates
	Foreign *ForeignKey // Orphans
	To      *Column     // Nulls and Narrowing
	Check   Expression  // FailedCheck, if it can be tried on the old columns
}

func (p *plan) risks() []Risk {
	risks := slices.Concat(p.columnRisks(), p.newColumnRisks())
	for _, x := range p.builds {
		if x.unique() && !p.ignore && !p.staysUnique(&x) {
			risks = append(risks, Risk{Kind: Duplicates, Name: x.Name, Columns: p.oldNames(x.Columns()), Index: &x})
		}
	}
	for _, k := range p.newForeign {
		if p.does(checkForeign) && !slices.ContainsFunc(k.Columns, p.allNull) {
			risks = append(risks, Risk{Kind: Orphans, Name: k.Name, Columns: p.oldNames(k.Columns), Foreign: &k})
		}
	}
	for _, k := range p.newChecks {
		if !k.NotEnforced {
			risks = append(risks, Risk{Kind: FailedCheck, Name: k.Name, Check: k.Condition})
		}
	}
	return risks
}

func (p *plan) columnRisks() []Risk {
	var risks []Risk
	for _, old := range p.before.Columns {
		c := p.kept(&old)
		if c == nil {
			continue
		}
		if old.Nullable && !c.Nullable && !c.AutoIncrement {
			risks = append(risks, Risk{Kind: Nulls, Name: c.Name, Columns: []string{old.Name}, To: c})
		}
		if !c.holds(&old) {
			risks = append(risks, Risk{Kind: Narrowing, Name: c.Name, Columns: []string{old.Name}, To: c})
		}
		if p.cost == copying && c.Check != nil && !slices.Equal(old.Check.renamed(p.names), c.Check) {
			risks = append(risks, Risk{Kind: FailedCheck, Name: c.Name, Columns: []string{old.Name}, Check: c.Check})
		}
	}
	return risks
}

func (p *plan) newColumnRisks() []Risk {
	var risks []Risk
	for _, c := range p.after.Columns {
		validJSON := c.checksJSON() && (c.Nullable || c.Default != nil)
		switch {
		case p.oldName(c.Name) != "":
		case c.lacksValue() && p.server.Strict() && p.server.mode("no_zero_date"):
			risks = append(risks, Risk{Kind: Nulls, Name: c.Name, Columns: []string{""}, To: &c})
		case p.cost == copying && c.Check != nil && !validJSON:
			risks = append(risks, Risk{Kind: FailedCheck, Name: c.Name})
		}
	}
	return risks
}

// oldName returns "" for a new column.
func (e *edit) oldName(name string) string {
	for _, old := range e.before.Columns {
		if name != "" && among(name, e.newName(old.Name)) {
			return old.Name
		}
	}
	return ""
}

func (e *edit) oldNames(names []string) []string {
	old := make([]string, len(names))
	for i, name := range names {
		old[i] = e.oldName(name)
	}
	return old
}

func (e *edit) allNull(name string) bool {
	c := e.after.Column(name)
	return c != nil && e.oldName(name) == "" && c.Nullable && c.Default == nil && c.Generated == nil
}

func (e *edit) staysUnique(x *Index) bool {
	numbered := func(name string) bool {
		c := e.after.Column(name)
		return c != nil && c.AutoIncrement && e.oldName(name) == ""
	}
	lost := func(p Part) bool {
		old, c := e.before.Column(p.Column), e.after.Column(e.newName(p.Column))
		return c == nil || old.Collation != c.Collation || !slices.Contains(x.Parts, Part{Column: c.Name})
	}
	contained := func(old Index) bool { return old.unique() && !slices.ContainsFunc(old.Parts, lost) }
	return slices.ContainsFunc(x.Columns(), numbered) || slices.ContainsFunc(x.Columns(), e.allNull) ||
		slices.ContainsFunc(e.before.Indexes, contained)
}

// holds reports whether every value of the old column is sure to fit.
func (c *Column) holds(old *Column) bool {
	switch {
	case c.Unsigned && !old.Unsigned:
		return false
	case c.class() == stringClass || c.class() == blobClass:
		return c.holdsAsString(old)
	case c.class() == integerClass && old.class() == integerClass:
		return c.Bytes() > old.Bytes() || (c.Type == old.Type && c.Unsigned == old.Unsigned)
	case c.Type != old.Type:
		return among(old.Type+" "+c.Type, "date datetime", "timestamp datetime", "float double")
	case c.class() == listClass:
		return !slices.ContainsFunc(old.Values, func(v string) bool { return !slices.Contains(c.Values, v) })
	}
	return c.class() == timeClass || c.Length-c.Scale >= old.Length-old.Scale
}

func (c *Column) holdsAsString(old *Column) bool {
	characters := int64(max(old.Length+2, 40)) // a number, a time or an address, written out
	switch old.class() {
	case stringClass, blobClass:
		characters = either(old.class() == blobClass, old.maxBytes(), int64(old.Length))
		unicode := (c.Charset == "utf8mb4" && old.holdsText()) || (c.Charset == "utf8mb3" && among(old.Charset, "latin1", "ascii"))
		if c.holdsText() && c.Charset != old.Charset && !unicode {
			return false
		}
	case listClass:
		characters = int64(len(Expression(old.Values).String()))
	}
	switch {
	case c.Type == "json":
		return old.Type == "json"
	case c.class() == stringClass && c.holdsText():
		return int64(c.Length) >= characters
	}
	return c.maxBytes() >= max(characters, old.maxBytes())
}
