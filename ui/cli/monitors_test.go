package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/standin"
	"github.com/galeratop/galeratop/model"
)

func TestCheckSeesWhereProxySQLAndMaxScaleSendWrites(t *testing.T) {
	t.Parallel()
	sim := simulate(t, demo.Options{Threads: 4, Seed: 1})
	at := sim.Addresses()
	proxy := standin.StartProxySQL(t, standin.RemoteAdmin, standin.GaleraTables(at...))
	scale := standin.StartMaxScale(t, standin.MaxScaleConfig{
		Servers:  []standin.MaxScaleServer{{Name: "a", Address: at[0]}, {Name: "b", Address: at[1]}, {Name: "c", Address: at[2]}},
		Services: []standin.Service{{Name: "Split", Router: "readwritesplit"}},
	})
	proxy.Begin(10, "app:1")
	for _, name := range []string{"a", "b", "c"} {
		scale.Connect(name, 5)
	}
	const balancer = "[[clusters.shop.balancers]]\nkind = %q\naddress = %q\nuser = %q\npassword = %q\n"
	config := program.File(t, "config.toml", fmt.Sprintf("[clusters.shop]\nseeds = [%q]\n", at[0])+
		fmt.Sprintf(balancer, "proxysql", proxy.Listen(t), standin.RemoteAdmin, standin.Password)+
		fmt.Sprintf(balancer, "maxscale", scale.Listen(t), standin.Basic, standin.Password))

	args := []string{"check", "--config", config, "--format", "json", "-u", sim.User(), "--password=" + sim.Password(), "shop"}
	got := runWithDialer(t, sim.Dial, args...)
	var s model.Snapshot
	if err := json.Unmarshal([]byte(got.Out), &s); err != nil || len(s.Balancers) != 2 ||
		strings.Contains(got.Out+got.Err, standin.Password) {
		t.Fatalf("%v: %+v", err, got)
	}
	for _, b := range s.Balancers {
		writers := b.Receivers(model.PoolWrites)
		if !b.Up() || len(writers) != 1 || s.Node(writers[0]).Address != at[0] || (b.ReadOnly != "") != (b.Kind == model.BalancerMaxScale) {
			t.Errorf("%+v", b)
		}
	}
	faults := slices.DeleteFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "stale-reads" || f.Rule == "backup" })
	if got.Code != 0 || len(faults) > 0 {
		t.Errorf("spare writers and Slaves are no fault: exit %d, %+v", got.Code, faults)
	}
}
