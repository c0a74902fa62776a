package inspect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/indexadvice"
)

// mostViews bounds the views that are looked into for one statement.
const mostViews = 50

// admit is the gate that every text passes on its way to EXPLAIN. Servers evaluate constant expressions, subqueries and
// derived tables while they plan, and a read-only transaction does not stop SET GLOBAL, a lock or a wait. It returns
// the text to send, or why none may be sent. If only some parts stand in the way, x.rest is the statement without them.
func (x *Explainer) admit(ctx context.Context, text string) (admitted, why string, err error) {
	text, ok := indexadvice.Unambiguous(text)
	if !ok {
		return "", "servers could read its comments or quotes in more than one way", nil
	}
	if why := unexplainable(text); why != "" {
		return "", why, nil
	}
	if indexadvice.Locks(text) && !x.writes {
		return "", wouldLock, nil
	}
	if !x.runsCode {
		stored, err := storedFunctions(ctx, x.s, x.db)
		if err != nil {
			return "", "", err
		}
		text, x.withheld = indexadvice.Screen(text, stored)
		if why, err := codeInViews(ctx, x.s, text, x.db, map[ddl.Name]bool{}); why != "" || err != nil {
			return "", model.Printable(why, 0), err
		}
	}
	switch {
	case len(x.withheld) > 0:
		why = model.Printable("planning it may run "+humanize.And(x.withheld)+optIn, 0)
	case indexadvice.Placeholders(text) > 0:
		why = "it is a prepared statement with unknown parameters"
	default:
		return text, "", nil
	}
	x.rest = text
	return "", why, nil
}

const optIn = "; galeratop explain --run-functions allows that"

const wouldLock = "planning it could lock rows or write; its plan is available only while it runs"

// isInnoDB reports whether a table is known to be InnoDB's. Only then is it harmless to plan a write to it alone: a
// view may be a join, and under wsrep_mode the EXPLAIN of a write to MyISAM or Aria is replicated in total order.
func isInnoDB(ctx context.Context, s *db.Session, name ddl.Name) (is bool) {
	const engine = "SELECT ENGINE FROM information_schema.TABLES WHERE TABLE_SCHEMA = %s AND TABLE_NAME = %s"
	sql := fmt.Sprintf(engine, quote.Literal(name.Schema), quote.Literal(name.Table))
	err := s.Each(ctx, sql, 1, func(r db.Row) { is = r.Raw(0) == "InnoDB" })
	return is && err == nil
}

// storedFunctions names, in lower case, the functions of a database that the account can call.
func storedFunctions(ctx context.Context, s *db.Session, schema string) (names []string, err error) {
	const list = "SELECT ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_TYPE = 'FUNCTION' AND ROUTINE_SCHEMA = "
	err = s.Each(ctx, list+quote.Literal(schema), 1, func(r db.Row) { names = append(names, strings.Clone(strings.ToLower(r.Raw(0)))) })
	return names, err
}

// codeInViews says which view of a text may run code, or "". A view that the account cannot see needs no look: servers
// refuse to plan it.
func codeInViews(ctx context.Context, s *db.Session, text, schema string, seen map[ddl.Name]bool) (why string, err error) {
	views, err := viewsAmong(ctx, s, indexadvice.PossibleViews(text, schema))
	if err != nil {
		return "", err
	}
	for _, v := range views {
		if seen[v.name] {
			continue
		}
		seen[v.name] = true
		definition, ok := indexadvice.Unambiguous(v.definition)
		switch _, parts := indexadvice.Screen(definition, nil); { // servers print the name of a stored function in quotes
		case v.definition == "":
			return fmt.Sprintf("the view %s may run functions, and the account lacks SHOW VIEW to find out", v.name), nil
		case !ok || len(seen) > mostViews:
			return fmt.Sprintf("the view %s could not be checked for functions%s", v.name, optIn), nil
		case indexadvice.Locks(definition):
			return wouldLock, nil
		case len(parts) > 0:
			return fmt.Sprintf("planning it may run %s in the view %s%s", humanize.And(parts), v.name, optIn), nil
		}
		if why, err := codeInViews(ctx, s, definition, v.name.Schema, seen); why != "" || err != nil {
			return why, err
		}
	}
	return "", nil
}

type view struct {
	name       ddl.Name
	definition string // "" if the account may not read it
}

// viewsAmong asks for each schema by itself, so that the server lists no others.
func viewsAmong(ctx context.Context, s *db.Session, names map[string][]string) (all []view, err error) {
	const list = "SELECT TABLE_SCHEMA, TABLE_NAME, VIEW_DEFINITION FROM information_schema.VIEWS" +
		" WHERE TABLE_SCHEMA = %s AND TABLE_NAME IN (%s)"
	queries := make([]string, 0, len(names))
	for _, schema := range slices.Sorted(maps.Keys(names)) {
		literals := make([]string, len(names[schema]))
		for i, name := range names[schema] {
			literals[i] = quote.Literal(name)
		}
		queries = append(queries, fmt.Sprintf(list, quote.Literal(schema), strings.Join(literals, ", ")))
	}
	if len(queries) == 0 {
		return nil, nil
	}
	err = s.Each(ctx, strings.Join(queries, " UNION ALL "), 3, func(r db.Row) {
		all = append(all, view{ddl.Name{Schema: strings.Clone(r.Raw(0)), Table: strings.Clone(r.Raw(1))}, strings.Clone(r.Raw(2))})
	})
	return all, err
}
