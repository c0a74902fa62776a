package indexadvice_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
)

// A short statement is caught at any point of its life, or between two calls.
func TestAShortStatementGetsTheSameAdviceEachTime(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 1)
	conn, node := fillShop(t, c.Node(1)), nodeOf(c.Node(1))
	p := model.Process{DB: "advised"}
	if err := conn.QueryRowContext(t.Context(), "SELECT CONNECTION_ID(), SUBSTRING_INDEX(USER(), '@', 1)").Scan(&p.ID, &p.User); err != nil {
		t.Fatal(err)
	}
	for _, form := range []string{
		"SELECT * FROM orders WHERE customer_id = %d",
		"SELECT * FROM orders WHERE customer_id = %d ORDER BY code",
		"SELECT status, COUNT(*) FROM orders WHERE customer_id = %d GROUP BY code, status",
	} {
		running, stop := context.WithCancel(t.Context())
		var client sync.WaitGroup
		client.Go(func() {
			for n := 0; running.Err() == nil; n++ {
				for _, statement := range []string{fmt.Sprintf(form, n%2000), "SELECT COUNT(*) FROM customers WHERE email LIKE '%x'"} {
					must(conn.ExecContext(context.WithoutCancel(running), statement))
				}
			}
		})
		p.Query = fmt.Sprintf(form, 777)
		for _, own := range []bool{true, false} {
			inspector, got := inspect.NewInspector(account("lab")), map[string]int{}
			if own {
				inspector.ExplainDriver = account("plans")
			}
			for range 20 {
				a := must(inspector.Advise(t.Context(), indexadvice.Question{Node: node, Process: p, Awaits: true}))
				got[summary(a)+a.Explanation.Refused]++
			}
			if got["orders(customer_id)"] != 20 {
				t.Errorf("%s, explain account %t: %v", form, own, got)
			}
		}
		stop()
		client.Wait()
	}
}
