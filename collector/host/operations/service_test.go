package operations

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/model"
)

func lines(t *testing.T, s *Service, op Operation) string {
	t.Helper()
	steps, err := s.Steps(op)
	if err != nil {
		return err.Error()
	}
	var out []string
	for _, step := range steps {
		if step.Timeout <= 0 {
			t.Errorf("%s has no limit", op)
		}
		out = append(out, quote.ShellLine(step.Argv))
	}
	return strings.Join(out, "; ")
}

func TestCommandsFitTheFlavourAndTheInitSystem(t *testing.T) {
	maria, pxc, mysql := model.FlavourMariaDB, model.FlavourPXC, model.FlavourMySQL
	for _, c := range []struct {
		service Service
		op      Operation
		want    string
	}{
		{Service{Flavour: maria, Init: Systemd}, Start, "systemctl start mariadb"},
		{Service{Flavour: maria, Init: Systemd, Unit: "mysql"}, Stop, "systemctl stop mysql"},
		{Service{Flavour: maria, Init: Systemd}, Bootstrap, "galera_new_cluster"},
		{Service{Flavour: maria, Init: Systemd, Unit: "mysqld"}, Bootstrap, "galera_new_cluster mysqld"},
		{Service{Flavour: maria, Init: Systemd, Custom: map[Operation][]string{Stop: {"halt-it"}}}, Restart, "halt-it; systemctl start mariadb"},
		{Service{Flavour: maria, Init: Systemd, Custom: map[Operation][]string{Stop: {"halt-it"}, Restart: {"again"}}}, Restart, "again"},
		{Service{Flavour: maria, Init: Systemd}, Upgrade, "no command to upgrade the server; set upgrade under the cluster's service in config.toml"},
		{Service{Flavour: maria, Init: SysV}, Restart, "service mariadb restart"},
		{Service{Flavour: maria, Init: SysV}, Bootstrap, "service mariadb bootstrap"},
		{Service{Flavour: pxc, Init: Systemd}, Start, "systemctl start mysql"},
		{Service{Flavour: pxc, Init: Systemd}, Bootstrap, "systemctl start mysql@bootstrap.service"},
		{Service{Flavour: pxc, Init: Systemd, Bootstrapped: true}, Stop, "systemctl stop mysql@bootstrap.service"},
		{Service{Flavour: pxc, Init: Systemd, Bootstrapped: true}, Status, "systemctl is-active mysql@bootstrap.service"},
		{Service{Flavour: pxc, Init: Systemd, Bootstrapped: true}, Restart, "systemctl stop mysql@bootstrap.service; systemctl start mysql"},
		{Service{Flavour: maria, Init: Systemd}, Kill, "systemctl stop --no-block mariadb; systemctl kill --signal=KILL mariadb"},
		{Service{Flavour: pxc, Init: Systemd, Bootstrapped: true}, Kill, "systemctl stop --no-block mysql@bootstrap.service; systemctl kill --signal=KILL mysql@bootstrap.service"},
		{Service{Flavour: maria, Init: Systemd, Custom: map[Operation][]string{Stop: {"halt-it"}}}, Kill, "no command to kill the server; set kill under the cluster's service in config.toml"},
		{Service{Flavour: pxc, Init: SysV}, Bootstrap, "service mysql bootstrap-pxc"},
		{Service{Flavour: mysql, Init: Systemd, Unit: "mysql"}, Bootstrap, "mysqld_bootstrap"},
		{Service{Flavour: mysql, Init: Systemd}, Status, "systemctl is-active mysqld"},
		{Service{Flavour: maria, Init: NoInit}, Start, "no command to start the server in a container; set start under the cluster's service in config.toml"},
		{Service{Init: Systemd}, Stop, "no command to stop the server (unknown flavour); set stop under the cluster's service in config.toml"},
		{Service{Flavour: maria, Init: NoInit, Custom: map[Operation][]string{Start: {"docker", "start", "{host}"}}}, Start, "docker start '{host}'"},
	} {
		if got := lines(t, &c.service, c.op); got != c.want {
			t.Errorf("%+v %s: %s, want %s", c.service, c.op, got, c.want)
		}
	}
}

func TestACommandThatNamesTheHostRunsHere(t *testing.T) {
	s := Service{Custom: map[Operation][]string{Start: {"docker", "start", "{host}"}, Stop: {"systemctl", "stop", "mariadb"}}}
	for op, want := range map[Operation]string{Start: "docker start db1", Stop: "ssh db1 systemctl stop mariadb"} {
		steps, err := s.Steps(op)
		if err != nil {
			t.Fatal(err)
		}
		way, c, err := steps[0].Route(transport.Transport{Prefix: []string{"ssh", "{host}"}}, "db1")
		if err != nil {
			t.Fatal(err)
		}
		argv, err := way.Argv("db1", c)
		if err != nil || quote.ShellLine(argv) != want {
			t.Errorf("%q %v, want %s", argv, err, want)
		}
		if _, _, err := steps[0].Route(transport.Transport{Prefix: []string{"ssh", "{host}"}}, "-x"); op == Start &&
			err == nil {
			t.Error("an option as a host is let through")
		}
	}
}

const systemctlShow = `[ "$1 $2" = "systemctl show" ] || exit 1
printf 'Id=mysql@bootstrap.service\nLoadState=loaded\nActiveState=%s\n\nId=mysqld.service\nLoadState=not-found\nActiveState=inactive\n\nId=mysql.service\nLoadState=loaded\nActiveState=inactive\n'
`

func fakeHost(t *testing.T, script string) transport.Transport {
	return transport.Transport{Prefix: hosttest.HostPrefix(t, script)}
}

func TestTheInitSystemAndTheUnitAreFound(t *testing.T) {
	const sysv = `case $1 in systemctl) echo "System has not been booted with systemd as init system (PID 1). Can't operate." >&2; exit 1;; ls) %s;; esac`
	for name, c := range map[string]struct {
		way     transport.Transport
		flavour model.Flavour
		init    Init
		unit    string
		first   bool
	}{
		"systemd":             {fakeHost(t, strings.Replace(systemctlShow, "%s", "inactive", 1)), model.FlavourPXC, Systemd, "mysql", false},
		"the first node":      {fakeHost(t, strings.Replace(systemctlShow, "%s", "active", 1)), model.FlavourPXC, Systemd, "mysql", true},
		"a unit of its own":   {fakeHost(t, strings.Replace(systemctlShow, "%s", "inactive", 1)), model.FlavourMySQL, Systemd, "mysql", false},
		"scripts":             {fakeHost(t, strings.Replace(sysv, "%s", "echo cron; echo mysql", 1)), model.FlavourMariaDB, SysV, "mysql", false},
		"a container":         {fakeHost(t, strings.Replace(sysv, "%s", "echo cron", 1)), model.FlavourMariaDB, NoInit, "", false},
		"without init.d":      {fakeHost(t, strings.Replace(sysv, "%s", "exit 2", 1)), model.FlavourMariaDB, NoInit, "", false},
		"without systemctl":   {fakeHost(t, `case $1 in systemctl) exit 127;; ls) exit 2;; esac`), model.FlavourMariaDB, NoInit, "", false},
		"first is only PXC's": {fakeHost(t, strings.Replace(systemctlShow, "%s", "active", 1)), model.FlavourMySQL, Systemd, "mysql", false},
	} {
		s, err := Detect(t.Context(), c.way, "db1", c.flavour, nil)
		if err != nil || s.Init != c.init || s.Unit != c.unit || s.Bootstrapped != c.first {
			t.Errorf("%s: %+v %v", name, s, err)
		}
	}
	for state, stopping := range map[string]bool{"active": false, "deactivating": true} {
		s, err := Detect(t.Context(), fakeHost(t, "printf 'Id=mariadb.service\nLoadState=loaded\nActiveState="+state+"\n'"), "db1", model.FlavourMariaDB, nil)
		if err != nil || s.Stopping != stopping {
			t.Errorf("%s: %+v %v", state, s, err)
		}
	}
	if _, err := Detect(t.Context(), fakeHost(t, "echo 'Connection refused' >&2; exit 255"), "db1", model.FlavourMariaDB,
		nil); transport.KindOf(err) != transport.Unreachable {
		t.Errorf("%v", err)
	}
}

func TestAFirstNodeIsStartedOnlyWhereNoServerRuns(t *testing.T) {
	mark := t.TempDir() + "/bootstrapped"
	s := &Service{Flavour: model.FlavourMariaDB, Init: Systemd}
	facts := host.Facts{Flavour: model.FlavourMariaDB, DataDir: "/data"}
	for name, c := range map[string]struct{ script, says string }{
		"it runs":           {`case "$*" in ps*) echo "1 Ss init"; echo "77 Ssl mariadbd";; "readlink /proc/77/cwd") echo /data;; galera_new*) touch ` + mark + `;; *) exit 1;; esac`, "server-running: 77"},
		"hidden processes":  {`case "$*" in ps*) echo "77 Ss bash";; galera_new*) touch ` + mark + `;; *) exit 1;; esac`, "server-unknown: hidden"},
		"whose is unclear":  {`case "$*" in ps*) echo "1 Ss init"; echo "77 Ssl mariadbd";; galera_new*) touch ` + mark + `;; *) exit 1;; esac`, "server-unknown: 77"},
		"a start that goes": {`case "$*" in ps*) echo "1 Ss init"; echo "77 Ssl mariadbd";; "readlink /proc/77/cwd") echo /;; galera_new*) touch ` + mark + `;; *) exit 2;; esac`, "server-unknown: 77"},
	} {
		_, err := s.Do(t.Context(), fakeHost(t, c.script), "db1", Bootstrap, facts, nil)
		if !refusedFor(err, c.says) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if hosttest.Exists(mark) {
		t.Fatal("bootstrapped anyway")
	}
	stopped := fakeHost(t, `case "$*" in ps*) echo "1 Ss init"; echo "78 Z mariadbd";; galera_new*) echo founding; touch `+mark+`;; *) exit 1;; esac`)
	var said []string
	done, err := s.Do(t.Context(), stopped, "db1", Bootstrap, facts, func(l string) { said = append(said, l) })
	if err != nil || !hosttest.Exists(mark) || len(done) != 1 ||
		!strings.HasSuffix(done[0].Line, "ssh db1 galera_new_cluster") || strings.Join(said, "") != "founding" {
		t.Errorf("%+v %q %v", done, said, err)
	}
}

func TestTheRuntimeIsAskedOnTheHostOfTheContainer(t *testing.T) {
	prefix := strings.Fields("ssh {host} sudo -n docker exec " + transport.ContainerMark)
	way := transport.Transport{Prefix: prefix, Containers: map[string]string{"a": "one"}}
	steps, err := ContainerService(way, "a", nil).Steps(Start)
	if err != nil {
		t.Fatal(err)
	}
	through, c, _ := steps[0].Route(way, "a")
	if argv, err := through.Argv("a", c); err != nil || quote.ShellLine(argv) != "ssh a sudo -n docker start one" {
		t.Errorf("%q, %v", argv, err)
	}
	if _, err := way.Argv("b", c); transport.KindOf(err) != transport.BadName || ContainerService(way, "b", nil) != nil {
		t.Errorf("a host without a container: %v", err)
	}
}

func TestACommandThatNamesTheHostStaysInTheSimulation(t *testing.T) {
	way := transport.Transport{Prefix: []string{"ssh", "{host}"}, Through: new(heldHost).run}
	step := Step{Command: transport.Command{Argv: []string{"docker", "start", "{host}"}}, Local: true}
	got, c, err := step.Route(way, "db1")
	if err != nil || got.Through == nil || quote.ShellLine(c.Argv) != "docker start db1" {
		t.Errorf("%+v %+v %v", got, c, err)
	}
}

func TestTheUnitIsKnownFromTheConfiguredStart(t *testing.T) {
	for command, want := range map[string]string{
		"": "", "systemctl start mariadb@shop": "mariadb@shop", "/usr/bin/sudo systemctl --quiet start mysqld": "mysqld",
		"docker start {host}": "", "systemctl start mariadb@{host}": "", "systemctl start": "",
	} {
		if got := StartedUnit(map[Operation][]string{Start: strings.Fields(command)}); got != want {
			t.Errorf("%q: %q", command, got)
		}
	}
}

func systemdHost(t *testing.T, state string) (_ transport.Transport, asRoot func() string) {
	t.Helper()
	prefix, asRoot := hosttest.SystemdPrefix(t, state, "")
	return transport.Transport{Prefix: prefix}, asRoot
}

func detected(t *testing.T, way transport.Transport) *Service {
	t.Helper()
	s, err := Detect(t.Context(), way, "db1", model.FlavourMariaDB, nil)
	if err != nil || s.Init != Systemd {
		t.Fatalf("%+v, %v", s, err)
	}
	return s
}

func TestAFailedUnitIsResetBeforeItsStartIfSudoAllowsIt(t *testing.T) {
	way, asRoot := systemdHost(t, hosttest.UnitIs("failed", "failed", "signal"))
	_, err := detected(t, way).Do(t.Context(), way, "db1", Start, host.Facts{}, nil)
	want := []string{"sudo -n systemctl reset-failed mariadb", "sudo -n systemctl start mariadb", ""}
	if err != nil || !slices.Equal(strings.Split(asRoot(), "\n"), want) {
		t.Errorf("%q, %v", asRoot(), err)
	}
}

func TestWithoutABusRootIsAskedForTheUnit(t *testing.T) {
	way, _ := systemdHost(t, hosttest.UnitIs("deactivating", "stop", "success")+"NoBus=\n")
	if s := detected(t, way); s.Unit != "mariadb" || !s.Stopping {
		t.Errorf("%+v", s)
	}
}

func TestAMaskedUnitCanOnlyBeStopped(t *testing.T) {
	way, _ := systemdHost(t, "LoadState=masked\nActiveState=active\n")
	s := detected(t, way)
	for op, possible := range map[Operation]bool{Start: false, Restart: false, Bootstrap: false, Stop: true} {
		if _, err := s.Steps(op); (err == nil) != possible {
			t.Errorf("%s: %v", op, err)
		}
	}
}

func TestAServerThatSystemdIsAboutToStartIsNotStopped(t *testing.T) {
	for sub, starting := range map[string]bool{
		"auto-restart": true, "start-pre": true, "start": true, "start-post": false,
	} {
		way, _ := systemdHost(t, hosttest.UnitIs("activating", sub, "success"))
		var state host.State
		detected(t, way).Complete(&state)
		if server := state.Server.Value; server.Running != starting || server.Starting != starting {
			t.Errorf("%s: %+v", sub, server)
		}
	}
}
