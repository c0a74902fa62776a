package operations

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/model"
)

// sudoersText returns the documented sudoers file.
func sudoersText(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../../docs/reference/host-commands.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "```sudoers\n")
	block, _, found := strings.Cut(rest, "```")
	if !found {
		t.Fatal("the documentation has no sudoers")
	}
	return block
}

// documentedRules returns the documented rules as "user program arguments".
func documentedRules(t *testing.T) []string {
	t.Helper()
	block := sudoersText(t)
	accounts := map[string]string{}
	for _, m := range regexp.MustCompile(`\((\w+)\) NOPASSWD: ((?:GALERATOP_\w+(?:, )?)+)`).FindAllStringSubmatch(block, -1) {
		for alias := range strings.SplitSeq(strings.TrimSuffix(m[2], ", "), ", ") {
			accounts[alias] = m[1]
		}
	}
	var rules []string
	as := ""
	for line := range strings.Lines(block) {
		if name, ok := strings.CutPrefix(line, "Cmnd_Alias "); ok {
			name, _, _ = strings.Cut(name, " ")
			as = accounts[name]
		}
		line = strings.TrimSuffix(strings.TrimSuffix(strings.TrimSpace(line), `\`), " ")
		if rule, ok := strings.CutPrefix(strings.Replace(strings.TrimSuffix(line, ","), "/usr/sbin/", "/usr/bin/", 1), "/usr/bin/"); ok {
			if !strings.Contains(rule, " ") {
				t.Errorf("%s takes any arguments", rule)
			}
			rules = append(rules, as+" "+strings.NewReplacer(`\,`, ",", `\=`, "=", ` ""`, "").Replace(rule))
		}
	}
	return rules
}

// covers reports whether a rule allows a command.
func covers(rule, command string) bool {
	before, pattern, is := strings.Cut(rule, "^")
	if !is {
		return rule == command
	}
	return regexp.MustCompile("^" + regexp.QuoteMeta(before) + pattern).MatchString(command)
}

// commandsOfARun returns every command run on a host, prefixed with its user.
func commandsOfARun(t *testing.T) []string {
	t.Helper()
	log := t.TempDir() + "/commands"
	way := fakeHost(t, `case "$*" in ls*galeratop-hold*) echo "$2"; exit;; esac
[ "$1" = sudo ] || exit 1 # as without D-Bus
shift 2
as=root
if [ "$1" = -u ]; then as=$2; shift 2; fi
if [ "$1" = sh ]; then echo "Sorry, user galeratop is not allowed to execute '$1' as $as on db1." >&2; exit 1; fi
printf '%s\n' "$as $*" >>`+log+`
case "$*" in
"date +%z") echo +0000;;
*"--mysqld sst "*) echo --ssl-mode=DISABLED;;
ps*) if [ -e `+log+`.run ]; then echo "7 S mariadbd"; fi; echo "1 Ss init"; echo "40 S garbd";;
"readlink "*) echo /var/lib/mysql;;
"ls -1A /var/lib/mysql")
	printf 'grastate.dat\ngvwstate.dat\nibdata1\nsst_in_progress\nwsrep_sst.pid\ngaleratop.notes\n';;
"stat -c %F"*) echo regular file;;
stat*) echo mysql:mysql 755;;
find*-printf*) printf '1:1:%s/ibdata1\n' "$2";;
find*"-type l -o"*) echo /var/lib/mysql/link;;
"tail -n 80 /var/log/mysql/error.log") cat `+log+`.err;;
du*) printf '2048\t/var/lib/mysql\n';;
df*) printf 'x\n/dev/sda1 4096000 1024000 3072000 25%% /\n';;
"mariadbd --version") echo 'mariadbd  Ver 10.11.19-MariaDB for Linux';;
"systemctl show "*Environment*) printf '`+hosttest.ShownByMariaDB+`';;
"systemctl show "*DropInPaths*) printf 'LoadState=loaded\nDropInPaths=`+host.HoldFile("mariadb")+`\n';;
"ls -1 /run") printf 'mariadb-wsrep-new-cluster\nresource-agents\n';;
crm_mon*--as-xml) if [ -e `+log+`.run ]; then echo '<resources/>'; fi;;
crm_mon*) exit 64;;
"flock -n "*|tee*) cat;;
galera_recovery) echo --wsrep_start_position=6d0a2a1e-e792-11f1-a0f5-824a4f6df442:1;;
esac`)
	way.Prefix = append(way.Prefix, "sudo", "-n")
	facts := host.Facts{
		Flavour: model.FlavourMariaDB, DataDir: "/var/lib/mysql", Provider: "/usr/lib/galera/libgalera_smm.so",
	}
	service, err := Detect(t.Context(), way, "db1", facts.Flavour, nil)
	if err != nil {
		t.Fatal(err)
	}
	service.state = errorlog.Unit{Name: "mariadb", Active: "failed", Result: "signal"}
	if err := service.CanHold(t.Context(), way, "db1"); err != nil {
		t.Error(err)
	}
	if _, err := host.ReadThreads(t.Context(), way, "db1", "7"); err != nil {
		t.Error(err)
	}
	for _, op := range append(slices.Clone(Operations), Kill, Hold, Lift) {
		if _, err := service.Do(t.Context(), way, "db1", op, facts, nil); err != nil {
			t.Error(err)
		}
	}
	if _, err := Recover(t.Context(), way, "db1", facts, nil); err != nil {
		t.Error(err)
	}
	if _, err := host.Installed(t.Context(), way, "db1"); err != nil {
		t.Error(err)
	}
	host.ReadEffective(t.Context(), way, "db1", facts)
	host.Exists(t.Context(), way, "db1", facts.Provider)
	if err := CanLock(t.Context(), way, "db1", facts); err != nil {
		t.Error(err)
	}
	if lock, err := TakeLock(t.Context(), way, "db1", facts, facts.DataDir, "mark-bootstrap"); err != nil {
		t.Error(err)
	} else {
		lock.Release()
	}
	if err := LeaveNote(t.Context(), way, "db1", facts, hostnotes.Note{}); err != nil {
		t.Error(err)
	}
	host.ReadCapacity(t.Context(), way, "db1", facts)
	host.ReadTransfer(t.Context(), way, "db1", facts)
	_, _ = host.ReadPacemaker(t.Context(), way, "db1")
	host.ReadNetwork(t.Context(), way, "db1")
	host.ReadCertificates(t.Context(), way, "db1", facts, "/etc/mysql/ssl/server-cert.pem")
	_, _ = host.Presented(t.Context(), way, "db1", facts, "10.0.0.11:4567")
	_, _, _ = host.ReadEvidence(t.Context(), way, "db1", facts, true)
	// An inspection looks into the cause that the log gives for a failed start.
	for _, cause := range []string{"InnoDB: The data file './ibdata1' must be writable", "No space left on device"} {
		const stamp = "2026-01-05 10:00:00 0 [ERROR] "
		hosttest.Must(t, os.WriteFile(log+".err", []byte(stamp+cause+"\n"+stamp+"Aborting\n"), 0o600))
		facts.LogError = "/var/log/mysql/error.log"
		_, err := host.Inspect(t.Context(), way, "db1", facts)
		hosttest.Must(t, err)
	}
	data := host.Data{Dir: "/var/lib/mysql"}
	for _, c := range []Change{
		MarkSafe(&data), MoveStateAside(&data, "20261123T120000Z"), RemoveState(&data),
		RemoveViewAndCache(&data, host.Part[string]{Value: "/var/lib/mysql/galera.cache"}), RemoveEngineFiles(&data),
		Copy(&data, "20261123T120000Z"), Clear(&data, []string{"sst_in_progress", "wsrep_sst.pid"}),
	} {
		if err := c.Apply(t.Context(), way, "db1", facts, nil); err != nil {
			t.Errorf("%s: %v", c.Line(), err)
		}
	}
	data.Elsewhere = []string{"/var/log/mysql/mariadb-bin.000001", "/var/log/mysql/mariadb-bin.index"}
	copied := Copy(&data, "20261123T120000Z")
	data.MovePlan = host.MovePlan{Renamed: []string{host.GrastateFile, "app"}, Copied: []string{".key", "mysql"}}
	moved := Move(&data, "20261123T120000Z")
	back := TakeBack(&data, moved.creates)
	for _, c := range append(
		slices.Concat(moved.beforeMove("mysql"), back.takeBackCommands("mysql", []string{".sst"}, []string{"app"})),
		moved.command(facts), new(RemoveCopy(&data, moved.creates)).command(facts), removeEmpty(moved.creates),
		transport.ReadingAs("mysql", "ls", "-1A", moved.creates),
		new(setSeqno(data.Dir, 7)).command(facts), makeSystemSchema(data.Dir, "mysql"),
		transport.ReadingAs("mysql", "ls", "-1A", "/var/log/mysql"), host.ListCommand("mysql", data.Elsewhere...),
		host.ListCommand("mysql", copied.creates+host.ElsewhereSuffix), transport.Reading("du", "-sk", copied.creates),
		transport.Reading("du", "-sk", copied.creates+host.ElsewhereSuffix), transport.Reading(host.AddressSearch...),
		// these two are of package sqlerrors
		transport.ReadingAs("mysql", "tail", "-c", "262144", data.Dir+"/sql_errors.log"),
		transport.ReadingAs("mysql", "rm", "-f", "--", data.Dir+"/sql_errors.log", data.Dir+"/sql_errors.log.1"),
		// of package service
		transport.Reading(sudoers.TryMethod...), transport.Reading(sudoers.SetMethod...),
		transport.Reading(sudoers.UnsetMethod...),
	) {
		_, _ = way.Run(t.Context(), "db1", c)
	}
	if err := os.WriteFile(log+".run", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"/var/log/mysql/error.log", ""} {
		facts.LogError = file
		_, _ = host.ReadPacemaker(t.Context(), way, "db1")
		if _, err := host.Inspect(t.Context(), way, "db1", facts); err != nil {
			t.Error(err)
		}
		if _, err := host.ReadHistory(t.Context(), way, "db1", facts); err != nil {
			t.Error(err)
		}
		if err := host.TryFollow(t.Context(), way, "db1", facts); err != nil {
			t.Error(err)
		}
	}
	text, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// The rules in the documentation allow every command that is run, and no other.
func TestTheDocumentedSudoRulesAreThoseThatAreNeeded(t *testing.T) {
	commands, rules := commandsOfARun(t), documentedRules(t)
	for _, c := range commands {
		if !slices.ContainsFunc(rules, func(rule string) bool { return covers(rule, c) }) {
			t.Errorf("no rule allows: %s", c)
		}
	}
	for _, rule := range rules {
		if !slices.ContainsFunc(commands, func(c string) bool { return covers(rule, c) }) {
			t.Errorf("never needed: %s", rule)
		}
	}
}
