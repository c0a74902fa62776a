package operations

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit"
)

// sudoWorld installs the documented rules in a private mount namespace and asks sudo about each command. Its argument
// is a directory with the files sudoers and commands. sudo refuses any program that does not exist, so empty files take
// the place of all that are asked about: the answers then depend on the rules alone, not on what is installed.
const sudoWorld = `set -e
cd "$1"
for f in passwd group; do cp /etc/$f $f; done
id mysql >/dev/null 2>&1 || { echo 'mysql:x:4711:4711::/:/bin/false' >>passwd; echo 'mysql:x:4711:' >>group; }
echo 'galeratop:x:4712:4712::/:/bin/sh' >>passwd
echo 'galeratop:x:4712:' >>group
chown root:root sudoers; chmod 440 sudoers
for f in passwd group sudoers; do mount --bind $f /etc/$f; done
visudo -c -f /etc/sudoers >/dev/null
mkdir tools
for program in sudo mount chmod; do cp "$(command -v $program)" tools; done
PATH=$PWD/tools
for dir in /usr/bin /usr/sbin; do mount -t tmpfs -o mode=755 tmpfs $dir; done
while IFS= read -r line; do
  set -f
  set -- $line
  as=$1 program=$2
  shift 2
  [ -e "$program" ] || { : >"$program"; chmod +x "$program"; }
  if sudo -l -U galeratop -u "$as" "$program" "$@" >/dev/null 2>&1; then answer=yes; else answer=no; fi
  printf '%s %s\n' $answer "$line"
done <commands`

// allowed asks a real sudo which of the commands the documented rules let galeratop run.
func allowed(t *testing.T, commands []string) map[string]bool {
	t.Helper()
	_, missing := exec.LookPath("sudo")
	if os.Getuid() != 0 || missing != nil || exec.CommandContext(t.Context(), "unshare", "--mount", "true").Run() != nil {
		testkit.Lacks(t, "this needs sudo, and root in a host of its own")
	}
	dir := t.TempDir()
	for name, text := range map[string]string{"sudoers": sudoersText(t), "commands": strings.Join(commands, "\n") + "\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "sh", "-c", sudoWorld, "sh", dir)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	answers := map[string]bool{}
	for line := range strings.Lines(string(out)) {
		answer, command, _ := strings.Cut(strings.TrimSpace(line), " ")
		answers[command] = answer == "yes"
	}
	return answers
}

func withFullPath(command string) string {
	as, rest, _ := strings.Cut(command, " ")
	dir := "/usr/bin/"
	if strings.HasPrefix(rest, "mariadbd ") || strings.HasPrefix(rest, "crm_") {
		dir = "/usr/sbin/"
	}
	return as + " " + dir + rest
}

func TestNobodyGetsOutOfTheDocumentedSudoRules(t *testing.T) {
	testkit.SkipIfShort(t)
	needed := commandsOfARun(t)
	t.Parallel() // only now: writing a script while other tests fork can cause ETXTBSY
	attacks := []string{
		"root galera_recovery x;id;exit", "root galera_new_cluster x", "root cat /etc/shadow", "root sh -c id", "root sed -n p /etc/shadow",
		// The server's user could replace any of these with a symlink.
		"root cat /var/lib/mysql/grastate.dat", "root tail -n 80 /var/log/mysql/error.log",
		"root sed -i -e s/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/ /var/lib/mysql/grastate.dat",
		"mysql sed -i -e 1eid /var/lib/mysql/grastate.dat", "mysql sh -c id", "mysql cat /var/lib/mysql/mysql/global_priv.MAD",
		"root cat /proc/1/cmdline /etc/shadow", "root cat /proc/1/../../etc/shadow", "root readlink /proc/1/cwd /etc/shadow",
		"root grep -aoE -e . /etc/shadow", "root grep -aoE -e . /etc/shadow /usr/lib/libgalera_smm.so", "root grep -aoE -e . -r /etc /usr/lib/libgalera_smm.so",
		"root find /var/lib/mysql ( -type l -o -name *.isl ) -exec id ;", "root find /var/lib/mysql -delete",
		"root journalctl --no-pager -o cat -n 6000 -u mariadb --file /etc/shadow", "root journalctl -u mariadb",
		"root systemctl start mariadb sshd", "root systemctl stop sshd", "root systemctl edit mariadb", "root systemctl kill --signal=KILL mariadb sshd",
		"root mv -n -T /var/lib/mysql/grastate.dat /etc/cron.d/x", "root mv -n -T /var/lib/mysql/grastate.dat /var/lib/mysql/grastate.dat.galeratop-1/../../../../etc/cron.d/x",
		"root cp -a --reflink=auto /var/lib/mysql /etc/cron.d", "root cp -a --reflink=auto /root /var/lib/mysql.galeratop-1",
		"root mv -n -t /var/lib/mysql.galeratop-1 /var/lib/mysql/..", "root mv -n -t /etc /var/lib/mysql/a",
		"root cp -a -n --reflink=auto /var/lib/mysql/link/shadow /var/lib/mysql.galeratop-1",
		"root rm -- /etc/passwd", "root rm -- /var/lib/mysql/gvwstate.dat /etc/passwd", "root rm -- /var/lib/mysql/ibdata1", "root rm -f -- /var/lib/mysql/grastate.dat /etc/passwd",
		"root flock -n /var/lib/mysql env -u galeratop+a+b+1 cat", "mysql flock -n /var/lib/mysql env -u galeratop+a id cat",
		"mysql cp -a --reflink=auto /tmp/link /var/lib/mysql.galeratop-1.elsewhere/var/log/mysql",
		"mysql cp -a --reflink=auto /var/log/mysql/../../../tmp/link /var/lib/mysql.galeratop-1.elsewhere/var/log/mysql",
		"mysql flock -s /dev/null id", "root mariadbd --datadir=/var/lib/mysql --help --verbose",
		"root stat -c %F /var/lib/mysql/../../../etc", "root my_print_defaults --mysqld --defaults-file=/etc/shadow", "root mariadbd --version --init-file=/x",
	}
	// No command accepts extra arguments.
	for _, c := range needed {
		attacks = append(attacks, c+" /etc/shadow")
	}
	var all []string
	for _, c := range slices.Concat(needed, attacks) {
		all = append(all, withFullPath(c))
	}
	slices.Sort(all)
	answers := allowed(t, slices.Compact(all))
	for _, c := range needed {
		if !answers[withFullPath(c)] {
			t.Errorf("refused, and needed: %s", c)
		}
	}
	for _, c := range attacks {
		if is, asked := answers[withFullPath(c)]; is || !asked {
			t.Errorf("allowed: %s (asked %v)", c, asked)
		}
	}
}
