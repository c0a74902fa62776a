//go:build linux

package db

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestNoCounterOfARealServerFalls(t *testing.T) {
	tier.Nightly(t)
	c := cluster.Start(t, 1)
	load, err := c.Load(t.Context(), cluster.LoadOptions{Pause: 10 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer load.Stop()
	known, last, falls := kinds(t), map[string]float64{}, map[string]int{}
	for range 30 {
		time.Sleep(100 * time.Millisecond)
		for name, now := range numbers(t, c.Node(1)) {
			was, seen := last[name]
			if !seen && known[name] == "" && !strings.HasPrefix(name, "Com_") {
				t.Logf("testdata/status.txt lacks: %s %s", name, kindOf(name))
			}
			if seen && now < was {
				falls[name]++
			}
			last[name] = now
		}
	}
	if len(falls) == 0 {
		t.Error("not even a level fell")
	}
	for name, times := range falls {
		if !IsLevel(name) {
			t.Errorf("%s fell %d times", name, times)
		}
	}
}

func numbers(t *testing.T, n *cluster.Node) map[string]float64 {
	t.Helper()
	rows, err := n.DB().QueryContext(t.Context(), "SHOW GLOBAL STATUS")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close() //nolint:errcheck // it was only read
	all := map[string]float64{}
	for rows.Next() {
		var name, value string
		if err := rows.Scan(&name, &value); err != nil {
			t.Fatal(err)
		}
		if v := number(value); !math.IsNaN(v) {
			all[name] = v
		}
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}
