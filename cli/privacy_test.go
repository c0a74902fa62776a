package cli

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// literal marks a client's statement.
const literal = "740119283"

// clusterWithClient starts a simulated cluster with a client that runs a marked statement until the test ends.
func clusterWithClient(t *testing.T) *demo.Cluster {
	t.Helper()
	sim := simulate(t, demo.Options{Threads: 6, Seed: 1})
	db := actiontest.Client(t, sim, 1)
	ctx := t.Context()
	go func() { _, _ = db.ExecContext(ctx, "SELECT SLEEP("+literal+")") }()
	return sim
}

func TestPrivacyHidesLiteralsAndClientsInAllOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := clusterWithClient(t)
		at := []string{"-u", sim.User(), "--password=" + sim.Password(), sim.Addresses()[0]}
		open := program.CommandWithDialer(t, sim.Dial, append([]string{"record", "--for", "4s"}, at...)...)
		for _, text := range []string{literal, `"user":"shop_app"`, `"host":"10.4.`} {
			if !strings.Contains(open.Out, text) {
				t.Fatalf("without privacy %s is not recorded either: nothing is tested", text)
			}
		}
		for _, args := range [][]string{
			{"record", "--privacy", "--for", "4s"},
			{"check", "--privacy"},
			{"check", "--privacy", "--format", "nagios"},
			{"check", "--privacy", "--format", "json"},
		} {
			begin := time.Now()
			got := program.CommandWithDialer(t, sim.Dial, append(args, at...)...)
			if got.Out == "" || got.Code == exitUnknown {
				t.Errorf("%v printed %q, %q, exit %d after %v", args, got.Out, got.Err, got.Code, time.Since(begin))
			}
			for _, mark := range []string{literal, "shop_app", `"host":"10.4.`} {
				if strings.Contains(got.Out+got.Err, mark) {
					t.Errorf("%v prints %s", args, mark)
				}
			}
		}
	})
}
