// Package hosttest has the fake hosts that the tests of collector/host and its subpackages share. It returns prefixes
// and not transports, so that the tests inside package transport can import it too.
package hosttest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// RefuseFrames is what a forced command does that allows no shell.
const RefuseFrames = `case "$*" in *"sh -c 'LC_ALL=C "*) exit 1;; esac`

// SSHPrefix returns a prefix whose ssh is the given script.
func SSHPrefix(t *testing.T, script string) []string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ssh")
	script = "#!/bin/sh\n" + RefuseFrames + "\n" + script
	if err := os.WriteFile(path, []byte(script), 0o700); err != nil { //nolint:gosec // a program has to be executable
		t.Fatal(err)
	}
	return []string{path, "{host}"}
}

// Shorten overrides a package-level delay for a test, which must not be parallel.
func Shorten(t *testing.T, delay *time.Duration, to time.Duration) {
	old := *delay
	*delay = to
	t.Cleanup(func() { *delay = old })
}

// HostPrefix returns a prefix that leads to a script, which gets each command as its arguments.
func HostPrefix(t *testing.T, script string) []string {
	t.Helper()
	// Past the host's name, $* is the command as the login shell reads it.
	return SSHPrefix(t, "shift\neval \"set -- $*\"\n"+script)
}

// LoopbackPrefix joins its arguments for a local shell, as ssh would, and counts logins. The script more runs at each
// login.
func LoopbackPrefix(t *testing.T, more string, behind ...string) (prefix []string, logins func() int) {
	t.Helper()
	dir := t.TempDir()
	program := filepath.Join(dir, "bin", "ssh")
	if err := os.Mkdir(filepath.Dir(program), 0o700); err != nil {
		t.Fatal(err)
	}
	script := "#!/bin/sh\necho login >>" + dir + "/logins\nshift\n" + more + "\nsh -c \"$*\"\n"
	if err := os.WriteFile(program, []byte(script), 0o700); err != nil { //nolint:gosec // it is a program
		t.Fatal(err)
	}
	return append([]string{program, "{host}"}, behind...), func() int {
		text, _ := os.ReadFile(filepath.Join(dir, "logins"))
		return strings.Count(string(text), "login")
	}
}

// Noisy is a login with a banner, a greeting without a line end, a farewell, and another language.
const Noisy = `echo "Access denied to strangers" >&2; printf welcome; trap 'echo bye; echo bye >&2' EXIT
export LC_ALL=POSIX`

// DockerPrefix returns a prefix that leads to containers through a docker that runs a script.
func DockerPrefix(t *testing.T, script string) []string {
	t.Helper()
	dir := t.TempDir()
	Must(t, os.WriteFile(filepath.Join(dir, "docker"), []byte("#!/bin/sh\n"+script), 0o700)) //nolint:gosec // a program
	t.Setenv("PATH", dir)
	return []string{"docker", "exec", "{host}"}
}

// Looping is what a runtime says of a container that its policy has restarted many times.
func Looping(status string) string {
	return `echo '[{"Id": "0123456789ab", "Name": "db1", "Image": "ba9876543210", "Path": "mariadbd", "RestartCount": 9,
"State": {"Status": "` + status + `", "StartedAt": "` + time.Now().Format(time.RFC3339Nano) + `"},
"HostConfig": {"RestartPolicy": {"Name": "always"}},
"Mounts": [{"Type": "volume", "Name": "data", "Destination": "/var/lib/mysql"}]}]'`
}

// SystemdPrefix leads to a host with no server, and a unit with these properties. Its sudo allows only the released
// form of systemctl show, and no reset-failed. It notes what was run through sudo.
func SystemdPrefix(t *testing.T, state, journal string) (prefix []string, asRoot func() string) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"state": "Id=mariadb.service\n" + state, "journal": journal, "root": ""} {
		if err := os.WriteFile(dir+"/"+name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	prefix = HostPrefix(t, `case "$*" in sudo*) echo "$*" >>`+dir+`/root;; esac
case "$*" in
sudo*SubState*|*reset-failed*) echo "sudo: a password is required" >&2; exit 1;;
systemctl*) if grep -q NoBus `+dir+`/state; then exit 1; fi; cat `+dir+`/state;;
*ActiveState*) grep -E '^(Id|LoadState|ActiveState)=' `+dir+`/state;;
*"ps -A"*) echo "1 Ss init";;
*"-n 1000"*) cat `+dir+`/journal;;
*date*) echo +0000;;
esac`)
	return append(prefix, "sudo", "-n"), func() string {
		text, _ := os.ReadFile(dir + "/root")
		return string(text)
	}
}

// UnitIs returns the properties of a loaded unit.
func UnitIs(active, sub, result string) string {
	return "LoadState=loaded\nActiveState=" + active + "\nSubState=" + sub + "\nResult=" + result + "\n"
}

// Must ends the test at an error.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Exists reports whether there is such a file.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// ShownByMariaDB is what systemd 252 shows of the unit in MariaDB 10.11's package, for
// printf.
const ShownByMariaDB = `Id=mariadb.service\nLoadState=loaded\nUser=mysql\nEnvironment=\n` +
	`EnvironmentFiles=/run/mariadb-wsrep-new-cluster (ignore_errors=yes)\n` +
	`ExecStart={ path=/bin/sh ; argv[]=/bin/sh -c set -f; [ ! -e /usr/bin/galera_recovery ] && VAR= ||   ` +
	`VAR=/usr/bin/galera_recovery; [ $? -eq 0 ] || exit 1;   ` +
	`exec /usr/sbin/mariadbd $MYSQLD_OPTS $_WSREP_NEW_CLUSTER $VAR ; ignore_errors=no ; ` +
	`start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }\n` +
	`\nId=mysql.service\nLoadState=not-found\nEnvironment=\n`
