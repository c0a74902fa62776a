package gather

import (
	"cmp"
	"context"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/schema"
	"github.com/galeratop/galeratop/model"
)

// findMigration looks for a MySQL server whose data may move to MariaDB, and asks the first MariaDB server for its
// collations. A cluster of MySQL's kind with no MariaDB beside it is taken to stay what it is.
func (v *Survey) findMigration(ctx context.Context) {
	const sql = "SELECT COLLATION_NAME FROM information_schema.COLLATIONS WHERE COLLATION_NAME LIKE '%0900%'"
	var target *Server
	for _, s := range v.readers() {
		switch {
		case s.session == nil && s.rows(ctx, "SELECT @@performance_schema", func(db.Row) {}) != nil: // only connects
		case s.info().Flavour == model.FlavourMariaDB:
			target = cmp.Or(target, s)
		default:
			v.mySQL = cmp.Or(v.mySQL, s)
		}
	}
	if target == nil && v.Cluster {
		v.mySQL = nil
	}
	if target == nil || v.mySQL == nil {
		return
	}
	has := map[string]bool{}
	if target.rows(ctx, sql, func(r db.Row) { has[r.Text(0, 64)] = true }) == nil {
		v.common.TargetCollations = has
	}
}

// readOnMySQL adds the schema as that server has it.
func (v *Survey) readOnMySQL(ctx context.Context, scope *schema.Scope, out *report.Checked) {
	switch v.mySQL {
	case nil:
	case v.Servers[0]:
		scope.OnMySQL = schema.Copy{Schema: scope.Schema, Node: scope.Node}
	default:
		if read := v.copies(ctx, scope.Name, []*Server{v.mySQL}, out); len(read) > 0 {
			scope.OnMySQL = read[0]
		}
	}
}
