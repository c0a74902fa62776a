package answer

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

// sum is a row of a summary by account, host, schema or table.
type sum struct {
	model.Who
	model.Clients
	seconds                    float64
	calls, read, sent, changed int64
}

type sums map[model.Who]*sum

func (all sums) of(who model.Who) *sum {
	if all[who] == nil {
		all[who] = &sum{Who: who}
	}
	return all[who]
}

func (all sums) rows() []any {
	byName := func(a, b *sum) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Table, b.Table)) }
	return list(slices.SortedFunc(maps.Values(all), byName)...)
}

// summaryTables are keyed by table and the alias that it is grouped by. All sources tell what the digests tell.
func summaryTables() map[string]*table {
	return map[string]*table{
		"events_statements_summary_by_user_by_event_name by_account": workBy("by_account", accountsOf),
		"events_statements_summary_by_user_by_event_name by_user":    workBy("by_user", accountsOf),
		"events_statements_summary_by_host_by_event_name by_host":    workBy("by_host", hostsOf),
		"table_io_waits_summary_by_table by_schema":                  workBy("by_schema", schemasOf),
		"table_io_waits_summary_by_table by_table":                   workBy("by_table", namedTables),
		"user_statistics who":                                        workBy("who", accountsOf),
		"client_statistics who":                                      workBy("who", hostsOf),
		"table_statistics by_schema":                                 workBy("by_schema", schemasOf),
		"table_statistics by_table":                                  workBy("by_table", namedTables),

		"processlist by_account": clientsBy("by_account", func(t *group.Thread) string { return t.User }),
		"processlist by_host":    clientsBy("by_host", func(t *group.Thread) string { return model.WithoutPort(t.Host) }),
		"processlist by_schema":  clientsBy("by_schema", func(t *group.Thread) string { return t.Schema }),
	}
}

func accountsOf(t *group.Template) []model.Who { return []model.Who{{Name: t.User()}} }

func hostsOf(t *group.Template) (all []model.Who) {
	for _, host := range t.Hosts() {
		all = append(all, model.Who{Name: host})
	}
	return all
}

func namedTables(t *group.Template) (all []model.Who) {
	for _, name := range tablesOf(t.Digest) {
		who := model.Who{Name: t.Schema, Table: name}
		if schema, table, qualified := strings.Cut(name, "."); qualified {
			who = model.Who{Name: schema, Table: table}
		}
		all = append(all, who)
	}
	return all
}

func schemasOf(t *group.Template) []model.Who {
	all := namedTables(t)
	for i := range all {
		all[i].Table = ""
	}
	return all
}

// workBy shares the work of each statement evenly among its groups.
func workBy(name string, groups func(*group.Template) []model.Who) *table {
	rows := func(s *Session) []any {
		all := sums{}
		for _, row := range digestRows(s) {
			d := row.(digest)
			among := groups(d.Template)
			for _, who := range among {
				to, n := all.of(who), int64(len(among))
				to.seconds, to.calls, to.read = to.seconds+d.Total.Seconds()/float64(n), to.calls+d.Calls/n, to.read+d.DigestRow.Examined/n
				to.sent, to.changed = to.sent+d.Sent/n, to.changed+d.DigestRow.Affected/n
			}
		}
		return all.rows()
	}
	return &table{rows: rows, columns: []column{
		of(name, func(r *sum) value { return textValue(r.Name) }),
		of("of_table", func(r *sum) value { return textOrNull(r.Table) }),
		of("seconds", func(r *sum) value { return fixedValue(r.seconds, 6) }),
		of("calls", func(r *sum) value { return intValue(r.calls) }),
		constant("failed", intValue(0)),
		constant("schema_changes", intValue(0)),
		of("rows_in", func(r *sum) value { return intValue(r.read) }),
		of("rows_out", func(r *sum) value { return intValue(r.sent) }),
		of("rows_altered", func(r *sum) value { return intValue(r.changed) }),
		of("engine_seconds", func(r *sum) value { return fixedValue(r.seconds/2, 6) }),
	}}
}

func clientsBy(name string, key func(*group.Thread) string) *table {
	rows := func(s *Session) []any {
		all := sums{}
		for _, t := range slices.Concat(s.Node.Threads.Clients, s.Node.Threads.Sessions) {
			if t == s.Thread {
				continue
			}
			to := all.of(model.Who{Name: key(t)})
			if to.Connections++; t.Command() != "Sleep" {
				to.Running, to.Elapsed = to.Running+1, to.Elapsed+t.Seconds()
			}
		}
		return all.rows()
	}
	return &table{rows: rows, columns: []column{
		of(name, func(r *sum) value { return textOrNull(r.Name) }),
		of("connections", func(r *sum) value { return intValue(r.Connections) }),
		of("running", func(r *sum) value { return intValue(r.Running) }),
		of("elapsed", func(r *sum) value { return fixedValue(r.Elapsed, 3) }),
	}}
}
