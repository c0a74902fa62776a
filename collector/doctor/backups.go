package doctor

import (
	"context"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/source/backups"
)

// backupHistory gives its grant as advice. Servers refuse a grant on a table that does not exist, and the account cannot
// see whether this one does.
func (s *server) backupHistory(ctx context.Context) Check {
	table := backups.Table(&s.Server)
	p := privilege{
		id: "backup-history", names: "SELECT", on: table, probe: "SELECT 1 FROM " + table + " LIMIT 0",
		without: "the age of the last backup, unless backup_dir, backup_stamp or an operator reports it",
	}
	switch has, err := s.has(ctx, &p); {
	case has, db.IsServerError(err, backups.NoSuchTable, backups.NoSuchSchema):
		return Check{ID: p.id, Status: OK, Text: p.String()}
	case err != nil:
		return unknown(p.id, p.String(), err)
	}
	c := p.gap(s.account)
	c.Fix = Fix{Advice: "after the first backup with --history: " + c.Fix.SQL[0]}
	return c
}
