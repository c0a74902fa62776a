package schema

import (
	"context"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

// keepWriting has one worker hold the table all the time. stop returns the longest wait of a writer to another table.
func keepWriting(t *testing.T, n *cluster.Node) (stop func() time.Duration) {
	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	var longest time.Duration
	for _, id := range []string{"1", "2"} {
		all.Go(func() {
			for ctx.Err() == nil {
				_ = n.Exec(ctx, "UPDATE shop.jobs SET a = a + 1 + SLEEP(0.3) WHERE id = "+id) // a change may abort it
			}
		})
		time.Sleep(150 * time.Millisecond)
	}
	all.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
			began := time.Now()
			_ = n.Exec(ctx, "UPDATE shop.counter SET a = a + 1")
			longest = max(longest, time.Since(began))
		}
	})
	return func() time.Duration { cancel(); all.Wait(); return longest }
}

func TestWithoutABalancerAnIndexHoldsTheWritersOnlyForItsBuild(t *testing.T) {
	tier.Gate(t)
	c := labtest.RoomyCluster(t)
	labtest.Exec(t, c.Node(1), mayAlter, "CREATE DATABASE shop",
		"CREATE TABLE shop.jobs (id INT PRIMARY KEY, a INT, b INT)",
		"INSERT INTO shop.jobs SELECT seq, seq, seq FROM shop.seq_1_to_20000",
		"CREATE TABLE shop.counter (id INT PRIMARY KEY, a INT) SELECT 1 AS id, 0 AS a")
	for column, answers := range map[string][]string{
		"a": {"shop"},
		"b": {"node-by-node", "shop", "let its writers wait", "at-once", "shop"},
	} {
		stop := keepWriting(t, c.Node(1))
		add := cli.AlterOptions{Statement: "CREATE INDEX by_" + column + " ON shop.jobs (" + column + ")"}
		hands := &program.Typist{Answers: append(answers, "q")}
		go func() { // a wait has no prompt
			for ; t.Context().Err() == nil; time.Sleep(200 * time.Millisecond) {
				if strings.Contains(hands.String(), "Override it") {
					_, _ = io.WriteString(hands.Input, "i\n")
					return
				}
			}
		}()
		err := alterLab(t, c, actiontest.TempAudit(t), "", add, hands)
		longest, has := stop(), nodesWith(t, c, "shop.jobs", "by_"+column)
		testkit.Within(t, "that a writer waits for an index without a balancer", longest, 5*time.Second)
		if err != nil || has != "db1 db2 db3" {
			t.Errorf("%q: want the index on all nodes, got it on %q, and the error %v", answers, has, err)
		}
		labtest.AllSynced(t, c)
	}
}

func TestAnIndexDoesNotWaitForADeadNodeWhichGetsItLater(t *testing.T) {
	tier.Gate(t)
	c := labtest.RoomyCluster(t)
	labtest.Exec(t, c.Node(1), mayAlter, "CREATE DATABASE shop",
		"CREATE TABLE shop.jobs (id INT PRIMARY KEY, a INT, b INT)",
		"INSERT INTO shop.jobs SELECT seq, seq, seq FROM shop.seq_1_to_2000")
	labtest.Checksums(t, c, "shop.jobs")
	cluster.Must(t, c.Node(3).Stop(t.Context()))
	for column, answers := range map[string][]string{"a": {"shop", "q"}, "b": {"node-by-node", "shop", "q"}} {
		add := cli.AlterOptions{Statement: "CREATE INDEX by_" + column + " ON shop.jobs (" + column + ")"}
		cluster.Must(t, alterLab(t, c, actiontest.TempAudit(t), "", add, &program.Typist{Answers: answers}))
	}
	cluster.Must(t, c.Node(3).Start(t.Context()))
	labtest.AllSynced(t, c)
	for _, index := range []string{"by_a", "by_b"} {
		if has, way := nodesWith(t, c, "shop.jobs", index), c.Node(3).Transfer(); has != "db1 db2 db3" || way != "IST" {
			t.Errorf("after an %s, %s is on %q", way, index, has)
		}
	}
}
