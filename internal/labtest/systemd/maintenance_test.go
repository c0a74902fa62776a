//go:build linux

package systemd

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

// These tests run the play and the manifest of the manual as they are printed, with real Ansible and Puppet.

const (
	galeraFile = "/etc/mysql/mariadb.conf.d/60-galera.cnf"
	// preflight accepts this, but no server starts with it: there is no key.
	fatalOption = "innodb_encrypt_tables = ON"
	goodOption  = "max_connections = 123"
)

// maintenance is a cluster whose hosts are set up as the manual says. The test fails if two nodes are ever out at once.
type maintenance struct {
	*blackout
	page    string
	options string // of db1, as they were
}

func newMaintenance(t *testing.T) *maintenance {
	t.Helper()
	m := &maintenance{blackout: systemdCase(t)}
	page, err := os.ReadFile("../../../docs/change.md")
	must(t, err)
	m.page = string(page)
	m.options, err = m.hosts[0].Run(t.Context(), "cat "+galeraFile)
	must(t, err)
	m.on(m.hosts[0], `mariadb -e "CREATE USER maintenance IDENTIFIED BY 'secret'"`)
	for _, h := range m.hosts {
		m.install(h, "/root/.my.cnf", "600", m.example("[galeratop]"))
		m.install(h, "/usr/local/sbin/galera-preflight", "755", m.example("# galera-preflight"))
		m.install(h, "/usr/local/sbin/galera-turn", "755", m.example("# galera-turn"))
		m.on(h, "touch -d yesterday "+galeraFile)
	}
	m.awaitWhole()
	var watching sync.WaitGroup
	watching.Go(m.watch)
	t.Cleanup(watching.Wait)
	return m
}

// watch asks twice, since one node may return and the next leave between two questions.
func (m *maintenance) watch() {
	for ctx := m.Context(); ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
		if first := m.out(); len(first) > 1 && len(m.out()) > 1 && ctx.Err() == nil {
			m.Errorf("%v are out at once", first)
			return
		}
	}
}

// out returns the hosts whose server does not answer.
func (m *maintenance) out() []*systemd.Host {
	return slices.DeleteFunc(slices.Clone(m.hosts), func(h *systemd.Host) bool {
		ctx, cancel := context.WithTimeout(m.Context(), 3*time.Second)
		defer cancel()
		_, err := m.dbs[h].ExecContext(ctx, "DO 1")
		return err == nil
	})
}

func (m *maintenance) example(mark string) string {
	m.Helper()
	code := systemd.Example(m.page, mark)
	if code == "" {
		m.Fatalf("the manual has no example with %q", mark)
	}
	return code
}

func (m *maintenance) install(h *systemd.Host, path, mode, text string) {
	m.Helper()
	cmd := h.Command(m.Context(), fmt.Sprintf("mkdir -p %s; cat >%s; chmod %s %[2]s", filepath.Dir(path), path, mode))
	cmd.Stdin = strings.NewReader(text)
	must(m.T, cmd.Run())
}

// template returns the option file with one more line. address is how the template's language says "this host".
func (m *maintenance) template(address, option string) string {
	text := strings.Replace(m.options, m.hosts[0].Address, address, 1)
	return strings.Replace(text, "[galera]", "[galera]\n"+option, 1) + "\n"
}

func (m *maintenance) awaitWhole() {
	m.Helper()
	if !m.within(2*time.Minute, m.whole) {
		m.Fatal("the cluster is not whole")
	}
}

func (m *maintenance) expectOut(want ...*systemd.Host) {
	m.Helper()
	if out := m.out(); !slices.Equal(out, want) {
		m.Fatalf("%v are out, want %v", out, want)
	}
}

func (m *maintenance) expectGoodOption() {
	m.Helper()
	m.awaitWhole()
	for _, h := range m.hosts {
		if got, err := h.Run(m.Context(), "mariadb -Ne 'SELECT @@"+goodOption+"'"); got != "1" {
			m.Errorf("%s does not run with the new option: %q, %v", h, got, err)
		}
	}
	m.judge()
}

// ansible runs the play with one more option, and fails the test unless it ends as expected.
func (m *maintenance) ansible(option string, succeeds bool, flags ...string) {
	m.Helper()
	dir := m.TempDir()
	key, err := m.lab.Run(m.Context(), "cat ~/.ssh/id_ed25519")
	must(m.T, err)
	inventory := []string{"[all:vars]", "ansible_python_interpreter=/usr/bin/python3", "[galera]"}
	for _, h := range m.hosts {
		inventory = append(inventory, h.Name+".shop ansible_host="+h.Address)
	}
	for name, text := range map[string]string{
		"key": key + "\n", "inventory": strings.Join(inventory, "\n"), "play.yml": m.example("hosts: galera"),
		"galera.cnf.j2": m.template("{{ ansible_host }}", option),
	} {
		must(m.T, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	argv := []string{"ansible-playbook", "-i", "inventory", "-u", "admin", "--private-key", "key", "play.yml"}
	cmd := m.lab.Visitor(m.Context(), slices.Concat(argv, flags)...)
	cmd.Dir = dir
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "LC_ALL=C.UTF-8", "ANSIBLE_TIMEOUT=60", "ANSIBLE_PIPELINING=1",
		"ANSIBLE_SSH_ARGS=-F /dev/null -o UserKnownHostsFile=known_hosts -o StrictHostKeyChecking=accept-new",
	}
	out, err := cmd.CombinedOutput()
	m.note("the play with %q %q: %v\n%s", option, flags, err, out)
	if (err == nil) != succeeds {
		m.FailNow()
	}
}

func needAnsible(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("ansible-playbook"); err != nil {
		t.Skip("this needs ansible-core")
	}
}

func TestUnderSystemdTheManualsPlayStopsNoSecondNode(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	needAnsible(t)
	m := newMaintenance(t)
	db1, db3 := m.hosts[0], m.hosts[2]
	m.ansible(fatalOption, false)
	m.expectOut(db1)
	m.ansible(fatalOption, false)
	m.ansible(fatalOption, false, "--limit", "db2.shop", "-e", "patience=15s")
	m.expectOut(db1)

	// With only the socket, and no memory of the members, the two that are left must not pass for the whole cluster.
	const alone = `XDG_STATE_HOME=$(mktemp -d) galeratop rolling --wait-stoppable $(hostname) --settle 0s --timeout 15s`
	m.on(db3, alone+" || code=$?; [ $code = 7 ]")

	m.ansible(goodOption, false, "--limit", "db1.shop")
	m.on(db1, "systemctl start mariadb")
	m.ansible(goodOption, true)
	m.expectGoodOption()
	m.on(db3, alone)
	_, err := m.lab.Run(t.Context(), "galeratop rolling --wait-stoppable db3 --timeout 2m "+systemd.Cluster)
	must(t, err)
}

func TestUnderSystemdTheManualsPlayRebootsOneHostAtATime(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	needAnsible(t)
	m := newMaintenance(t)
	patched := m.hosts[:2]
	ctx, played := context.WithCancel(t.Context())
	var power sync.WaitGroup
	defer power.Wait()
	defer played()
	for _, h := range patched {
		m.on(h, "touch /run/reboot-required; rm /usr/sbin/shutdown")
		m.install(h, "/usr/sbin/shutdown", "755", "#!/bin/sh\ntouch /run/rebooting\n")
		power.Go(func() { m.rebootOnRequest(ctx, h) })
	}
	m.ansible(goodOption, true)
	m.expectGoodOption()
	for _, h := range patched {
		m.on(h, "test ! -e /run/reboot-required")
	}
}

// rebootOnRequest stands in for the firmware: a host of the lab cannot give itself power again.
func (m *maintenance) rebootOnRequest(ctx context.Context, h *systemd.Host) {
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		if _, err := h.Run(ctx, "test -e /run/rebooting"); err != nil {
			continue
		}
		_, err := h.ShutDown(ctx, time.Minute)
		if err == nil {
			err = systemd.Boot(ctx, h)
		}
		if err != nil {
			m.Error(err)
		}
		return
	}
}

// puppet applies the manifest on all hosts at once, and returns those on which a resource has failed.
func (m *maintenance) puppet(option string) (failed []*systemd.Host) {
	m.Helper()
	for _, h := range m.hosts {
		m.install(h, "/root/site.pp", "644", m.example("validate_cmd"))
		m.install(h, "/root/modules/profile/templates/galera.cnf.erb", "644", m.template(h.Address, option))
	}
	const apply = `export LC_ALL=C.UTF-8
		puppet apply --color=false --detailed-exitcodes --modulepath /root/modules /root/site.pp 2>&1 || [ $? = 2 ]`
	failures := make([]error, len(m.hosts))
	var agents sync.WaitGroup
	for i, h := range m.hosts {
		agents.Go(func() {
			var out string
			out, failures[i] = h.Run(m.Context(), apply)
			m.note("Puppet on %s with %q:\n%s", h, option, out)
		})
	}
	agents.Wait()
	for i, h := range m.hosts {
		if failures[i] != nil {
			failed = append(failed, h)
		}
	}
	return failed
}

func TestUnderSystemdTheManualsManifestRestartsOneNodeAtATime(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	m := newMaintenance(t)
	if failed := m.puppet(goodOption); failed != nil {
		t.Fatalf("it failed on %v", failed)
	}
	m.expectGoodOption()
}

func TestUnderSystemdTheManualsManifestStopsNoSecondNode(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	m := newMaintenance(t)
	for _, h := range m.hosts { // one turn for each host is enough
		m.on(h, "sed -i 's/-lt 900/-lt 195/' /usr/local/sbin/galera-turn")
	}
	failed, out := m.puppet(fatalOption), m.out()
	if len(failed) != len(m.hosts) || len(out) != 1 {
		t.Fatalf("it failed on %v, and %v are out", failed, out)
	}
	m.puppet(fatalOption)
	m.expectOut(out...)
}
