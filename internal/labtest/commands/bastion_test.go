//go:build linux

package commands

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/daemon"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

// bastion is a real sshd that ssh starts for each login, so that it needs no port.
type bastion struct {
	*testing.T
	dir string
}

func newBastion(t *testing.T) *bastion {
	b := &bastion{t, t.TempDir()}
	ssh, err := exec.LookPath("ssh")
	must(t, err)
	if os.Getuid() == 0 {
		must(t, os.MkdirAll("/run/sshd", 0o755)) //nolint:gosec // sshd demands that others can read it
	}
	must(t, exec.CommandContext(t.Context(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", b.dir+"/key").Run())
	b.configure()
	b.write("serve", "#!/bin/sh", "[ ! -e @/down ] || exit 1", "echo $$ >>@/logins", "exec /usr/sbin/sshd -i -f @/sshd_config")
	b.write("config", "IdentityFile @/key", "UserKnownHostsFile @/known", "StrictHostKeyChecking no", "LogLevel ERROR",
		"Host bastion", "ProxyCommand setsid -w @/serve")
	b.write("ssh", "#!/bin/sh", "exec "+ssh+` -F @/config "$@"`)
	t.Setenv("PATH", b.dir+":"+os.Getenv("PATH"))
	return b
}

func (b *bastion) configure(more ...string) {
	b.write("sshd_config", append(more, "HostKey @/key", "AuthorizedKeysFile @/key.pub", "StrictModes no", "UsePAM no")...)
}

// write puts the bastion's directory in the place of @.
func (b *bastion) write(name string, lines ...string) {
	text := strings.ReplaceAll(strings.Join(lines, "\n")+"\n", "@/", b.dir+"/")
	must(b.T, os.WriteFile(filepath.Join(b.dir, name), []byte(text), 0o700)) //nolint:gosec // some are scripts
}

func (b *bastion) logins() []string {
	text, _ := os.ReadFile(b.dir + "/logins")
	return strings.Fields(string(text))
}

// signal reaches the processes of the newest login.
func (b *bastion) signal(s syscall.Signal) {
	pid, err := strconv.Atoi(b.logins()[len(b.logins())-1])
	must(b.T, err)
	must(b.T, syscall.Kill(-pid, s))
}

func TestAllNodesAreReachedThroughABastion(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 3)
	b := newBastion(t)
	check := func() program.Outcome {
		return labtest.Command(t, "check", "--via", "bastion", "-u", "mon", "-pmon", c.Node(1).Address)
	}
	if got := check(); got.Code != 0 || !strings.Contains(got.Out, "3 of 3") || len(b.logins()) != 1 {
		t.Errorf("%d logins: %+v", len(b.logins()), got)
	}
	b.configure("AllowTcpForwarding no")
	if got := check(); got.Code != 3 || !strings.Contains(got.Out+got.Err, "AllowTcpForwarding") {
		t.Errorf("forwards are forbidden: %+v", got)
	}
	b.configure()

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	a := cli.New(cli.Setup{Err: t.Output()})
	defer a.Close()
	flags := config.Flags{Args: c.Addresses()[:1], Via: "bastion", NoDefaults: true, User: "mon", Password: "mon"}
	target, err := a.Target(ctx, flags)
	must(t, err)
	col := cli.CollectorOf(target)
	_, stop, err := cli.Start(ctx, col, target, true)
	must(t, err)
	defer stop()
	await := func(want string) (last *model.Snapshot) {
		t.Helper()
		for last = range col.Snapshots() {
			var links []string
			for _, n := range last.Nodes {
				link := string(n.Link)
				if n.Failure != nil {
					link = string(n.Failure.Kind)
				}
				links = append(links, link)
			}
			if strings.Join(links, ",") == want && !last.Pending {
				return last
			}
			if want != "up,up,refused" && last.Headline.Level == model.LevelCritical {
				t.Errorf("the cluster is blamed: %v: %s", links, last.Headline.Text)
			}
		}
		t.Fatalf("never %s", want)
		return nil
	}
	const healthy, broken = "up,up,up", "no tunnel,no tunnel,no tunnel"
	await(healthy)

	before := len(b.logins())
	b.signal(syscall.SIGSTOP)
	silent := await(broken)
	b.signal(syscall.SIGCONT)
	await(healthy)
	if !diagnosis.Undecided(silent) || len(b.logins()) != before {
		t.Errorf("%d more logins after %s", len(b.logins())-before, silent.Headline.Text)
	}

	b.write("down")
	b.signal(syscall.SIGKILL)
	await(broken)
	must(t, os.Remove(b.dir+"/down"))
	await(healthy)

	port := b.listen(t)
	t.Run("commands for hosts share the login", func(t *testing.T) {
		before := len(b.logins())
		way := transport.Transport{Prefix: []string{"ssh", "-p", port, "{host}"}, Proxy: cli.HostsOf(target).Transport.Proxy}
		run := func() error {
			_, err := way.Run(ctx, "127.0.0.1", transport.Command{Argv: []string{"true"}})
			return err
		}
		if err := run(); err != nil || len(b.logins()) != before {
			t.Errorf("%d more logins: %v", len(b.logins())-before, err)
		}
		way.Proxy = strings.Replace(way.Proxy, "-S ", "-S /gone", 1)
		if run() == nil {
			t.Error("the host was reached without the bastion")
		}
	})

	must(t, c.Node(3).Stop(ctx))
	await("up,up,refused")
}

// listen starts an sshd that stands for a node's host, and returns its port on the loopback.
func (b *bastion) listen(t *testing.T) string {
	address := daemon.FreeAddress(t)
	sshd := exec.CommandContext(t.Context(), "/usr/sbin/sshd", "-D", "-f", b.dir+"/sshd_config",
		"-o", "ListenAddress="+address, "-o", "PidFile="+b.dir+"/listens", "-o", fmt.Sprint("SetEnv=HOME=", b.dir))
	must(t, sshd.Start())
	t.Cleanup(func() { _ = sshd.Wait() })
	for range 200 {
		if names, _ := filepath.Glob(b.dir + "/*"); slices.Contains(names, b.dir+"/listens") {
			break
		}
		time.Sleep(25 * time.Millisecond)
	}
	return address[strings.LastIndex(address, ":")+1:]
}
