package ddlimpact

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/ddl"
)

const fillByUpdate = "Add it without a DEFAULT, then set the DEFAULT, then fill it by UPDATE"

// checkComputed notes values that would differ between the nodes. Galera sends an ALTER as text, with the time in whole
// seconds and without the session's time zone, and each node runs it by itself.
func (m *migration) checkComputed(r *Result, t *table, change *ddl.Change) {
	if !m.galera || t.temporary() || t.empty() {
		return
	}
	if t.now.Engine != innoDB && change.After.Engine == innoDB {
		r.note(Diverges, Unknown, "each node keeps the rows that it has in %s, and these were not replicated. A later write to one that "+
			"differs gets a node voted out. Stop its writers, copy the rows into a new InnoDB table, and rename both", t.name)
	}
	for _, c := range change.Computed {
		switch c.From {
		case ddl.Chance:
			r.note(Diverges, Dangerous, "each node would put other values into %s. %s", c.Column, fillByUpdate)
		case ddl.Microseconds:
			r.note(Diverges, Dangerous, "only one node would get the fraction of a second in %s. %s", c.Column, fillByUpdate)
		case ddl.OtherFunction:
			r.note(NotChecked, Unknown, "it is not known whether all nodes compute the same DEFAULT for %s. %s", c.Column, fillByUpdate)
		case ddl.TimeZone:
			m.checkTimeZone(r, c.Column)
		case ddl.RowOrder:
			if rowKey(t.now.Table) == nil {
				r.note(Diverges, Dangerous, "without a key, each node numbers %s in its own order. "+
					"Stop the table's writers, copy it by INSERT ... SELECT into one with that column, and rename both", c.Column)
			}
		}
	}
	if change.After.Versioned && !t.now.Versioned {
		r.note(Diverges, Harmless, "the hidden start time of the existing rows will differ between the nodes by up to a second")
	}
}

func (m *migration) checkTimeZone(r *Result, column string) {
	if m.sameTimeZone(r, column) {
		r.note(Diverges, Harmless, "run it in the servers' time_zone: if the client sets another, %s will differ between the nodes", column)
	}
}

func (m *migration) sameTimeZone(r *Result, what string) bool {
	if slices.ContainsFunc(m.once, func(s ddl.Setting) bool { return s.Name == "time_zone" }) { // it is part of the text
		return true
	}
	other := m.inOtherZone()
	if other != nil {
		r.note(Diverges, Dangerous, "the session's time_zone does not reach the other nodes, so %s would differ. "+
			"Put SET STATEMENT time_zone=... FOR in front", what)
	}
	return other == nil
}

// inOtherZone returns a node whose appliers do not have the session's time zone, or nil.
func (m *migration) inOtherZone() *node {
	for _, n := range m.nodes {
		if zone(n.applier().Variables["time_zone"], n.server) != zone(m.value("time_zone"), m.defaults) {
			return n
		}
	}
	return nil
}

// zone returns a time_zone in a form that can be compared.
func zone(name string, server ddl.Server) string {
	if strings.EqualFold(name, "system") {
		name = server.Variables["system_time_zone"]
	}
	if name == "+00:00" {
		return "utc"
	}
	return strings.ToLower(name)
}
