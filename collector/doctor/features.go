package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// server is a session, and the account that it runs under.
type server struct {
	*db.Session
	account string // quoted
	global  db.Privileges
	grants  []string // the rows of SHOW GRANTS
}

func (s *server) mariaDB() bool { return s.Server.Flavour == model.FlavourMariaDB }

// value returns a column of the last row, or "" if there is none.
func (s *server) value(ctx context.Context, sql string, column int) (text string, err error) {
	err = s.Each(ctx, sql, column+1, func(r db.Row) { text = strings.Clone(r.Raw(column)) })
	return text, err
}

// read runs the collector's statements of these names, as far as the server has a form for them. A plugin that is
// installed, or a privilege that is granted, does not prove that the server takes what the console sends.
func (s *server) read(ctx context.Context, names []string) error {
	sample := &model.Sample{Server: s.Server}
	for _, whole := range db.Slow {
		whole.Start(sample) // what its parts add to
	}
	all := db.Statements()
	for _, name := range names {
		i := slices.IndexFunc(all, func(st *db.Statement) bool { return st.Name == name })
		if i < 0 {
			return fmt.Errorf("galeratop has no statement %q", name)
		}
		if err := s.Ask(ctx, all[i], sample, 1); err != nil && !errors.Is(err, db.ErrNoForm) {
			return err
		}
	}
	return nil
}

func (d *Doctor) encryption(ctx context.Context, s *server, address string) Check {
	version, err := s.value(ctx, "SHOW SESSION STATUS LIKE 'Ssl_version'", 1)
	version = model.Printable(version, 32)
	c := Check{ID: "tls", Status: OK}
	switch {
	case strings.HasPrefix(address, "/"):
		c.Text = "TLS is not needed on a Unix socket"
	case d.OverSSH:
		c.Text = "TLS is not needed: ssh encrypts the connection"
	case err != nil:
		return unknown(c.ID, "TLS", err)
	case version == "":
		c.Status, c.Text, c.Without = Optional, "TLS", []string{"privacy: statements and their values cross the network in the clear"}
		c.Fix.Options = []string{"ssl_ca = /path/to/ca.pem", "ssl_cert = /path/to/server-cert.pem", "ssl_key = /path/to/server-key.pem"}
		c.Fix.Advice = "connect with --ssl-mode=VERIFY_IDENTITY --ssl-ca=FILE"
	case !d.Verifying:
		c.Status, c.Text = Optional, "a verified certificate; the connection is encrypted with "+version
		c.Without = []string{"verification of the server's identity"}
		c.Fix.Advice = "connect with --ssl-mode=VERIFY_IDENTITY --ssl-ca=FILE"
	default:
		c.Text = version + " with a verified certificate"
	}
	return c
}

// features checks the server's settings and plugins.
func (s *server) features(ctx context.Context) []Check {
	schema, locks := s.performanceSchema(), s.metadataLocks(ctx)
	if !s.mariaDB() {
		return append([]Check{schema, locks}, s.cpuTime(ctx)...)
	}
	userstat := Check{
		ID: "userstat", Status: Optional, Text: "userstat",
		Without: []string{"which account is refused; the likeliest one is named", "the CPU time of statements"},
		Fix:     Fix{SQL: []string{"SET GLOBAL userstat = ON;"}, Options: []string{"userstat = ON"}},
	}
	disks := Check{
		ID: "disks", Status: Optional, Text: "the disks plugin",
		Without: []string{"which disk is full; without host access, the warning before that"},
		Fix:     Fix{SQL: []string{"INSTALL SONAME 'disks';"}},
	}
	// What needs no restart comes first.
	return []Check{
		locks, s.expect(ctx, userstat, "SELECT @@GLOBAL.userstat", "refused accounts"),
		s.expect(ctx, disks, pluginSQL("DISKS"), "file systems"), schema,
	}
}

// cpuTime checks the consumer with which MySQL, since 8.0.28, counts the CPU time of statements.
func (s *server) cpuTime(ctx context.Context) []Check {
	if s.Server.PerfSchema != model.On || s.Server.Release < 80028 {
		return nil
	}
	const consumers, named = "performance_schema.setup_consumers", " WHERE NAME = 'events_statements_cpu'"
	gap := Check{ID: "cpu-time", Status: Optional, Text: "events_statements_cpu", Without: []string{"the CPU time of statements"}}
	gap.Fix.SQL = []string{"UPDATE " + consumers + " SET ENABLED = 'YES'" + named + ";"}
	gap.Fix.Options = []string{"performance_schema_consumer_events_statements_cpu = ON"}
	c := s.expect(ctx, gap, "SELECT ENABLED = 'YES' FROM "+consumers+named)
	if c.Status == Unknown { // it is off by default, and one round of statements should close all gaps
		c.Fix = gap.Fix
	}
	return []Check{c}
}

func pluginSQL(name string) string {
	return "SELECT COUNT(*) FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_NAME = " + quote.Literal(name)
}

// expect returns gap, unless the statement yields 1 and the collector's statements named by reads work.
func (s *server) expect(ctx context.Context, gap Check, sql string, reads ...string) Check {
	switch got, err := s.value(ctx, sql, 0); {
	case err != nil:
		return unknown(gap.ID, gap.Text, err)
	case got != "1":
		return gap
	}
	switch err := s.read(ctx, reads); {
	case db.IsServerError(err, db.Denied...):
		gap.Fix = Fix{Advice: "it is on, but the account may not read it: grant the monitoring privileges"}
		return gap
	case err != nil:
		return unknown(gap.ID, gap.Text, err)
	}
	return Check{ID: gap.ID, Status: OK, Text: gap.Text}
}

func (s *server) performanceSchema() Check {
	c := Check{ID: "performance-schema", Status: OK, Text: "performance_schema"}
	if s.Server.PerfSchema == model.On {
		return c
	}
	c.Status, c.Fix.Options = Optional, []string{"performance_schema = ON"}
	c.Fix.Advice = "it requires a restart: one node at a time"
	c.Without = []string{
		"errors that leave no other trace: a failed or denied read, an unsupported statement, one answered with ROLLBACK",
		"which statement fails",
		"logins from a blocked or unknown host, and which host is refused (these also need skip_name_resolve off)",
		"which table is not replicated, other than MyISAM tables that the account has a privilege on",
		"writes to Aria or MEMORY on a node that also replicates writes, unless log_bin is on",
		"the server's own totals of top statements, a thread's earlier statements, and unused indexes",
		"the time that the server waits for its files, and how long an fsync takes",
	}
	if s.mariaDB() {
		c.Fix.First = "without a restart: INSTALL SONAME 'sql_errlog'; writes each failed statement to sql_errors.log " +
			"in the data directory, for you to read"
	} else {
		c.Without = append(c.Without, "refused logins, other than at max_connections", "the server's memory, and the CPU time of statements")
	}
	return c
}

// metadataLocks accepts either source of the console: MariaDB's plugin, or the instrument of performance_schema.
func (s *server) metadataLocks(ctx context.Context) Check {
	const instrument = "performance_schema.setup_instruments"
	const named = " WHERE NAME = 'wait/lock/metadata/sql/mdl'"
	gap := Check{ID: "metadata-locks", Status: Missing, Text: "metadata locks", Without: []string{"who holds the lock that DDL waits for"}}
	gap.Fix.Options = []string{"performance_schema_instrument = 'wait/lock/metadata/sql/mdl=ON'"}
	if s.Server.PerfSchema == model.On {
		gap.Fix.SQL = []string{"UPDATE " + instrument + " SET ENABLED = 'YES'" + named + ";"}
	}
	c := s.expect(ctx, gap, "SELECT ENABLED = 'YES' FROM "+instrument+named, "metadata locks")
	if c.Status == OK || !s.mariaDB() {
		return c
	}
	gap.Fix = Fix{SQL: []string{"INSTALL SONAME 'metadata_lock_info';"}}
	gap.purpose = watching
	return s.expect(ctx, gap, pluginSQL("METADATA_LOCK_INFO"), "metadata lock info")
}

// gapFixes close what a verdict calls not seen, by its ID, where no grant, host access or check above does.
var gapFixes = map[string]Fix{
	"binlog-filters": {
		Options: []string{"log_bin"},
		Advice:  "it requires a restart. MariaDB 11.2 shows them without it, and galeratop preflight reads them on the host",
	},
	"logins":     {Advice: "upgrade the server to 8.0"},
	"peer-names": {Advice: "let this machine resolve those names, or add them to its /etc/hosts"},
	"follow-up":  {Advice: "run it again when the server is calm; check --details says how far each source was read"},
}

func otherGaps(s *model.Snapshot, n *model.Node) (checks []Check) {
	for _, u := range s.NotSeen {
		fix, known := gapFixes[u.ID]
		toldElsewhere := u.Needs == model.NeedsGrant || u.Needs == model.NeedsHost
		if known && !toldElsewhere && slices.Contains(u.Nodes, n.ID) {
			text := "the check of " + u.What + " (" + model.Printable(u.Why, 300) + ")"
			checks = append(checks, Check{ID: cmp.Or(u.Source, u.ID), Status: Optional, Text: text, Fix: fix})
		}
	}
	return checks
}
