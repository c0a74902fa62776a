package ddlimpact

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// variables are those that a judgement depends on.
var variables = slices.Concat(ddl.Variables, followed, passwordChecks, []string{
	"collation_server", "innodb_buffer_pool_size", "log_bin", "log_bin_trust_function_creators", "lower_case_table_names",
	"pxc_strict_mode", "system_time_zone", "wsrep_max_ws_rows", "wsrep_max_ws_size",
})

// passwordChecks exist if a plugin may refuse a password.
var passwordChecks = []string{
	"cracklib_password_check_dictionary", "password_reuse_check_interval", "simple_password_check_digits", "validate_password_policy",
}

// session follows the SET statements of a file.
type session struct {
	defaults    ddl.Server
	set         map[string]string // user variables too, in which dumps keep the old values
	once        []ddl.Setting     // of SET STATEMENT
	changedAt   map[string]int    // the lines that have changed variables whose effects are not known
	transaction transaction
	locked      map[ddl.Name]bool // by LOCK TABLES; true for WRITE
}

// on returns the session as it would be on a server.
func (s *session) on(server ddl.Server) ddl.Server {
	for _, name := range variables {
		if value, ok := s.set[name]; ok {
			server = server.With(name, value)
		}
	}
	return server
}

func (s *session) value(name string) string {
	value, ok := s.set[name]
	if !ok {
		value = s.defaults.Variables[name]
	}
	for _, setting := range s.once {
		if setting.Name == name {
			value = setting.Value
		}
	}
	return strings.ToLower(value)
}

func (s *session) off(name string) bool {
	return slices.Contains([]string{"0", "off", "false"}, s.value(name))
}

func (s *session) strict() bool { return s.defaults.With("sql_mode", s.value("sql_mode")).Strict() }

// assign follows a SET. All its values are worked out before the first is assigned.
func (m *migration) assign(ctx context.Context, r *Result, settings []ddl.Setting) {
	m.once = nil
	next := maps.Clone(m.set)
	for _, setting := range settings {
		name := setting.Name
		value, known := m.evaluate(ctx, setting)
		next[name] = value
		switch {
		case setting.Global:
			r.note(NotUnderstood, Unknown, "it sets %s for a whole server, which is not judged", name)
			m.doubts.add(r, true)
			return
		case !known && !strings.HasPrefix(name, "@"):
			r.note(NotUnderstood, Unknown, "the new value of %s is computed", name)
			m.doubts.add(r, true)
			return
		case !known:
			delete(next, name)
		case !strings.HasPrefix(name, "@"):
			m.change(ctx, r, setting, value)
		}
	}
	wasOff := m.off("autocommit")
	m.set = next
	if wasOff && !m.off("autocommit") {
		m.transaction = transaction{}
	}
}

func (m *migration) change(ctx context.Context, r *Result, setting ddl.Setting, value string) {
	name := setting.Name
	m.checkAssignment(ctx, r, setting)
	delete(m.changedAt, name)
	if !vouched(name) && !same(value, m.usual(ctx, name)) {
		m.changedAt[name] = r.Line
	}
	if name == "sql_log_bin" {
		m.needGlobal(r, refused, privilege.SkipBinlog, "to set sql_log_bin")
	}
	if (name == "sql_log_bin" || name == "wsrep_on") && (m.transaction.open || m.transaction.tables != nil) {
		r.reject("%s cannot be set inside a transaction", name)
	}
}

func (m *migration) checkAssignment(ctx context.Context, r *Result, setting ddl.Setting) {
	var refusal *catalog.Refusal
	switch {
	case !setting.Constant || !errors.As(m.grammar.assignment(ctx, setting), &refusal):
	case slices.Contains(db.Denied, refusal.Code): // to our account
		m.needGlobal(r, refused, privilege.Settings, "or the like to set "+setting.Name)
	default:
		r.reject("%s", m.words(refusal))
	}
}

// usual returns the value that a new session has.
func (m *migration) usual(ctx context.Context, name string) string {
	if slices.Contains(variables, name) {
		return m.defaults.Variables[name]
	}
	return m.global(ctx, name)
}

func same(a, b string) bool {
	switches := strings.NewReplacer("true", "1", "on", "1", "false", "0", "off", "0")
	return switches.Replace(strings.ToLower(a)) == switches.Replace(strings.ToLower(b))
}

// forget drops the user variables, after a statement that may assign to them.
func (s *session) forget() {
	maps.DeleteFunc(s.set, func(name, _ string) bool { return strings.HasPrefix(name, "@") })
}

// addedModes is how Rails extends sql_mode.
var addedModes = lazy.Regexp(`^(concat\(|@@sql_mode|'[\w,]*'|[ ,)])+$`)

func (m *migration) evaluate(ctx context.Context, setting ddl.Setting) (value string, known bool) {
	text := strings.ToLower(setting.Value)
	switch {
	case setting.Constant:
		return setting.Value, true
	case text == "default":
		return m.usual(ctx, setting.Name), true
	case setting.Name == "sql_mode" && addedModes().MatchString(text):
		return strings.NewReplacer("@@sql_mode", m.value("sql_mode"), "concat(", "", ")", "", "'", "", " ", "").Replace(text), true
	}
	name, system := strings.CutPrefix(strings.Replace(text, "@@session.", "@@", 1), "@@")
	value, known = m.set[name]
	if !known && system && word().FindString(name) == name {
		return m.usual(ctx, name), true
	}
	return value, known
}

// checkReplicated notes the settings that keep a statement from other servers.
func (m *migration) checkReplicated(r *Result, definition bool) {
	method := m.value("wsrep_osu_method")
	if m.off("sql_log_bin") {
		r.note(NotReplicated, Harmless, "sql_log_bin is off, so asynchronous replicas do not get it")
	}
	switch {
	case !m.galera:
	case m.off("wsrep_on"):
		r.Stall = Range{}
		r.note(NotReplicated, Dangerous, "wsrep_on is off, so it changes only one node")
	case definition && (method == "rsu" || method == "1"):
		r.Stall = Range{}
		r.note(NotReplicated, Dangerous, "wsrep_OSU_method is RSU, so it changes only one node, whose writers wait")
	case definition && !slices.Contains([]string{"toi", "0", ""}, method):
		r.note(NotUnderstood, Unknown, "wsrep_OSU_method = %s is not judged", method)
	case m.off("sql_log_bin") && m.defaults.Flavour != model.FlavourMariaDB:
		r.note(NotReplicated, Dangerous, "without sql_log_bin, this server may not send it to the other nodes")
	}
}
