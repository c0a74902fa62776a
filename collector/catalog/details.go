package catalog

import (
	"context"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// encoded matches what InnoDB spells differently in its names.
var encoded = regexp.MustCompile(`\W+`)

// AddStorage adds the traces of earlier changes that only InnoDB's dictionary shows. It needs PROCESS.
func AddStorage(ctx context.Context, s *db.Session, t *ddl.Table) error {
	prefix, versions := "information_schema.INNODB_SYS_", "0"
	if s.Server.Flavour != model.FlavourMariaDB && s.Server.Release >= 80000 {
		prefix = "information_schema.INNODB_"
		if s.Server.Release >= 80029 {
			versions = "t.TOTAL_ROW_VERSIONS"
		}
	}
	file := encoded.ReplaceAllString(t.Name.Schema, "%") + "/" + encoded.ReplaceAllString(t.Name.Table, "%")
	sql := "SELECT i.NAME, " + versions + " FROM " + prefix + "TABLES t STRAIGHT_JOIN " + prefix + "INDEXES i ON i.TABLE_ID = t.TABLE_ID" +
		" WHERE SUBSTRING_INDEX(t.NAME, '#', 1) LIKE " + quote.Literal(file)
	return s.Each(ctx, sql, 2, func(r db.Row) {
		t.HiddenDocID = t.HiddenDocID || r.Raw(0) == "FTS_DOC_ID_INDEX"
		t.RowVersions = max(t.RowVersions, int(r.Num(1).V))
	})
}

// Tables names the tables and views of a database that the account sees.
func Tables(ctx context.Context, s *db.Session, schema string) ([]string, error) {
	return column(ctx, s, "SHOW TABLES FROM "+quote.Name(schema))
}

// Collation returns the default of a database, or "" if the account sees no such database.
func Collation(ctx context.Context, s *db.Session, schema string) (string, error) {
	found, err := column(ctx, s, "SELECT DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = "+quote.Literal(schema))
	if len(found) == 0 {
		return "", err
	}
	return found[0], err
}

func column(ctx context.Context, s *db.Session, sql string) (values []string, err error) {
	err = query(ctx, s, sql, 1, func(r db.Row) { values = append(values, strings.Clone(r.Raw(0))) })
	return values, err
}
