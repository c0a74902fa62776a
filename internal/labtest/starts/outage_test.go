package starts

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/service"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

// outageLab is a member that keeps the quorum alone, and a joiner for which things go wrong.
type outageLab struct {
	*testing.T
	c             *cluster.Cluster
	donor, joiner *cluster.Node
	*joinerLogs
}

// joinerLogs stand in for the journal and the kernel's log on the joiner's host: the lab has no systemd.
type joinerLogs struct {
	mutex           sync.Mutex
	journal, kernel string
}

// stage is a mishap, and the cause that a check must name afterwards.
type stage struct {
	name, cause, witness string
	happen               func(*outageLab)
}

// runStages runs the stages one after the other on one cluster, so each also has the failures of those before it in its logs.
func runStages(t *testing.T, stages []stage, options ...cluster.Option) {
	t.Helper()
	t.Parallel()
	c := cluster.Start(t, 2, append(options, cluster.WithProvider("pc.wait_prim_timeout=PT3S"),
		cluster.WithTimeouts(cluster.Short))...)
	lab := outageLab{t, c, c.Node(1), c.Node(2), &joinerLogs{}}
	lab.donor.SetOption("wsrep_provider_options", "pc.weight=5")
	labtest.Exec(t, lab.donor, "SET GLOBAL wsrep_provider_options='pc.weight=5'", "CREATE DATABASE d",
		"CREATE TABLE d.t (id INT PRIMARY KEY)")
	must(t, lab.joiner.Stop(t.Context()))
	for _, s := range stages {
		t.Run(s.name, func(t *testing.T) {
			l := lab
			l.T = t
			t.Cleanup(l.reset)
			s.happen(&l)
			l.expect(s)
		})
	}
}

func (l *outageLab) reset() {
	l.joiner.Crash()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	must(l.T, l.joiner.RestorePackets(ctx))
	must(l.T, l.donor.WaitStatus(ctx, "wsrep_cluster_size", "1"))
}

// expect runs a cold check. It repeats it only while the joiner runs, and may not have met its trouble yet.
func (l *outageLab) expect(s stage) {
	l.Helper()
	for end := time.Now().Add(30 * time.Second); ; {
		ran := l.joiner.Running()
		got := l.coldCheck()
		i := slices.IndexFunc(got.Outages, func(o model.Outage) bool { return o.Cause == s.cause && o.Witness == s.witness })
		diverged := s.cause == "outvoted" && len(got.Findings) > 0 && got.Findings[0].Rule == "evicted" // it has a rule of its own
		if i >= 0 && (diverged || strings.Contains(got.Headline.Text, got.Outages[i].Meaning)) && got.Headline.Level >= model.LevelWarning {
			l.Log("check:", got.Headline.Text)
			return
		}
		if !ran || time.Now().After(end) {
			l.Fatalf("%s\n%+v\nwant %s on %s\n%s\n%s", got.Headline.Text, got.Outages, s.cause, s.witness, troubles(l.joiner), troubles(l.donor))
		}
	}
}

// troubles returns the last lines of a node's log that are no notes.
func troubles(n *cluster.Node) string {
	lines := slices.DeleteFunc(strings.Split(n.Log(), "\n"), func(line string) bool {
		return strings.Contains(line, "[Note]") || strings.Contains(line, "[INFO]") || len(line) < 50 || line[0] <= ' '
	})
	return n.Name + ":\n" + strings.Join(lines[max(len(lines)-14, 0):], "\n")
}

func (l *outageLab) coldCheck() *model.Snapshot {
	lab := service.Of(l.c)
	hosts := inventory.Hosts{Transport: lab.Way, DefaultsFile: lab.DefaultsFile}
	hosts.Transport.Through = func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		if argv[0] != "journalctl" && argv[0] != "dmesg" {
			return lab.Way.Through(ctx, name, argv, stdout, stderr)
		}
		l.mutex.Lock()
		defer l.mutex.Unlock()
		text := l.kernel
		if slices.Contains(argv, "-u") {
			text = l.journal
		}
		_, err := io.WriteString(stdout, text)
		return 0, err
	}
	col := collector.New(collector.Options{
		Seeds: []string{l.donor.Address}, Expected: l.c.Addresses(), Interval: 200 * time.Millisecond, Log: hosts.Log,
		Driver: func(address string) (*mysql.Config, error) {
			return mysql.ParseDSN("mon:mon@tcp(" + address + ")/?timeout=3s")
		},
	})
	ctx, cancel := context.WithCancel(l.Context())
	var running sync.WaitGroup
	running.Go(func() { col.Run(ctx) })
	defer running.Wait()
	defer cancel()
	return col.Settle(ctx, col.Await(ctx))
}

func (l *outageLab) write(log *string, sender, text string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for line := range strings.Lines(text) {
		*log += fmt.Sprintf("%s db2 %s: %s\n", time.Now().Format("2006-01-02T15:04:05-0700"), sender, strings.TrimSpace(line))
	}
}

// option sets one of the joiner's for this stage.
func (l *outageLab) option(key, value string) *outageLab {
	l.joiner.SetOption(key, value)
	l.Cleanup(func() { l.joiner.Unset(key) })
	return l
}

func (l *outageLab) provider(options string) *outageLab {
	return l.option("wsrep_provider_options", options)
}

func (l *outageLab) sstOption(key, value string) *outageLab {
	return l.option("[sst]\n"+key, value+"\n[mariadbd]")
}

// fresh gives the joiner the data of a new installation, so that it needs an SST.
func (l *outageLab) fresh() *outageLab {
	must(l.T, l.joiner.Reinstall(l.Context()))
	return l
}

// joined starts the joiner with nothing wrong.
func (l *outageLab) joined() *outageLab {
	must(l.T, l.fresh().joiner.Start(l.Context()))
	return l
}

// launch starts the joiner. The long run also logs what preflight makes of it beforehand.
func (l *outageLab) launch(args ...string) {
	if tier.InRounds() && len(args) == 0 {
		(&preflightTest{l.T, l.c, l.joiner}).verdict()
	}
	l.write(&l.journal, "systemd[1]", "Starting mariadb.service - MariaDB database server...")
	must(l.T, l.joiner.Launch(l.Context(), args...))
}

// fails starts the joiner, and waits for its end.
func (l *outageLab) fails(args ...string) {
	before := len(l.joiner.Output())
	// Galera's group thread can end before it is set up. The log then has this in place of the cause.
	const race = "thread schedparams" // "Failed to set", or "to read"
	races := strings.Count(l.joiner.Log(), race)
	l.launch(args...)
	l.ends()
	l.write(&l.journal, "mariadbd[7]", l.joiner.Output()[before:])
	l.write(&l.journal, "systemd[1]", "mariadb.service: Failed with result 'exit-code'.")
	if strings.Count(l.joiner.Log(), race) > races && races < 5 {
		l.fails(args...)
	}
}

func (l *outageLab) ends() {
	// MariaDB 11.8 sometimes hangs after it has left the group over a failed SST, until its unit's timeout ends it.
	const left = "(left the group) failed"
	leftBefore, timeout := strings.Count(l.joiner.Log(), left), time.Now().Add(30*time.Second)
	l.until("the end of the joiner", func() bool {
		if time.Now().After(timeout) && strings.Count(l.joiner.Log(), left) > leftBefore {
			l.joiner.Crash()
		}
		return !l.joiner.Running()
	})
	must(l.T, l.donor.WaitStatus(l.Context(), "wsrep_cluster_size", "1"))
}

func (l *outageLab) until(what string, done func() bool) {
	if !testkit.Eventually(done) {
		l.Fatalf("waiting for %s\n%s\n%s", what, troubles(l.joiner), troubles(l.donor))
	}
}

// onDonor changes a variable for this stage.
func (l *outageLab) onDonor(set, undo string) *outageLab {
	labtest.Exec(l.T, l.donor, set)
	l.Cleanup(func() { must(l.T, l.donor.Exec(context.Background(), undo)) })
	return l
}

func (l *outageLab) smallDisk(n *cluster.Node, megabytes int) {
	unmount, err := n.UseSmallDisk(l.Context(), megabytes)
	must(l.T, err)
	l.Cleanup(func() { must(l.T, unmount()) })
}

func ipOf(n *cluster.Node) string { return strings.Split(n.Address, ":")[0] }
