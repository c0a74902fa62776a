package schema

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions/alter"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/ui/cli"
)

// keepOrdering has clients write twice around a slow read, for which they took their snapshot earlier. After an error
// they go on with the next BEGIN, which commits whatever is still open. stop returns the number of errors.
func keepOrdering(t *testing.T, nodes []*cluster.Node) (stop func() int64) {
	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	var tokens, failed atomic.Int64
	order := func(conn *sql.Conn, token int64) {
		for _, statement := range []string{
			"BEGIN", fmt.Sprintf("INSERT INTO shop.carts VALUES (%d, 0)", token),
			"SELECT COUNT(*) FROM shop.carts", fmt.Sprintf("DO SLEEP(%d)", token%5), // some outlast the build
			"SELECT COUNT(*) FROM shop.orders WHERE MD5(id) <> '' AND a IN (0, 7)",
			fmt.Sprint("UPDATE shop.carts SET paid = 1 WHERE token = ", token), "COMMIT",
		} {
			if _, err := conn.ExecContext(t.Context(), statement); err != nil {
				failed.Add(1)
				return
			}
		}
	}
	for _, n := range slices.Repeat(nodes, 2) {
		conn, err := n.DB().Conn(ctx)
		actiontest.Must(t, err)
		all.Go(func() {
			defer func() { _ = conn.Close() }()
			for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
				order(conn, tokens.Add(1))
			}
		})
	}
	return func() int64 { cancel(); all.Wait(); return failed.Load() }
}

func TestAnIndexOnASmallTableIsBuiltAtOnceUnlessProceduresRun(t *testing.T) {
	tier.Gate(t)
	c := labtest.RoomyCluster(t)
	labtest.Exec(t, c.Node(1), mayAlter, "CREATE DATABASE shop",
		"CREATE TABLE shop.orders (id INT PRIMARY KEY, a INT, b INT, c INT)",
		"INSERT INTO shop.orders (id, a) SELECT seq, seq FROM shop.seq_1_to_300000",
		"ALTER TABLE shop.orders FORCE", // so that it does not count as a table that the application writes
		"CREATE TABLE shop.carts (token BIGINT PRIMARY KEY, paid INT)",
		"CREATE PROCEDURE shop.elsewhere() DELETE FROM carts WHERE token = 0")
	// add returns the actions that were started, and the nodes that then have the index.
	add := func(column string, hands *program.Typist) (ran []string, has string) {
		audit := actiontest.TempAudit(t)
		statement := fmt.Sprintf("CREATE INDEX by_%s ON shop.orders (%[1]s)", column)
		_ = alterLab(t, c, audit, "", cli.AlterOptions{Statement: statement}, hands) // leaving is an error too
		h, err := audit.History("shop")
		actiontest.Must(t, err)
		for _, r := range h.Runs {
			ran = append(ran, r.Action)
		}
		return ran, nodesWith(t, c, "shop.orders", "by_"+column)
	}
	wantAtOnce := func(column string, answers ...string) {
		t.Helper()
		ran, has := add(column, &program.Typist{Answers: append(answers, "q", "q")})
		if !slices.Equal(ran, []string{alter.IndexAtOnce}) || has != "db1 db2 db3" {
			t.Errorf("want one change on all nodes at once, got %q, and the index on %q", ran, has)
		}
	}
	wantNodeByNode := func() {
		t.Helper()
		hands := &program.Typist{Answers: []string{"q"}}
		if add("c", hands); !strings.Contains(hands.String(), "shop or at-once") {
			t.Error("want node by node as the preset, and at-once as the other answer")
		}
	}

	t.Log("careless clients are not harmed, and CALLs on another table do not count")
	labtest.Exec(t, c.Node(1), "CALL shop.elsewhere()")
	labtest.Checksums(t, c, "shop.orders")
	stop := keepOrdering(t, c.Nodes())
	wantAtOnce("a", "shop")
	t.Logf("%d transactions got an error", stop())
	if half := actiontest.Scalar(t, c.Node(1), "SELECT COUNT(*) FROM shop.carts WHERE paid = 0"); half != "0" {
		t.Errorf("%s half transactions were committed", half)
	}

	t.Log("CALLs begin while the plan is shown")
	late := &program.Typist{}
	go answerWhenAsked(t, late, func() {
		_ = c.Node(3).Exec(t.Context(), "CREATE PROCEDURE shop.tally() SELECT MAX(id) INTO @last FROM orders",
			"CALL shop.tally()")
	}, "shop", "node-by-node", "q")
	if ran, has := add("b", late); !slices.Equal(ran, []string{alter.IndexAtOnce}) || has != "" {
		t.Errorf("want the change at once to stop before its ALTER, got %q, and the index on %q", ran, has)
	}

	t.Log("no CALL runs at this moment, as when a query rule holds them back")
	wantNodeByNode()

	t.Log("a person may still choose it")
	wantAtOnce("b", "at-once", "shop")

	t.Log("the routines cannot be read")
	labtest.Exec(t, c.Node(1), "DROP PROCEDURE shop.tally", "REVOKE SELECT ON *.* FROM ops@'%'",
		"GRANT SELECT ON shop.* TO ops@'%'")
	labtest.Checksums(t, c, "shop.orders")
	wantNodeByNode()
}

func TestNeitherAForgottenTransactionNorAnInterruptionLeavesAnIndexIgnored(t *testing.T) {
	tier.Gate(t)
	c := labtest.RoomyCluster(t)
	labtest.Exec(t, c.Node(1), mayAlter, "CREATE DATABASE shop",
		"CREATE TABLE shop.orders (id INT PRIMARY KEY, a INT, b INT, c INT, d INT)",
		"INSERT INTO shop.orders (id, a) SELECT seq, seq FROM shop.seq_1_to_1000",
		"CREATE TABLE shop.carts (token BIGINT PRIMARY KEY, paid INT)")
	labtest.Checksums(t, c, "shop.orders")
	wantInUse := func(column string, answers ...string) {
		t.Helper()
		o := cli.AlterOptions{Statement: fmt.Sprintf("CREATE INDEX by_%s ON shop.orders (%[1]s)", column)}
		hands := &program.Typist{Answers: append(answers, "q", "q")}
		actiontest.Must(t, alterLab(t, c, actiontest.TempAudit(t), "", o, hands))
		has, ignored := nodesWith(t, c, "shop.orders", "by_"+column), nodesWith(t, c, "shop.orders", "IGNORED")
		if has != "db1 db2 db3" || ignored != "" {
			t.Fatalf("want by_%s in use on all nodes; it is on %q, and ignored on %q", column, has, ignored)
		}
	}

	old, err := c.Node(3).DB().BeginTx(t.Context(), nil)
	actiontest.Must(t, err)
	_, err = old.ExecContext(t.Context(), "SELECT * FROM shop.carts")
	actiontest.Must(t, err)
	wantInUse("a", "shop")

	t.Log("an older transaction that has written keeps the index ignored")
	_, err = old.ExecContext(t.Context(), "INSERT INTO shop.carts VALUES (1, 0)")
	actiontest.Must(t, err)
	var ignoredMeanwhile string
	var committed sync.WaitGroup
	committed.Go(func() {
		time.Sleep(20 * time.Second) // longer than a reader is waited for
		ignoredMeanwhile = nodesWith(t, c, "shop.orders", "IGNORED")
		_ = old.Commit()
	})
	wantInUse("d", "shop")
	if committed.Wait(); ignoredMeanwhile != "db1 db2 db3" {
		t.Errorf("the index was ignored on %q, want on all nodes", ignoredMeanwhile)
	}

	t.Log("the same statement finishes an interrupted change, by either way")
	for column, answers := range map[string][]string{"b": {"shop"}, "c": {"node-by-node", "shop"}} {
		labtest.Exec(t, c.Node(1), fmt.Sprintf("CREATE INDEX by_%s ON shop.orders (%[1]s) IGNORED", column))
		labtest.Checksums(t, c, "shop.orders")
		wantInUse(column, answers...)
	}
}

// answerWhenAsked types an answer at each prompt, and calls first between the first prompt and its answer.
func answerWhenAsked(t *testing.T, hands *program.Typist, first func(), answers ...string) {
	shown := ""
	for i, answer := range answers {
		for hands.String() == shown || !strings.HasSuffix(hands.String(), ": ") {
			if t.Context().Err() != nil {
				return
			}
			time.Sleep(100 * time.Millisecond)
		}
		if i == 0 {
			first()
		}
		shown = hands.String()
		_, _ = io.WriteString(hands.Input, answer+"\n")
	}
}
