package catalog

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// Program is a trigger, a routine or an event.
type Program struct {
	Type ddl.ObjectType
	Name string
	Body string // "" if the account may not read it

	// Of a trigger:
	Table string
	Fires []ddl.Kind
}

// EventsOf reads EVENT_MANIPULATION, which has several since MariaDB 12. A word that is not known stands for all.
func EventsOf(manipulation string) (fires []ddl.Kind) {
	all := []ddl.Kind{ddl.Insert, ddl.Update, ddl.Delete}
	for word := range strings.SplitSeq(strings.ToLower(manipulation), ",") {
		if !slices.Contains(all, ddl.Kind(word)) {
			return all
		}
		fires = append(fires, ddl.Kind(word))
	}
	return fires
}

// Programs returns those of a database that the account sees.
func Programs(ctx context.Context, s *db.Session, schema string) (all []Program, err error) {
	is := " = " + quote.Literal(schema)
	for _, sql := range []string{
		"SELECT 'trigger', TRIGGER_NAME, EVENT_OBJECT_TABLE, EVENT_MANIPULATION, ACTION_STATEMENT" +
			" FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA" + is,
		"SELECT ROUTINE_TYPE, ROUTINE_NAME, '', '', ROUTINE_DEFINITION FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA" + is,
		"SELECT 'event', EVENT_NAME, '', '', '' FROM information_schema.EVENTS WHERE EVENT_SCHEMA" + is,
	} {
		err := query(ctx, s, sql, 5, func(r db.Row) {
			text := func(i int) string { return strings.Clone(r.Raw(i)) }
			all = append(all, Program{
				Type: ddl.ObjectType(strings.ToLower(text(0))), Name: text(1),
				Table: text(2), Fires: EventsOf(text(3)), Body: text(4),
			})
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Grants returns what an account may do when it has logged in. The zero Login is the session's own.
func Grants(ctx context.Context, s *db.Session, l ddl.Login) (all []privilege.Grant, err error) {
	add := func(r db.Row) { all = append(all, privilege.Parse(r.Raw(0))) }
	if l.User == "" {
		return all, s.Each(ctx, "SHOW GRANTS", 1, add)
	}
	if err := s.Each(ctx, "SHOW GRANTS FOR "+quote.Name(l.User)+"@"+quote.Name(l.Host), 1, add); err != nil {
		return nil, err
	}
	for _, g := range all {
		if g.DefaultRole != "" && err == nil {
			err = s.Each(ctx, "SHOW GRANTS FOR "+g.DefaultRole, 1, add)
		}
	}
	return all, err
}

// SetSinceStart returns the built-in defaults of the session variables that a SET GLOBAL has changed. Sessions that are
// older, as the appliers are, have not got the new value. Only MariaDB tells.
func SetSinceStart(ctx context.Context, s *db.Session) map[string]string {
	defaults := map[string]string{}
	if s.Server.Flavour == model.FlavourMariaDB {
		const sql = "SELECT LOWER(VARIABLE_NAME), DEFAULT_VALUE FROM information_schema.SYSTEM_VARIABLES" +
			" WHERE GLOBAL_VALUE_ORIGIN = 'SQL' AND VARIABLE_SCOPE = 'SESSION'"
		_ = s.Each(ctx, sql, 2, func(r db.Row) { defaults[r.Text(0, 64)] = r.Text(1, 1024) }) // a simulated server lacks it
	}
	return defaults
}
