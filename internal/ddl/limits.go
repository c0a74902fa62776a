package ddl

import "slices"

// The limits raise the cost of rules that meet each other, an unusual table or an older release.

const maxRowVersions = 64

func (p *plan) limitsOfMariaDB() {
	if p.does(layout...) {
		allowed := p.server.value("innodb_instant_alter_column_allowed", "")
		forbidden := allowed == "never" || (allowed == "add_last" && p.does(insertColumn, dropColumn, moveColumn))
		p.raise(forbidden, rebuild, "innodb_instant_alter_column_allowed is "+allowed)
		p.limitsOfLayout()
		p.raise(len(p.builds) > 0, rebuild, "it changes the columns and builds an index in one statement")
	}
}

func (p *plan) limitsOfMySQL() {
	release := p.server.Release
	p.raise(release < 80012, noRebuild, p.reason)
	p.raise(release < 80028 && p.does(renameColumn), noRebuild, p.reason)
	p.raise(p.requested() == InPlace, noRebuild, p.reason)
	if p.does(layout...) {
		tooOld := release < 80012 || (release < 80029 && p.does(insertColumn, dropColumn))
		p.raise(tooOld, rebuild, p.reason+", which is not instant in this release")
		p.limitsOfLayout()
		p.raise(p.before.RowVersions >= maxRowVersions, rebuild, "the table has used all of its 64 instant changes")
		p.raise(p.cost > instant, rebuild, "it adds or drops a column, and another clause prevents INSTANT")
	}
	p.raise(p.cost == rebuild && p.before.has(Fulltext) && p.after.has(Fulltext), copying,
		p.reason+"; a table with a FULLTEXT index is not rebuilt in place")
}

func (p *plan) limitsOfLayout() {
	p.raise(p.before.rowFormat() == "compressed", rebuild, p.reason+", which is not instant in a COMPRESSED table")
	p.raise(p.before.hasDocID(), rebuild, p.reason+", which is not instant in a table that has or had a FULLTEXT index")
}

func (p *plan) limitsOfBoth() {
	built := p.builds
	if p.cost == rebuild {
		built = p.after.Indexes
	}
	fulltext := slices.DeleteFunc(slices.Clone(built), func(x Index) bool { return x.Kind != Fulltext })
	p.raise(len(fulltext) > 1, copying, "it builds several FULLTEXT indexes, and only one can be built in place")
	p.raise(p.before.Engine != p.after.Engine, copying, "it changes the engine")
	p.raise(p.before.Engine != "innodb" && !p.only(renameTable), copying, "the table is not InnoDB")
	p.raise(p.twice, unknown, "two clauses name the same column")
	p.raise(!p.server.since(100400, 50700), unknown, "galeratop has no rules for this release")
}
