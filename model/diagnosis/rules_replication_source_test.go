package diagnosis

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/model"
)

func TestASilentSourceIsTheCauseAndItsBestReplicaIsNamed(t *testing.T) {
	behind, best := from("db1"), from("db1")
	best.GotGTID = "0-1-9"
	s := diagnoseLinks(6, gone(plain("db1")), plain("db2", behind), plain("db3", best))
	if ids(s) == "" || s.Findings[0].Rule != "source-silent" || s.Findings[0].Level != model.LevelCritical || !strings.Contains(strings.Join(s.Findings[0].Do, " "), "make db3 the new source") {
		t.Errorf("%s: %+v", ids(s), s.Findings)
	}
}

func TestAServerThatHasTakenOverIsNotRepairedLikeAReplica(t *testing.T) {
	heir := plain("db2", broken(1062, "Duplicate entry"))
	heir.Sample.Slow.Replication.Position = "0-2-9"
	s := diagnoseLinks(6, plain("db1"), heir, plain("db3", from("db2")))
	f := findingOf(s, "link-broken")
	if f == nil || f.Action != "" || len(f.Rivals) != 2 {
		t.Fatalf("%s: %+v", ids(s), f)
	}
	for _, f := range s.Findings {
		if hurts := harm.In(f.Do...); hurts != nil {
			t.Errorf("%s advises %v", f.Rule, hurts)
		}
	}
	checkTitle(t, "after a failover", f, "db2 db1")
}

func TestEarlierWritesOfAReplicaAreANotice(t *testing.T) {
	source, replica := plain("db1"), plain("db2", from("db1"))
	source.Sample.Slow.Replication.Logged, replica.Sample.Slow.Replication.Logged = "0-1-7", "0-2-5,0-1-7"
	s := diagnoseLinks(6, source, replica)
	if f := findingOf(s, "errant-writes"); f == nil || f.Level != model.LevelNotice || s.Headline.Level != model.LevelOK {
		t.Errorf("%s: %s", ids(s), s.Headline.Text)
	}
}
