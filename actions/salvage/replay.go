package salvage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
)

// replay makes the statements for the rows of one piece.
type replay struct {
	*script
	piece     *piece
	add       func(statement string)
	checked   map[string]bool
	variables map[*id]string // that hold the new values of ids
	youngest  map[family]*id
	named     int // variables so far
}

func (s *script) replay(w *piece, rows []*row, add func(string)) {
	p := &replay{
		script: s, piece: w, add: add, checked: map[string]bool{}, variables: map[*id]string{}, youngest: map[family]*id{},
	}
	for _, r := range rows {
		p.checkParents(r)
		switch r.change.Operation {
		case writeset.Insert:
			p.insert(r)
		case writeset.Update:
			p.update(r)
		case writeset.Delete:
			p.mustChange(r, "DELETE FROM "+r.name()+p.where(r)+p.unchanged(r))
		}
	}
	p.checkChildren(rows)
}

func (p *replay) newVariable() string {
	p.named++
	return fmt.Sprint("@id", p.named)
}

// mustChange adds a statement and its check as one, since ROW_COUNT() does not outlast a block.
func (p *replay) mustChange(r *row, statement string) {
	p.add(statement + ";\n    " + check("ROW_COUNT() = 1", "a row of "+r.table.String()+" has changed or is gone"))
}

func (p *replay) checkOnce(condition, why string) {
	if !p.checked[condition] {
		p.checked[condition] = true
		p.add(check(condition, why))
	}
}

func (r *row) name() string { return r.table.name() }

func (d *Definition) name() string { return quote.Name(d.Schema, d.Table) }

// mapping chooses the row that has the new value of an id.
func (p *replay) mapping(d *id) string {
	return fmt.Sprintf(" FROM %s WHERE salvaged = %s AND table_name = %s AND old_id = %s",
		p.ids, d.row.entry.ledgerID(), quote.Literal(d.column.table.String()), d.literal())
}

func (d *id) literal() string { return d.column.literal(d.row.at(d.row.After, d.column.index)) }

// current returns an expression for the value that an id has on the kept side.
func (p *replay) current(d *id) string {
	if !p.moves[d.number] {
		return d.literal()
	}
	if p.variables[d] == "" {
		p.variables[d] = p.newVariable()
		p.add(fmt.Sprintf("SET %s = COALESCE((SELECT new_id%s), %s)", p.variables[d], p.mapping(d), d.literal()))
	}
	return p.variables[d]
}

// value returns an expression for a column, with the ids in it as they are now.
func (p *replay) value(r *row, c *Column, before bool) string {
	var parts []string
	text, done := "", 0
	for m := range r.mentionsIn(c) {
		if m.before != before || m.start < done {
			continue
		}
		ids := p.moving(r, m)
		if ids == nil {
			continue
		}
		now := p.current(ids[0])
		for _, other := range ids[1:] {
			p.checkOnce(now+" = "+p.current(other), "the rules name "+c.String()+" for two tables, whose new ids differ")
		}
		if c.class == writeset.Number {
			return now
		}
		parts = append(parts, c.textLiteral(m.text[done:m.start]), now)
		text, done = m.text, m.end
	}
	if parts == nil {
		return c.literal(r.at(r.image(before), c.index))
	}
	return "CONCAT(" + strings.Join(append(parts, c.textLiteral(text[done:])), ", ") + ")"
}

func (p *replay) where(r *row) string {
	terms := make([]string, 0, len(r.table.identity()))
	for _, i := range r.table.identity() {
		c := r.table.Columns[i]
		terms = append(terms, quote.Name(c.Name)+" = "+p.value(r, c, true))
	}
	return " WHERE " + strings.Join(terms, " AND ")
}

func (p *replay) unchanged(r *row) string {
	var terms []string
	for _, c := range r.table.Columns {
		how := p.treatment(r, c)
		mayDiffer := how == loosely || (how == asDifference && r.After != none)
		if !c.generated() && !mayDiffer {
			terms = append(terms, c.exact()+" <=> "+p.value(r, c, true))
		}
	}
	return "\n      AND " + strings.Join(terms, " AND ")
}

// exact is for a comparison of bytes, since a collation takes different texts for equal.
func (c *Column) exact() string {
	switch {
	case c.class == writeset.String:
		return "BINARY " + quote.Name(c.Name)
	case strings.HasPrefix(c.Type, "set"):
		return "CAST(" + quote.Name(c.Name) + " AS UNSIGNED)"
	}
	return quote.Name(c.Name)
}

func (p *replay) update(r *row) {
	var values []string
	commutes := p.commutes(r)
	for _, c := range r.table.Columns {
		name, how := quote.Name(c.Name), p.treatment(r, c)
		changesByItself := strings.Contains(c.Extra, "on update") && !commutes
		theirsStays := how == loosely && commutes && !p.lost.hasMade(r)
		switch {
		case c.generated(), theirsStays, !r.sets(c.index) && !changesByItself:
		case how == asDifference:
			by, _ := r.difference(c.index)
			values = append(values, name+" = "+name+" + "+by)
		default:
			values = append(values, name+" = "+p.value(r, c, false))
		}
	}
	if values == nil {
		return
	}
	statement, why := "UPDATE "+r.name()+" SET "+strings.Join(values, ", ")+p.where(r), "a row of "+r.table.String()
	if commutes {
		p.add(statement)
		p.add(check("EXISTS (SELECT 1 FROM "+r.name()+p.where(r)+")", why+" is gone"))
		return
	}
	p.mustChange(r, r.leniently(statement+p.unchanged(r)))
}

// leniently allows the empty ENUM value that a server without strict mode stores in place of a wrong one.
func (r *row) leniently(statement string) string {
	isEmpty := func(c *Column) bool {
		return strings.HasPrefix(c.Type, "enum") && c.text(r.at(r.After, c.index)) == "0"
	}
	if !slices.ContainsFunc(r.table.Columns, isEmpty) {
		return statement
	}
	return "BEGIN DECLARE CONTINUE HANDLER FOR 1265 BEGIN END;\n" +
		"      SET STATEMENT sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES' FOR " + statement + "; END"
}

func (p *replay) insert(r *row) {
	d, choice := p.lost.idOf(r), ""
	moves := d != nil && p.moves[d.number]
	if moves {
		choice = p.choose(d)
	}
	var values []string
	for _, c := range r.table.Columns {
		if !c.generated() {
			values = append(values, quote.Name(c.Name)+" = "+p.value(r, c, false))
		}
	}
	statement := choice + r.leniently("INSERT INTO "+r.name()+" SET "+strings.Join(values, ", "))
	if p.merges[r] {
		statement = p.orMerge(r, d, statement)
	}
	p.add(statement)
	if moves {
		p.add(fmt.Sprintf("SET %[1]s = COALESCE(%[1]s, LAST_INSERT_ID()); "+
			"IF %[1]s <> %[2]s THEN INSERT INTO %[3]s VALUES (%[4]s, %[5]s, %[2]s, %[1]s); END IF",
			p.variables[d], d.literal(), p.ids, r.entry.ledgerID(), quote.Literal(r.table.String())))
	}
}

// orMerge takes a kept row in place of the new one only if they agree in all that is not added or skipped.
func (p *replay) orMerge(r *row, d *id, insert string) string {
	var terms, sums []string
	for _, c := range r.table.Columns {
		switch name := quote.Name(c.Name); {
		case c.automatic(), c.generated(), p.rules.has(skip, r, c):
		case p.rules.has(add, r, c):
			sums = append(sums, name+" = "+name+" + "+c.literal(r.at(r.After, c.index)))
		case p.rules.has(merge, r, c):
			terms = append(terms, name+" = "+p.value(r, c, false))
		default:
			terms = append(terms, c.exact()+" <=> "+p.value(r, c, false))
		}
	}
	where, then := " WHERE "+strings.Join(terms, " AND "), "DO 0"
	kept := r.name() + where
	if sums != nil {
		then = "UPDATE " + r.name() + " SET " + strings.Join(sums, ", ") + where
	}
	if d != nil {
		then = fmt.Sprintf("SET %s = (SELECT %s FROM %s); %s", p.variables[d], quote.Name(d.column.Name), kept, then)
	}
	return fmt.Sprintf("IF (SELECT COUNT(*) FROM %s) = 1 THEN\n      %s;\n    ELSE %s; END IF", kept, then, insert)
}

// choose keeps an id that is still free when the file runs. Twins get the same one, so that it does not matter which of
// them a place stands for.
func (p *replay) choose(d *id) (statement string) {
	twins := []*id{d}
	if slices.Contains(p.twins[d.value], d) {
		twins = p.twins[d.value]
	}
	var taken []string
	// The lines of an order, or the revisions of a page, stay in the order of their ids.
	if f, known := d.row.family(); known {
		if older := p.youngest[f]; older != nil {
			taken = append(taken, p.variables[older]+" <> "+older.literal())
		}
		p.youngest[f] = d
	}
	for _, twin := range twins {
		taken = append(taken, p.isTaken(twin))
	}
	value := fmt.Sprintf("IF(%s, %s, %s)", strings.Join(taken, " OR "), p.fresh(twins), d.literal())
	if i := slices.IndexFunc(twins, func(twin *id) bool { return p.variables[twin] != "" }); i >= 0 {
		value = p.variables[twins[i]]
	}
	p.variables[d] = p.newVariable()
	return "SET " + p.variables[d] + " = " + value + ";\n    "
}

// isTaken also counts an id whose row the kept side has deleted again: others may still refer to it.
func (p *replay) isTaken(d *id) string {
	if d.taken {
		return "TRUE"
	}
	return d.column.has(d.literal())
}

// fresh returns an id above all that either side gave out, so that nobody holds it for another row. Once a table is
// that far it is NULL, and the server numbers the row as it does the application's.
func (p *replay) fresh(twins []*id) string {
	top, highest := int64(0), make([]string, len(twins))
	for i, d := range twins {
		for _, side := range []*side{p.lost, p.kept} {
			if given := side.spanOf[d.column]; given != nil {
				top = max(top, given.last)
			}
		}
		highest[i] = fmt.Sprintf("(SELECT COALESCE(MAX(%s), 0) FROM %s)", quote.Name(d.column.Name), d.row.name())
	}
	if len(twins) > 1 {
		return fmt.Sprintf("GREATEST(%d, %s) + 1", top, strings.Join(highest, ", "))
	}
	return fmt.Sprintf("IF(%s >= %d, NULL, %[2]d + 1)", highest[0], top)
}

// checkParents does for the references of the rules what the server does for declared ones. It also makes sure that
// no file with other rules has renumbered a row to which this one refers by its old id.
func (p *replay) checkParents(r *row) {
	for m := range r.mentions() {
		for _, d := range slices.AppendSeq(p.numbered(r, m), p.unexplained(r, m)) {
			if !p.moves[d.number] && p.pieceOf[d.row.entry.index] != p.piece {
				p.checkOnce("NOT EXISTS (SELECT 1"+p.mapping(d)+")", "a row that it refers to has a new id: use the same rules")
			}
		}
	}
	for _, c := range r.table.Columns {
		value, known := r.valueOf(r.After, c.index)
		isNone := value == "" || value == "0" || value[0] == '-'
		if !known || isNone || !r.sets(c.index) {
			continue
		}
		parent := p.undeclaredParent(c)
		if parent != nil && !p.lost.knows(parent, value) {
			// A value that the column has already, such as one for "nobody", makes nothing worse.
			literal := c.literal(r.at(r.After, c.index))
			p.checkOnce(parent.has(literal)+" OR "+c.has(literal),
				c.String()+" refers to a row of "+parent.table.Table+" that is gone")
		}
	}
}

func (c *Column) has(literal string) string {
	return fmt.Sprintf("EXISTS (SELECT 1 FROM %s WHERE %s = %s)", c.table.name(), quote.Name(c.Name), literal)
}

// undeclaredParent returns what all values of a column refer to by a rule, or nil.
func (s *script) undeclaredParent(c *Column) *Column {
	targets, _ := s.rules.ofColumn(c)
	if len(targets) != 1 || c.declared || c.automatic() {
		return nil
	}
	return targets[0]
}

func (s *script) findReferrers() {
	s.referrers = map[*Column][]*Column{}
	for _, d := range s.Tables {
		for _, c := range d.Columns {
			if parent := s.undeclaredParent(c); parent != nil {
				s.referrers[parent] = append(s.referrers[parent], c)
			}
		}
	}
}

// checkChildren makes sure that nothing refers to the old rows that the piece has removed for good.
func (p *replay) checkChildren(rows []*row) {
	const listed = 1000
	var removed lists.Groups[*Column, string]
	for _, r := range rows {
		for i, c := range r.table.Columns {
			if p.referrers[c] != nil && r.removes(i) && !p.lost.hasMade(r) {
				removed.Add(c, c.literal(r.at(r.Before, i)))
			}
		}
	}
	for _, parent := range removed.Keys {
		for values := range slices.Chunk(removed.Of[parent], listed) {
			for _, c := range p.referrers[parent] {
				p.add(check(fmt.Sprintf("NOT EXISTS (SELECT 1 FROM %s c WHERE c.%s IN (%s)\n"+
					"      AND NOT EXISTS (SELECT 1 FROM %s p WHERE p.%s = c.%[2]s))",
					c.table.name(), quote.Name(c.Name), strings.Join(values, ", "), parent.table.name(), quote.Name(parent.Name)),
					c.String()+" still refers to a row that it removes"))
			}
		}
	}
}
