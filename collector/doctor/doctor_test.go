package doctor

import (
	"context"
	"flag"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

var update = flag.Bool("update", false, "rewrite the golden file")

func TestAnAccountStaysAName(t *testing.T) {
	for current, want := range map[string]string{
		"mon@%": "`mon`@`%`", "@localhost": "''@`localhost`", "a@b@10.%": "`a@b`@`10.%`", "x`; DROP\\'@h": "`x``; DROP\\'`@`h`",
		"a\nb@h": "<the account>", "\x1b[2J@h": "<the account>", "": "<the account>",
	} {
		if got := quoteAccount(current); got != want {
			t.Errorf("%q becomes %s", current, got)
		}
	}
}

func TestPrivilegesAreNamedAsTheReleaseKnowsThem(t *testing.T) {
	for _, c := range []struct {
		flavour                    model.Flavour
		release                    model.Release
		replication, kill, members string
	}{
		{model.FlavourMariaDB, 100339, "REPLICATION CLIENT", "SUPER", ""},
		{model.FlavourMariaDB, 100508, "REPLICATION SLAVE ADMIN", "CONNECTION ADMIN", "SELECT"},
		{model.FlavourMariaDB, 110803, "SLAVE MONITOR", "CONNECTION ADMIN", "SELECT"},
		{model.FlavourPXC, 50744, "REPLICATION CLIENT", "SUPER", ""},
		{model.FlavourPXC, 80036, "REPLICATION CLIENT", "CONNECTION_ADMIN", "SELECT"},
	} {
		s := &model.Server{Flavour: c.flavour, Release: c.release, Provider: "/usr/lib/libgalera_smm.so"}
		got := map[string]string{}
		for _, p := range slices.Concat(toWatch(s), beyondWatching(s)) {
			got[p.id] = p.names
		}
		if got["replication"] != c.replication || got["kill"] != c.kill || got["members"] != c.members {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestARuleAllowsOneCommandOrIsNotWritten(t *testing.T) {
	for argument, want := range map[string]string{
		"/var/lib/mysql": "/var/lib/mysql", "a,b=c:d": `a\,b\=c\:d`, "/data/*": `^/data/\*$`, "/proc/71/cwd": "^/proc/[0-9]+/cwd$",
		"x, ALL": "^x, ALL$", "x$, ALL": "", "x\nops ALL = ALL": "", "x #": "",
	} {
		line, _ := rule("ops", "/usr/bin/cat", transport.Command{Argv: []string{"cat", argument}, As: "mysql"})
		if got := strings.TrimPrefix(line, "ops ALL = (mysql) NOPASSWD: /usr/bin/cat "); got != want {
			t.Errorf("%q gets %q", argument, line)
		}
	}
	for _, c := range [][2]string{{"ALL", "/bin/cat"}, {"", "/bin/cat"}, {"ops", "cat"}, {"ops", "/bin/"}, {"ops", "/bin/*"}} {
		if line, ok := rule(c[0], c[1], transport.Command{Argv: []string{"cat"}}); ok {
			t.Errorf("%q gets %q", c, line)
		}
	}
}

// Neither node has answered, so no password may be sent; and the one that is not accepted gets no command either.
func TestNodesWithoutALoginAndASudoThatRefuses(t *testing.T) {
	refusing := func(_ context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		if name != "db1" {
			t.Errorf("%v is run on %s", argv, name)
		}
		switch last := argv[len(argv)-1]; {
		case argv[0] == "id":
			_, _ = io.WriteString(stdout, "ops\n")
		case last == "-V":
			_, _ = io.WriteString(stdout, "Sudo version 1.9.13p3\n")
		case slices.Contains(argv, locate):
			_, _ = io.WriteString(stdout, "/usr/bin/"+last+"\n")
		default:
			_, _ = io.WriteString(stderr, "sudo: a password is required\n")
			return 1, nil
		}
		return 0, nil
	}
	d := Doctor{
		Driver: func(address string) (*mysql.Config, error) { t.Errorf("%s is dialled", address); return nil, io.EOF },
		Hosts: inventory.Hosts{
			Transport: transport.Transport{Prefix: []string{"ssh", "{host}", "sudo", "-n"}, Through: refusing},
		},
	}
	nodes := d.Examine(t.Context(), &model.Snapshot{Nodes: []*model.Node{
		{Name: "db1", Address: "db1:3306", Failure: &model.Failure{Kind: model.FailAccess, Text: "db1:3306: Access denied"}},
		{Name: "db2\x1b[2J", Address: "db2:3306", Failure: &model.Failure{Kind: model.FailNotAccepted, Text: "db2:3306: not accepted"}},
	}})
	if Count(nodes, Unknown) != 2 || Count(nodes, OK) != 0 {
		t.Errorf("%+v", nodes)
	}
	matchGolden(t, "testdata/refused.golden", nodes)
}

func withoutGrants(name string, flavour model.Flavour, release model.Release) Node {
	s := &model.Server{Flavour: flavour, Release: release, Provider: "/usr/lib/libgalera_smm.so"}
	n := Node{Name: name, Address: name + ":3306", Checks: []Check{{ID: "login", Status: OK, Text: "login"}}}
	for _, p := range slices.Concat(toWatch(s), beyondWatching(s)) {
		if p.names != "" {
			n.Checks = append(n.Checks, p.gap("mon"))
		}
	}
	return n
}

func TestWatchingNeverTakesSuperOrFile(t *testing.T) {
	for flavour, releases := range map[model.Flavour][]model.Release{
		model.FlavourMariaDB: {100339, 100508, 101106, 110803}, model.FlavourPXC: {50744, 80036},
	} {
		for _, release := range releases {
			block := strings.Fields(strings.Join(withoutGrants("db1", flavour, release).statements(watching), " "))
			if !slices.Contains(block, "PROCESS") || slices.Contains(block, "SUPER") || slices.Contains(block, "FILE") {
				t.Errorf("%v %v: %v", flavour, release, block)
			}
		}
	}
}

func TestNodesAreNamedOnlyWhereTheyDiffer(t *testing.T) {
	matchGolden(t, "testdata/two-versions.golden", []Node{
		withoutGrants("db1", model.FlavourMariaDB, 101106),
		withoutGrants("db2", model.FlavourMariaDB, 101106),
		withoutGrants("db3", model.FlavourMariaDB, 100434),
	})
}

func matchGolden(t *testing.T, golden string, nodes []Node) {
	t.Helper()
	var got strings.Builder
	if err := WriteText(&got, nodes, nil, 80, true); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(golden, []byte(got.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(golden); err != nil || got.String() != string(want) {
		t.Errorf("not as in %s (%v):\n%s", golden, err, &got)
	}
}

func TestANonPrimaryNodeIsNamedInPlaceOfItsRefusals(t *testing.T) {
	checks := outsideOfPrimary(&model.Status{ClusterStatus: model.NonPrimary}, []Check{
		unknown("refused", "", &mysql.MySQLError{Number: 1047}), unknown("lost", "", io.EOF),
	})
	if len(checks) != 2 || checks[0].ID != "lost" || !strings.Contains(checks[1].Text, model.NonPrimary) {
		t.Errorf("want the other failure and the state, got %+v", checks)
	}
}
