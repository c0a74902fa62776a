//go:build linux

package managers

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/doctor"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/pacemaker"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

// coldManagers returns the managers of all three nodes, as a collector that starts now sees them.
func coldManagers(t *testing.T, file, name string) (managers []*model.Manager) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	target, err := config.Resolve(ctx, config.Flags{Args: []string{name}, ConfigFile: file, NoDefaults: true}, config.OSEnv())
	must(t, err)
	col := cli.CollectorOf(target)
	first, stop, err := cli.Start(ctx, col, target, true)
	must(t, err)
	defer stop()
	for _, n := range col.Discover(ctx, first).Nodes {
		if n.Manager == nil || n.Manager.Kind != model.ManagerPacemaker || n.Manager.Resource != pacemaker.Resource {
			t.Fatalf("%s of %s: %+v", n.Name, name, n.Manager)
		}
		managers = append(managers, n.Manager)
	}
	if len(managers) != 3 {
		t.Fatalf("%d nodes", len(managers))
	}
	return managers
}

func TestUnderPacemakerAHealthyClusterIsOK(t *testing.T) {
	tier.Nightly(t, tier.Heavy)
	lab := pacemaker.Start(t)
	file, told := filepath.Join(t.TempDir(), "config.toml"), "manager = \"pacemaker\"\n"
	clusters := lab.Config("hosts", true) + lab.Config("sql", false) + lab.Config("told", false) + told + lab.Config("both", true) + told
	must(t, os.WriteFile(file, []byte(clusters), 0o600))
	run := func(words string) program.Outcome {
		return labtest.Command(t, append(strings.Fields(words), "--no-defaults", "--config", file)...)
	}
	pcs := func(words string) {
		_, err := lab.Hosts[0].Run(t.Context(), strings.Fields("pcs "+words)...)
		must(t, err)
	}
	inCharge := func(name, want string) {
		t.Helper()
		var got []string
		for _, m := range coldManagers(t, file, name) {
			if m.InCharge() {
				got = append(got, m.Member)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: in charge of %v, not of %q", name, got, want)
		}
	}

	// By SQL alone, Debian's agent cannot be told from a start script: that is a warning.
	for name, code := range map[string]int{"hosts": 0, "told": 0, "both": 0, "sql": 1} {
		got := run("check --format json " + name)
		if got.Code != code || strings.Contains(got.Out, `"empty-gcomm"`) != (code != 0) {
			t.Errorf("%s: %+v", name, got)
		}
	}
	var examined struct{ Nodes []doctor.Node }
	must(t, json.Unmarshal([]byte(run("doctor --format json hosts").Out), &examined))
	if !slices.Contains(labtest.WithStatus(examined.Nodes[0], doctor.OK), "manager") {
		t.Errorf("%+v", examined)
	}
	inCharge("hosts", "db1 db2 db3")

	pcs("node maintenance db2")
	inCharge("hosts", "db1 db3")
	pcs("node unmaintenance db2")
	pcs("property set maintenance-mode=true")
	inCharge("both", "")
	pcs("property set maintenance-mode=false")
	inCharge("both", "db1 db2 db3")

	pcs("resource unmanage " + pacemaker.Resource)
	for _, h := range lab.Hosts {
		must(t, h.Crash(t.Context()))
	}
	inCharge("hosts", "")

	// With neither a server nor Pacemaker running, only the stored configuration tells.
	_, err := lab.Hosts[0].Run(t.Context(), "sh", "-c", "kill -KILL $(ps -e -o pid= -o comm= | awk '/pacemaker|corosync/ {print $1}')")
	must(t, err)
	m, err := host.ReadPacemaker(t.Context(), transport.Transport{Prefix: []string{lab.SSH(), "{host}"}}, "db1")
	if err != nil || !m.InCharge() {
		t.Errorf("%+v, %v", m, err)
	}
}
