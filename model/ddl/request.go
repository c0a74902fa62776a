package ddl

// requested returns the ALGORITHM of the statement or the session, or Unknown.
func (p *plan) requested() Algorithm {
	names := map[string]Algorithm{"instant": Instant, "nocopy": NoCopy, "inplace": InPlace, "copy": Copy}
	written, setting := names[p.clauses.algorithm], names[p.server.value("alter_algorithm", p.server.Variables["old_alter_table"])]
	if p.server.on("old_alter_table", false) {
		setting = Copy
	}
	switch {
	case p.server.since(110500, never): // it ignores the settings
		return written
	case written == Unknown, p.server.mariaDB() && setting == Copy && written != InPlace:
		return setting
	}
	return written
}

// obey applies ALGORITHM and LOCK.
func (p *plan) obey() {
	wanted := p.requested()
	p.raise(wanted == Copy, copying, "ALGORITHM=COPY is asked for, by the statement or by a setting")
	p.raise(p.lock == "none" && p.needsLock() && p.server.since(110200, never), copying, p.reason+", and only a copy allows LOCK=NONE")
	switch {
	case p.cost == unknown:
	case wanted == NoCopy && !p.server.mariaDB():
		p.reject(Unsupported, "only MariaDB has ALGORITHM=NOCOPY")
	case wanted != Unknown && p.algorithm() > wanted:
		p.reject(Unsupported, "ALGORITHM=%s is not possible: %s", wanted, p.reason)
	case wanted == Instant && !p.server.mariaDB() && !among(p.lock, "", "default"):
		p.reject(Unsupported, "ALGORITHM=INSTANT allows no LOCK clause")
	case p.lock == "none" && p.needsLock():
		p.reject(Unsupported, "LOCK=NONE is not possible: %s", p.reason)
	}
}

// needsLock reports whether the change cannot be made beside writes to the table, apart from Galera.
func (p *plan) needsLock() bool {
	built := &Table{Indexes: p.builds}
	switch {
	case p.does(addCounter):
		return true
	case p.cost == copying:
		return !p.server.since(110200, never)
	case p.cost == rebuild && p.server.mariaDB() && (p.before.Versioned || p.after.indexesVirtual()):
		return true
	case p.cost == rebuild:
		built = p.after
	}
	return built.has(Fulltext) || built.has(Spatial) || (p.does(addVirtual, dropVirtual) && p.does(addIndex))
}
