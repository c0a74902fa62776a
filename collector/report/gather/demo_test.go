package gather

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/model"
)

func TestTheDemoAnswersEverythingAndHasFaultsToShow(t *testing.T) {
	for _, flavour := range []model.Flavour{model.FlavourMariaDB, model.FlavourPXC} {
		c, err := demo.Start(t.Context(), demo.Options{Nodes: 3, Scenario: "calm", Flavour: flavour})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		v := Survey{Cluster: true}
		for i := range c.Addresses() {
			v.Servers = append(v.Servers, &Server{Name: c.Addresses()[i], Dial: func(ctx context.Context) (*db.Session, error) {
				cfg, err := mysql.ParseDSN(c.DSN(i))
				if err != nil {
					return nil, err
				}
				return db.Open(ctx, cfg)
			}})
		}
		t.Cleanup(v.Close)
		found, err := v.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(v.usage) == 0 {
			t.Errorf("%s: no reads of indexes are counted", flavour)
		}
		for _, g := range found.Gaps {
			if !slices.Equal(g.Checks, []string{"unused-index"}) && !slices.Contains(g.Checks, servers.MemoryShort) { // uptime below a week, no host access
				t.Errorf("%s: %s is not checked: %s", flavour, g.What, g.Why)
			}
		}
		t.Setenv("XDG_STATE_HOME", t.TempDir())
		delete(v.Done, "inventory") // as if it was cancelled there
		v.Done["shop"].Tables += 1000
		if err := (&Unfinished{Of: "demo", Began: time.Now(), Done: v.Done}).Save(); err != nil {
			t.Fatal(err)
		}
		same, other := Unfinished{Of: "demo"}, Unfinished{Of: "other"}
		if !same.Resume() || other.Resume() {
			t.Fatal("it is resumed for the wrong cluster")
		}
		v.Done = same.Done
		if again, err := v.Run(t.Context()); err != nil || again.Tables != found.Tables+1000 || again.Schemas != found.Schemas {
			t.Errorf("%s, resumed: %+v, %v", flavour, again, err)
		}
		var got []string
		for i := range found.Findings {
			if f := &found.Findings[i]; slices.Contains([]string{"shop", "inventory", "analytics"}, strings.Split(f.About, ".")[0]) {
				got = append(got, report.Key(f))
			}
		}
		slices.Sort(got)
		want := []string{
			"cascades shop.cart_items.of_cart", "duplicate-index shop.cart_items.cart", "ids-run-out shop.cart_items", "long-alter shop.order_items",
			"narrow-text shop.customers", "no-primary-key analytics.page_views", "not-replicated inventory.deliveries",
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: found %s\nnot %s", flavour, strings.Join(got, ", "), strings.Join(want, ", "))
		}
	}
}

func TestAnotherNodeTakesOverWhenTheFirstIsLost(t *testing.T) {
	c, err := demo.Start(t.Context(), demo.Options{Nodes: 3, Scenario: "calm"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	v, schemas := Survey{Cluster: true}, 0
	t.Cleanup(v.Close)
	for _, address := range c.Addresses() {
		v.Servers = append(v.Servers, &Server{Name: address, Dial: func(ctx context.Context) (*db.Session, error) {
			return db.Dial(ctx, c.Driver, address, model.Num{})
		}})
	}
	first := v.Servers[0]
	v.Progress = func(_ string, done, all int) {
		schemas = all
		if done == 1 {
			first.Close()
			first.Dial = func(context.Context) (*db.Session, error) { return nil, net.ErrClosed }
		}
	}
	found, err := v.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	gaps := slices.DeleteFunc(found.Gaps, func(g report.Gap) bool { return g.Why != net.ErrClosed.Error() })
	if found.Schemas != schemas || len(gaps) != 1 {
		t.Errorf("%d of %d schemas, with the gaps %+v", found.Schemas, schemas, gaps)
	}
}
