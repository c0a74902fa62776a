package answer

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/protocol"
)

// command is a statement without a result set. do gets the submatches of form.
type command struct {
	form *regexp.Regexp
	do   func(*Session, []string) error
}

var commands []command

func compileCommands() {
	for _, c := range []struct {
		form string
		do   func(*Session, []string) error
	}{
		{`SET GLOBAL sql_error_log_rate = [01]`, func(*Session, []string) error { return nil }},
		{`SET SESSION information_schema_stats_expiry = 0`, func(*Session, []string) error { return nil }},
		{`SET (?:(GLOBAL|SESSION) )?(\w+ ?= ?.+)`, (*Session).setAll},
		{`SET (NAMES|(?:SESSION )?TRANSACTION) .+`, func(*Session, []string) error { return nil }},
		{`KILL (CONNECTION |QUERY )?(ID )?(\d+)`, (*Session).kill},
		{"USE `?(\\w+)`?", (*Session).use},
		{`(START|STOP) (?:ALL SLAVES|SLAVE|REPLICA)\b.*`, (*Session).startOrStopReplica},
		{`(BEGIN|COMMIT|ROLLBACK|START TRANSACTION)( READ ONLY)?`, (*Session).transact},
		{`BEGIN NOT ATOMIC (.+); END`, (*Session).block},
		{alterForm, (*Session).alter},
		{`SHUTDOWN`, (*Session).shutdown},
		{`(UN)?INSTALL SONAME 'sql_errlog'`, (*Session).errorLogPlugin},
	} {
		commands = append(commands, command{regexp.MustCompile("^" + c.form + "$"), c.do})
	}
}

// maxListings bounds a session's cache of parsed statements.
const maxListings = 100

// Answer runs one statement. The caller holds the cluster's lock.
func (s *Session) Answer(sql string) (*protocol.Result, error) {
	s.Node.Count.Questions++
	if lacksWords(s.Node.Engine.Profile, sql) {
		return nil, protocol.Errorf(protocol.ErrSyntax, "You have an error in your SQL syntax near '%s'", clip(sql, 80))
	}
	if l := s.listings[sql]; l != nil && l.err == nil {
		return l.answer(s)
	}
	if m := explainForm.FindStringSubmatch(sql); m != nil {
		return s.plan(m[1], m[2], m[3])
	}
	if m := codeLookup.FindStringSubmatch(sql); m != nil {
		return textResult(len(splitList(m[1])), nil), nil
	}
	if strings.Contains(sql, " FROM `") && s.Node.ServesData(s.dirtyReads) {
		if r := cmp.Or(s.sampleRows(sql), s.selectRows(sql)); r != nil {
			return r, nil
		}
	}
	if strings.HasPrefix(sql, "SELECT ") || strings.HasPrefix(sql, "SHOW ") {
		if len(s.listings) >= maxListings || s.listings == nil {
			s.listings = make(map[string]*listing)
		}
		l := parse(s.Node.Engine.Profile, sql)
		s.listings[strings.Clone(sql)] = l
		return l.answer(s)
	}
	sql = strings.Join(strings.Fields(sql), " ")
	for _, c := range commands {
		if m := c.form.FindStringSubmatch(sql); m != nil {
			if err := c.do(s, m[1:]); err != nil {
				return nil, err
			}
			return &protocol.Result{}, nil
		}
	}
	return nil, unsupported(sql)
}

// transact handles transaction control. A node that is not ready rejects everything but ROLLBACK.
func (s *Session) transact(words []string) error {
	if words[0] != "ROLLBACK" && !s.Node.ServesData(s.dirtyReads) {
		return notReady()
	}
	s.readOnly = words[1] != ""
	return nil
}

// block runs the statements of MariaDB's BEGIN NOT ATOMIC ... END until one fails.
func (s *Session) block(words []string) error {
	for one := range strings.SplitSeq(words[0], "; ") {
		if _, err := s.Answer(one); err != nil {
			return err
		}
	}
	return nil
}

func (s *Session) startOrStopReplica(words []string) error {
	s.Node.Link.Halt(words[0] == "STOP", s.Node.Engine.Now)
	return nil
}

func (s *Session) use(words []string) error {
	if !slices.Contains(group.Schemas, words[0]) {
		return protocol.Errorf(protocol.ErrBadSchema, "Unknown database '%s'", words[0])
	}
	s.Thread.Schema = words[0]
	return nil
}

// shutdown schedules a graceful shutdown.
func (s *Session) shutdown([]string) error {
	if !s.Node.ServesData(s.dirtyReads) && s.Node.Engine.Profile.Flavour == group.MariaDB {
		return notReady()
	}
	s.Node.Engine.Narrate(s.Node.Name + ": SHUTDOWN by a client")
	s.Node.Quitting = true
	return nil
}

// setAll handles SET with one or more assignments.
func (s *Session) setAll(words []string) error {
	for _, text := range splitList(words[1]) {
		name, to, _ := strings.Cut(text, "=")
		if err := s.set([]string{words[0], strings.TrimSpace(name), strings.TrimSpace(to)}); err != nil {
			return err
		}
	}
	return nil
}

func (s *Session) set(words []string) error {
	name, value, f := strings.ToLower(words[1]), words[2], s.Node.Engine.Profile
	v := f.Variable(name)
	if v == nil {
		return protocol.Errorf(protocol.ErrNoVariable, "Unknown system variable '%s'", name)
	}
	if other, ok := strings.CutPrefix(value, "@@"); ok {
		o := f.Variable(other)
		if o == nil {
			return protocol.Errorf(protocol.ErrNoVariable, "Unknown system variable '%s'", other)
		}
		value = o.Value(s.Node)
	}
	if quoted, ok := strings.CutPrefix(value, "'"); ok {
		value = strings.ReplaceAll(strings.TrimSuffix(quoted, "'"), "''", "'")
	}
	value, ok := v.Normalize(value)
	switch {
	case v.Access == group.ReadOnly:
		return protocol.Errorf(protocol.ErrReadOnly, "Variable '%s' is a read only variable", name)
	case v.Access == group.GlobalOnly && words[0] != "GLOBAL":
		return protocol.Errorf(protocol.ErrGlobalOnly, "Variable '%s' is a GLOBAL variable and should be set with SET GLOBAL", name)
	case v.Access == group.SessionOnly && words[0] == "GLOBAL":
		return protocol.Errorf(errSessionOnly, "Variable '%s' is a SESSION variable and can't be used with SET GLOBAL", name)
	case !ok:
		return protocol.Errorf(protocol.ErrWrongValue, "Variable '%s' can't be set to the value of '%s'", name, words[2])
	case words[0] == "GLOBAL":
		return v.Assign(s.Node, value, s.Thread)
	case name == "wsrep_dirty_reads":
		s.dirtyReads = value == "ON"
	}
	s.variables[v.Name] = value
	return nil
}

// unsupported returns the error for invalid SQL, and for valid SQL that the simulator does not implement.
func unsupported(sql string) *protocol.Error {
	return protocol.Errorf(protocol.ErrSyntax, "The simulated server has no answer to '%s'", clip(sql, 200))
}

func notReady() *protocol.Error {
	return protocol.Errorf(protocol.ErrNotReady, "WSREP has not yet prepared node for application use")
}

// kill answers KILL [CONNECTION|QUERY [ID]] n.
func (s *Session) kill(words []string) error {
	f := s.Node.Engine.Profile
	maria, query, byQuery := f.Flavour == group.MariaDB, words[0] == "QUERY ", words[1] != ""
	id, _ := strconv.ParseUint(words[2], 10, 64)
	if !s.Node.ServesData(s.dirtyReads) {
		return notReady()
	}
	victim := s.Node.Threads.Find(id, byQuery)
	switch {
	case victim == nil && byQuery:
		return protocol.Errorf(protocol.ErrNoQuery, "Unknown query id: %d", id)
	case victim == nil:
		return protocol.Errorf(protocol.ErrNoThread, "Unknown thread id: %d", id)
	case victim.System && maria:
		return protocol.Errorf(protocol.ErrKillDenied, "This is a high priority thread/query and cannot be killed without compromising "+
			"the consistency of the cluster")
	case victim.Role == group.RoleDDL && f.PXCSince(80023):
		return protocol.Errorf(protocol.ErrKillDenied, "The query is in TOI/NBO and cannot be killed")
	case victim.System, victim.Role == group.RoleDDL && !maria:
		return protocol.Errorf(protocol.ErrKillDenied, "You are not owner of thread %d", id)
	case victim.Role == group.RoleDump: // the replica connects anew
	case victim == s.Thread && !query:
		s.Quit = true
		return protocol.Errorf(protocol.ErrInterrupted, "Query execution was interrupted")
	case victim.Real != nil:
		if victim.Real.Interrupt(); !query {
			victim.Real.End()
		}
	default:
		victim.Kill(query)
	}
	return nil
}

// errSessionOnly is ER_LOCAL_VARIABLE.
const errSessionOnly = 1228

// lacksWords reports whether a statement of replication has words that PXC has dropped, or did not have yet.
func lacksWords(f *group.Profile, sql string) bool {
	var unknown []string
	switch {
	case f.PXCSince(80400):
		unknown = []string{"SHOW SLAVE ", "SHOW MASTER ", "START SLAVE", "STOP SLAVE", "RESET SLAVE", "RESET MASTER", "CHANGE MASTER "}
	case f.PXCBefore(80022):
		unknown = []string{"SHOW REPLICA", "START REPLICA", "STOP REPLICA", "RESET REPLICA"}
	}
	return slices.ContainsFunc(unknown, func(words string) bool { return strings.HasPrefix(sql, words) })
}

// errorLogPlugin makes the plugin's file. It stays empty: the simulator counts failures, but has no messages for them.
func (s *Session) errorLogPlugin(words []string) error {
	if words[0] == "" {
		s.Node.Disk.Files[s.Node.Disk.DataPath("sql_errors.log")] = group.File{}
	}
	return nil
}
