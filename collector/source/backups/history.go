package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// NoSuchTable is the server's error for the history before the first backup.
const NoSuchTable = 1146

// NoSuchSchema is what MySQL 8 says instead.
const NoSuchSchema = 1049

// Table returns the table that --history writes on a server.
func Table(s *model.Server) string {
	if s.Flavour == model.FlavourMariaDB && s.Release >= 101100 {
		return "mysql.mariadb_backup_history"
	}
	return "PERCONA_SCHEMA.xtrabackup_history"
}

// lastRows leaves the age to the server's clock. An SST of PXC has an account of its own.
const lastRows = `SELECT UNIX_TIMESTAMP() - UNIX_TIMESTAMP(end_time), UNIX_TIMESTAMP(end_time) - UNIX_TIMESTAMP(start_time),
 name, incremental, binlog_pos, partial, tool_command FROM %s WHERE partial = %s AND end_time IS NOT NULL
 AND LOCATE('mysql.pxc.sst.user', COALESCE(tool_command, '')) = 0 ORDER BY end_time DESC LIMIT 100`

func (s *Sources) history(ctx context.Context, members []*model.Node) (found []model.Backup, err error) {
	i := slices.IndexFunc(members, (*model.Node).Synced)
	if i < 0 {
		i = slices.IndexFunc(members, (*model.Node).Up)
	}
	if i < 0 {
		return nil, errors.New("the history table: no node answers")
	}
	n := members[i]
	table := Table(&n.Sample.Server)
	session, err := db.Dial(ctx, s.Driver, n.Address, n.Sample.Server.SparePort)
	if err == nil {
		defer session.Close()
		err = s.query(ctx, session, table, func(r db.Row) {
			b := model.Backup{
				Source: table, Ended: time.Now().Add(-r.Duration(0, time.Second)).Truncate(time.Second), Took: r.Duration(1, time.Second),
				Node: nodeNamed(members, r.Raw(2)), Incremental: r.Raw(3) == "Y", BinaryLog: logOf(r.Text(4, 512)),
			}
			if r.Raw(5) != "N" {
				b.Flaw = whyPartial(r.Raw(6))
			}
			found = append(found, b)
		})
	}
	switch {
	case err == nil, db.IsServerError(err, NoSuchTable, NoSuchSchema):
		return found, nil
	case db.IsServerError(err, db.Denied...):
		return nil, fmt.Errorf("the account lacks SELECT ON %s, or no backup has created that table yet", table)
	}
	return nil, fmt.Errorf("%s on %s: %w", table, n.Name, err)
}

// query risks a refusal, which the server counts and may log, only if backups are expected and nothing else can tell of them.
func (s *Sources) query(ctx context.Context, session *db.Session, table string, row func(db.Row)) error {
	if !s.Expected || s.Dir != "" || s.Stamp != "" || s.Operator != nil {
		schema, name, _ := strings.Cut(table, ".")
		sql := "SELECT TABLE_NAME FROM information_schema.TABLES" +
			" WHERE TABLE_SCHEMA = " + quote.Literal(schema) + " AND TABLE_NAME = " + quote.Literal(name)
		visible := false
		if err := session.Each(ctx, sql, 1, func(db.Row) { visible = true }); err != nil || !visible {
			return err
		}
	}
	for _, partial := range []string{"N", "Y"} { // apart, or many partial ones would hide the last whole one
		if err := session.Each(ctx, fmt.Sprintf(lastRows, table, quote.Literal(partial)), 7, row); err != nil {
			return err
		}
	}
	return nil
}

// nodeNamed returns the ID of the one node that --history=NAME names, or "". Nothing else in a row tells its node.
func nodeNamed(members []*model.Node, name string) string {
	named := slices.DeleteFunc(slices.Clone(members), func(n *model.Node) bool {
		return n.Name != name && (n.Sample == nil || n.Sample.Server.Hostname != name)
	})
	if len(named) != 1 {
		return ""
	}
	return named[0].ID
}
