package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

func effectsIn(s *model.Snapshot) (all []model.Effect) {
	for i := range s.Findings {
		for _, step := range s.Findings[i].Steps {
			all = append(all, step.Effect)
		}
	}
	return all
}

func TestACureIsPromisedOnlyIfNoOtherNodeHangs(t *testing.T) {
	for hanging, promised := range map[int]bool{1: true, 2: false} {
		s := diagnosed(Rules(), 15, func(i int, a, b, c *model.Node) {
			stuck(a, 3, halted(i, a, b, c))
			for _, n := range []*model.Node{b, c}[:hanging] {
				n.Sample.Status.RecvQueue, n.Rates.Committed = model.N(30), model.R(0)
				waitsOn(n, frozenVolume)
			}
		})
		if got := effectsIn(s); slices.Contains(got, model.EffectPowerOff) != promised {
			t.Errorf("%d hang: %v", hanging, got)
		}
	}
}

func TestEveryStepOnAServerGoesThroughItsManager(t *testing.T) {
	s := diagnosed(nil, 1, func(_ int, a, _, _ *model.Node) {
		a.Manager = &model.Manager{Kind: model.ManagerPacemaker, Resource: "galera", Member: a.Name}
	})
	for _, effect := range onServers {
		draft := model.Finding{Rule: "any", Advice: []step.Step{step.On(effect, "Do it.", s.Nodes[0].ID)}}
		if f := NewDiagnosis().advise(draft, s); !strings.Contains(strings.Join(f.Do, " "), "Pacemaker") {
			t.Errorf("%s: %q", effect, f.Do)
		}
		draft.Rivals = []model.Rival{{}}
		if f := NewDiagnosis().advise(draft, s); f.Steps != nil || len(f.Do) != 1 {
			t.Errorf("%s for a guess: %q", effect, f.Do)
		}
	}
}

func TestAGuessNeverDisplacesAProof(t *testing.T) {
	s := diagnosed(Rules(), 15, func(i int, a, b, c *model.Node) {
		stuck(a, 3, halted(i, a, b, c))
		b.Sample.Status.RecvQueue, b.Rates.Committed = model.N(30), model.R(0)
		applier(b, "Waiting for table metadata lock", "insert into orders values (1)", time.Minute)
		modeltest.AddThreads(b, model.Process{ID: 42, User: "app", Host: "web1", Command: "Sleep"})
		holdLock(b, "SHARED_READ_ONLY", "shop.orders")
		modeltest.Set(b, "wsrep_notify_cmd", "/bin/notify")
		waitsOn(b, model.HostWait{For: time.Hour, Process: 7, Program: "logger"})
	})
	if f := findingOf(s, "no-writes"); f.Cause != model.CauseLock || f.Steps[0].Thread != 42 {
		t.Errorf("%+v", f)
	}
}

func TestAnAccountsNameProvesNoBackup(t *testing.T) {
	s := diagnosed(Rules(), 12, func(_ int, _, _, c *model.Node) {
		c.Sample.Status.BackupStatements = model.N(10)
		c.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: c.Sample.At}}
		modeltest.AddThreads(c, model.Process{ID: 42, User: "backup", Host: "ops1", Command: "Sleep", Time: time.Hour})
	})
	if f := findingOf(s, "backup"); f != nil {
		t.Error(f.Title)
	}
}

func TestAWaitingFlushIsTheFirstKill(t *testing.T) {
	s := diagnosed(Rules(), 12, func(i int, a, _, _ *model.Node) {
		for k, query := range append([]string{"FLUSH TABLES WITH READ LOCK"}, slices.Repeat([]string{"DELETE " +
			"FROM t"}, 9)...) {
			modeltest.AddThreads(a, model.Process{
				ID: uint64(40 + k), User: "app", Host: "web1", Command: "Query", Query: query,
				State: "Waiting for backup lock", Time: time.Duration(30+i-k) * time.Second,
			})
		}
	})
	if f := s.Findings[0]; len(f.Steps) == 0 || f.Steps[0].Thread != 40 {
		t.Errorf("%+v", f)
	}
}
