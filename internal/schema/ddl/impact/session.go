package impact

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/schema/ddl"
	"github.com/galeratop/galeratop/model"
)

// variables are those that a judgement depends on.
var variables = slices.Concat(ddl.Variables, []string{
	"autocommit", "collation_server", "innodb_buffer_pool_size", "lower_case_table_names", "sql_log_bin",
	"system_time_zone", "time_zone",
	"wsrep_max_ws_rows", "wsrep_max_ws_size", "wsrep_on", "wsrep_osu_method", "wsrep_trx_fragment_size",
})

// session follows the SET statements of a file.
type session struct {
	defaults ddl.Server
	set      map[string]string // user variables too, in which dumps keep the old values
	once     []ddl.Setting     // of SET STATEMENT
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

func (s *session) assign(settings []ddl.Setting) error {
	s.once = nil
	for _, setting := range settings {
		value, known := s.evaluate(setting)
		switch {
		case setting.Global:
			return fmt.Errorf("it sets %s for a whole server, which is not judged", setting.Name)
		case known:
			s.set[setting.Name] = value
		case slices.Contains(variables, setting.Name):
			return fmt.Errorf("the new value of %s is computed", setting.Name)
		default:
			delete(s.set, setting.Name)
		}
	}
	return nil
}

// addedModes is how Rails extends sql_mode.
var addedModes = regexp.MustCompile(`^(concat\(|@@sql_mode|'[\w,]*'|[ ,)])+$`)

func (s *session) evaluate(setting ddl.Setting) (value string, known bool) {
	text := strings.ToLower(setting.Value)
	switch {
	case setting.Constant:
		return setting.Value, true
	case text == "default":
		return s.defaults.Variables[setting.Name], true
	case setting.Name == "sql_mode" && addedModes.MatchString(text):
		return strings.NewReplacer("@@sql_mode", s.value("sql_mode"), "concat(", "", ")", "", "'", "", " ", "").Replace(text), true
	case strings.HasPrefix(text, "@@"):
		name := strings.TrimPrefix(text[2:], "session.")
		return s.value(name), slices.Contains(variables, name)
	}
	value, known = s.set[text]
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
