package host

import (
	"os"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/model"
)

// unitHost is a host with one file in a directory, and its unit changed.
func unitHost(t *testing.T, file, text, old, with string) transport.Transport {
	t.Helper()
	shown := strings.Replace(hosttest.ShownByMariaDB, old, with, 1)
	if shown == hosttest.ShownByMariaDB && old != with {
		t.Fatalf("%q is not in the unit", old)
	}
	dir, name := t.TempDir(), file[strings.LastIndexByte(file, '/')+1:]
	if err := os.WriteFile(dir+"/"+name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	at := file[:strings.LastIndexByte(file, '/')]
	return fakeHost(t, `case "$*" in
"systemctl show-environment") echo LANG=C;;
"systemctl show "*) printf '`+shown+`';;
"ls -1 `+at+`") ls -1 `+dir+`;;
"ls -1 "*) echo "ls: cannot access" >&2; exit 2;;
"cat `+at+`/"*) shift; cat `+dir+`/"${1##*/}";;
*) echo "unexpected: $*" >&2; exit 1;;
esac`)
}

// The unit names the bootstrap marker file, whose contents decide.
func TestTheUnitsArgumentsDecideWhetherItBootstraps(t *testing.T) {
	const usual, mark = "/run/mariadb-wsrep-new-cluster", "_WSREP_NEW_CLUSTER=--wsrep-new-cluster\n"
	for name, c := range map[string]struct{ file, text, old, with, founds string }{
		"an interrupted bootstrap":      {usual, mark, "", "", usual},
		"in quotes":                     {usual, "# left\n_WSREP_NEW_CLUSTER='--wsrep-new-cluster'\n", "", "", usual},
		"an empty file":                 {usual, "", "", "", ""},
		"an empty value":                {usual, "_WSREP_NEW_CLUSTER=\n", "", "", ""},
		"switched off":                  {usual, "_WSREP_NEW_CLUSTER=--skip-wsrep-new-cluster\n", "", "", ""},
		"an older package":              {"/run/mysqld/wsrep-new-cluster", mark, usual, "/run/mysqld/wsrep-new-cluster", "/run/mysqld/wsrep-new-cluster"},
		"a package for Red Hat":         {"/run/mariadb/wsrep-new-cluster", mark, usual, "/run/mariadb/wsrep-new-cluster", "/run/mariadb/wsrep-new-cluster"},
		"a file that no unit reads":     {"/run/mysqld/wsrep-new-cluster", mark, "", "", ""},
		"a second file":                 {"/etc/default/mariadb", mark, "EnvironmentFiles=", "EnvironmentFiles=/etc/default/mariadb (ignore_errors=no)\\nEnvironmentFiles=", "/etc/default/mariadb"},
		"a pattern":                     {"/etc/mysql/env/a.env", "MYSQLD_OPTS=\"--wsrep_cluster_address=gcomm://\"", usual, "/etc/mysql/env/*.env", "/etc/mysql/env/a.env"},
		"a pattern that does not fit":   {"/etc/mysql/env/a.env.off", mark, usual, "/etc/mysql/env/*.env", ""},
		"systemd before 240":            {usual, mark, "EnvironmentFiles=", "EnvironmentFile=", usual},
		"a drop-in":                     {usual, "", "Environment=\\n", `Environment=A=b "MYSQLD_OPTS=--big-tables --wsrep-new-cluster"\n`, "MYSQLD_OPTS in the unit"},
		"an abbreviation":               {usual, "", "Environment=\\n", `Environment=MYSQLD_OPTS=--wsrep_new\n`, "MYSQLD_OPTS in the unit"},
		"a variable that is not used":   {usual, "OTHER=--wsrep-new-cluster", "", "", ""},
		"the file overrules the unit":   {usual, "MYSQLD_OPTS=--big-tables", "Environment=\\n", `Environment=MYSQLD_OPTS=--wsrep-new-cluster\n`, ""},
		"the command line":              {usual, "", "mariadbd $MYSQLD_OPTS", "mariadbd --wsrep-new-cluster $MYSQLD_OPTS", "the unit mariadb"},
		"an address that names members": {usual, "MYSQLD_OPTS=--wsrep_cluster_address=gcomm://a,b", "", "", ""},
	} {
		u := ReadUnit(t.Context(), unitHost(t, c.file, c.text, c.old, c.with), "db1", Facts{Flavour: model.FlavourMariaDB})
		if !u.Known() {
			t.Errorf("%s: %s", name, u.Unknown)
			continue
		}
		switch a := u.Value.BootstrapArgument(); {
		case a == nil && c.founds != "", a != nil && (c.founds == "" || !strings.Contains(a.From, c.founds)):
			t.Errorf("%s: %+v, want %q", name, a, c.founds)
		case a != nil && a.Transient != strings.HasPrefix(c.founds, "/run/"):
			t.Errorf("%s: passing %v", name, a.Transient)
		}
	}
}

func TestAnInstanceHasItsOwnUnitAndOptions(t *testing.T) {
	way := unitHost(t, "/run/x", "", "Environment=\\n", `Environment=MYSQLD_OPTS="--defaults-group-suffix=.shop --datadir=/data/shop --wsrep-on=OFF"\n`)
	for unit, why := range map[string]string{"mariadb@shop": "", "-x": "not the name of a unit", "a b": "not the name of a unit"} {
		u := ReadUnit(t.Context(), way, "db1", Facts{Flavour: model.FlavourMariaDB, Unit: unit})
		if !strings.Contains(u.Unknown, why) || u.Known() != (why == "") {
			t.Errorf("%q: %+v", unit, u)
		}
		if f := (Facts{}).WithUnit(&u.Value); u.Known() && (f.GroupSuffix != ".shop" || f.DataDir != "/data/shop" || len(f.Arguments) != 1 || f.Arguments[0] != "--wsrep-on=OFF") {
			t.Errorf("%+v", f)
		}
	}
}

// A custom script may add any option.
func TestWhatCannotBeFollowedIsUnknown(t *testing.T) {
	for name, c := range map[string]struct{ old, with string }{
		"a script":                  {"/usr/sbin/mariadbd $MYSQLD_OPTS", "/usr/local/bin/start-db $MYSQLD_OPTS"},
		"option files elsewhere":    {"Environment=\\n", `Environment=MYSQL_HOME=/opt/shop\n`},
		"a pattern for directories": {"/run/mariadb-wsrep-new-cluster", "/etc/*/env"},
	} {
		r := NewReader(t.Context(), unitHost(t, "/run/x", "", c.old, c.with), "db1", Facts{Flavour: model.FlavourMariaDB})
		if f := r.bootstraps(known(Options{}), r.unit(), known(DataDir{})); f.Known() {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

// Containers and SysV hosts have no unit to query.
func TestWithoutSystemdEveryMarkCounts(t *testing.T) {
	for answer, want := range map[string]string{"echo mark": "known", "echo sudo: a password is required": "unknown"} {
		way := fakeHost(t, `case "$*" in
"systemctl "*) echo "System has not been booted with systemd as init system (PID 1). Can't operate." >&2; exit 1;;
"ls -1 /run/systemd") `+strings.Replace(answer, "echo mark", "echo units", 1)+` >&2; case "`+want+`" in known) exit 0;; esac; exit 1;;
"ls -1 /run/mysqld") echo wsrep-new-cluster;;
"ls -1 "*) exit 2;;
"cat /run/mysqld/wsrep-new-cluster") echo _WSREP_NEW_CLUSTER=--wsrep-new-cluster;;
esac`)
		u := ReadUnit(t.Context(), way, "db1", Facts{Flavour: model.FlavourMariaDB})
		if u.Known() != (want == "known") || u.Known() && u.Value.BootstrapArgument() == nil {
			t.Errorf("%s: %+v", want, u)
		}
	}
}

func TestTheUnitOfAProcessIsFoundInItsControlGroups(t *testing.T) {
	for text, want := range map[string]string{
		"0::/system.slice/mariadb.service\n":                                                  "mariadb",
		"12:pids:/\n1:name=systemd:/system.slice/system-mariadb.slice/mariadb@shop.service\n": "mariadb@shop",
		"0::/system.slice/puppet.service\n":                                                   "",
		"0::/user.slice/user-0.slice/session-1.scope\n":                                       "",
	} {
		if got := unitIn(text); got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
}

// In the unit itself, systemd has put the environment together.
func TestAProcessInTheUnitBelievesItsOwnEnvironment(t *testing.T) {
	way := unitHost(t, "/run/mariadb-wsrep-new-cluster", "_WSREP_NEW_CLUSTER=--wsrep-new-cluster", "", "")
	for variable, founds := range map[string]bool{"A=b": false, "_WSREP_NEW_CLUSTER=--wsrep-new-cluster": true} {
		u := ReadUnit(t.Context(), way, "db1", Facts{Flavour: model.FlavourMariaDB, Environ: []string{variable}})
		if !u.Known() || (u.Value.BootstrapArgument() != nil) != founds {
			t.Errorf("%s: %+v", variable, u)
		}
	}
}

// MySQL 8 reads what SET PERSIST has set after the option files.
func TestWhatWasPersistedCounts(t *testing.T) {
	for value, want := range map[string]string{
		`"wsrep_cluster_address" : {"Value" : "gcomm://" , "Metadata" : {"User" : "root"}}`:    "SET PERSIST has set wsrep_cluster_address to gcomm://",
		`"wsrep_cluster_address" : {"Value" : "gcomm://a,b" , "Metadata" : {"User" : "root"}}`: "",
		`"max_connections" : {"Value" : "152"}`:                                                "",
	} {
		way := fakeHost(t, `case "$*" in
"ls -1A /data") echo mysqld-auto.cnf;;
"cat /data/mysqld-auto.cnf") echo '{"Version" : 2 , "mysql_dynamic_variables" : {`+value+`}}';;
*) exit 1;;
esac`)
		r := Reader{ctx: t.Context(), transport: way, host: "db1", facts: Facts{Flavour: model.FlavourPXC}}
		if f := r.bootstraps(known(Options{}), known(Unit{}), known(DataDir{Path: "/data"})); !f.Known() || !strings.HasPrefix(f.Value, want) || want == "" && f.Value != "" {
			t.Errorf("%s: %+v", value, f)
		}
	}
}
