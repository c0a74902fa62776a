package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// mixedFleet has one cluster that works, and one for each way of failing.
func mixedFleet(t *testing.T, sim *demo.Cluster) string {
	t.Helper()
	section := func(name, seed, rest string) string {
		return fmt.Sprintf("[clusters.%s]\nseeds = [%q]\nuser = %q\n%s\n", name, seed, sim.User(), rest)
	}
	seed, asks := sim.Addresses()[0], program.File(t, "asks.cnf", "[client]\npassword\n")
	return program.File(t, "config.toml", section("asks", seed, fmt.Sprintf("defaults_file = %q", asks))+
		section("broken", seed, `password = "not closed`)+section("calm", seed, fmt.Sprintf("password = %q", sim.Password()))+
		section("dead", "127.0.0.1:1", "")+section("typo", seed, "pasword = 1")+section("wrong", seed, `password = "x"`))
}

func TestAClusterThatFailsCostsOnlyItsOwnRow(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"check", "report"} {
		synctest.Test(t, func(t *testing.T) {
			sim := simulate(t, demo.Options{Threads: 2})
			got := runWithDialer(t, sim.Dial, name, "--all", "--format", "json", "--config", mixedFleet(t, sim))
			var page struct {
				Clusters []struct{ Cluster, Level string }
			}
			if err := json.Unmarshal([]byte(got.Out), &page); err != nil || len(page.Clusters) != 6 {
				t.Fatalf("%s: %v, %+v", name, err, got)
			}
			for _, c := range page.Clusters {
				if c.Cluster != "dead" && (c.Level == "unknown") == (c.Cluster == "calm") {
					t.Errorf("%s: %+v", name, c)
				}
			}
			if got.Code < 2 || statusNames[got.Code] != page.Clusters[0].Level {
				t.Errorf("%s: exit code %d for %+v", name, got.Code, page)
			}
		})
	}
}

func TestCheckAllHasALineForEachCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 2})
		for args, want := range map[string][2]int{
			"calm": {0, 1}, "calm typo": {3, 2}, "--format nagios calm typo": {3, 3}, "-psecret": {3, 0}, "nowhere": {3, 0}, "--watch": {3, 0},
		} {
			got := runWithDialer(t, sim.Dial,
				slices.Concat([]string{"check", "--all", "--config", mixedFleet(t, sim)}, strings.Fields(args))...)
			if [2]int{got.Code, strings.Count(got.Out, "\n")} != want {
				t.Errorf("%s: %+v", args, got)
			}
		}
	})
}

func TestNoPasswordGoesToAnotherCluster(t *testing.T) {
	t.Setenv("MYSQL_PWD", "of one of them")
	path := program.File(t, "config.toml",
		"[clusters.a]\nseeds = ['127.0.0.1:1']\n[clusters.b]\nseeds = ['127.0.0.1:2']\n")
	f := config.Flags{ConfigFile: path, NoDefaults: true, Args: []string{"a"}}
	all, err := fleetOf(t.Context(), New(Setup{Dial: refuse}).res, &pflag.FlagSet{}, f)
	actiontest.Must(t, err)
	_, target, err := all.open(t.Context(), "a", false)
	actiontest.Must(t, err)
	for address, foreign := range map[string]bool{"127.0.0.1:1": false, "127.0.0.1:2": true} {
		cfg, err := target.Driver(address)
		actiontest.Must(t, err)
		_, err = cfg.DialFunc(t.Context(), "tcp", address)
		if errors.Is(err, otherClusterError("b")) != foreign || cfg.Passwd != "" {
			t.Errorf("%s: %v, with the password %q", address, err, cfg.Passwd)
		}
		if kind := db.KindOf(err); (kind == model.FailOtherCluster) != foreign {
			t.Errorf("%s counts as %q", address, kind)
		}
	}
}

func TestTwoEntriesMayLeadToOneCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const section = "[clusters.%s]\nseeds = [%q]\nuser = %q\npassword = %q\n"
		sim := simulate(t, demo.Options{Threads: 2})
		text := fmt.Sprintf(section, "shop", sim.Addresses()[0], sim.User(), sim.Password()) +
			fmt.Sprintf(section, "reports", sim.Addresses()[2], sim.User(), sim.Password())
		if got := runWithDialer(t, sim.Dial, "check", "--all", "--config",
			program.File(t, "config.toml", text)); got.Code != 0 {
			t.Errorf("%+v", got)
		}
	})
}

func TestAMistakeInOneSectionBlocksOnlyItsCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulate(t, demo.Options{Threads: 2})
		for name, want := range map[string]struct {
			code  int
			names string
		}{"calm": {0, "config.toml:8"}, "typo": {3, "pasword"}, "unlisted": {3, "config.toml:8"}} {
			got := runWithDialer(t, sim.Dial, "check", "--config", mixedFleet(t, sim), name)
			if got.Code != want.code || !strings.Contains(got.Err, want.names) {
				t.Errorf("%s: %+v", name, got)
			}
		}
	})
}
