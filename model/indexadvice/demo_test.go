package indexadvice_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/indexadvice"
)

func TestTheAdvisedIndexMendsTheBadDeployment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		sim := must(demo.Start(ctx, demo.Options{Scenario: "bad-deployment", Portless: true}))
		defer func() { _ = sim.Close() }()
		feed := collector.New(collector.Options{Seeds: sim.Addresses()[:1], Driver: sim.Driver, Resolve: demo.NoSuchHost})
		go feed.Run(ctx)
		time.Sleep(30 * time.Second)
		s := <-feed.Snapshots()
		inspector := inspect.NewInspector(sim.Driver)
		inspector.ExplainDriver = sim.ExplainDriver
		p := model.Process{DB: "shop", Query: "SELECT quantity FROM cart_items WHERE cart_id = 777777"}
		advise := func() *indexadvice.Advice {
			return must(inspector.Advise(ctx, indexadvice.Question{Node: s.Nodes[2], Others: s.Nodes, Process: p}))
		}
		first := advise()
		if summary(first) != "cart_items(cart_id)" || len(s.Findings) == 0 {
			t.Fatalf("%s: %v", s.Headline.Text, first.Lines())
		}
		var then []string
		for _, n := range s.Nodes {
			err := inspector.Session(ctx, n.Address, nil, func(ctx context.Context, s *db.Session) error {
				return errors.Join(s.Exec(ctx, "SET SESSION wsrep_OSU_method = 'RSU'"), s.Exec(ctx, first.Cures[0].Change.SQL()))
			})
			if err != nil {
				t.Fatal(err)
			}
			then = append(then, summary(advise()))
		}
		if !slices.Equal(then, []string{"index-on-other-nodes", "index-on-other-nodes", "few-rows"}) {
			t.Errorf("after each node: %v", then)
		}
		time.Sleep(25 * time.Second)
		s = <-feed.Snapshots()
		if slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.Kind != model.KindStanding }) {
			t.Errorf("afterwards: %s", s.Headline.Text)
		}
	})
}
