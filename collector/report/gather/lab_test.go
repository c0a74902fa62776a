package gather

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// faulty creates one fault of each kind in schema faulty, and correct look-alikes in schema sound.
var faulty = []string{
	"CREATE DATABASE faulty CHARACTER SET utf8mb4",
	"CREATE DATABASE sound CHARACTER SET utf8mb4",
	"CREATE TABLE faulty.bare (a INT, b VARCHAR(20))",
	"CREATE TABLE faulty.uniq (a INT NOT NULL, UNIQUE KEY ua (a))",
	"CREATE TABLE sound.keyed (a INT NOT NULL, b INT NOT NULL, PRIMARY KEY (a, b), KEY (b))",
	"CREATE TABLE faulty.mine (id INT PRIMARY KEY) ENGINE=MyISAM",
	"CREATE TABLE faulty.ids (id INT NOT NULL AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT=2100000000",
	"CREATE TABLE faulty.history (id INT UNSIGNED NOT NULL AUTO_INCREMENT PRIMARY KEY INVISIBLE COMMENT 'it''s, `id` too', b INT) AUTO_INCREMENT=4200000000 WITH SYSTEM VERSIONING",
	"CREATE TABLE faulty.history2 (a INT NOT NULL, UNIQUE KEY ua (a)) WITH SYSTEM VERSIONING",
	"CREATE TABLE sound.ids (id INT UNSIGNED NOT NULL AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT=2100000000",
	"CREATE TABLE faulty.parent (id INT PRIMARY KEY, code VARCHAR(10) COLLATE utf8mb4_bin, n INT, KEY (code), KEY (n))",
	"CREATE TABLE faulty.child (id INT PRIMARY KEY, parent INT, code VARCHAR(10) COLLATE utf8mb4_general_ci, n INT, KEY (code), KEY n (n), KEY twice (n), " +
		"CONSTRAINT down FOREIGN KEY (parent) REFERENCES faulty.parent (id) ON DELETE CASCADE, CONSTRAINT loose FOREIGN KEY (n) REFERENCES faulty.parent (n))",
	"INSERT INTO faulty.child (id) VALUES (1)",
	"CREATE TABLE faulty.twins (id INT PRIMARY KEY, p INT, a TEXT, z VARCHAR(99), g POINT NOT NULL, FULLTEXT f1 (a, z), FULLTEXT f2 (z, a)," +
		" SPATIAL s1 (g), SPATIAL s2 (g), KEY z (z), KEY z10 (z(10)), CONSTRAINT k1 FOREIGN KEY (p) REFERENCES faulty.parent (id)," +
		" CONSTRAINT k2 FOREIGN KEY (p) REFERENCES faulty.parent (id) ON DELETE NO ACTION)",
	"CREATE TABLE sound.twins (id INT PRIMARY KEY, z VARCHAR(99), a INT, KEY z (z), UNIQUE (z(10)), KEY (a, id)," +
		" /*M!100800 KEY (a DESC, id), */ FOREIGN KEY (a) REFERENCES sound.twins (id) ON DELETE CASCADE)",
	"CREATE TABLE sound.parent (id INT PRIMARY KEY, code VARCHAR(10), KEY (code))",
	"CREATE TABLE sound.child (id INT PRIMARY KEY, parent INT, code VARCHAR(10), a INT, KEY (code), KEY (a, code), CONSTRAINT up FOREIGN KEY (parent) REFERENCES sound.parent (id))",
	"CREATE TABLE faulty.days (d DATE NOT NULL PRIMARY KEY) PARTITION BY RANGE COLUMNS (d) (PARTITION p1 VALUES LESS THAN ('2020-01-01'))",
	"CREATE TABLE sound.days (d DATE NOT NULL PRIMARY KEY) PARTITION BY RANGE COLUMNS (d) (PARTITION p1 VALUES LESS THAN ('2099-01-01'), PARTITION p2 VALUES LESS THAN (MAXVALUE))",
	"CREATE TABLE faulty.old (id INT PRIMARY KEY, t TEXT CHARACTER SET latin1)",
	"CREATE DEFINER=ghost@localhost VIEW faulty.view1 AS SELECT 1 AS one",
	"CREATE DEFINER=ghost@localhost SQL SECURITY INVOKER VIEW sound.view1 AS SELECT 1 AS one",
}

func TestEachFaultOfASchemaIsFoundAndItsStatementMendsIt(t *testing.T) {
	tier.Nightly(t, tier.On105, tier.On118, tier.OnOtherLTS)
	t.Parallel()
	c := cluster.Start(t, 2, cluster.WithPerformanceSchema())
	ctx, enough := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(enough)
	run(t, c.Node(1), faulty...)
	found := survey(ctx, t, c)
	want := []string{
		"cascades faulty.child.down", "collations faulty.code", "definer-gone faulty.view1", "duplicate-index faulty.child.twice", "ids-run-out faulty.history", "ids-run-out faulty.ids",
		"narrow-text faulty.old", "no-primary-key faulty.bare", "no-primary-key faulty.history2", "no-primary-key faulty.uniq", "not-replicated faulty.mine", "parent-not-unique faulty.child.loose",
		"partitions-end faulty.days", "duplicate-foreign-key faulty.twins.k2",
		"duplicate-index faulty.twins.f2", "duplicate-index faulty.twins.s2", "duplicate-index faulty.twins.z10",
	}
	slices.Sort(want)
	if got := keys(found); !slices.Equal(got, want) {
		t.Errorf("found %s\nnot   %s", strings.Join(got, ", "), strings.Join(want, ", "))
	}
	if len(found.Gaps) != 3 { // nobody has counted reads of indexes for a week, and neither server has run for an hour
		t.Errorf("not read: %+v", found.Gaps)
	}
	if !slices.ContainsFunc(found.Figures, func(e model.Evidence) bool { return e.Value == "rsync" }) {
		t.Errorf("the servers' settings were not read: %+v", found.Figures)
	}

	load, err := c.Load(ctx, cluster.LoadOptions{Pause: 10 * time.Millisecond})
	actiontest.Must(t, err)
	mended := 0
	for _, f := range found.Findings {
		if f.SQL != "" && strings.HasPrefix(f.About, "faulty.") {
			run(t, c.Node(1), f.SQL)
			mended++
		}
	}
	if counts := load.Stop(); counts.Errors > 0 || counts.Orders == 0 {
		t.Errorf("the clients meanwhile: %+v", counts)
	}
	actiontest.Must(t, c.Equal(ctx, "shop.orders"))
	var table, definition string
	if err := c.Node(2).DB().QueryRowContext(ctx, "SHOW CREATE TABLE faulty.history").Scan(&table, &definition); err != nil {
		t.Fatal(err)
	}
	definition = strings.Replace(definition, "AUTO_INCREMENT INVISIBLE", "INVISIBLE AUTO_INCREMENT", 1) // MariaDB 11.8
	if !strings.Contains(definition, "`id` bigint(20) unsigned NOT NULL INVISIBLE AUTO_INCREMENT COMMENT 'it''s, `id` too',") {
		t.Errorf("on the other node it is now %s", definition)
	}
	for _, n := range c.Nodes() { // on MariaDB 10.5, the table's estimate of rows is 0 after the change
		run(t, n, "ANALYZE LOCAL TABLE faulty.child")
	}
	run(t, c.Node(2), "SET SESSION wsrep_on = OFF", "ALTER TABLE sound.keyed ADD COLUMN only_here INT", "CREATE DATABASE lonely", "CREATE TABLE lonely.t (id INT PRIMARY KEY)")
	found = survey(ctx, t, c)
	want = []string{
		"cascades faulty.child.down", "collations faulty.code", "definer-gone faulty.view1", "duplicate-index faulty.parent.n", // now that it is unique
		"no-primary-key faulty.bare", "partitions-end faulty.days", "schema-differs lonely.t", "schema-differs sound.keyed",
	}
	if got := keys(found); mended < 6 || !slices.Equal(got, want) {
		t.Errorf("after %d statements: %s\nnot %s", mended, strings.Join(got, ", "), strings.Join(want, ", "))
	}
}

func dial(ctx context.Context, n *cluster.Node) (*db.Session, error) {
	cfg := mysql.NewConfig()
	cfg.User, cfg.Passwd, cfg.Net, cfg.Addr, cfg.Timeout = "lab", "lab", "tcp", n.Address, 5*time.Second
	cfg.TLSConfig = "preferred"
	return db.Open(ctx, cfg)
}

// survey reads the schemas of the test.
func survey(ctx context.Context, t *testing.T, c *cluster.Cluster, changes ...func(*Survey)) *report.Checked {
	t.Helper()
	v := Survey{Cluster: true, Wanted: func(name string) bool { return name == "faulty" || name == "sound" || name == "lonely" }}
	for _, n := range c.Nodes() {
		v.Servers = append(v.Servers, &Server{
			Name: n.Name, Dial: func(ctx context.Context) (*db.Session, error) { return dial(ctx, n) },
			Host: func(ctx context.Context) host.Capacity {
				return actiontest.LabHosts(c).Capacity(ctx, &model.Node{Address: n.Address, Sample: &model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB}}})
			},
		})
	}
	for _, change := range changes {
		change(&v)
	}
	defer v.Close()
	found, err := v.Run(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// keys returns the sorted keys of the schema findings.
func keys(found *report.Checked) []string {
	var out []string
	for i := range found.Findings {
		f := &found.Findings[i]
		if strings.HasPrefix(f.About, "faulty.") || strings.HasPrefix(f.About, "sound.") || strings.HasPrefix(f.About, "lonely.") {
			out = append(out, report.Key(f))
		}
	}
	slices.SortFunc(out, cmp.Compare[string])
	return out
}
