package commands

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
)

// chainLab is a member, its replica, and the replica of that. Its accounts are mon, with the least privileges, and lab.
type chainLab struct {
	origin, middle, last *cluster.Node
	warm                 map[string]*collector.Collector // by account
	seeds                []string
	turn                 int
	hung                 bool // the middle
}

func startChain(t *testing.T) *chainLab {
	c := cluster.Start(t, 1, cluster.WithOption("log_bin", "binlog"), cluster.WithOption("log_slave_updates", "ON"))
	l := &chainLab{origin: c.Node(1), warm: map[string]*collector.Collector{}}
	source := l.origin
	for _, n := range []**cluster.Node{&l.middle, &l.last} {
		var err error
		*n, err = c.Plain(t.Context())
		must(t, err)
		must(t, (*n).Follow(t.Context(), source))
		source = *n
	}
	labtest.Exec(t, l.origin, "CREATE DATABASE chain", "CREATE TABLE chain.t (id INT AUTO_INCREMENT PRIMARY KEY)")
	l.seeds = []string{l.origin.Address, l.middle.Address, l.last.Address}
	for _, user := range []string{"mon", "lab"} {
		c := collector.New(collector.Options{Seeds: l.seeds, Driver: func(address string) (*mysql.Config, error) {
			cfg := mysql.NewConfig()
			cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.Logger = "tcp", address, user, user, &mysql.NopLogger{}
			return cfg, nil
		}})
		l.warm[user] = c
		done := make(chan struct{})
		go func() {
			defer close(done)
			c.Run(t.Context())
		}()
		t.Cleanup(func() { <-done })
	}
	return l
}

func (l *chainLab) write(t *testing.T) {
	labtest.Exec(t, l.origin, "INSERT INTO chain.t SELECT NULL FROM chain.seq_1_to_15")
}

// chainState judges a snapshot and the link of the last replica.
type chainState func(*model.Snapshot, *model.Source) bool

func (l *chainLab) holds(s *model.Snapshot, ok chainState) bool {
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Address == l.last.Address })
	return i >= 0 && len(s.Nodes[i].Links()) == 1 && ok(s, &s.Nodes[i].Links()[0])
}

// await waits until the collectors that have watched all along see the state.
func (l *chainLab) await(t *testing.T, ok chainState) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
	defer cancel()
	for user, c := range l.warm {
		for s := (&model.Snapshot{}); !l.holds(s, ok); {
			select {
			case s = <-c.Snapshots():
			case <-ctx.Done():
				t.Fatalf("warm, as %s: %s", user, describeChain(s))
			}
		}
	}
}

// expect also runs a cold check, with the accounts in turn, or with both in a long run.
func (l *chainLab) expect(t *testing.T, code int, ok chainState) {
	t.Helper()
	l.await(t, ok)
	l.turn++
	for i, user := range []string{"mon", "lab"} {
		if i == l.turn%2 || tier.InRounds() {
			l.checkCold(t, user, code, ok)
		}
	}
}

func (l *chainLab) checkCold(t *testing.T, user string, code int, ok chainState) {
	t.Helper()
	got := labtest.Command(t, append([]string{"check", "--format", "json", "-u", user, "-p" + user}, l.seeds...)...)
	var s model.Snapshot
	must(t, json.Unmarshal([]byte(got.Out), &s))
	// A named server that has never answered counts as a lost member, which is critical once the view is a minute old.
	lostMember := l.hung && s.Headline.Level == model.LevelCritical && s.Findings[0].Rule == "last-survivor"
	if (got.Code != code && !lostMember) || !l.holds(&s, ok) {
		t.Errorf("cold, as %s: exit code %d: %s", user, got.Code, describeChain(&s))
	}
	t.Log(s.Headline.Text + " |" + cli.PerfData(&s))
}

func describeChain(s *model.Snapshot) string {
	lines := []string{s.Headline.Text + " |" + cli.PerfData(s)}
	for i := range s.Findings {
		lines = append(lines, s.Findings[i].Rule+": "+s.Findings[i].Title)
	}
	for _, n := range s.Nodes {
		for _, l := range n.Links() {
			lines = append(lines, fmt.Sprintf("%s: behind %v, late %v, %+v", n.Name, l.Behind, l.Late, l.Chain))
		}
	}
	return strings.Join(lines, "\n")
}

func chainCurrent(s *model.Snapshot, l *model.Source) bool {
	return l.Age() == model.N(0) && l.Delayed() == 0 && s.Headline.Level == model.LevelOK
}

func chainHeld(hold model.Hold) chainState {
	return func(s *model.Snapshot, l *model.Source) bool {
		found := slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "source-stalled" })
		seemsCurrent := l.Age() == model.N(0) || strings.Contains(cli.PerfData(s), "replica_lag=0s")
		return found && l.Hold() == hold && !seemsCurrent
	}
}

func chainDelayed(s *model.Snapshot, l *model.Source) bool {
	onSchedule := l.Age().V > 0 && l.Lag() == model.N(0)
	return l.Delayed() == 3600 && onSchedule && strings.Contains(cli.PerfData(s), "replica_delay=3600s")
}

func TestTheLastReplicaOfAChainIsAsOldAsItsData(t *testing.T) {
	tier.Nightly(t)
	l := startChain(t)
	l.await(t, chainCurrent)
	t.Run("the middle receives nothing", func(t *testing.T) {
		labtest.Exec(t, l.middle, "STOP SLAVE IO_THREAD")
		l.write(t)
		l.expect(t, 1, chainHeld(model.HoldStopped))
	})
	t.Run("the middle is stopped", func(t *testing.T) {
		labtest.Exec(t, l.middle, "STOP SLAVE")
		l.expect(t, 1, chainHeld(model.HoldStopped))
		l.await(t, func(_ *model.Snapshot, last *model.Source) bool { return last.Age().V > 0 })
	})
	t.Run("the middle is broken", func(t *testing.T) {
		labtest.Exec(t, l.middle, "SET STATEMENT sql_log_bin = 0 FOR INSERT INTO chain.t VALUES (1)", "START SLAVE")
		l.expect(t, 1, chainHeld(model.HoldBroken))
		labtest.Exec(t, l.middle, "SET STATEMENT sql_log_bin = 0 FOR DELETE FROM chain.t", "START SLAVE")
		l.await(t, chainCurrent)
	})
	for name, n := range map[string]*cluster.Node{"the middle is delayed": l.middle, "the last is delayed": l.last} {
		t.Run(name, func(t *testing.T) {
			labtest.Exec(t, n, "STOP SLAVE", "CHANGE MASTER TO MASTER_DELAY = 3600", "START SLAVE")
			l.write(t)
			l.expect(t, 0, chainDelayed)
			labtest.Exec(t, n, "STOP SLAVE", "CHANGE MASTER TO MASTER_DELAY = 0", "START SLAVE")
			l.await(t, chainCurrent)
		})
	}
	t.Run("the middle hangs", func(t *testing.T) {
		must(t, l.middle.Hang())
		l.hung = true
		l.expect(t, 1, chainHeld(model.HoldSilent))
	})
	t.Run("the middle is down", func(t *testing.T) {
		l.middle.Crash()
		l.hung = false
		l.seeds = []string{l.origin.Address, l.last.Address}
		l.expect(t, 1, func(s *model.Snapshot, last *model.Source) bool {
			return !last.Running() && last.Age() != model.N(0) && s.Headline.Level >= model.LevelWarning
		})
	})
}
