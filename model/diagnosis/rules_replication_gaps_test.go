package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// linksThatDoNotRun returns every state of a link from db1 but the working one.
func linksThatDoNotRun() (out []model.Source) {
	flags := []model.Flag{model.On, model.Off, model.Unknown}
	for _, receives := range flags {
		for _, applies := range flags {
			for _, codes := range [][2]int64{{0, 0}, {2003, 0}, {1236, 0}, {0, 1062}, {2003, 1062}} {
				for _, behind := range []model.Num{{}, model.N(0)} {
					l := from("db1")
					l.Receives, l.Applies, l.IOError.Code, l.SQLError.Code, l.Behind = receives, applies, codes[0], codes[1], behind
					out = append(out, l)
				}
			}
		}
	}
	return slices.DeleteFunc(out, func(l model.Source) bool { return l.Running() })
}

func TestNoLinkThatDoesNotRunFallsBetweenTheRules(t *testing.T) {
	restarted, purged := plain("db1"), plain("db1")
	restarted.Sample.Status.Uptime = model.N(10)
	purged.Sample.Slow.BinaryLogs = &model.BinaryLogs{Oldest: "bin.000009", Newest: "bin.000009", Purged: "0-1-99"}
	sources := map[string]*model.Node{
		"up": plain("db1"), "restarted": restarted, "purged": purged, "down": gone(plain("db1")), "member": modeltest.Synced("db1", "db1"),
	}
	explains := func(f model.Finding) bool {
		return f.About == "db9:3306" && slices.Contains([]string{"link-broken", "link-connecting", "link-stopped", "logs-purged"}, f.Rule)
	}
	for name, source := range sources {
		for _, l := range linksThatDoNotRun() {
			for _, replica := range []*model.Node{plain("db9", l), linked("db9", "", l)} {
				if s := diagnoseLinks(4, source, replica); !slices.ContainsFunc(s.Findings, explains) {
					t.Errorf("source %s, receives %v, applies %v, errors %d %d: %s", name, l.Receives, l.Applies, l.IOError.Code, l.SQLError.Code, ids(s))
				}
			}
		}
	}
}

func TestWhatHoldsUpAReplicaOrHidesItsStateIsFound(t *testing.T) {
	type servers = []*model.Node
	below := func(source string, hold model.Hold, age model.Num) *model.Node {
		l := from(source)
		l.Chain = &model.Chain{Age: age, Hold: hold, HeldAt: source + ":3306"}
		return plain("db3", l)
	}
	member := func() *model.Node { return modeltest.Synced("db1", "db1") }
	halted, late := from("db1"), from("db1")
	halted.Receives, halted.Applies, late.Behind = model.Off, model.Off, model.N(95)
	unread := func(r model.Reading) *model.Node {
		n := plain("db4")
		n.Sample.Slow.Replication.Reading = r
		return n
	}
	for name, c := range map[string]struct {
		nodes       servers
		want, facts string // of the first finding
	}{
		"a stopped relay": {
			servers{member(), plain("db5", halted), below("db5", model.HoldStopped, model.Num{})},
			"warning source-stalled, notice link-stopped", "db3 db5",
		},
		"a relay that is long stopped": {
			servers{member(), plain("db5", halted), below("db5", model.HoldStopped, model.N(95))},
			"warning source-stalled, notice link-stopped", "db3 1m35s db5",
		},
		"a relay that lags": {
			servers{member(), plain("db2", late), below("db2", model.HoldLags, model.N(95))}, "warning replica-lags, warning replica-lags", "db2",
		},
		"a relay that hangs": {
			servers{member(), gone(plain("db2", from("db1"))), below("db2", model.HoldSilent, model.Num{})},
			"warning replica-silent, warning source-stalled", "db2",
		},
		"an origin that hangs": {
			servers{gone(plain("db1")), below("db1", model.HoldSilent, model.Num{})},
			"critical source-silent", "db1",
		},
		"a member whose source is out of sight": {servers{linked("db2", "", from("old"))}, "notice source-unreached", "old db2"},
		"one of several cannot be read": {
			servers{plain("db1"), plain("db2", from("db1")), unread(replicationDenied().Reading)}, "notice links-unread", "db4",
		},
		"a status that times out": {servers{member(), unread(model.Reading{Error: "timeout"})}, "notice links-unread", "db4"},
		"the member that stood by is down too": {
			servers{longDead(linked("db2", "", from("old"))), longDead(linked("db3", "", standby())), member()}, "critical link-lost", "old db2",
		},
	} {
		if s := diagnoseLinks(8, c.nodes...); ids(s) != c.want {
			t.Errorf("%s: %q, want %q", name, ids(s), c.want)
		} else {
			checkTitle(t, name, &s.Findings[0], c.facts)
		}
	}
}

func TestARelayThatBrokeOnItsOwnWriteHasNotTakenOverFromTheCluster(t *testing.T) {
	relay := plain("db2", broken(1062, "Duplicate entry"))
	relay.Sample.Slow.Replication.Position = "0-2-8"
	s := diagnoseLinks(3, modeltest.Synced("db1", "db1"), relay, plain("db3", from("db2")))
	if i := slices.IndexFunc(s.Findings, func(f model.Finding) bool { return f.Rule == "link-broken" }); i < 0 || s.Findings[i].Action != "" {
		t.Errorf("%+v", s.Findings)
	}
}

func TestASourceThatCannotBeReadIsAlwaysNamed(t *testing.T) {
	for _, kind := range []model.FailureKind{
		model.FailAccess, model.FailTLS, model.FailFull, model.FailBlocked, model.FailRefused,
		model.FailTimeout,
	} {
		for _, replica := range []*model.Node{plain("db2", from("old")), linked("db2", "", from("old"))} {
			source := failing("old", model.LinkDown, kind, time.Hour)
			source.Origin = true
			d, s := NewDiagnosis(), &model.Snapshot{}
			for i := range 8 {
				s = &model.Snapshot{At: modeltest.Noon.Add(time.Duration(i) * time.Second), Nodes: []*model.Node{source, replica}}
				d.Next(s)
			}
			if !slices.ContainsFunc(s.Findings, func(f model.Finding) bool { return f.About == source.ID || slices.Contains(f.Nodes, source.ID) }) {
				t.Errorf("%s, without Galera %t: %s", kind, replica.WithoutGalera(), ids(s))
			}
		}
	}
}
