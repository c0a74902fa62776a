package db

import (
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Status is the first of a tick's two round trips. Naming the variables keeps
// the answer at a third of SHOW STATUS LIKE 'wsrep%' and adds the few others
// without another trip.
var Status = &Statement{
	Name:     "status",
	Prepared: true,
	Forms: []Form{{
		SQL:     statusOf(statusNames()),
		Columns: []string{"Variable_name", "Value"},
	}},
	Start: func(s *model.Sample) { s.Status = model.Status{} },
	Row: func(s *model.Sample, r Row) {
		name, value := r.Raw(0), model.Printable(r.Raw(1), 4096)
		if name == "wsrep_incoming_addresses" {
			value = s.Server.FillPorts(value)
		}
		if isNumber(value) { // it changes with every tick, and would only displace what recurs
			s.Status.Set(name, strings.Clone(value))
		} else {
			s.Status.Set(name, shared(value))
		}
	},
}

func isNumber(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return (r < '0' || r > '9') && r != '.' })
}

func statusNames() []string {
	names := make([]string, len(model.StatusVariables))
	for i, v := range model.StatusVariables {
		names[i] = v.Name
	}
	return names
}

func statusOf(names []string) string {
	return "SHOW GLOBAL STATUS WHERE Variable_name IN " + inList(names)
}
