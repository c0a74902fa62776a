package ddl

import "slices"

// The limits raise the cost of rules that meet each other, an unusual table or an older release.

const maxRowVersions = 64

func (p *plan) limitsOfMariaDB() {
	if p.does(layout...) {
		allowed := p.server.value("innodb_instant_alter_column_allowed", "")
		// The hidden columns of system versioning stay the last.
		forbidden := allowed == "never" || (allowed == "add_last" && (p.does(insertColumn, dropColumn, moveColumn) || p.before.Versioned))
		p.raise(forbidden, rebuild, "innodb_instant_alter_column_allowed is "+allowed)
		p.limitsOfLayout()

		p.raise(p.does(allowNullOld), rebuild, p.said(layout...)+", and allows NULL in the same statement")
		p.raise(p.before.indexesVirtual(), rebuild, p.said(layout...)+", which is not instant beside an index on a virtual column")
	}
	p.raise(len(p.builds) > 0 && (p.does(layout...) || p.does(allowNullOld)), rebuild,
		"it changes the columns and builds an index in one statement")
	p.raise(p.does(setOption) && !p.only(append(outsideInnoDB, setOption, recollate, dropCounter)...) && !p.does(layout...),
		noRebuild, p.reason)
	p.limitsOfVirtual()
}

func (p *plan) copiesOfMariaDB() {
	p.raise(slices.ContainsFunc(p.before.Indexes, p.hashed) && !p.only(renameTable, switchKeys), copying,
		"the table has a long unique index, whose hidden hash column is made anew")
	p.raise(p.before.Partitioning != nil && p.does(repeatIndex, changeKey), copying,
		p.said(repeatIndex, changeKey)+", in a partitioned table")
	hasVector := p.before.has(Vector) || p.after.has(Vector)
	p.raise(hasVector && p.cost > instant && !p.only(setStorage), copying,
		p.reason+", which needs a copy beside a VECTOR index")
	built := &Table{Indexes: p.builds}
	p.raise(p.before.Versioned && (built.has(Fulltext) || built.has(Spatial)), copying,
		"it builds a FULLTEXT or SPATIAL index in a system-versioned table")
	computed := p.after.indexesVirtual() || slices.ContainsFunc(p.after.Columns, func(c Column) bool { return c.Stored })
	p.raise(computed && p.does(forbidNull), copying, p.said(forbidNull)+", and the table stores or indexes a generated column")
}

func (p *plan) limitsOfMySQL() {
	release := p.server.Release
	p.raise(release < 80012, noRebuild, p.reason)
	p.raise(release < 80028 && p.does(renameColumn), noRebuild, p.reason)
	p.raise(p.requested() == InPlace, noRebuild, p.reason)
	p.raise(p.does(setOption) && !p.only(append(outsideInnoDB, setOption)...), rebuild,
		"it sets a table option and makes another change in one statement")
	p.raise(p.does(moveColumn) && (release < 80029 || !p.does(appendColumn, insertColumn, dropColumn)), rebuild, p.said(moveColumn))
	if p.does(layout...) {
		tooOld := release < 80012 || (release < 80029 && p.does(insertColumn, dropColumn))
		p.raise(tooOld, rebuild, p.said(layout...)+", which is not instant in this release")
		p.limitsOfLayout()
		p.raise(p.before.RowVersions >= maxRowVersions, rebuild, "the table has used all of its 64 instant changes")
		p.raise(p.cost > instant, rebuild, "it adds or drops a column, and another clause prevents INSTANT")
	}
}

func (p *plan) copiesOfMySQL() {
	p.raise(p.does(describeColumn) && p.after.checksAgain(), copying,
		"it changes a column, and the server then tests all rows for a CHECK")
	if p.does(addVirtual, dropVirtual, shiftVirtual) {
		alone := p.only(append(outsideInnoDB, addVirtual, dropVirtual)...)
		carried := p.does(dropColumn) || (p.does(appendColumn, insertColumn) && !p.does(dropVirtual))
		p.raise(!alone && !carried, noRebuild, p.reason)
		// Some of these are instant; what tells them apart is not known.
		placed := slices.ContainsFunc(p.columns, func(c columnClause) bool { return c.virtual() && (c.first || c.after != "") })
		p.raise(placed && p.server.Release >= 80000, copying, "it puts a virtual column before others, which can need a copy")
		hasHidden := slices.ContainsFunc(p.before.Indexes, functional)
		p.raise(hasHidden && p.does(addVirtual) && p.does(dropColumn), copying,
			"it adds a virtual column and drops a column, and the table has a functional index")
		if p.cost > instant {
			p.limitsOfVirtual()
		}
	}
	p.raise(p.cost == rebuild && p.before.hasDocID() && (p.after.has(Fulltext) || p.after.has(Spatial)), copying,
		p.reason+"; a table that has or had a FULLTEXT index is not rebuilt in place")
}

func (p *plan) limitsOfLayout() {
	p.raise(p.before.rowFormat() == "compressed", rebuild, p.said(layout...)+", which is not instant in a COMPRESSED table")
	p.raise(p.before.hasDocID(), rebuild, p.said(layout...)+", which is not instant in a table that has or had a FULLTEXT index")
}

func (p *plan) limitsOfBoth() {
	built := p.builds
	if p.cost == rebuild {
		built = p.after.Indexes
	}
	fulltext := slices.DeleteFunc(slices.Clone(built), func(x Index) bool { return x.Kind != Fulltext })
	p.raise(len(fulltext) > 1, copying, "it builds several FULLTEXT indexes, and only one can be built in place")
	p.raise(p.before.oldTimes, copying, "the table has dates or times in an old format, which an ALTER converts")
	p.raise(p.before.Engine != p.after.Engine, copying, "it changes the engine")
	_, comment := p.options["comment"]
	described := among(p.before.Engine, "myisam", "aria") && len(p.foreign) == 0 && p.before.Partitioning == nil && !p.before.Versioned &&
		(p.only(describeColumn, renameColumn, appendValues, renameTable) || (comment && p.count == 1))
	p.raise(p.before.Engine != "innodb" && !described, copying, "the table is not InnoDB")
	p.raise(p.does(switchKeys) && !p.only(switchKeys, renameTable), copying, "it has ENABLE or DISABLE KEYS beside another clause")
	ranges := len(p.before.Partitioning) > 0 && among(p.before.Partitioning[0], "range", "list")
	p.raise(p.operation == "add partition" && !ranges, copying, "it spreads the rows over more partitions")
	p.raise(p.before.Unread != nil, unknown, "a part of the table's definition is not understood")
	p.raise(p.twice, unknown, "two clauses name the same column")
	p.raise(!p.server.since(100400, 50700), unknown, "galeratop has no rules for this release")
}

func (p *plan) limitsOfVirtual() {
	if p.does(addVirtual, dropVirtual, shiftVirtual) {
		p.raise(!p.only(addVirtual, dropVirtual, shiftVirtual, addIndex, dropIndex) || len(p.indexEdits) > 0, copying,
			"it adds, drops or shifts a virtual column, and makes another change")
		p.raise(p.does(addVirtual) && p.does(shiftVirtual, dropVirtual), copying, "it adds a virtual column, and shifts or drops another")
		p.raise(p.before.Partitioning != nil, copying, "it adds, drops or shifts a virtual column of a partitioned table")
	}
}

func (t *Table) indexesVirtual() bool {
	return slices.ContainsFunc(t.Columns, func(c Column) bool { return c.virtual() && t.indexed(c.Name) })
}

// checksAgain reports whether a CHECK is on a column of a type that MySQL always takes for changed.
func (t *Table) checksAgain() bool {
	return slices.ContainsFunc(t.Columns, func(c Column) bool {
		mistaken := c.class() == listClass || c.class() == timeClass || (c.class() == blobClass && !among(c.Type, "text", "blob", "json"))
		return mistaken && slices.ContainsFunc(t.Checks, func(k Check) bool { return !k.NotEnforced && k.Condition.mentions(c.Name) })
	})
}
