package cli

import (
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// The steps of an example are times to wait, "hosts" for host access, and "saved" for lost writes that recover has
// saved. Of several commands, the last one's output is shown.
func TestReferenceOfOutputs(t *testing.T) {
	local, resolver := time.Local, net.DefaultResolver
	t.Cleanup(func() { time.Local, net.DefaultResolver, simulatedHosts = local, resolver, nil })
	time.Local, net.DefaultResolver = time.UTC, &net.Resolver{PreferGo: true, Dial: refuse} // the demo's names are made up
	// The first lookup makes a channel for all later ones, which must not belong to a bubble.
	_, _ = net.DefaultResolver.LookupHost(t.Context(), "first.invalid")
	saved, err := filepath.Abs("../../testdata/stored/lost-writes-v1.gtw")
	must(t, err)
	docpage.KeepShown(t, "output", *program.Update, docpage.Simulated(func(t *testing.T, e docpage.Example) string {
		t.Helper()
		sim := simulate(t, demo.Options{Scenario: e.Scenario, Seed: 1})
		simulatedHosts = sim.RunOnHost
		var seeds, names []string
		for _, address := range sim.Addresses() {
			seeds = append(seeds, fmt.Sprintf("%q", address))
			names = append(names, fmt.Sprintf("%q = %q", address, sim.HostOf(address)))
		}
		config := fmt.Sprintf("[clusters.shop-prod]\nseeds = [%s]\nuser = %q\npassword = %q\n",
			strings.Join(seeds, ", "), sim.User(), sim.Password())
		if slices.Contains(e.Steps, "hosts") {
			config += `host_command = ["ssh", "{host}"]` + "\nhost_names = {" + strings.Join(names, ", ") + "}\n"
		}
		for _, step := range e.Steps {
			if step != "hosts" && step != "saved" {
				wait, err := time.ParseDuration(step)
				must(t, err)
				time.Sleep(wait)
			}
		}
		return program.Shown(t, config, e.Commands, func(args []string) program.Outcome {
			if slices.Contains(e.Steps, "saved") {
				args = append(args, saved)
			}
			return runWith(t, Setup{Dial: sim.Dial}, args)
		})
	}))
}
