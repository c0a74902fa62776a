package ddlimpact

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model/ddl"
)

// program is a trigger, a routine or an event that would exist by now.
type program struct {
	catalog.Program
	on *table // of a trigger that the file creates
}

var (
	errSequence = errors.New("it is a sequence")
	rowColumn   = lazy.Regexp(`(?i)\b(?:new|old)\.(` + identifier + `)`)
)

func (m *migration) programsOf(ctx context.Context, schema string) ([]program, error) {
	if _, known := m.programs[schema]; !known {
		stored, err := read(ctx, m.nodes[0], catalog.Programs, schema)
		if err != nil {
			return nil, err
		}
		m.programs[schema] = nil
		for _, p := range stored {
			m.programs[schema] = append(m.programs[schema], program{Program: p})
		}
	}
	return m.programs[schema], nil
}

func (p program) belongsTo(t *table) bool {
	return p.on == t || (p.on == nil && t.stored != nil && p.Table == t.stored.Name.Table)
}

// triggers returns those that a table would have by now, and that the account sees.
func (m *migration) triggers(ctx context.Context, t *table) ([]program, error) {
	all, err := m.programsOf(ctx, t.name.Schema)
	return slices.DeleteFunc(slices.Clone(all), func(p program) bool { return !p.belongsTo(t) }), err
}

// withoutTriggers returns nil if a table would have none.
func (m *migration) withoutTriggers(ctx context.Context, t *table) error {
	found, err := m.triggers(ctx, t)
	if len(found) > 0 {
		return errors.New("the table has triggers")
	}
	return err
}

// object judges a statement about something that holds no rows.
func (m *migration) object(ctx context.Context, r *Result, s *ddl.Statement) {
	if s.Kind == ddl.Account {
		m.accounts(r, s)
		return
	}
	o := s.Object
	for _, name := range o.Names {
		if s.Verb != ddl.Drop && m.collation(ctx, r, name.Schema) == "" {
			m.noDatabase(r, name.Schema)
		}
		if o.Type == ddl.ASequence && m.galera {
			m.checkSequence(r, s)
		}
		if o.Type == ddl.AView || o.Type == ddl.ASequence {
			m.viewOrSequence(ctx, r, s, name)
		} else {
			m.program(ctx, r, s, name)
		}
	}
	m.checkDefiner(r, s)
}

func (m *migration) checkDefiner(r *Result, s *ddl.Statement) {
	o := s.Object
	if o.Definer != nil && *o.Definer != m.account.login {
		then := refused
		if o.Type == ddl.AView || o.Type == ddl.ATrigger {
			then = splits
		}
		m.needGlobal(r, then, privilege.Definer, "for its DEFINER")
	}
	if m.galera && s.Verb == ddl.Alter && o.Definer == nil && o.Type != ddl.ASequence && o.Type != ddl.AnEvent {
		r.note(Splits, Unknown, "the other nodes may not alter the %s, or store another definer: drop it and create it again", o.Type)
	}
}

// settle notes a statement that does not fit whether its object exists, and reports whether it has an effect.
func settle(r *Result, s *ddl.Statement, name string, exists bool) bool {
	switch {
	case s.Replace || exists != (s.Verb == ddl.Create):
		return true
	case s.IfExists:
	case exists:
		r.reject("the %s %s exists already", s.Object.Type, name)
	default:
		r.note(NotRead, Unknown, "the %s %s does not exist, or the account does not see it", s.Object.Type, name)
	}
	return false
}

func (m *migration) checkSequence(r *Result, s *ddl.Statement) {
	if s.Object.Cached {
		r.reject("Galera takes a sequence only with INCREMENT BY 0 or NOCACHE")
	}
	if s.Verb == ddl.Create && !s.Says("engine") && cmp.Or(m.value("default_storage_engine"), innoDB) != innoDB {
		r.reject("Galera takes a sequence only with ENGINE=InnoDB")
	}
}

func (t *table) sequence() bool {
	return errors.Is(t.err, errSequence) || (t.err == nil && t.now.Options["sequence"] == "1")
}

func (m *migration) viewOrSequence(ctx context.Context, r *Result, s *ddl.Statement, name ddl.Name) {
	t := m.use(ctx, r, name)
	is, becomes, needs := t.sequence(), errSequence, []string{strings.ToUpper(string(s.Verb))}
	if s.Kind == ddl.View {
		is, becomes = errors.Is(t.err, catalog.ErrView), catalog.ErrView
		needs = map[ddl.Verb][]string{ddl.Create: {"CREATE VIEW"}, ddl.Alter: {"CREATE VIEW", "DROP"}, ddl.Drop: {"DROP"}}[s.Verb]
		m.viewReads(ctx, r, s)
	}
	if s.Replace {
		needs = append(needs, "DROP")
	}
	m.need(r, refused, name, needs...)
	switch {
	case !is && !t.missing() && s.Verb == ddl.Drop && s.IfExists: // a dump drops both a table and a view of each name
	case !is && !t.missing():
		r.note(NotChecked, Unknown, "%s is no %s, or cannot be read", name, s.Object.Type)
	case !settle(r, s, name.String(), is):
	case s.Verb == ddl.Drop:
		m.replace(name, &table{err: catalog.ErrMissing})
	default:
		m.replace(name, &table{err: becomes})
	}
}

// viewReads checks the query of a view, which the first node does after it has sent the statement.
func (m *migration) viewReads(ctx context.Context, r *Result, s *ddl.Statement) {
	for _, t := range m.reads(ctx, r, s, splits) {
		if t.temporary() || t.name == m.key(s.Tables[0]) {
			r.note(Splits, Unknown, "it reads itself or a temporary table, so the nodes may not all refuse it")
		}
	}
	for _, f := range m.storedCalls(ctx, r, s.Words) {
		m.need(r, splits, ddl.Name{Schema: f.Schema}, "EXECUTE")
		if m.find(ctx, r, ddl.AFunction, f) < 0 {
			r.note(NotRead, Unknown, "the function %s does not exist, or the account does not see it", f)
		}
	}
}

// find returns the position of a program among those of its database, or -1.
func (m *migration) find(ctx context.Context, r *Result, what ddl.ObjectType, name ddl.Name) int {
	all, err := m.programsOf(ctx, name.Schema)
	if err != nil {
		r.note(NotRead, Unknown, "%s: %v", name, err)
	}
	return slices.IndexFunc(all, func(p program) bool { return p.Type == what && strings.EqualFold(p.Name, name.Table) })
}

func (m *migration) program(ctx context.Context, r *Result, s *ddl.Statement, name ddl.Name) {
	o := s.Object
	p := program{Program: catalog.Program{Type: o.Type, Name: name.Table, Fires: o.Fires, Body: o.Body}}
	if len(s.Tables) > 0 {
		p.on = m.existing(ctx, r, s.Tables[0], false)
		checkRowColumns(r, p)
	}
	m.checkProgram(r, s, ddl.Name{Schema: name.Schema})
	if d := m.doubts.about(&table{name: name}); d.line > 0 && !s.IfExists && !s.Replace {
		r.note(AfterUnknown, Unknown, "line %d may have changed %s", d.line, name)
	}
	at := m.find(ctx, r, o.Type, name)
	if _, known := m.programs[name.Schema]; !known || !settle(r, s, name.String(), at >= 0) {
		return
	}
	if at >= 0 {
		if old := m.programs[name.Schema][at]; p.on != nil && !old.belongsTo(p.on) {
			r.reject("the trigger %s is of another table", name)
		}
		m.programs[name.Schema] = slices.Delete(m.programs[name.Schema], at, at+1)
	}
	if s.Verb != ddl.Drop {
		m.programs[name.Schema] = append(m.programs[name.Schema], p)
	}
}

// rowColumns returns those that a trigger names with NEW or OLD.
func (p program) rowColumns() (names []string) {
	for _, found := range rowColumn().FindAllStringSubmatch(quoted().ReplaceAllString(p.Body, "''"), -1) {
		names = append(names, strings.Trim(found[1], "`"))
	}
	return names
}

func checkRowColumns(r *Result, trigger program) {
	for _, name := range trigger.rowColumns() {
		if trigger.on != nil && trigger.on.now.Column(name) == nil {
			r.reject("%s has no column %s", trigger.on.name, name)
		}
	}
}

// checkTriggers knows that a server lets a column go which a trigger uses, and then fails each write that fires it.
func (m *migration) checkTriggers(ctx context.Context, r *Result, t *table, after *ddl.Table) {
	if !lacksColumn(after, t.now.Table) {
		return
	}
	triggers, err := m.triggers(ctx, t)
	if err != nil {
		r.note(NotRead, Unknown, "the triggers of %s: %v", t.name, err)
	}
	isLost := func(name string) bool { return t.now.Column(name) != nil && after.Column(name) == nil }
	for _, trigger := range triggers {
		if i := slices.IndexFunc(trigger.rowColumns(), isLost); i >= 0 {
			r.note(RunsCode, Dangerous, "the trigger %s uses the column %s, so writes to %s would fail: drop it first",
				trigger.Name, trigger.rowColumns()[i], t.name)
		}
	}
}

func (m *migration) checkProgram(r *Result, s *ddl.Statement, database ddl.Name) {
	o := s.Object
	guarded := m.value("log_bin") == "on" && m.off("log_bin_trust_function_creators")
	switch {
	case o.Type == ddl.AnEvent:
		m.need(r, refused, database, "EVENT")
		if m.galera && s.Verb != ddl.Drop {
			m.checkSchedule(r, o)
		}
	case o.Type == ddl.ATrigger && s.Verb == ddl.Drop:
		m.need(r, refused, database, "TRIGGER")
	case o.Type == ddl.ATrigger && guarded:
		m.needGlobal(r, refused, privilege.Super, "(log_bin is on)")
	case o.Type == ddl.ATrigger:
	case s.Verb != ddl.Create:
		m.need(r, refused, database, "ALTER ROUTINE")
	default:
		m.need(r, refused, database, "CREATE ROUTINE")
		m.need(r, splits, database, "ALTER ROUTINE", "EXECUTE") // or one node grants them to the creator
	}
	if o.Type == ddl.AFunction && s.Verb == ddl.Create && guarded {
		m.needGlobal(r, splits, privilege.Super, "(log_bin is on, and log_bin_trust_function_creators off)")
		if !o.Declared {
			r.reject("with log_bin, a function must say DETERMINISTIC, NO SQL or READS SQL DATA")
		}
	}
}

func (m *migration) checkSchedule(r *Result, event *ddl.Object) {
	if m.inOtherZone() != nil {
		r.note(Splits, Unknown, "the other nodes keep this time_zone, and convert times by it in later changes: use the servers' own")
	}
	if event.Unsteady {
		r.note(Splits, Unknown, "each node may work out another schedule: use EVERY, a constant for STARTS, and no ENDS")
	}
}

// accounts judges a statement on users, roles or grants. The first node checks much of it only after it has sent it.
func (m *migration) accounts(r *Result, s *ddl.Statement) {
	checked := slices.ContainsFunc(passwordChecks, func(name string) bool { return m.value(name) != "" })
	grants := s.Says("grant", "revoke")
	switch {
	case !m.galera:
	case s.Says("flush"):
		m.need(r, refused, ddl.Name{}, "RELOAD")
		return
	case s.Says("current_user", "current_role", "admin", "via", "proxy", "default") || (grants && !s.Says("on")) ||
		(s.Says("password", "identified") && (checked || !s.Says("by", "for"))):
		r.note(Splits, Unknown, "the nodes may not all treat this kind of statement on accounts alike")
	case s.Object != nil:
		m.need(r, refused, ddl.Name{}, "CREATE USER")
	case !m.account.may("ALL PRIVILEGES", ddl.Name{}) || !m.account.may("GRANT OPTION", ddl.Name{}):
		r.note(Privilege, Unknown, "the first node may refuse it after the others have got it, unless --account has all privileges")
	}
	r.note(Untried, Harmless, "if it does not fit the accounts that exist, all nodes refuse it")
}
