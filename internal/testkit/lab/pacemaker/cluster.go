//go:build linux

package pacemaker

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/tier"
)

const (
	// Resource is Pacemaker's name for the servers.
	Resource = "galera"
	// Account has all privileges, and its name as password.
	Account = "lab"

	// Each lab has a block of blockSize addresses in network, so several can run at once.
	network   = "10.78.61."
	blockSize = 16

	startLimit = 6 * time.Minute
	lifetime   = time.Hour // of the network, should a test hang
)

//go:embed host.sh
var hostScript string

// Cluster is three hosts, db1 to db3, whose servers Pacemaker runs.
type Cluster struct {
	Hosts []*Host

	dir string
	hub Host // holds the bridge, so that nothing of the network outlives the lab
}

// Start returns a cluster whose servers are all Synced, and ends it with the test. It skips the test without
// root.
func Start(t testing.TB) *Cluster {
	t.Helper()
	tier.RequireRoot(t)
	dir, err := os.MkdirTemp("", "pacemaker-lab-") //nolint:usetesting // the users of the hosts must be able to enter it
	if err != nil {
		t.Fatal(err)
	}
	c := &Cluster{dir: dir, hub: Host{Name: "hub"}}
	t.Cleanup(c.close)
	ctx, cancel := context.WithTimeout(t.Context(), startLimit)
	defer cancel()
	for _, step := range []func(context.Context) error{c.connect, c.install, c.boot, c.writeSSH, c.configure} {
		if err := step(ctx); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func (c *Cluster) close() {
	for _, h := range c.Hosts {
		h.halt()
	}
	c.hub.halt()
	_ = os.RemoveAll(c.dir)
}

// connect claims a block of addresses by the name of the link to it.
func (c *Cluster) connect(ctx context.Context) error {
	err := c.hub.boot("ip link add hub up type bridge && echo ready && read -t " + strconv.Itoa(int(lifetime.Seconds())))
	if err != nil {
		return err
	}
	for first := 0; first < 256; first += blockSize {
		link := "pcmklab" + strconv.Itoa(first)
		if _, err = run(ctx, "ip", "link", "add", link, "up", "type", "veth", "peer", "name", "outside", "netns", c.hub.PID); err != nil {
			continue
		}
		for i := 1; i <= 3; i++ {
			ip := network + strconv.Itoa(first+i)
			c.Hosts = append(c.Hosts, &Host{Name: "db" + strconv.Itoa(i), Address: ip + ":3306", ip: ip})
		}
		_, err = run(ctx, "ip", "address", "add", network+strconv.Itoa(first+blockSize-2)+"/28", "dev", link)
		return errors.Join(err, c.plug(ctx, "outside"))
	}
	return err
}

func (c *Cluster) plug(ctx context.Context, link string) error {
	_, err := c.hub.Run(ctx, "ip", "link", "set", link, "master", "hub", "up")
	return err
}

// install writes what the hosts copy when they boot.
func (c *Cluster) install(ctx context.Context) error {
	if err := os.Chmod(c.dir, 0o755); err != nil { //nolint:gosec // the template is made by mysql
		return err
	}
	for name, text := range c.files() {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	// In a shared tmpdir, any server that starts would delete this one's temporary tables.
	tmp := filepath.Join(c.dir, "template-tmp")
	if _, err := run(ctx, "install", "-d", "-o", "mysql", tmp); err != nil {
		return err
	}
	_, err := run(ctx, "mariadb-install-db", "--no-defaults", "--user=mysql", "--skip-test-db", "--innodb-log-file-size=8M",
		"--datadir="+filepath.Join(c.dir, "template"), "--tmpdir="+tmp)
	return err
}

func (c *Cluster) boot(ctx context.Context) error {
	const start = `ip address add "$1"/28 dev eth0 && ip link set eth0 up && corosync && setsid -f pacemakerd >/dev/null 2>&1`
	for _, h := range c.Hosts {
		if err := h.boot(hostScript, c.dir, h.Name); err != nil {
			return err
		}
		_, err := run(ctx, "ip", "link", "add", h.Name, "netns", c.hub.PID, "type", "veth", "peer", "name", "eth0", "netns", h.PID)
		if err := errors.Join(err, c.plug(ctx, h.Name)); err != nil {
			return err
		}
		if _, err := h.Run(ctx, "sh", "-c", start, "sh", h.ip); err != nil {
			return err
		}
	}
	return nil
}

// configure hands the servers to Pacemaker, and adds the account once it has started one.
func (c *Cluster) configure(ctx context.Context) error {
	first := c.Hosts[0]
	if err := c.await(ctx, first, "Online: [ db1 db2 db3 ]", "crm_mon", "--one-shot"); err != nil {
		return err
	}
	for _, argv := range resourceCommands {
		if _, err := first.Run(ctx, argv...); err != nil {
			return err
		}
	}
	if err := c.AwaitSynced(ctx); err != nil {
		return err
	}
	_, err := first.SQL(ctx, "GRANT ALL ON *.* TO "+Account+" IDENTIFIED BY '"+Account+"' WITH GRANT OPTION")
	return err
}

// AwaitSynced waits until all servers are Synced, and Pacemaker knows it.
func (c *Cluster) AwaitSynced(ctx context.Context) error {
	for _, h := range c.Hosts {
		if err := c.await(ctx, h, "Synced", "mariadb", "--execute", "SHOW STATUS LIKE 'wsrep_local_state_comment'"); err != nil {
			return err
		}
	}
	return c.await(ctx, c.Hosts[0], "Promoted: [ db1 db2 db3 ]", "crm_mon", "--one-shot")
}

// await repeats a command until it prints want.
func (c *Cluster) await(ctx context.Context, h *Host, want string, argv ...string) error {
	last := ""
	for ctx.Err() == nil {
		out, _ := h.Run(ctx, argv...)
		if strings.Contains(out, want) {
			return nil
		}
		if ctx.Err() == nil {
			last = out
		}
		time.Sleep(time.Second)
	}
	status, _ := h.Run(context.WithoutCancel(ctx), "sh", "-c", "timeout 10 crm_mon -1Ar; tail -n 20 /var/log/mysql/error.log")
	return fmt.Errorf("%s: %s never printed %q, but %q\n%s", h.Name, argv[0], want, last, status)
}
