package demo

import "testing"

func TestANodeThatIsDownKeepsItsPortFromOtherSimulators(t *testing.T) {
	start := func() *Cluster {
		c, err := Start(t.Context(), Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	first, second := start(), start()
	if err := first.Do(Action{Do: Crash, Node: "db2"}); err != nil {
		t.Fatal(err)
	}
	rival := &host{c: second}
	if err := rival.claimPort(first.hosts[1].port); err == nil {
		_ = rival.listener.Close()
		t.Error("another simulator listens on the port of the crashed node")
	}
}
