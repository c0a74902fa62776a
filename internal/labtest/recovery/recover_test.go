package recovery

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
)

// holdBack keeps a node from applying for a while, as a backup does, so that it is
// behind the others when it goes down.
func holdBack(t *testing.T, n *cluster.Node, d time.Duration) {
	t.Helper()
	conn, err := n.DB().Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if _, err := conn.ExecContext(t.Context(), "FLUSH TABLES WITH READ LOCK"); err != nil {
		t.Fatal(err)
	}
	time.Sleep(d)
}

// crashAll takes all nodes down in random order, mostly by a crash, sometimes at once and sometimes after the others
// have noticed.
func crashAll(t *testing.T, c *cluster.Cluster, r *rand.Rand, graceful bool) string {
	t.Helper()
	var story []string
	for i, k := range r.Perm(len(c.Nodes())) {
		n := c.Nodes()[k]
		if i > 0 {
			pause := time.Duration(r.IntN(300)) * time.Millisecond
			if r.IntN(3) == 0 {
				pause = time.Duration(4000+r.IntN(4000)) * time.Millisecond
			}
			time.Sleep(pause)
			story = append(story, pause.String())
		}
		if graceful && i < 2 && r.IntN(4) == 0 {
			story = append(story, n.Name+" stopped")
			if err := n.Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			continue
		}
		story = append(story, n.Name+" killed")
		n.Crash()
	}
	return strings.Join(story, ", ")
}

// setFlushMode sets innodb_flush_log_at_trx_commit on all nodes, and in their option files.
func setFlushMode(t *testing.T, c *cluster.Cluster, value string) {
	t.Helper()
	for _, n := range c.Nodes() {
		labtest.Exec(t, n, "SET GLOBAL innodb_flush_log_at_trx_commit = "+value)
		n.SetOption("innodb_flush_log_at_trx_commit", value)
		if err := n.WriteConfig(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestFullCrashesAreRecoveredFromTheMostAdvancedNode takes all of a cluster down
// under load, again and again.
func TestFullCrashesAreRecoveredFromTheMostAdvancedNode(t *testing.T) {
	tier.Quick(t, tier.On105, tier.OnOtherLTS, tier.MidUpgrade)
	t.Parallel()
	recoverFullCrashes(t, cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short)), 0)
}

func TestPXCIsRecoveredFromFullCrashes(t *testing.T) {
	tier.OnRequest(t, tier.OnPXC)
	const lastGroupCommits = 12 // two of each client
	recoverFullCrashes(t, cluster.StartPXC(t, cluster.WithTimeouts(cluster.Short)), lastGroupCommits)
}

// recoverFullCrashes allows for so many confirmed writes that the servers roll back, if the person is warned of that.
func recoverFullCrashes(t *testing.T, c *cluster.Cluster, undone int) {
	rounds := 2
	if tier.InRounds() {
		rounds = 8
	}
	labtest.Exec(t, c.Node(1), "CREATE DATABASE acks",
		"CREATE TABLE acks.writes (client INT, number INT, PRIMARY KEY (client, number))")
	seed, _ := strconv.ParseUint(os.Getenv("GALERATOP_SEED"), 10, 64) // 0 unless .ci/rounds draws one
	r := rand.New(rand.NewPCG(seed, 1))                               //nolint:gosec // an order of kills, no secret
	t.Logf("seed %d", seed)
	different := 0
	for round := range rounds {
		must(t, c.CatchUp(t.Context())) // a crash during DDL would invalidate the node's position
		// With 2, commits are in the OS cache, which survives the process; only with 1 are they on disk.
		flush := []string{"2", "1"}[round%2]
		setFlushMode(t, c, flush)
		writes := labtest.WriteTo(t, c, round)
		time.Sleep(time.Duration(500+r.IntN(1000)) * time.Millisecond)
		story := ""
		if r.IntN(2) == 0 {
			n := c.Nodes()[r.IntN(3)]
			holdBack(t, n, time.Duration(r.IntN(800))*time.Millisecond)
			story = n.Name + " held back, "
		}
		// A node that is held back cannot shut down cleanly.
		story += crashAll(t, c, r, story == "")
		writes.End()
		at := map[string]int64{}
		var most int64
		var spread []int64
		for _, n := range c.Nodes() {
			p, err := n.Position(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			at[n.Name] = p.Seqno
			most = max(most, p.Seqno)
			spread = append(spread, p.Seqno)
		}
		if slices.Min(spread) < most {
			different++
		}
		begin := time.Now()
		p := &labtest.Person{Again: 30}
		if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
			t.Fatalf("round %d (%s, %v): %v\n%s", round, story, at, err, p.Text())
		}
		warned := strings.Contains(strings.Join(strings.Fields(p.Text()), " "), "may be lost")
		if mayLose := flush != "1" || undone > 0; warned != mayLose {
			t.Errorf("with innodb_flush_log_at_trx_commit=%s a loss is spoken of: %v\n%s", flush, warned, p.Text())
		}
		chosen := ""
		for _, step := range p.Steps {
			// The command began when all were down, and knows them by their addresses.
			for _, n := range c.Nodes() {
				if step == "Bootstrap the cluster from "+n.Name || step == "Bootstrap the cluster from "+n.Address {
					chosen = n.Name
				}
			}
		}
		if chosen == "" || at[chosen] != most || len(p.Declared) > 0 {
			t.Fatalf("round %d (%s): chose %q of %v, declared %q\n%s", round, story, chosen, at, p.Declared, p.Text())
		}
		labtest.AllSynced(t, c)
		for _, n := range c.Nodes() {
			if lost := writes.Missing(t, n); len(lost) > undone {
				t.Errorf("round %d (%s, %v, from %s): %s lacks %d confirmed writes: %.500s", round, story, at, chosen, n.Name,
					len(lost), lost)
			}
		}
		labtest.Checksums(t, c, "acks.writes")
		t.Logf("round %d: %s; positions %v; %s first; %d confirmed writes, %d lost; whole again after %v, "+
			"%d confirmed steps",
			round, story, at, chosen, len(writes.Rows), len(writes.Missing(t, c.Node(1))),
			time.Since(begin).Round(time.Second), len(p.Steps))
		if t.Failed() {
			t.FailNow()
		}
	}
	t.Logf("%d rounds, different positions in %d", rounds, different)
}

func TestASplitBrainIsHealedBySST(t *testing.T) {
	tier.Quick(t, tier.OnOtherLTS)
	t.Parallel()
	healSplitBrain(t, cluster.Start(t, 3, cluster.WithPartitions(), cluster.WithTimeouts(cluster.Short)), false)
}

func TestPXCIsRecoveredFromASplitBrain(t *testing.T) {
	tier.OnRequest(t, tier.OnPXC)
	healSplitBrain(t, cluster.StartPXC(t, cluster.WithTimeouts(cluster.Short)), true)
}

// healSplitBrain keeps db1 and db2. If it is witnessed, clients write to both sides during the recovery.
func healSplitBrain(t *testing.T, c *cluster.Cluster, witnessed bool) {
	one, two, three := c.Node(1), c.Node(2), c.Node(3)
	labtest.Exec(t, one, "CREATE DATABASE split", "CREATE TABLE split.t (i INT PRIMARY KEY, v VARCHAR(20))",
		"INSERT INTO split.t VALUES (1, 'both')")
	labtest.Exec(t, one, "CREATE DATABASE acks",
		"CREATE TABLE acks.writes (client INT, number INT, PRIMARY KEY (client, number))")
	if err := c.Partition(t.Context(), []*cluster.Node{one, two}, []*cluster.Node{three}); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*cluster.Node{one, two} {
		if err := n.WaitStatus(t.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"); err != nil {
			t.Fatal(err)
		}
	}
	if err := three.WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"); err != nil {
		t.Fatal(err)
	}
	labtest.Exec(t, three, "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'")
	if err := three.WaitSynced(t.Context()); err != nil {
		t.Fatal(err)
	}
	// The same number of writes on both sides: no figure tells them apart.
	labtest.Exec(t, one, "UPDATE split.t SET v = 'kept' WHERE i = 1", "INSERT INTO split.t VALUES (2, 'kept')")
	labtest.Exec(t, three, "UPDATE split.t SET v = 'given up' WHERE i = 1", "INSERT INTO split.t VALUES (3, 'given up')")
	if err := c.Heal(t.Context()); err != nil {
		t.Fatal(err)
	}
	var writes *labtest.Acknowledged
	if witnessed {
		writes = labtest.WriteTo(t, c, 0)
	}
	p := &labtest.Person{Side: "db2", Again: 30}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	if witnessed {
		writes.End()
		labtest.Checksums(t, c, "acks.writes")
		givenUp := func(write string) bool { return strings.HasSuffix(write, three.Name) }
		if lost := slices.DeleteFunc(writes.Missing(t, three), givenUp); len(lost) > 0 {
			t.Errorf("want every write of the side that is kept, but %d are lost: %.500s", len(lost), lost)
		}
	}
	labtest.Checksums(t, c, "split.t")
	var rows string
	if err := three.DB().QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(i, v ORDER BY i) FROM split.t").
		Scan(&rows); err != nil || rows != "1kept,2kept" {
		t.Errorf("%q, %v", rows, err)
	}
	if got := three.Transfer(); got != "SST" {
		t.Errorf("db3 rejoined by %q", got)
	}
	kept, err := filepath.Glob(three.DataDir + "*/split/t.ibd")
	if err != nil || len(kept) != 2 {
		t.Errorf("the copy of its data: %v, %v", kept, err)
	}
	t.Logf("confirmed steps: %q", p.Steps)
}

func TestALostQuorumIsEndedByHand(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithOption("innodb_flush_log_at_trx_commit", "2"),
		cluster.WithTimeouts(cluster.Short))
	labtest.Exec(t, c.Node(1), "CREATE DATABASE quorum", "CREATE TABLE quorum.t (i INT PRIMARY KEY)",
		"INSERT INTO quorum.t VALUES (1)")
	c.Node(2).Crash()
	c.Node(3).Crash()
	if err := c.Node(1).WaitStatus(t.Context(), "wsrep_cluster_status", "non-Primary"); err != nil {
		t.Fatal(err)
	}
	// A dry run reads, runs nothing, and says so by its exit code.
	dry := &labtest.Person{}
	err := dry.Recovers(t, c, cli.RecoverOptions{Dry: true, JSON: true})
	var m walkthrough.MoveJSON
	recognised := json.Unmarshal([]byte(dry.Text()), &m) == nil && m.Situation == "no-primary"
	if !recognised || m.Question == nil || m.Question.Need != steps.NeedPosition {
		t.Errorf("%v\n%s", err, dry.Text())
	}
	if code, ok := labtest.ExitCode(err); !ok || code != program.ExitAsk {
		t.Errorf("the dry run ended with %v", err)
	}
	p := &labtest.Person{Again: 30}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "quorum.t")
	// Their hosts show that the others are stopped, so no declaration is needed.
	if len(p.Declared) > 0 || len(p.Steps) != 1 || !strings.HasPrefix(p.Steps[0], "Make the component of db1") {
		t.Errorf("declared %q, confirmed %q\n%s", p.Declared, p.Steps, p.Text())
	}
	for _, n := range c.Nodes()[1:] {
		if n.Transfer() != "IST" {
			t.Errorf("%s rejoined by %q", n.Name, n.Transfer())
		}
	}
}

func TestANodeThatWasVotedOutComesBackBySST(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	one, three := c.Node(1), c.Node(3)
	labtest.Exec(t, one, "CREATE DATABASE votes", "CREATE TABLE votes.t (i INT PRIMARY KEY, v INT)",
		"INSERT INTO votes.t VALUES (1, 1), (2, 2)", "GRANT SELECT ON votes.* TO ops") // to compare the survivors
	labtest.Exec(t, three, "SET SESSION wsrep_on = OFF", "DELETE FROM votes.t WHERE i = 2")
	labtest.Exec(t, one, "UPDATE votes.t SET v = 3 WHERE i = 2")
	if err := three.WaitStatus(t.Context(), "wsrep_local_state", "5"); err != nil {
		t.Fatal(err)
	}
	p := &labtest.Person{Again: 30}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "votes.t")
	whole := &labtest.Person{}
	if err := whole.Recovers(t, c, cli.RecoverOptions{Dry: true}); err != nil ||
		!strings.Contains(whole.Text(), "DONE         The cluster is complete. db1, db2 and db3") {
		t.Errorf("%v\n%s", err, whole.Text())
	}
	if got := three.Transfer(); got != "SST" {
		t.Errorf("db3 rejoined by %q", got)
	}
	t.Logf("confirmed steps: %q", p.Steps)
}

func TestANewcomerThatFoundedAClusterComesBackBySST(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 3, cluster.WithTimeouts(cluster.Short))
	one, three := c.Node(1), c.Node(3)
	labtest.Exec(t, one, "CREATE DATABASE founded", "CREATE TABLE founded.t (i INT PRIMARY KEY)",
		"INSERT INTO founded.t VALUES (1)")
	if err := three.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := three.SetSafeToBootstrap(true); err != nil {
		t.Fatal(err)
	}
	if err := three.Bootstrap(t.Context()); err != nil {
		t.Fatal(err)
	}
	labtest.Exec(t, three, "INSERT INTO founded.t VALUES (2)")
	labtest.Exec(t, one, "INSERT INTO founded.t VALUES (3)")
	p := &labtest.Person{Side: "db1", Again: 30}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	labtest.Checksums(t, c, "founded.t")
	askedForSide := strings.Contains(p.Text(), "Type db1 or db2 or only db3;")
	if got := three.Transfer(); got != "SST" || !askedForSide || len(p.Steps) != 1 {
		t.Errorf("db3 rejoined by %q after %q\n%s", got, p.Steps, p.Text())
	}
	t.Logf("confirmed steps: %q", p.Steps)
}

func TestAnArbitratorThatIsLeftAloneIsFoundBeforeABootstrap(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 1)
	g, err := c.Garbd(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Node(1).Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	dry := &labtest.Person{}
	err = dry.Recovers(t, c, cli.RecoverOptions{Dry: true})
	if code, ok := labtest.ExitCode(err); !ok || code != program.ExitWatch ||
		!strings.Contains(dry.Text(), "Stop the arbitrator on the host of") ||
		!strings.Contains(dry.Text(), "systemctl stop garb") {
		t.Errorf("%v\n%s", err, dry.Text())
	}
	if err := g.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	p := &labtest.Person{Words: []string{allStopped}, Again: 30}
	if err := p.Recovers(t, c, cli.RecoverOptions{}); err != nil {
		t.Fatalf("%v\n%s", err, p.Text())
	}
	labtest.AllSynced(t, c)
	t.Logf("confirmed steps: %q, declared %q", p.Steps, p.Declared)
}

// allStopped is the declaration for members that cannot be inspected.
const allStopped = "all members are stopped"

func TestANodeWhoseGaleraWasSwitchedOffIsNotStarted(t *testing.T) {
	tier.Gate(t)
	t.Parallel()
	c := cluster.Start(t, 2, cluster.WithTimeouts(cluster.Short))
	must(t, c.Node(2).Stop(t.Context()))
	c.Node(2).SetOption("wsrep_on", "OFF")
	must(t, c.Node(2).WriteConfig())
	dry := &labtest.Person{}
	err := dry.Recovers(t, c, cli.RecoverOptions{Dry: true, JSON: true})
	var m walkthrough.MoveJSON
	recognised := json.Unmarshal([]byte(dry.Text()), &m) == nil && m.Situation == "held-up"
	if err == nil || !recognised || !strings.Contains(dry.Text(), "wsrep_on") {
		t.Errorf("%v\n%s", err, dry.Text())
	}
}
