package preflight

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/preflight/trial"
	"github.com/galeratop/galeratop/model"
)

func tried(faults ...trial.Fault) change {
	return func(f *Facts) { f.Trial = &trial.Result{ProviderTried: true, Loads: true, Faults: faults} }
}

func providerOptions(text string) change { return option("wsrep_provider_options", text) }

// membersKnow gives the members provider options.
func membersKnow(text string) change {
	return func(f *Facts) {
		for _, n := range f.Snapshot.Nodes {
			n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"wsrep_provider_options": text}}
		}
	}
}

func TestTheNodesOwnFaultsEndAStart(t *testing.T) {
	fault := trial.Fault{Option: "x", Text: "x is wrong"}
	script, engine := trial.Fault{OnlyJoining: true}, trial.Fault{OnlyKept: true}
	known := membersKnow("gcache.size = 128M; gcs.fc_limit = 16")
	clientPorts := func(f *Facts) { f.Peers[0].Address, f.Peers[1].Address = "db1:3306", "db2:3306" }
	for name, c := range map[string]struct {
		facts  *Facts
		reason string
		code   Code
	}{
		"a fault":                     {stopped(group(), tried(fault)), "own-fault", CodeDown},
		"and an accepted SST":         {stopped(tried(fault), acceptSST), "own-fault", CodeDown},
		"danger comes first":          {stopped(group(), tried(fault), bootstrapping, noGrastate), "others-alive", CodeHarm},
		"a bootstrap needs no script": {lastToLeave(tried(script), bootstrapping), "left-last", 0},
		"an IST keeps the files":      {stopped(group(), tried(engine)), "own-fault", CodeDown},
		"an SST replaces them":        {stopped(group(), tried(engine), noGrastate), "forecast", CodeConsent},
		"a size, untried":             {stopped(group(), providerOptions("gcache.size=1GB")), "own-fault", CodeDown},
		"a duration, untried":         {stopped(group(), providerOptions("evs.suspect_timeout=30s")), "own-fault", CodeDown},
		"commas, untried":             {stopped(group(), providerOptions("gcache.size=1G,gcs.fc_limit=9")), "own-fault", CodeDown},
		"a name that nobody knows":    {stopped(group(), known, providerOptions("gcache.sise=1G")), "option-in-doubt", CodeUnknown},
		"but the library":             {stopped(group(), known, tried(), providerOptions("gcache.new=1G")), "forecast", CodeSafe},
		"good ones, untried":          {stopped(group(), known, providerOptions("gcache.size=1G;socket.ssl_key=k")), "forecast", CodeSafe},
		"a method, untried":           {stopped(group(), option("wsrep_sst_method", "rsnyc")), "option-in-doubt", CodeUnknown},
		"client ports":                {stopped(group(), clientPorts), "own-fault", CodeDown},
		"closed ports":                {stopped(group(), peers(Closed, Closed)), "own-fault", CodeDown},
		"one open port":               {stopped(group(), peers(Closed, Listens)), "forecast", CodeSafe},
		"an open quote":               {stopped(group(), option("wsrep_cluster_address", `"gcomm://db1`)), "own-fault", CodeDown},
		"a donor's address":           {stopped(group(), empty, option("wsrep_sst_donor", "10.0.0.1")), "unknown-donor", CodeDown},
		"or any other donor":          {stopped(group(), empty, option("wsrep_sst_donor", "10.0.0.1,")), "forecast", CodeConsent},
	} {
		if v := Decide(c.facts); v.Reason != c.reason || v.Code != c.code {
			t.Errorf("%s: %s (%d): %s", name, v.Reason, v.Code, v.Text)
		}
	}
}

func TestUntriedProviderOptionsAreListed(t *testing.T) {
	listed := func(f *Facts) bool {
		return slices.ContainsFunc(Decide(f).Unchecked, func(s string) bool { return strings.Contains(s, "wsrep_provider_options") })
	}
	if set := providerOptions("gcs.fc_factor=7"); !listed(stopped(group(), set)) || listed(stopped(group(), set, tried())) {
		t.Error("what the library has not judged must be listed, and nothing else")
	}
}

func TestAStoppedNodeIsNotTheMemberWhoseFileItCopied(t *testing.T) {
	copied := func(f *Facts) { f.Self, f.Options.Value.Values["wsrep_node_name"] = "db1:3306", "db1" }
	own, v := Decide(stopped(group(), empty)), Decide(stopped(group(), empty, copied))
	if v.Kind != JoinSST || len(v.Do) != len(own.Do)+1 {
		t.Errorf("%s: %q", v.Kind, v.Do)
	}
	if v := Decide(stopped(group(), empty, copied, option("wsrep_cluster_address", "gcomm://"))); v.Kind != SecondCluster {
		t.Errorf("%s: %s", v.Kind, v.Text)
	}
}

func TestAnOptionThatLetsDataDifferIsNamedAndStopsNoStart(t *testing.T) {
	plain, v := Decide(stopped(group())), Decide(stopped(group(), option("binlog_do_db", "billing")))
	named := slices.ContainsFunc(v.Evidence, func(e model.Evidence) bool { return e.Variable == "binlog_do_db" })
	if !named || v.Code != CodeSafe || len(v.Do) != len(plain.Do)+1 {
		t.Errorf("%+v", v)
	}
}

func lastToLeave(changes ...change) *Facts {
	return stopped(append(changes, peers(Closed, Closed), grastate(stateID, 5, true))...)
}
