//go:build linux

package systemd

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/doctor"
	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/systemd"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func drawTraits(seed uint64) []systemd.Trait {
	random := rand.New(rand.NewPCG(seed, 76)) //nolint:gosec // it is to be repeated
	return slices.DeleteFunc([]systemd.Trait{
		program.OneOf(random, "", systemd.Greets), program.OneOf(random, "", systemd.German),
		program.OneOf(random, "", systemd.OldSudo, systemd.SudoRS),
		program.OneOf(random, "", systemd.RedHat, systemd.RedHat, systemd.BuiltInDataDir, systemd.LinkedDataDir,
			systemd.BareLogError),
	}, func(trait systemd.Trait) bool { return trait == "" })
}

// obeyDoctor installs what doctor prints for the hosts, and nothing else, until it says ok.
func obeyDoctor(t *testing.T, lab *systemd.Lab) {
	t.Helper()
	var gaps []doctor.Check
	for range 6 {
		text, _ := lab.Run(t.Context(), "galeratop doctor --format json shop")
		var result struct{ Nodes []doctor.Node }
		must(t, json.Unmarshal([]byte(text), &result))
		byProgram := false
		gaps = nil
		for i, n := range result.Nodes {
			var rules []string
			for _, c := range n.Checks {
				if aboutHost := c.ID == "host" || strings.HasPrefix(c.ID, "sudoers"); aboutHost && c.Status != doctor.OK {
					gaps, rules = append(gaps, c), append(rules, c.Fix.Sudoers...)
				}
			}
			script := "cat >>/etc/sudoers.d/galeratop <<'END'\n" + strings.Join(rules, "\n") + "\nEND"
			var err error
			if slices.Contains(rules, sudoers.Line("galeratop")) {
				byProgram = true
				script, err = lab.Run(t.Context(), "galeratop doctor shop --sudoers "+n.Name)
				must(t, err)
			}
			_, err = lab.Hosts[i].Run(t.Context(), script)
			must(t, err)
		}
		if gaps == nil {
			return
		}
		if byProgram {
			_, err := lab.Run(t.Context(), `sed -i 's|"-n"]|"-n", "`+sudoers.Program+`"]|' ~/.config/galeratop/config.toml`)
			must(t, err)
		}
	}
	t.Fatalf("DEAD END: doctor does not come to say ok: %+v", gaps)
}

func TestUnderSystemdOtherHostsKeepTheirHistoryAfterACrash(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	for _, traits := range [][]systemd.Trait{
		{systemd.RedHat, systemd.OldSudo, systemd.German},
		{systemd.BuiltInDataDir, systemd.SudoRS, systemd.Greets},
	} {
		t.Run(string(traits[0]), func(t *testing.T) {
			b := systemdCase(t, traits...)
			obeyDoctor(t, b.lab)
			files := func() (all []string) {
				for _, h := range b.hosts {
					text, err := h.Run(t.Context(), "cd /var/*/mysql/shop/..; grep uuid grastate.dat; stat -c '%U:%G %a' grastate.dat")
					must(t, err)
					all = append(all, text)
				}
				return all
			}
			before := files()
			b.play(crashStory(withConfiguration, 0, 1, 2))
			if after := files(); !slices.Equal(before, after) || strings.Contains(b.screen.String(), "by SST") {
				t.Errorf("grastate.dat was %q, and is %q", before, after)
			}
		})
	}
}

func TestUnderSystemdRedHatsUnitTakesANodeBackAfterABrokenSST(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	b := systemdCase(t, systemd.RedHat)
	obeyDoctor(t, b.lab)
	b.on(b.hosts[2], `systemctl stop mariadb; cd /var/lib/mysql; rm -r mysql shop ib* aria* grastate.dat
runuser -u mysql touch sst_in_progress; ! systemctl start mariadb`)
	b.story.hasty = true
	b.recover()
}
