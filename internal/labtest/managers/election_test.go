//go:build linux

package managers

import (
	"context"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/pacemaker"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
)

// guided is someone at a cluster under Pacemaker who types what galeratop prints.
type guided struct {
	*testing.T
	*pacemaker.Cluster
	config string
}

func (g *guided) on(host, line string) string {
	g.Helper()
	ctx, cancel := context.WithTimeout(g.Context(), 3*time.Minute)
	defer cancel()
	i := slices.IndexFunc(g.Hosts, func(h *pacemaker.Host) bool { return h.Name == host || h.Address == host+":3306" })
	if i < 0 {
		g.Fatalf("there is no host %q for %s", host, line)
	}
	out, err := g.Hosts[i].Run(ctx, "sh", "-c", line)
	if err != nil {
		g.Fatalf("%v\n%s", err, g.state())
	}
	return out
}

// state shows what Pacemaker and its agents are doing on each host.
func (g *guided) state() string {
	const show = "timeout 20 crm_mon -1rfA; ps -eo etime,stat,args --forest; tail -n 40 /var/log/pacemaker/pacemaker.log"
	all := make([]string, len(g.Hosts))
	for i, h := range g.Hosts {
		out, _ := h.Run(g.Context(), "sh", "-c", show)
		all[i] = "on " + h.Name + ":\n" + out
	}
	return strings.Join(all, "\n")
}

// until repeats a command on a host until it succeeds.
func (g *guided) until(host, line string) {
	g.Helper()
	g.on(host, "until "+line+"; do sleep 1; done")
}

func (g *guided) next(code int, situation string) *walkthrough.MoveJSON {
	g.Helper()
	out, got := g.recover(cli.RecoverOptions{Dry: true, JSON: true})
	var m walkthrough.MoveJSON
	if err := json.Unmarshal([]byte(out), &m); err != nil || got != code || m.Situation != situation {
		g.Fatalf("want %s with exit code %d: %v, %d, %s", situation, code, err, got, out)
	}
	return &m
}

// recover starts cold, but keeps the choices of earlier runs.
func (g *guided) recover(o cli.RecoverOptions, answers ...string) (printed string, code int) {
	g.Helper()
	in, hands := io.Pipe()
	defer func() { _ = in.Close(); _ = hands.Close() }()
	out := &program.Typist{Answers: answers, Input: hands}
	a := cli.New(cli.Setup{In: in, Out: out, Err: io.Discard})
	ctx, cancel := context.WithTimeout(g.Context(), 2*time.Minute)
	defer cancel()
	target, audit, err := a.ProcedureTarget(ctx,
		config.Flags{ConfigFile: g.config, Args: []string{"shop"}, NoDefaults: true})
	if err == nil {
		err = a.Recover(ctx, target, cli.HostsOf(target), o, audit)
	}
	g.Log(out)
	if code, ok := labtest.ExitCode(err); ok {
		return out.String(), code
	}
	if err != nil {
		g.Fatal(err)
	}
	return out.String(), program.ExitOK
}

// obey runs the commands of a step that are not optional.
func (g *guided) obey(m *walkthrough.MoveJSON) {
	g.Helper()
	for _, c := range m.ByHand {
		if !c.Optional {
			g.on(c.Node, c.Line)
		}
	}
}

func (g *guided) obeyText(printed string) {
	g.Helper()
	for _, part := range strings.Split(printed, "  by hand    on ")[1:] {
		lines := strings.Split(part, "\n")
		g.on(strings.TrimSuffix(lines[0], ":"), lines[1])
	}
}

const (
	isSynced  = `mariadb -e "SHOW STATUS LIKE 'wsrep_local_state_comment'" 2>/dev/null | grep -q Synced`
	serverPID = "cat /run/mysqld/mysqld.pid"
	dataFiles = "cd /var/lib/mysql && stat -c '%n %y' grastate.dat ibdata1 ib_logfile0"
	countRows = "mariadb -Ne 'SELECT COUNT(*) FROM shop.t'"
)

func TestUnderPacemakerRecoverAndRollingRefuseAndTheirCommandsWork(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	c := pacemaker.Start(t)
	g := &guided{t, c, program.File(t, "config.toml", c.Config("shop", true))}
	g.on("db1", "mariadb -e 'CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY)'")
	g.restartInTurn()
	election := g.electionHeldUp()
	g.splitBrain(election)
}

func (g *guided) restartInTurn() {
	pids := func() (out []string) {
		for _, h := range g.Hosts {
			out = append(out, g.on(h.Name, serverPID))
		}
		return out
	}
	before := pids()
	got := labtest.Command(g.T, "rolling", "--dry-run", "--config", g.config, "shop")
	g.Log(got.Out)
	if !strings.Contains(got.Out, "\nREFUSED") || !slices.Equal(pids(), before) {
		g.Fatalf("%+v", got)
	}
	g.obeyText(got.Out)
	for i, pid := range pids() {
		if g.on(g.Hosts[i].Name, isSynced); pid == before[i] {
			g.Errorf("%s was not restarted", g.Hosts[i].Name)
		}
	}
}

// electionHeldUp stops Pacemaker on db3, and crashes the others after they have gone on without it.
func (g *guided) electionHeldUp() *walkthrough.MoveJSON {
	g.on("db3", "pacemakerd --shutdown")
	g.until("db3", "! pgrep pacemaker")
	g.on("db1", "mariadb -e 'INSERT INTO shop.t VALUES (1), (2), (3)'")
	g.until("db2", `[ "$(`+countRows+`)" = 3 ]`)
	g.crashTheFirstTwo()
	files := func() string { return g.on("db1", dataFiles) + g.on("db2", dataFiles) + g.on("db3", dataFiles) }
	before := files()

	m := g.next(program.ExitRefused, "election")
	right := slices.IndexFunc(g.Hosts, func(h *pacemaker.Host) bool { return h.Address == m.Node })
	if m.Kind != steps.Refused || right < 0 || right == 2 || files() != before {
		g.Fatalf("%+v\nthe files were\n%s\nand are\n%s", m, before, files())
	}
	g.obey(m)
	for _, name := range []string{"db1", "db2"} {
		g.until(name, isSynced)
	}

	// It may ask how db3 comes back. The command needs systemd, which the lab lacks.
	if out, code := g.recover(cli.RecoverOptions{}, "ist", "q"); code != program.ExitRefused ||
		!strings.Contains(out, "systemctl start pacemaker") {
		g.Fatalf("exit code %d:\n%s", code, out)
	}
	g.on("db3", "setsid -f pacemakerd >/dev/null 2>&1")
	g.allHaveThreeRows()
	return m
}

// crashTheFirstTwo returns once Pacemaker has their positions, and waits for that of db3. Pacemaker must see both
// crashes before it reacts. Otherwise it has one server join the other, and waits five minutes for that.
func (g *guided) crashTheFirstTwo() {
	g.on("db1", "crm_attribute --name transition-delay --update 20s")
	for _, h := range g.Hosts[:2] {
		if err := h.Crash(g.Context()); err != nil {
			g.Fatal(err)
		}
	}
	g.until("db1", `[ "$(crm_mon -1 | grep -c 'FAILED.* db[12]')" = 2 ]`)
	g.on("db1", "crm_attribute --name transition-delay --delete")
	g.until("db1", `crm_resource --wait && [ "$(crm_mon -1A | grep -c last-committed)" = 2 ] && ! crm_mon -1 | grep -q ' Promoted:'`)
}

func (g *guided) allHaveThreeRows() {
	g.Helper()
	for _, h := range g.Hosts {
		g.until(h.Name, isSynced)
		if rows := g.on(h.Name, countRows); rows != "3" {
			g.Errorf("%s has %s rows", h.Name, rows)
		}
	}
	g.on("db1", "crm_resource --wait")
}

// splitBrain suspends Pacemaker as an election offers to, lets db3 write on its own, and gives control back.
func (g *guided) splitBrain(election *walkthrough.MoveJSON) {
	for _, c := range election.ByHand[:len(election.ByHand)-1] { // all but the one that resumes
		if c.Optional {
			g.on(c.Node, c.Line)
		}
	}
	reminder := g.next(program.ExitOK, "well")
	if len(reminder.ByHand) == 0 {
		g.Fatalf("no reminder of the suspension: %+v", reminder)
	}
	g.on("db3", `mariadb -e "SET GLOBAL wsrep_provider_options='gmcast.isolate=1'"`)
	g.until("db3", `mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_status'" | grep -q non-Primary`)
	g.until("db3", `mariadb -e "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'; INSERT INTO shop.t VALUES (4)"`)
	g.until("db1", `mariadb -Ne "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -q 2`)
	// Pacemaker may have seen db3 non-Primary, and would then stop it by itself as soon as it is in charge.
	g.on("db1", "crm_resource --cleanup && crm_resource --wait")
	g.obey(reminder)

	out, code := g.recover(cli.RecoverOptions{}, "db1", "q")
	if code != program.ExitRefused {
		g.Fatalf("exit code %d:\n%s", code, out)
	}
	g.obeyText(out)

	// db3 was the last of its side, so it is marked safe; and it has the highest seqno.
	g.crashTheFirstTwo()
	g.obey(g.next(program.ExitRefused, "election"))
	g.until("db1", isSynced)
	g.until("db2", isSynced)
	g.obey(g.next(program.ExitRefused, "apart"))
	g.allHaveThreeRows()
}
