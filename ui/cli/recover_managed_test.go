package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
	"github.com/galeratop/galeratop/ui/cli/walkthrough"
	"github.com/galeratop/galeratop/ui/config"
)

func TestRecoverAndRollingOnlyGuideBesideEachManager(t *testing.T) {
	for _, kind := range slices.DeleteFunc(slices.Clone(model.ManagerKinds), func(k model.ManagerKind) bool { return !k.Recovers() }) {
		synctest.Test(t, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", t.TempDir()) // a store belongs to the bubble that first used it
			sim := simulate(t, demo.Options{Threads: 4, Seed: 1, Speed: 5})
			managed := func(address string) *model.Node {
				return &model.Node{Manager: &model.Manager{Kind: kind, Resource: "db", Primitive: "db", Member: sim.HostOf(address)}}
			}
			hosts := demoHosts(sim)
			hosts.Manager = func(_ context.Context, n *model.Node) *model.Manager { return managed(n.Address).Manager }
			var out bytes.Buffer
			a := New(Setup{In: strings.NewReader(""), Out: &out, Err: io.Discard, Dial: sim.Dial})
			seeds := `"` + strings.Join(sim.Addresses(), `", "`) + `"`
			text := fmt.Sprintf("[clusters.shop]\nseeds = [%s]\nuser = %q\npassword = %q\n", seeds, sim.User(), sim.Password())
			path := program.File(t, "config.toml", text)
			flags := config.Flags{ConfigFile: path, Args: []string{"shop"}, NoDefaults: true}
			target, err := a.res.target(t.Context(), flags)
			if err != nil {
				t.Fatal(err)
			}
			audit := &actions.Audit{Path: filepath.Join(t.TempDir(), "audit.jsonl")}

			err = rollTarget(t.Context(), a.std, a.sessions, target, hosts, RollingOptions{}, audit)
			restart := playbook.Commands(playbook.Restart, managed(sim.Addresses()[2]))[0].Line
			if e, ok := errors.AsType[*exitError](err); !ok || e.code != exitRefused || !strings.Contains(out.String(), restart) {
				t.Errorf("rolling under %s: %v\n%s", kind, err, &out)
			}

			for _, node := range []string{"db1", "db3", "db2"} {
				if err := sim.Do(demo.Action{Do: demo.Stop, Node: node}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(10 * time.Second)
			}
			out.Reset()
			o := RecoverOptions{Dry: true, JSON: true}
			_ = recoverTarget(t.Context(), a.std, a.sessions, target, hosts, o, audit)
			var m walkthrough.MoveJSON
			err = json.Unmarshal(out.Bytes(), &m)
			if err != nil || m.Situation != "election" || m.Kind != steps.Refused || m.Node != sim.Addresses()[1] || len(m.ByHand) == 0 {
				t.Errorf("recover under %s: %v\n%s", kind, err, &out)
			}
			if log, _ := os.ReadFile(audit.Path); len(log) > 0 {
				t.Errorf("something was done under %s: %s", kind, log)
			}
		})
	}
}
