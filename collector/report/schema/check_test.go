package schema

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// table returns a table without faults, with the changes applied.
func table(name string, changes ...func(*Table)) *Table {
	t := &Table{
		Name: name, Engine: "InnoDB", Rows: model.N(1000), Data: model.N(1 << 20), Secondary: model.N(0),
		Columns: []Column{{Name: "id", Type: "int(11)"}, {Name: "n", Type: "int(11)"}},
		Indexes: []*Index{{Name: primary, Unique: true, Kind: "BTREE", Parts: []Part{{Column: "id", Position: 1}}}},
	}
	for _, change := range changes {
		change(t)
	}
	return t
}

func indexed(name string, columns ...string) func(*Table) {
	return func(t *Table) {
		x := &Index{Name: name, Kind: "BTREE", Reads: model.N(5)}
		for i, c := range columns {
			x.Parts = append(x.Parts, Part{Column: c, Position: int64(i + 1)})
		}
		t.Indexes = append(t.Indexes, x)
	}
}

// child refers to the table parent.
func child(t *Table) {
	t.Foreign = []*ForeignKey{{Name: "fk", Columns: []string{"n"}, Schema: "shop", Parent: "parent", Referred: []string{"id"}}}
}

func judged(change func(*Scope), tables ...*Table) []string {
	s := &Scope{
		Schema: Schema{Name: "shop", Tables: tables}, Node: "db1", Stride: 3, IndexStatsSpan: 30 * 24 * time.Hour, Cluster: true,
		Now: time.Date(2026, 12, 18, 0, 0, 0, 0, time.UTC),
	}
	if change != nil {
		change(s)
	}
	var out []string
	for _, f := range Run(s) {
		out = append(out, f.Rule+" "+f.About)
	}
	slices.Sort(out)
	return out
}

func TestChecksFlagOnlyFaultySchemas(t *testing.T) {
	parent := table("parent")
	for name, c := range map[string]struct {
		tables []*Table
		change func(*Scope)
		want   string
	}{
		"a sound table":                        {tables: []*Table{table("orders")}},
		"its child":                            {tables: []*Table{parent, table("child", child)}},
		"the parent is gone":                   {tables: []*Table{table("child", child)}, want: "parent-missing shop.child.fk"},
		"the parent may be hidden":             {tables: []*Table{table("child", child)}, change: func(s *Scope) { s.Hidden = true }},
		"the child's type is larger":           {tables: []*Table{parent, table("child", child, func(t *Table) { t.Columns[1].Type = "bigint(20)" })}, want: "key-types shop.child.fk"},
		"it is only shown wider":               {tables: []*Table{parent, table("child", child, func(t *Table) { t.Columns[1].Type = "int" })}},
		"a large table":                        {tables: []*Table{table("big", func(t *Table) { t.Rows = model.N(1e9) })}, want: "long-alter shop.big"},
		"a large table outside of a cluster":   {tables: []*Table{table("big", func(t *Table) { t.Rows = model.N(1e9) })}, change: func(s *Scope) { s.Cluster = false }},
		"rows like files":                      {tables: []*Table{table("files", func(t *Table) { t.Data = model.N(1 << 30) })}, want: "long-rows shop.files"},
		"more index than data":                 {tables: []*Table{table("t", func(t *Table) { t.Secondary = model.N(1 << 30) })}, want: "heavy-indexes shop.t"},
		"an index that is read":                {tables: []*Table{table("t", indexed("kn", "n"))}},
		"one that nobody reads":                {tables: []*Table{table("t", indexed("kn", "n"), unread)}, want: "unused-index shop.t.kn"},
		"nobody has counted for long":          {tables: []*Table{table("t", indexed("kn", "n"), unread)}, change: func(s *Scope) { s.IndexStatsSpan = time.Hour }},
		"a foreign key needs it":               {tables: []*Table{parent, table("t", indexed("kn", "n"), unread, child)}},
		"ids are counted by it":                {tables: []*Table{table("t", indexed("kn", "n"), unread, func(t *Table) { t.Columns[1].AutoIncrement = true })}},
		"a longer one begins with it":          {tables: []*Table{table("t", indexed("a", "n"), indexed("b", "n", "id"))}, want: "duplicate-index shop.t.a"},
		"queries do not use the longer one":    {tables: []*Table{table("t", indexed("a", "n"), indexed("b", "n", "id"), func(t *Table) { t.Indexes[2].Hidden = true })}},
		"the longer one has another order":     {tables: []*Table{table("t", indexed("a", "n"), indexed("b", "id", "n"))}},
		"a unique one keeps values apart":      {tables: []*Table{table("t", indexed("a", "n"), func(t *Table) { t.Indexes[1].Unique = true }, indexed("b", "n", "id"))}},
		"an event on two nodes":                {change: events(true, true), want: "event-twice shop.nightly"},
		"an event on one":                      {change: events(true, false)},
		"ids of which a quarter is left":       {tables: []*Table{table("t", counts("int(11)", 1_700_000_000))}, want: "ids-run-out shop.t"},
		"the same in a larger type":            {tables: []*Table{table("t", counts("int(10) unsigned", 1_700_000_000))}},
		"partitions by day that end next week": {tables: []*Table{table("t", days("to_days(`d`)", "740343"))}, want: "partitions-end shop.t"},
		"partitions that end next year":        {tables: []*Table{table("t", days("year(`d`)", "2028"))}},
	} {
		if got := strings.Join(judged(c.change, c.tables...), ", "); got != c.want {
			t.Errorf("%s: found %q, not %q", name, got, c.want)
		}
	}
}

func unread(t *Table) { t.Indexes[1].Reads = model.N(0) }

func counts(kind string, next int64) func(*Table) {
	return func(t *Table) {
		t.Columns[0].Type, t.Columns[0].AutoIncrement, t.NextID = kind, true, model.N(next)
		t.Columns[0].Definition = kind + " NOT NULL INVISIBLE AUTO_INCREMENT COMMENT 'of the order'"
	}
}

func TestALargerColumnKeepsAllElseThatItsDefinitionSays(t *testing.T) {
	for kind, want := range map[string]string{
		"int(11)":          "ALTER TABLE `shop`.`t` MODIFY `id` bigint NOT NULL INVISIBLE AUTO_INCREMENT COMMENT 'of the order';",
		"int(10) unsigned": "ALTER TABLE `shop`.`t` MODIFY `id` bigint unsigned NOT NULL INVISIBLE AUTO_INCREMENT COMMENT 'of the order';",
		"int unsigned":     "ALTER TABLE `shop`.`t` MODIFY `id` bigint unsigned NOT NULL INVISIBLE AUTO_INCREMENT COMMENT 'of the order';",
	} {
		s := &Scope{Schema: Schema{Name: "shop", Tables: []*Table{table("t", counts(kind, 4_200_000_000))}}}
		if found := Run(s); len(found) != 1 || found[0].SQL != want {
			t.Errorf("%s: %+v", kind, found)
		}
		s.Tables[0].Columns[0].Definition = ""
		if found := Run(s); len(found) != 1 || found[0].SQL != "" {
			t.Errorf("%s, without its definition: %+v", kind, found)
		}
	}
}

func TestAShortListThatFillsItsTypeIsNoEmergency(t *testing.T) {
	for rows, want := range map[int64]model.Level{120: model.LevelNotice, 40: model.LevelNotice, 3: model.LevelCritical} {
		short := table("states", counts("tinyint(4)", 121), func(t *Table) { t.Rows = model.N(rows) })
		s := &Scope{Schema: Schema{Name: "shop", Tables: []*Table{short}}, Stride: 3}
		if found := Run(s); len(found) != 1 || found[0].Level != want {
			t.Errorf("%d rows: %+v", rows, found)
		}
	}
}

func days(expression, bound string) func(*Table) {
	return func(t *Table) {
		t.Partitions = []Partition{{Name: "p1", Method: "RANGE", Expression: expression, Bound: bound}}
	}
}

func events(here, there bool) func(*Scope) {
	return func(s *Scope) {
		s.Programs = []Program{{Kind: "event", Name: "nightly", Enabled: here}}
		s.Copies = []Copy{{Schema{Name: "shop", Programs: []Program{{Kind: "event", Name: "nightly", Enabled: there}}}, "db2"}}
	}
}

func TestATableOfFormerYearsIsNoEmergency(t *testing.T) {
	for bound, want := range map[string]model.Level{"2026": model.LevelNotice, "2027": model.LevelWarning} {
		s := &Scope{Schema: Schema{Name: "shop", Tables: []*Table{table("t", days("year(`d`)", bound))}}, Now: time.Date(2026, 12, 25, 0, 0, 0, 0, time.UTC)}
		if found := Run(s); len(found) != 1 || found[0].Level != want {
			t.Errorf("%s: %+v", bound, found)
		}
	}
}

func TestTheNodeWhoseTableDiffersIsNamed(t *testing.T) {
	copyOf := func(node string, tables ...*Table) Copy { return Copy{Schema{Name: "shop", Tables: tables}, node} }
	s := &Scope{Schema: Schema{Name: "shop", Tables: []*Table{table("t", indexed("kn", "n"))}}, Node: "db1", Cluster: true}
	s.Copies = []Copy{copyOf("db2", table("t")), copyOf("db3", table("t"))}
	found := Run(s)
	if len(found) != 1 || len(found[0].Evidence) != 1 || found[0].Evidence[0].Node != "db1" {
		t.Errorf("an index that only db1 has: %+v", found)
	}
}

func TestWhatOnlyLooksDifferentIsTheSame(t *testing.T) {
	older := table("t", func(t *Table) { t.Columns[1].Collation = "utf8_bin" })
	newer := table("t", func(t *Table) { t.Columns[0].Type, t.Columns[1].Collation = "int", "utf8mb3_bin" })
	view := func(body string) []Program { return []Program{{Kind: "view", Name: "v", Body: body}} }
	s := &Scope{Schema: Schema{Name: "shop", Tables: []*Table{older}, Programs: view("a")}, Node: "db1", Cluster: true, MixedVersions: true}
	s.Copies = []Copy{{Schema{Name: "shop", Tables: []*Table{newer}, Programs: view("b")}, "db2"}}
	if found := Run(s); len(found) > 0 {
		t.Errorf("versions that write it differently: %+v", found)
	}
	s.Copies[0].Programs, s.Copies[0].Incomplete = nil, true
	if found := Run(s); len(found) > 0 {
		t.Errorf("views that could not be read: %+v", found)
	}
	s.Copies[0].Incomplete = false
	if found := Run(s); len(found) != 1 {
		t.Errorf("a view that is missing: %+v", found)
	}
}

func TestNoStatementIsOfferedThatDoesHarm(t *testing.T) {
	bare := func(t *Table) { t.Indexes = nil }
	for name, tables := range map[string][]*Table{
		"nodes would number the rows each on its own": {table("t", bare)},
		"tokens would lose their case": {table("t", func(t *Table) {
			t.Columns = append(t.Columns, Column{Name: "token", Charset: "latin1", Collation: "latin1_bin"})
		})},
		"a foreign key forbids it": {table("parent", counts("int(11)", 2_100_000_000)), table("child", child)},
	} {
		for _, f := range Run(&Scope{Schema: Schema{Name: "shop", Tables: tables}, Node: "db1", Cluster: true}) {
			if f.SQL != "" {
				t.Errorf("%s: %s", name, f.SQL)
			}
		}
	}
}

func TestNoStatementWithControlCharactersIsOffered(t *testing.T) {
	for _, name := range []string{`a\!id`, "a\x1b[2J", "a\nb"} {
		s := &Scope{Schema: Schema{Name: "shop", Tables: []*Table{table(name, func(t *Table) { t.Indexes, t.Columns[0].AutoIncrement = nil, true })}}, Node: "db1"}
		if found := Run(s); len(found) != 1 || found[0].SQL != "" || strings.ContainsAny(found[0].Title, "\x1b\n") {
			t.Errorf("%q: %+v", name, found)
		}
	}
}

func TestWhatDoesNotArriveAtMariaDBDependsOnItsCollations(t *testing.T) {
	const collation = "utf8mb4_0900_ai_ci"
	onMySQL := table("t", func(t *Table) { t.Columns[0].Collation, t.Columns[1].Type = collation, "json" })
	for has, want := range map[bool][]string{
		false: {"mysql-collation shop." + collation, "mysql-json shop.t.n"},
		true:  {"mysql-json shop.t.n"},
	} {
		got := judged(func(s *Scope) {
			s.OnMySQL.Tables, s.TargetCollations = []*Table{onMySQL}, map[string]bool{collation: has}
		})
		if !slices.Equal(got, want) {
			t.Errorf("%v, not %v", got, want)
		}
	}
}
