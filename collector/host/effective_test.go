package host

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
)

const printedByHelp = `mariadbd  Ver 10.11
  --wsrep-cluster-address=name
                      Address to initially connect to cluster

Variables (--variable-name=value)
and boolean options {FALSE|TRUE}                             Value (after reading options)
------------------------------------------------------------ -------------
port                                                         13306
wsrep-cluster-address                                        gcomm://a, b
wsrep-on      TRUE
wsrep-provider                                               /usr/lib/galera/libgalera_smm.so
wsrep-new-cluster                                            FALSE
wsrep-provider-options                                       gcache.size=16M;pc.recovery=true
wsrep-sst-auth                                               root:secret
wsrep-sst-donor                                              (No default value)

To see what variables a running MySQL server is using, type
wsrep-cluster-name                                           not a row of the table
`

func TestSomeErrorsEndAStartAlthoughHelpSucceeds(t *testing.T) {
	for text, fatal := range map[string]bool{
		"0 [ERROR] Error while setting value 'x' to 'innodb-flush-method'\n0 [ERROR] Parsing options for plugin 'InnoDB' failed.\n": true,
		"mariadbd: Can't change to run as user 'nope'.  Please check that the user exists!\n":                                       true,
		"0 [ERROR] Couldn't load plugins from 'nope.so'.\n0 [ERROR] Could not open mysql.plugin table\n":                            false,
	} {
		if got := lateFaults(text); (got != nil) != fatal {
			t.Errorf("%q: %q", text, got)
		}
	}
}

func TestTheServersTableOfOptionsIsRead(t *testing.T) {
	got, unclear := resolveOptions(parseEffective(printedByHelp), model.FlavourMariaDB)
	want := map[string]string{
		"port": "13306", "wsrep_cluster_address": "gcomm://a, b", "wsrep_new_cluster": "FALSE", "wsrep_on": "TRUE", "wsrep_provider": "/usr/lib/galera/libgalera_smm.so",
		"wsrep_provider_options": "gcache.size=16M;pc.recovery=true", "wsrep_sst_donor": "",
	}
	if fmt.Sprint(got) != fmt.Sprint(want) || len(unclear) > 0 {
		t.Errorf("%v, not %v; unclear: %v", got, want, unclear)
	}
}

// A critical option's value is accepted only if it is unambiguous.
func TestAnOptionThatCannotBeReadWithCertaintyIsUnclear(t *testing.T) {
	const address, library = "wsrep-cluster-address                                        gcomm://a, b\n", "wsrep-provider                                               /usr/lib/galera/libgalera_smm.so\n"
	for name, c := range map[string]struct{ old, with, unclear string }{
		"MariaDB 11.8 prints the plugin's switch too": {library, library + "wsrep-provider    ON\n", ""},
		"in either order":                        {library, "wsrep-provider    ON\n" + library, ""},
		"no library, but the switch":             {library, "wsrep-provider    none\nwsrep-provider    ON\n", ""},
		"a library called ON":                    {library, "wsrep-provider    ON\nwsrep-provider    ON\n", "wsrep_provider"},
		"two libraries":                          {library, library + "wsrep-provider    none\n", "wsrep_provider"},
		"two addresses":                          {address, address + "wsrep-cluster-address    gcomm://\n", "wsrep_cluster_address"},
		"one address twice":                      {address, address + address, ""},
		"no address":                             {address, "", "wsrep_cluster_address"},
		"a switch with a value that it has not":  {"wsrep-on      TRUE", "wsrep-on      /usr/lib", "wsrep_on"},
		"a mark for the first node that is none": {"wsrep-new-cluster                                            FALSE", "wsrep-new-cluster    maybe", "wsrep_new_cluster"},
		"a table that ends early":                {"wsrep-on ", "\nwsrep-on ", "wsrep_on"},
	} {
		text := strings.Replace(printedByHelp, c.old, c.with, 1)
		if text == printedByHelp {
			t.Fatalf("%s: nothing was replaced", name)
		}
		values, unclear := resolveOptions(parseEffective(text), model.FlavourMariaDB)
		if _, is := unclear[c.unclear]; is != (c.unclear != "") || c.unclear == "" && len(unclear) > 0 {
			t.Errorf("%s: unclear are %v", name, unclear)
		}
		if _, both := values[c.unclear]; both {
			t.Errorf("%s: %s is known and unclear", name, c.unclear)
		}
	}
}

func TestTheServersFaultsAreItsErrors(t *testing.T) {
	for text, want := range map[string][]string{
		"2026-11-24  2:49:47 0 [Note] Using unique option prefix\n2026-11-24  2:49:47 0 [ERROR] mariadbd: unknown variable 'x=3'\n2026-11-24  2:49:47 0 [ERROR] Aborting\n": {"mariadbd: unknown variable 'x=3'"},
		"Could not open required defaults file: /x.cnf\nFatal error in defaults handling. Program aborted\n":                                                                {"Could not open required defaults file: /x.cnf"},
		"2026-11-24  2:49:47 0 [Warning] Could not increase number of max_open_files\n":                                                                                     nil,
		"\x1b[31m[ERROR] red\n": {"red"},
	} {
		if got := faults(text); !slices.Equal(got, want) {
			t.Errorf("%q: %q", text, got)
		}
	}
}

// Both --help and my_print_defaults are relied on, so they must agree.
func TestTheServerReadsItsFilesAsItsPrinterDoes(t *testing.T) {
	t.Parallel()
	if missing := cluster.Missing(); missing != nil {
		testkit.Lacks(t, missing.Error())
	}
	testkit.SkipIfShort(t)
	random := rand.New(rand.NewPCG(3, 4))
	for range testkit.ShortCount(12) {
		facts := Facts{Flavour: model.FlavourMariaDB, DefaultsFile: randomFiles(t, random)}
		effective := ReadEffective(t.Context(), transport.Transport{Prefix: []string{}}, "", facts)
		if !effective.Known() || effective.Value.Faults != nil {
			t.Fatalf("%+v", effective)
		}
		text, err := exec.CommandContext(t.Context(), "my_print_defaults", "--defaults-file="+facts.DefaultsFile, "--mysqld").Output()
		if err != nil {
			t.Fatal(err)
		}
		printed := ParseOptions(string(text))
		for _, name := range []string{"wsrep_cluster_address", "wsrep_cluster_name", "wsrep_node_name"} {
			if want, set := printed[name]; set && effective.Value.Values[name] != want {
				t.Errorf("%s is %q for the server, %q for its printer:\n%s", name, effective.Value.Values[name], want, text)
			}
		}
	}
}

// randomFiles writes random valid option files.
func randomFiles(t *testing.T, random *rand.Rand) string {
	t.Helper()
	dir := t.TempDir()
	write := func(name string, more ...string) string {
		var b strings.Builder
		for range 1 + random.IntN(3) {
			fmt.Fprintf(&b, "[%s]\n", []string{"mysqld", "mariadb", "server", "client", "galera", "mariadbd"}[random.IntN(6)])
			for range random.IntN(4) {
				key := []string{"wsrep_cluster_address", "wsrep-cluster-address", "loose-wsrep_cluster_name", "wsrep_node_name"}[random.IntN(4)]
				fmt.Fprintf(&b, "%s=%s\n", key, []string{"gcomm://", "gcomm://a,b", `"x # y"`, "z # comment"}[random.IntN(4)])
			}
			if len(more) > 0 {
				fmt.Fprintln(&b, more[0])
				more = more[1:]
			}
		}
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(b.String()), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	return write("my.cnf", "!include "+write("other.cnf"))
}

func TestARejectedOptionKeepsItsSecret(t *testing.T) {
	for _, option := range []string{"wsrep_sst_auht=sst:hunter2", "pasword=it's hunter2", "wsrep_sst_auth sst:hunter2"} {
		got := faults("[ERROR] mariadbd: unknown variable '" + option + "'\n")
		if len(got) != 1 || strings.Contains(got[0], "hunter2") || !strings.Contains(got[0], option[:7]) {
			t.Errorf("%q", got)
		}
	}
}
