package inspect

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/demo/group"
)

func TestTheTrueClientIsFoundAtOnceThoughAnotherBalancerHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim, err := demo.Start(t.Context(), demo.Options{Portless: true, Speed: demo.Manual, Balancing: group.Balancing{Balancers: 2}})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = sim.Close() }()
		const firstOfLB2, direct = "10.4.0.3:32770", "10.4.5.5:32770"
		all := Balancers(sim.Balancers())
		if client, _, err := all.TrueClient(t.Context(), direct); client != "" || err != nil {
			t.Errorf("a direct connection: %q, %v", client, err)
		}
		if err := sim.Do(demo.Action{Do: demo.Mute, Text: "lb1"}); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		client, via, err := all.TrueClient(t.Context(), firstOfLB2)
		if client == "" || strings.HasPrefix(client, "10.4.0.") || via != "lb2" || err != nil || time.Since(began) > 0 {
			t.Errorf("%q through %q after %v: %v", client, via, time.Since(began), err)
		}
		if client, _, err := all.TrueClient(t.Context(), direct); client != "" || err == nil {
			t.Errorf("it may be a client of the one that hangs: %q, %v", client, err)
		}
	})
}
