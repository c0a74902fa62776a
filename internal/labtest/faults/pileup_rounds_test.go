//go:build linux

package faults

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

func TestAPileUpIsNamedAndKilled(t *testing.T) {
	tier.Gate(t, tier.Alone)
	playRounds(t, startGalera(t))
}

func TestAPileUpOnMySQL(t *testing.T) {
	tier.Nightly(t, tier.Alone, tier.OnMySQL57, tier.OnMySQL80)
	n := prepare(t, cluster.StartMySQL(t, 1, append(roomy, cluster.WithPerformanceSchema())...)[0])
	must(t, n.Exec(t.Context(),
		"UPDATE performance_schema.setup_instruments SET ENABLED = 'YES' WHERE NAME = 'wait/lock/metadata/sql/mdl'"))
	playRounds(t, []*cluster.Node{n})
}

func playRounds(t *testing.T, nodes []*cluster.Node) {
	for _, seed := range program.SeedsOr(t, 1) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			s := shape{
				pool: program.OneOf(r, 0, 500, 2000, 5000), waiters: program.OneOf(r, 10, 90, 130, 400, 800, 1500, 3000),
				lock: program.OneOf(r, "changed row", "locked row", "table"), holderPlace: program.OneOf(r, 0, r.Float64(), 1),
			}
			s.padding = min(program.OneOf(r, 0, 200, 2000, 1<<20), 50<<20/s.waiters)
			play(t, program.OneOf(r, nodes...), s, 1+r.IntN(5))
		})
	}
}

// frozen tells a server that builds all pairs of waiters from a busy machine. The benchmark has the budget.
const frozen = time.Second

func play(t *testing.T, n *cluster.Node, s shape, consoles int) {
	t.Logf("%+v, %d consoles, on %s", s, consoles, n.Name)
	p := stage(t, n, s)
	stop := bystander(t, n)
	var first *program.Console
	for range consoles {
		first = console(t, n)
	}
	wantHolder(t, program.JSON[model.Snapshot](t, login(n, "check")...), p.holderID, s.waiters)
	first.Shows(fmt.Sprintf(`(WARNING|CRITICAL) .*hread %d\b`, p.holderID))
	longest := stop()
	if longest > frozen {
		t.Errorf("the bystander waited %v", longest)
	}
	filter := "user=app query:^(select|update)"
	if s.padding < 30_000 && s.padding*s.waiters < 1<<20 {
		filter = "query:stock"
	}
	took := killAll(first, filter, s.waiters)
	first.Shows(fmt.Sprintf(`\b%s (statements )?(was|were) killed\b`, humanize.Int(int64(s.waiters))))
	p.waiters.Wait()
	if got := p.interrupted.Load(); got != int64(s.waiters) {
		t.Errorf("%d of %d clients were interrupted", got, s.waiters)
	}
	run(t, p.holder, "COMMIT")
	run(t, p.innocent, "COMMIT")
	testkit.Within(t, "that a bystander waits at most", longest, 100*time.Millisecond)
	t.Logf("killing took %v", took)
}

func wantHolder(t *testing.T, s model.Snapshot, holder uint64, waiters int) {
	t.Helper()
	if s.Headline.Level < model.LevelWarning || s.Findings[0].Thread != holder {
		t.Errorf("the holder is %d: %s", holder, s.Headline.Text)
	}
	holdsAll := func(tree threads.Tree) bool { return tree.Root.ID == holder && tree.Holds == waiters }
	if trees := threads.Forest(&s); !slices.ContainsFunc(trees, holdsAll) {
		t.Errorf("thread %d is not shown to hold %d", holder, waiters)
		for _, tree := range trees {
			t.Logf("thread %d holds %d", tree.Root.ID, tree.Holds)
		}
	}
}

func TestTheCulpritIsKilledByKeys(t *testing.T) {
	tier.Gate(t)
	const waiters = 2000
	n := startGalera(t)[0]
	p := stage(t, n, shape{waiters: waiters, lock: "changed row"})
	c := console(t, n)
	c.Shows(fmt.Sprintf(`hread %d\b.*a actions`, p.holderID))
	c.Press("a")
	c.Shows(fmt.Sprintf(`connection of thread %d\b`, p.holderID))
	c.Press("y")
	c.Shows("Finished")
	p.waiters.Wait()
	if got := p.served.Load(); got != waiters {
		t.Errorf("%d of %d clients were served", got, waiters)
	}
	run(t, p.innocent, "COMMIT")
}

func TestAPlanKnowsALargeTransactionAmongMany(t *testing.T) {
	tier.Gate(t)
	n := startGalera(t)[0]
	pool, closeAll := connections(t, n, 400)
	defer closeAll()
	for _, c := range pool {
		run(t, c, "BEGIN", "SELECT * FROM stock")
	}
	var id uint64
	run(t, pool[399], "INSERT INTO stock SELECT seq, 0 FROM seq_2_to_20001")
	must(t, pool[399].QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
	c := console(t, n)
	c.Shows("Synced")
	c.Press(fmt.Sprintf("4i/id=%d user=app\r", id))
	c.Shows(`\b1 of 4\d\d match`)
	c.Press("jX")
	c.Shows("20,000 changed rows")
}
