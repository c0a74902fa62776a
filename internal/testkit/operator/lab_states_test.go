//go:build linux

package operator

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
)

// The enumeration is only as good as the simulator. So some of its histories are played on real hosts too.
var realHistories = []string{
	"crash",
	"stop db1, stop db2, stop db3",
	"crash db1, write db2, start db1, stop db2",
	"stop db1, crash db2",
	"alone db3, write db1",
	"alone db3, crash",
	"cut db1, bootstrap db1, write db2, stop db1, heal",
	"sst db1, crash db1",
	"restore db1, stop db2, stop db3, start db1",
	"alone db3, hold db1, crash db1, stop db2",
}

func TestUnderSystemdHistoriesLeaveTheEvidenceOfTheSimulator(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	product := systemd.Build(t)
	for _, text := range realHistories {
		t.Run(text, func(t *testing.T) {
			t.Parallel()
			var simulatedEvidence string
			h := parseHistory(text)
			afterHistory(t, h, func(s *staged) { simulatedEvidence = evidenceOn(s) + s.firstMove() })
			hosts := startHosts(t, product)
			stageHistory(hosts, h)
			found := evidenceOn(hosts) + hosts.firstMove()
			// Which of two sides that both wrote is ahead depends only on how many rows the test wrote to each.
			if h.has(writes) && (h.has(alone) || h.has(bootstrap)) {
				level := strings.NewReplacer(": ahead,", ": level,", ": behind,", ": level,")
				found, simulatedEvidence = level.Replace(found), level.Replace(simulatedEvidence)
			}
			if found != simulatedEvidence {
				t.Errorf("real hosts:\n%s\nthe simulator:\n%s", found, simulatedEvidence)
			}
		})
	}
}

// evidenceOn returns what the hosts show, without UUIDs and seqnos.
func evidenceOn(m machines) string {
	var text strings.Builder
	var seen []nodeState
	for _, node := range threeNodes {
		n := observe(m, node)
		fmt.Fprintf(&text, "%s: %+v\n", node, n.shape)
		for i := range seen {
			fmt.Fprintf(&text, "  to %s: %s\n", threeNodes[i], compareNodes(&n, &seen[i]))
		}
		seen = append(seen, n)
	}
	return text.String()
}

// firstMove returns what the recovery makes of that, once it has read the hosts.
func (s *staged) firstMove() string {
	c, err := s.Console(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	defer c.stop()
	time.Sleep(10 * time.Second)
	m := c.Next()
	for ; m.Kind == steps.Ask && m.Question.Need == steps.NeedRead; m = c.Next() {
		c.Read(s.t.Context(), m.Question, nil)
		time.Sleep(2 * time.Second)
	}
	return fmt.Sprint(m.Situation, " ", m.Kind, ", sides: ", len(m.Sides))
}

// realHosts run MariaDB under systemd.
type realHosts struct {
	t   *testing.T
	lab *systemd.Lab
}

func startHosts(t *testing.T, product *systemd.Product) *realHosts {
	lab, err := systemd.Start(t.Context(), product)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(lab.Close)
	r := &realHosts{t, lab}
	for _, node := range threeNodes {
		r.must(node, "systemctl -q disable mariadb")
	}
	r.must("db1", "mariadb -e 'CREATE DATABASE shop; CREATE TABLE shop.t (id SERIAL PRIMARY KEY)'")
	return r
}

func (r *realHosts) host(node string) *systemd.Host {
	return r.lab.Hosts[slices.Index(threeNodes, node)]
}

func (r *realHosts) must(node, line string) {
	if _, err := r.host(node).Run(r.t.Context(), line); err != nil {
		r.t.Fatal(err)
	}
}

func (r *realHosts) run(node string, argv ...string) string {
	out, err := r.host(node).Run(r.t.Context(), "'"+strings.Join(argv, "' '")+"'")
	if err != nil || out == "" {
		return ""
	}
	return out + "\n"
}

func (r *realHosts) dataDir(string) string { return "/var/lib/mysql" }

func (r *realHosts) status(node string) (status map[string]string) {
	for line := range strings.Lines(r.run(node, "timeout", "5", "mariadb", "-Ne", `SHOW STATUS LIKE "wsrep%"`)) {
		if status == nil {
			status = map[string]string{}
		}
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		status[name] = value
	}
	return status
}

func (r *realHosts) backUp(node string) {
	r.must(node, "mariadb-backup --backup --user=root --target-dir="+backupFolder+
		"; mariadb-backup --prepare --target-dir="+backupFolder)
}

func (r *realHosts) settle(limit time.Duration) { awaitStarts(r, limit) }

func (r *realHosts) do(e event) {
	switch e.kind {
	case writes:
		r.must(e.node, "yes 'INSERT INTO t VALUES ();' | head -n 30 | mariadb shop; sleep 1")
	case cut:
		for _, h := range r.lab.Hosts {
			if h.Name != e.node {
				r.must(e.node, "ip route add blackhole "+h.Address)
			}
		}
	case heal:
		for _, node := range threeNodes {
			r.must(node, "ip route flush type blackhole")
		}
	case bootstrap:
		r.must(e.node, "mariadb -e 'SET GLOBAL wsrep_provider_pc_bootstrap = 1'")
	case crash:
		r.cutPower(e.node)
	case restore:
		r.must(e.node, "find /var/lib/mysql -mindepth 1 -delete; mariadb-backup --copy-back --target-dir="+backupFolder+
			"; chown -R mysql: /var/lib/mysql")
	case hold:
		r.keepUntilHeld(e.node)
	default:
		r.t.Fatalf("no such event: %s", e)
	}
}

func (r *realHosts) cutPower(node string) {
	hosts := r.lab.Hosts
	if node != "" {
		hosts = []*systemd.Host{r.host(node)}
	}
	if err := systemd.Cut(r.t.Context(), hosts...); err != nil {
		r.t.Fatal(err)
	}
	if err := systemd.Boot(r.t.Context(), hosts...); err != nil {
		r.t.Fatal(err)
	}
	_, _ = r.lab.Run(r.t.Context(), "for h in db1 db2 db3; do ssh -O exit $h.shop || true; done")
}

// keepUntilHeld tells recover which side to keep, and leaves once it has stopped and held the other.
func (r *realHosts) keepUntilHeld(node string) {
	cmd := r.lab.Command(r.t.Context(), "galeratop", "recover", systemd.Cluster)
	screen, err := pty.Start(cmd)
	if err != nil {
		r.t.Fatal(err)
	}
	defer func() { _ = screen.Close() }()
	defer time.AfterFunc(2*time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
	text, answered := "", false
	for buffer := make([]byte, 4096); !strings.Contains(text, "DONE: "); {
		n, err := screen.Read(buffer)
		if err != nil {
			r.t.Fatalf("no node was held:\n%s", text)
		}
		text += string(buffer[:n])
		if strings.Contains(text, "q leaves:") && !answered {
			_, err := screen.WriteString(node + "\n")
			answered = err == nil
		}
	}
	_, _ = screen.WriteString("q\n")
	_ = cmd.Wait()
}

func (r *realHosts) firstMove() string {
	text, _ := r.lab.Run(r.t.Context(), "galeratop recover --dry-run --json "+systemd.Cluster)
	var m walkthrough.MoveJSON
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		r.t.Fatalf("%v: %s", err, text)
	}
	return fmt.Sprint(m.Situation, " ", m.Kind, ", sides: ", len(m.Sides))
}
