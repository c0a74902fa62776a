package cli

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/recovery"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/console"
)

func TestTheConsoleUsesTheRealAuditLogExceptInADemo(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	path := statefile.In(statefile.Dir(), statefile.Audit)
	s := consoleSetup{
		state:   openState(config.OSEnv()),
		cluster: "shop", production: true,
		hosts:  inventory.Hosts{Transport: transport.Transport{Prefix: []string{"ssh", "{host}"}}},
		driver: func(string) (*mysql.Config, error) { return mysql.NewConfig(), nil },
	}
	target := &config.Target{Cluster: "shop", Production: true, Seeds: []string{"db1"}}
	on := New(Setup{}).sessions.session(target, s.hosts, readsAll)
	on.first, s.runner = &model.Snapshot{}, on.runner
	opened := func(s *consoleSetup) (*recovery.Assistant, *actions.Audit) {
		t.Helper()
		var o console.Options
		if notice := s.enableActions(&o); notice != "" || o.Runner == nil {
			t.Fatalf("%+v %q", o, notice)
		}
		return o.Recovery.(*recovery.Assistant), o.Rolling.(*rolling.Assistant).Audit
	}
	a, audit := opened(&s)
	if !a.Hosts.Known() || a.Session != (actions.Session{Cluster: "shop", Production: true}) {
		t.Fatalf("%+v", a)
	}
	if audit.Path != path {
		t.Errorf("it writes into %q", audit.Path)
	}
	s.demo = "full-crash"
	if _, audit = opened(&s); audit.Path == path {
		t.Errorf("what is practised is remembered: %+v", audit)
	}
	if err := audit.LogProcedure("shop", actions.NewProcedure("rolling-restart"), time.Now()); err != nil {
		t.Fatal(err)
	}
	_, audit = opened(&s)
	if h, err := audit.History("shop"); err != nil || len(h.Procedures) != 0 {
		t.Errorf("the next demo knows of the one before: %+v, %v", h, err)
	}
	var recorded console.Options
	if notice := (&consoleSetup{}).enableActions(&recorded); recorded.Runner != nil || recorded.Recovery != nil || recorded.Rolling != nil || notice != "" {
		t.Errorf("a recording can be recovered: %+v %q", recorded, notice)
	}
}

func TestTwoDemosShareNoAuditLogAndOldOnesAreRemoved(t *testing.T) {
	dir := t.TempDir()
	old, kept := demoAudit(dir).Path, filepath.Join(dir, "audit.jsonl")
	for _, path := range []string{old, kept} {
		must(t, os.WriteFile(path, nil, 0o600))
		must(t, os.Chtimes(path, time.Time{}, time.Now().AddDate(0, 0, -2)))
	}
	next := demoAudit(dir).Path
	if left, _ := filepath.Glob(filepath.Join(dir, "*")); next == old || len(left) != 1 || left[0] != kept {
		t.Errorf("after %s comes %s, and %q are left", old, next, left)
	}
}
