package kill

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
)

// previewed returns a watch whose preview found one query, and its last snapshot.
func previewed(t *testing.T) (*Watch, actiontest.World) {
	t.Helper()
	w := actiontest.NewWorld()
	w.Thread(1, model.Process{ID: 7, QueryID: model.N(99), User: "report", Time: time.Hour, Query: "SELECT 'Meier' FROM t"})
	rule, err := ParseRule("kill query after 5 s where user:report")
	if err != nil {
		t.Fatal(err)
	}
	out := NewWatch(rule)
	for range 12 {
		w.At = w.At.Add(time.Second)
		out.Observe(w.Snapshot)
	}
	return out, w
}

func TestArmingAndDisarmingARuleIsWrittenDownWithWhatItWouldHaveKilled(t *testing.T) {
	watch, w := previewed(t)
	r := actions.NewRunner(actions.Options{Audit: actiontest.TempAudit(t), Clock: func() time.Time { return actiontest.Noon }})
	log := r.LogWatch(PlanWatch(w.Snapshot, actions.Session{}, watch), watch.Preview())
	if err := log.Armed(); err != nil {
		t.Fatal(err)
	}
	if err := log.Disarmed("by hand", 3); err != nil {
		t.Fatal(err)
	}
	lines := actiontest.ReadLog(t, r.Options.Audit)
	if len(lines) != 2 || lines[0].Run != log.Name() || lines[1].Run != log.Name() {
		t.Fatalf("%+v", lines)
	}
	armed, over := lines[0], lines[1]
	if armed.Event != "armed" || armed.Action != "arm-watch-rule" || armed.Plan == nil || armed.Watch.Rule != watch.Rule.Text ||
		armed.Watch.Total != 1 || armed.Watch.Looks != 12 || len(armed.Watch.Would) != 1 {
		t.Errorf("%+v %+v", armed, armed.Watch)
	}
	if h := armed.Watch.Would[0]; h.Thread != 7 || h.Node != "db1" || !strings.HasPrefix(h.About, "report@") || strings.Contains(h.About, "Meier") {
		t.Errorf("%+v", h)
	}
	if over.Event != "disarmed" || over.Watch.Why != "by hand" || over.Watch.Total != 3 || over.Plan != nil {
		t.Errorf("%+v %+v", over, over.Watch)
	}
}

func TestARefusedRuleIsNotLoggedAsArmed(t *testing.T) {
	watch, w := previewed(t)
	early := NewWatch(watch.Rule)
	for name, c := range map[string]struct {
		options actions.Options
		session actions.Session
		watch   *Watch
		why     string
	}{
		"read-only":     {actions.Options{Audit: actiontest.TempAudit(t), Session: actions.Session{ReadOnly: true}}, actions.Session{}, watch, actions.ReadOnly},
		"too early":     {actions.Options{Audit: actiontest.TempAudit(t)}, actions.Session{}, early, "refreshes"},
		"no log":        {actions.Options{}, actions.Session{}, watch, "no audit log"},
		"a broken log":  {actions.Options{Audit: &actions.Audit{Path: "/dev/null"}}, actions.Session{}, watch, "not a regular file"},
		"read-only too": {actions.Options{Audit: actiontest.TempAudit(t)}, actions.Session{ReadOnly: true}, watch, actions.ReadOnly},
	} {
		log := actions.NewRunner(c.options).LogWatch(PlanWatch(w.Snapshot, c.session, c.watch), c.watch.Preview())
		if err := log.Armed(); err == nil || !strings.Contains(err.Error(), c.why) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
