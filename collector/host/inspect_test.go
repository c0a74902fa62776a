package host

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func fakeHost(t *testing.T, script string) transport.Transport {
	return transport.Transport{Prefix: hosttest.HostPrefix(t, script)}
}

// crashedHost answers as the host of a node whose server was killed during an SST.
const crashedHost = `case "$*" in
"my_print_defaults --mysqld") printf -- '--datadir=/data/\n--log-error=/var/log/db.err\n--wsrep_sst_auth=sst:hunter2\n--wsrep-cluster-address=gcomm://a,b\n--loose-wsrep_on=ON\n--wsrep_provider=/usr/lib/galera/libgalera_smm.so\n';;
"ls -1A /data") printf 'grastate.dat\nsst_in_progress\nmysql\n';;
"cat /data/grastate.dat") printf '# GALERA saved state\nversion: 2.1\nuuid:    6d0a2a1e-e792-11f1-a0f5-824a4f6df442\nseqno:   -1\nsafe_to_bootstrap: 0\n';;
"ps -A -o pid,stat,comm,args") printf '  PID STAT COMMAND COMMAND\n    1 Ss   systemd /sbin/init\n   39 S sh sh -c wsrep_sst_rsync --role donor\n   40 S garbd garbd --group shop\n   41 S bash bash /usr//bin/wsrep_sst_rsync --role joiner --datadir /data/\n   43 S bash bash /usr//bin/wsrep_sst_rsync --role donor --datadir /other\n   42 Z mariadbd [mariadbd] <defunct>\n';;
"cat /proc/40/cmdline") printf -- 'garbd\0--group\0shop\0--name=arb\0';;
"df -Pk /data") printf 'Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/sda1 1000 400 600 40%% /data\n';;
"tail -n 80 /var/log/db.err") printf 'one\ntwo \033[31m\n';;
"grep -aoE -e "*" /usr/lib/galera/libgalera_smm.so") printf '4.23(r9d3a2e1)\n4.23(r9d3a2e1)\n';;
"readlink -f "*) echo "${3}";;
"ls -1 /run") printf 'lock\n';;
"systemctl show-environment") printf 'LANG=C\n';;
"systemctl show "*) printf '` + hosttest.ShownByMariaDB + `';;
"cat /run/mariadb-wsrep-new-cluster") echo _WSREP_NEW_CLUSTER=--wsrep-new-cluster;;
*) echo "unexpected: $*" >&2; exit 1;;
esac`

func TestFilesThatWereCountedAreNotCountedAgain(t *testing.T) {
	walks := t.TempDir() + "/walks"
	script := `case "$*" in
"stat -c "*) echo "mysql:mysql 700"; exit;;
"df -Pk /srv") printf 'Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/sda1 1000 400 600 40%% /\n'; exit;;
"find /srv/data "*|"du -sk /srv/data") echo x >>` + walks + `; case $1 in du) printf '512\t/data\n';; *) echo /data/link;; esac; exit;;
esac
` + strings.ReplaceAll(crashedHost, "/data", "/srv/data")
	first, err := Inspect(t.Context(), fakeHost(t, script), "db1", Facts{Flavour: model.FlavourMariaDB})
	if err != nil || !first.Data.Known() || first.Data.Value.Size != 512<<10 || !hosttest.Exists(walks) {
		t.Fatalf("%+v %v", first.Data, err)
	}
	if err := os.Remove(walks); err != nil {
		t.Fatal(err)
	}
	again, err := Inspect(t.Context(), fakeHost(t, script), "db1", Facts{Flavour: model.FlavourMariaDB, CachedData: &first.Data.Value})
	if err != nil || !reflect.DeepEqual(again.Data, first.Data) || hosttest.Exists(walks) {
		t.Errorf("%+v %v, counted again: %v", again.Data, err, hosttest.Exists(walks))
	}
}

func TestAHostTellsTheStateOfItsNode(t *testing.T) {
	s, err := Inspect(t.Context(), fakeHost(t, crashedHost), "db1", Facts{Flavour: model.FlavourMariaDB})
	if err != nil {
		t.Fatal(err)
	}
	for what, why := range map[string]string{
		"options": s.Options.Unknown, "data": s.DataDir.Unknown, "server": s.Server.Unknown, "garbd": s.Arbitrators.Unknown, "grastate": s.Grastate.Unknown,
		"gvwstate": s.Gvwstate.Unknown, "leftovers": s.Leftovers.Unknown, "disk": s.Disk.Unknown, "log": s.Log.Unknown, "founds": s.Bootstraps.Unknown,
		"library": s.Library.Unknown,
	} {
		if why != "" {
			t.Errorf("%s: %s", what, why)
		}
	}
	if t.Failed() {
		t.FailNow()
	}
	if s.DataDir.Value.Path != "/data" || s.Options.Value.Values["wsrep_cluster_address"] != "gcomm://a,b" || s.Options.Value.Values["wsrep_on"] != "ON" {
		t.Errorf("%+v %+v", s.DataDir, s.Options)
	}
	for _, value := range s.Options.Value.Values {
		if strings.Contains(value, "hunter2") {
			t.Error("a password is kept")
		}
	}
	if s.Server.Value.Running || !slices.Equal(s.Server.Value.Scripts, []string{"41"}) {
		t.Errorf("%+v", s.Server)
	}
	if !slices.Equal(s.Arbitrators.Value, []Arbitrator{{"40", "shop", "arb"}}) {
		t.Errorf("%+v", s.Arbitrators)
	}
	if g := s.Grastate.Value; g == nil || g.Exact() || !g.HasHistory() || g.SafeToBootstrap || s.Gvwstate.Value != nil {
		t.Errorf("%+v %+v", g, s.Gvwstate)
	}
	if !slices.Equal(s.Leftovers.Value, []string{"sst_in_progress"}) || s.Disk.Value.Free != 600<<10 || s.Bootstraps.Value != "" {
		t.Errorf("%+v %+v %+v", s.Leftovers, s.Disk, s.Bootstraps)
	}
	if l := s.Library.Value; l != (galera.Library{Major: 4, Minor: 23}) {
		t.Errorf("library %s", l)
	}
	if l := s.Log.Value.Lines; len(l) != 2 || l[0] != "one" || strings.Contains(l[1], "\x1b") {
		t.Errorf("%q", l)
	}
}

func TestWhatCannotBeReadIsUnknownAndTheRestIsNot(t *testing.T) {
	for name, c := range map[string]struct {
		answer, instead string
		unknown         func(*State) string
		says            string
	}{
		"grastate.dat":   {`"cat /data/grastate.dat")`, "echo 'cat: /data/grastate.dat: Permission denied' >&2; exit 1", func(s *State) string { return s.Grastate.Unknown }, "Permission denied"},
		"a broken one":   {`"cat /data/grastate.dat")`, "echo seqno: x", func(s *State) string { return s.Grastate.Unknown }, "line 1"},
		"the directory":  {`"ls -1A /data")`, "echo 'ls: no' >&2; exit 2", func(s *State) string { return s.Gvwstate.Unknown }, "ls: no"},
		"no ps":          {`"ps -A -o pid,stat,comm,args")`, "exit 127", func(s *State) string { return s.Server.Unknown }, "ps -A -o pid,stat,comm,args does not exist"},
		"hidden":         {`"ps -A -o pid,stat,comm,args")`, "echo 300 S ps", func(s *State) string { return s.Server.Unknown }, "hidden"},
		"no space known": {`"df -Pk /data")`, "echo x", func(s *State) string { return s.Disk.Unknown }, "no line with sizes"},
		"the log":        {`"tail -n 80 /var/log/db.err")`, "exit 1", func(s *State) string { return s.Log.Unknown }, "tail -n 80"},
		"option files":   {`"my_print_defaults --mysqld")`, "echo 'a password is required' >&2; exit 1", func(s *State) string { return s.DataDir.Unknown }, "option files cannot be read"},
	} {
		s, err := Inspect(t.Context(), fakeHost(t, strings.Replace(crashedHost, c.answer, c.answer+" "+c.instead+";;\n"+c.answer, 1)), "db1", Facts{Flavour: model.FlavourMariaDB})
		if err != nil || !strings.Contains(c.unknown(s), c.says) {
			t.Errorf("%s: %q %v", name, c.unknown(s), err)
		}
		if len(s.Arbitrators.Value) != 1 && s.Arbitrators.Known() {
			t.Errorf("%s: %+v", name, s.Arbitrators)
		}
	}
}

func TestALogThatWasRotatedAwayHasNoLines(t *testing.T) {
	for listed, missing := range map[string]bool{"printf 'db.err.1\\n'": true, "printf 'db.err\\n'": false, "exit 2": false} {
		gone := `"tail -n 80 /var/log/db.err") exit 1;;` + "\n" + `"ls -1A /var/log") ` + listed + ";;\n"
		s, err := Inspect(t.Context(), fakeHost(t, strings.Replace(crashedHost, `"ls -1A /data")`, gone+`"ls -1A /data")`, 1)), "db1", Facts{Flavour: model.FlavourMariaDB})
		if err != nil || s.Log.Known() != missing || len(s.Log.Value.Lines) != 0 {
			t.Errorf("%s: %+v %v", listed, s.Log, err)
		}
	}
}

func TestConflictingDataDirectoriesAreUnknown(t *testing.T) {
	s, err := Inspect(t.Context(), fakeHost(t, crashedHost), "db1", Facts{Flavour: model.FlavourMariaDB, DataDir: "/other"})
	if err != nil || !strings.Contains(s.DataDir.Unknown, "/other") || !strings.Contains(s.DataDir.Unknown, "/data") || s.Grastate.Known() {
		t.Errorf("%+v %v", s.DataDir, err)
	}
}

func TestAHostOutOfReachIsAskedOnce(t *testing.T) {
	count := t.TempDir() + "/asked"
	script := "echo x >>" + count + "; echo 'ssh: connect to host db1 port 22: No route to host' >&2; exit 255"
	way, facts := transport.Transport{Prefix: hosttest.SSHPrefix(t, script)}, Facts{Flavour: model.FlavourMariaDB}
	s, err := Inspect(t.Context(), way, "db1", facts)
	if transport.KindOf(err) != transport.Unreachable || s.Server.Known() || s.Grastate.Known() ||
		s.Bootstraps.Known() || !strings.Contains(s.Disk.Unknown, "No route to host") {
		t.Errorf("%+v %v", s, err)
	}
	if asked, err := os.ReadFile(count); err != nil || string(asked) != "x\n" {
		t.Errorf("%q %v", asked, err)
	}
	if _, err := Inspect(t.Context(), transport.Transport{}, "db1",
		facts); transport.KindOf(err) != transport.NoTransport {
		t.Errorf("%v", err)
	}
}

func TestWhatWouldBootstrapAtTheNextStartIsReported(t *testing.T) {
	for says, c := range map[string][2]string{
		"empty gcomm":       {"gcomm://a,b", "gcomm://"},
		"galera_new":        {`'lock\n'`, `'mariadb-wsrep-new-cluster\n'`},
		"_WSREP_NEW":        {`'LANG=C\n'`, `'_WSREP_NEW_CLUSTER=--wsrep-new-cluster\n'`},
		"MYSQLD_OPTS":       {`'LANG=C\n'`, `'MYSQLD_OPTS=--wsrep-new-cluster\n'`},
		"not start with":    {"gcomm://a,b", "gcomm://,a,b"},
		"wsrep_new_cluster": {"--loose-wsrep_on=ON", "--wsrep-new-cluster"},
	} {
		s, err := Inspect(t.Context(), fakeHost(t, strings.Replace(crashedHost, c[0], c[1], 1)), "db1", Facts{Flavour: model.FlavourMariaDB})
		if err != nil || !s.Bootstraps.Known() || !strings.Contains(s.Bootstraps.Value, says) {
			t.Errorf("%s: %+v %v", says, s.Bootstraps, err)
		}
	}
}

func TestAnEnabledBootstrapUnitIsReported(t *testing.T) {
	for answer, want := range map[string]bool{"echo enabled": true, "echo disabled; exit 1": false, "exit 1": false} {
		script := strings.Replace(crashedHost, `"my_print_defaults --mysqld")`, `"systemctl is-enabled mysql@bootstrap.service") `+answer+";;\n"+`"my_print_defaults mysqld server")`, 1)
		s, err := Inspect(t.Context(), fakeHost(t, script), "db1", Facts{Flavour: model.FlavourPXC})
		if err != nil || !s.Bootstraps.Known() || strings.Contains(s.Bootstraps.Value, BootstrapUnit) != want {
			t.Errorf("%s: %+v %v", answer, s.Bootstraps, err)
		}
	}
}

func TestEveryProcessListFormatIsParsed(t *testing.T) {
	want := []process{
		{pid: "1", name: "mariadbd"},
		{pid: "21", name: "ps"},
		{pid: "30", name: "sh"},
		{pid: "31", name: "wsrep_sst_rsync", data: "/data"},
		{pid: "32", name: "bash"},
		{pid: "33", name: "vi"},
	}
	for name, text := range map[string]string{
		"procps": "    PID STAT COMMAND         COMMAND\n      1 Ss   mariadbd        /usr/sbin/mariadbd\n     20 Z    mariadbd        [mariadbd] <defunct>\n     21 R+   ps              ps -A\n" +
			"     30 S    sh              sh -c wsrep_sst_rsync --role 'donor'\n     31 S    bash            bash /usr//bin/wsrep_sst_rsync --role donor --datadir /data/\n" +
			"     32 S    bash            -bash\n     33 S    vi              vi /usr/bin/wsrep_sst_rsync\n",
		"busybox": "PID   STAT COMMAND COMMAND\n    1 S    mariadbd mariadbd\n   21 R    ps ps\n   30 S    sh sh -c wsrep_sst_rsync --role 'donor'\n" +
			"   31 S    bash /bin/bash -ue /usr/bin/wsrep_sst_rsync --role donor --datadir /data/\n   32 S    bash {bash} bash\n   33 S    vi vi /usr/bin/wsrep_sst_rsync\n",
		"proc": "/proc/1/comm:mariadbd\n/proc/1/cmdline:/usr/sbin/mariadbd\x00\n/proc/21/comm:ps\n/proc/30/comm:sh\n/proc/30/cmdline:sh\x00-c\x00wsrep_sst_rsync --role 'donor'\x00\n" +
			"/proc/31/cmdline:bash\x00/usr//bin/wsrep_sst_rsync\x00--role\x00donor\x00--datadir\x00/data/\x00\n/proc/32/comm:bash\n/proc/32/cmdline:-bash\x00\n/proc/33/comm:vi\n",
	} {
		list, whole := parseProcesses(text)
		if !whole || !slices.Equal(list, want) {
			t.Errorf("%s: %+v %v", name, list, whole)
		}
	}
	if list, _ := parseProcesses("PID STAT COMMAND COMMAND\n 1 Ss init init\n 8 Tl mariadbd mariadbd\n 9 tl mariadbd mariadbd\n"); list[0].frozen || !list[1].frozen || !list[2].frozen {
		t.Errorf("%+v", list)
	}
	if _, whole := parseProcesses("PID STAT COMMAND COMMAND\n 300 S bash bash\n"); whole {
		t.Error("a part is taken for the whole")
	}
}

// systemd restarts a killed server, which is then frozen before it enters its data directory. Retrying cannot help.
func TestAServerThatWasFrozenWhileItStartedCountsAsRunning(t *testing.T) {
	hosttest.Shorten(t, &retryPause, 0)
	for state, want := range map[string]bool{"Tl": true, "Sl": false} {
		script := `case "$*" in "ps "*) echo "1 S init init"; echo "7 ` + state + ` mariadbd mariadbd"; exit 0;; "readlink /proc/7/cwd") echo /; exit 0;; "ls -d "*) exit 1;; esac
` + crashedHost
		s, err := Inspect(t.Context(), fakeHost(t, script), "db1", Facts{Flavour: model.FlavourMariaDB})
		if err != nil || s.Server.Known() != want || s.Server.Value.Frozen != want {
			t.Errorf("%s: %+v %v", state, s.Server, err)
		}
	}
}

// The host of a stopped node has a server process that is just starting or exiting.
func TestAnUnidentifiedServerIsCheckedAgain(t *testing.T) {
	hosttest.Shorten(t, &retryPause, 0)
	for name, c := range map[string]struct {
		later         string // the host's responses from the second ps on
		running, know bool
	}{
		"it has gone":              {`"ps "*) echo "1 S init init";; `, false, true},
		"it works on other data":   {`"readlink /proc/7/cwd") echo /other;; "ls -d /other/mysql") ;; `, false, true},
		"it works on the node's":   {`"readlink /proc/7/cwd") echo /data;; `, true, true},
		"it stays as it is":        {``, false, false},
		"another one cannot start": {`"ps "*) echo "1 S init init"; echo "8 S mariadbd mariadbd";; `, false, true},
	} {
		asked := t.TempDir() + "/asked"
		script := `case "$*" in "ps "*) echo x >>` + asked + `;; esac
if [ "$(grep -c x ` + asked + ` 2>/dev/null || true)" -gt 1 ] 2>/dev/null; then case "$*" in ` + c.later + `*) false;; esac && exit 0; fi
case "$*" in "ps "*) echo "1 S init init"; echo "7 S mariadbd mariadbd"; exit 0;; "readlink /proc/"*|"ls -d "*) exit 1;; esac
` + crashedHost
		s, err := Inspect(t.Context(), fakeHost(t, script), "db1", Facts{Flavour: model.FlavourMariaDB})
		if err != nil || s.Server.Known() != c.know || s.Server.Value.Running != c.running {
			t.Errorf("%s: %+v %v", name, s.Server, err)
		}
	}
}

func TestOptionsAreReadFromBothPrinters(t *testing.T) {
	for text, want := range map[string]string{
		"--datadir=/a\n--datadir=/b c\n--socket=/s\n":                                                               "/b c",
		"mariadbd would have been started with the following arguments:\n--port=1 --datadir=/a --datadir=/b --x=y ": "/b",
		"--init-connect=set x -- --datadir=/evil\n--loose-datadir=/b\n":                                             "/b",
	} {
		if got := ParseOptions(text)["datadir"]; got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
	got := ParseOptions("--wsrep-on\n--skip-wsrep-new-cluster\n--password=x\n--wsrep_sst_auth=a:b\n")
	if got["wsrep_on"] != "1" || got["wsrep_new_cluster"] != "0" || len(got) != 2 {
		t.Errorf("%q", got)
	}
}

func TestAHostThatHangsIsGivenUpAfterItsFirstCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, answers := range []int{0, 1} {
			var asked atomic.Int32
			way := transport.Transport{Prefix: []string{"ssh", "{host}"}}
			way.Through = func(ctx context.Context, _ string, _ []string, _, _ io.Writer) (int, error) {
				if int(asked.Add(1)) <= answers {
					return 0, nil
				}
				<-ctx.Done()
				return 0, ctx.Err()
			}
			s, err := Inspect(t.Context(), way, "db1", Facts{Flavour: model.FlavourMariaDB, DataDir: "/data"})
			if alive := answers > 0; (err == nil) != alive || alive != (asked.Load() > 1) || s.Server.Known() ||
				!alive && s.Took > transport.DefaultTimeout+time.Second {
				t.Errorf("%d answers: asked %d times in %v: %v, %q", answers, asked.Load(), s.Took, err, s.Server.Unknown)
			}
		}
	})
}

func TestABackupIsToldFromWhatAnSSTHasLeft(t *testing.T) {
	blank, member := &Grastate{Position: history.Position{UUID: noHistory, Seqno: -1}},
		&Grastate{Position: history.Position{UUID: "a", Seqno: -1}}
	for name, c := range map[string]struct {
		files string
		saved *Grastate
		want  bool
	}{
		"restored":                               {"", nil, true},
		"restored, and a start has failed":       {"galera.cache grastate.dat", blank, true},
		"crashed, with its gcache elsewhere":     {"grastate.dat gvwstate.dat", member, false},
		"stopped, with its gcache elsewhere":     {"grastate.dat", member, false},
		"crashed during a schema change":         {"grastate.dat gvwstate.dat", blank, false},
		"somebody has removed grastate.dat":      {"galera.cache", nil, false},
		"galeratop has prepared it for an SST":   {"grastate.dat.galeratop-20261231T090000Z", nil, false},
		"an SST has ended just before the crash": {"mariabackup.prepare.log", nil, false},
	} {
		if got := isBackup(strings.Fields("ibdata1 mariadb_backup_info "+c.files), c.saved); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestADataDirectoryWithAnAwkwardNameIsReadThroughARealSSHServer(t *testing.T) {
	tier.Nightly(t)
	way := transport.Transport{Prefix: hosttest.StartSSHD(t).Prefix("id", "known_hosts")}
	home := t.TempDir()
	mark := filepath.Join(home, "mark")
	quoting := "it's $(touch " + strings.ReplaceAll(mark, "/", "%2f") + ") `id`; a"
	for _, name := range []string{quoting, "x\"y\\z * ~ &", "-rf", "ä #1"} {
		dir := filepath.Join(home, name)
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "grastate.dat"), []byte(stopped), 0o600); err != nil {
			t.Fatal(err)
		}
		state, err := Inspect(t.Context(), way, hosttest.Loopback,
			Facts{Flavour: model.FlavourMariaDB, DataDir: dir, LogError: "grastate.dat", DefaultsFile: "/dev/null"})
		if err != nil || state.Grastate.Value == nil || state.Grastate.Value.Seqno != 1204 || state.Disk.Value.Size <= 0 ||
			!slices.Equal(state.Log.Value.Lines, strings.Split(strings.TrimSpace(stopped), "\n")) {
			t.Errorf("%q: %+v %v", name, state, err)
		}
	}
	files, err := os.ReadDir(home)
	if err != nil || len(files) != 4 || hosttest.Exists(mark) {
		t.Errorf("%v %v", files, err)
	}
}

func TestADataDirectoryMayBeDirectlyBelowTheRoot(t *testing.T) {
	for dir, safe := range map[string]bool{"/data": true, "/srv": true, "/": false, "/var": false, "/etc": false} {
		if why := UnsafeDir(dir); (why == "") != safe {
			t.Errorf("%s: %q", dir, why)
		}
	}
}

func TestARefusalOfSudoIsNeverAFact(t *testing.T) {
	for said, want := range map[string]transport.Kind{
		"": transport.Failed,
		"sudo: unable to resolve host db1: Name or service not known": transport.Failed,
		"sudo-rs: I am sorry galeratop. I cannot do that":             transport.Denied,
		"sudo: Ein Passwort ist notwendig":                            transport.Denied,
		"doas: Authentication required":                               transport.Denied,
		"sudo: test: command not found":                               transport.Missing,
	} {
		way := fakeHost(t, "echo '"+said+"' >&2; exit 1")
		_, err := way.Run(t.Context(), "db1", transport.Reading("test"))
		if exists := Exists(t.Context(), way, "db1", "/x"); transport.KindOf(err) != want ||
			exists.Known() != (want == transport.Failed) {
			t.Errorf("%q: %s, %+v", said, transport.KindOf(err), exists)
		}
	}
}

func TestTheDefaultDataDirectoryIsThatOfTheServerProgram(t *testing.T) {
	for script, want := range map[string]string{
		`[ $1 = mariadbd ] && echo 'datadir   /var/lib/mariadb/'; exit 1`: "/var/lib/mariadb",
		`[ $1 = ls ] && echo ibdata1`:                                     usualDataDir,
		`[ $1 = ls ]`:                                                     "",
	} {
		r := Reader{
			ctx: t.Context(), transport: fakeHost(t, script), host: "db1",
			facts: Facts{Flavour: model.FlavourMariaDB},
		}
		if dir := r.dataDir(known(Options{})); dir.Value.Path != want || dir.Known() != (want != "") {
			t.Errorf("%s: %+v", script, dir)
		}
	}
}
