package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli/top"
)

func TestTopRanksAClusterAndItsRecording(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, path := simulate(t, demo.Options{Scenario: "bad-deployment"}), filepath.Join(t.TempDir(), "a.gtr")
		time.Sleep(30 * time.Second)
		on := []string{"--no-defaults", "-u", sim.User(), "--password=" + sim.Password(), sim.Addresses()[0]}
		runWithDialer(t, sim.Dial, append([]string{"record", "--for=20s", "-o", path}, on...)...)
		for _, args := range [][]string{append(on, "--for=5s"), {"--since=10s", path}} {
			got := runWithDialer(t, sim.Dial, append([]string{"top", "--format=json"}, args...)...)
			var r top.Ranking
			if err := json.Unmarshal([]byte(got.Out), &r); err != nil || r.Distinct == 0 {
				t.Fatalf("%v: %+v", err, got)
			}
			if !strings.Contains(r.Statements[0].Example, "cart_items") || r.To.Sub(r.From) > 16*time.Second {
				t.Error(got.Out)
			}
		}
	})
}

func TestACommandDoesNotGiveWayToAClusterOfItsName(t *testing.T) {
	for _, name := range []string{"top", "writes", "salvage"} {
		path := program.File(t, "config.toml", "[clusters."+name+"]\nseeds = ['127.0.0.1:1']\n")
		if got := runCommand(t, name, "--config", path, "--ascii"); !strings.Contains(got.Err, "unknown flag") {
			t.Errorf("want the command %s, which refuses a flag of the console; got %+v", name, got)
		}
	}
}
