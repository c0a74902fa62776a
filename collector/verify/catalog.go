package verify

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
)

// name is a qualified table name.
type name struct{ schema, table string }

func (n name) String() string { return n.schema + "." + n.table }
func (n name) quoted() string { return quote.Name(n.schema, n.table) }

// whereTables returns an information_schema WHERE clause for tables of one schema.
func whereTables(names []name) string {
	tables := make([]string, len(names))
	for i, n := range names {
		tables[i] = quote.Literal(n.table)
	}
	return " WHERE TABLE_SCHEMA = " + quote.Literal(names[0].schema) + " AND TABLE_NAME IN (" + strings.Join(tables, ", ") + ")"
}

var systemSchemas = []string{"information_schema", "performance_schema", "mysql", "sys"}

// Wanted reports whether the table matches a pattern: shop, shop.orders, shop.ord*. No patterns match all tables; a
// leading ! excludes.
func Wanted(patterns []string, schema, table string) bool {
	flat := strings.NewReplacer("/", "\x01").Replace // path.Match treats slashes specially
	wanted, named := false, false
	for _, p := range patterns {
		p, not := strings.CutPrefix(p, "!")
		if !strings.Contains(p, ".") {
			p += ".*"
		}
		named = named || !not
		if is, _ := path.Match(flat(p), flat(schema+"."+table)); is {
			if not {
				return false
			}
			wanted = true
		}
	}
	return wanted || !named
}

// Exactly returns the patterns that match these tables, each given as schema.table, and no others.
func Exactly(tables []string) (patterns []string) {
	escape := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "!", `\!`)
	for _, table := range tables {
		patterns = append(patterns, escape.Replace(table))
	}
	return patterns
}

// names returns the wanted tables that exist on any server.
func (r *run) names(ctx context.Context) ([]name, error) {
	has := make([][]name, len(r.servers))
	err := r.each(ctx, r.servers, func(ctx context.Context, i int, s *server) error {
		var schemas []string
		has[i] = nil
		err := r.query(ctx, s, "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA", 1, func(row db.Row) {
			if schema := strings.Clone(row.Raw(0)); !slices.Contains(systemSchemas, strings.ToLower(schema)) {
				schemas = append(schemas, schema)
			}
		})
		for _, schema := range schemas {
			if err != nil {
				break
			}
			sql := "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = " + quote.Literal(schema) +
				" AND TABLE_TYPE <> 'TEMPORARY'"
			err = r.query(ctx, s, sql, 1, func(row db.Row) {
				if table := strings.Clone(row.Raw(0)); Wanted(r.Tables, schema, table) {
					has[i] = append(has[i], name{schema, table})
				}
			})
		}
		return err
	})
	var all []name
	for i, s := range r.servers {
		if s.excluded == "" {
			all = append(all, has[i]...)
		}
	}
	slices.SortFunc(all, func(a, b name) int {
		return cmp.Or(strings.Compare(a.schema, b.schema), strings.Compare(a.table, b.table))
	})
	return slices.Compact(all), err
}

// hidden reports whether the account may be unable to see some tables. Privileges from roles do not count:
// USER_PRIVILEGES does not list them.
func (r *run) hidden(ctx context.Context) (bool, error) {
	sees := make([]bool, len(r.servers))
	err := r.each(ctx, r.servers, func(ctx context.Context, i int, s *server) error {
		sees[i] = false
		return r.query(ctx, s, `SELECT 1 FROM information_schema.USER_PRIVILEGES WHERE PRIVILEGE_TYPE = 'SELECT'
 AND GRANTEE = CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')`, 1, func(db.Row) { sees[i] = true })
	})
	for i, s := range r.servers {
		if s.excluded == "" && !sees[i] {
			return true, err
		}
	}
	return false, err
}
