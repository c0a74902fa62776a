package nodes

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// planned plans an action on db1.
func planned(w actiontest.World, session actions.Session, id, value string) *actions.Plan {
	galera.Complete(w.Snapshot)
	return Plan(w.Snapshot, session, "db1", id, value)
}

func TestActionsOnANodeSayWhatTheyRun(t *testing.T) {
	maria, percona, mysql := model.FlavourMariaDB, model.FlavourPXC, model.FlavourMySQL
	for _, c := range []struct {
		id, value string
		flavour   model.Flavour
		change    func(w actiontest.World)
		level     actions.Level
		runs      string
		effect    string
		undo      string
	}{
		{
			"desync", "", maria, nil, actions.LevelNode, "db1: SET GLOBAL wsrep_desync = ON", "fall behind without limit",
			"SET GLOBAL wsrep_desync = OFF",
		},
		{
			"resync", "", maria, func(w actiontest.World) { w.Set(1, "wsrep_desync", "ON") }, actions.LevelYes,
			"db1: SET GLOBAL wsrep_desync = OFF", "becomes Synced", "SET GLOBAL wsrep_desync = ON",
		},
		{
			"drain", "", maria, nil, actions.LevelNode, "db1: SET GLOBAL wsrep_desync = ON", "keeps sending clients",
			"wsrep_desync = OFF",
		},
		{"drain", "", mysql, nil, actions.LevelNode, "db1: SET GLOBAL wsrep_desync = ON", "clustercheck", "Undrain"},
		{
			"drain", "", percona, nil, actions.LevelNode, "db1: SET GLOBAL pxc_maint_mode = MAINTENANCE",
			"no new clients", "SET GLOBAL pxc_maint_mode = DISABLED",
		},
		{
			"drain-kill", "", percona, nil, actions.LevelNode,
			"db1: SET GLOBAL pxc_maint_mode = MAINTENANCE; db1: SET GLOBAL wsrep_reject_queries = ALL_KILL", "rolled back", "Undrain",
		},
		{"undrain", "", maria, func(w actiontest.World) { w.Set(1, "wsrep_reject_queries", "ALL") }, actions.LevelYes, "db1: SET GLOBAL wsrep_reject_queries = NONE", "accepts clients again", "Drain"},
		{
			"undrain", "", percona, func(w actiontest.World) { w.Set(1, "wsrep_reject_queries", "ALL", "pxc_maint_mode", "MAINTENANCE") }, actions.LevelYes,
			"db1: SET GLOBAL wsrep_reject_queries = NONE; db1: SET GLOBAL pxc_maint_mode = DISABLED", "accepts clients", "Drain",
		},
		{"fc-limit", "64", maria, nil, actions.LevelNode, "db1: SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=64'", "differs from db2 and db3 (16 there)", "gcs.fc_limit=16"},
		{
			"fc-limit", "64", maria, func(w actiontest.World) {
				w.Set(1, "wsrep_provider_pc_bootstrap", "OFF", "wsrep_provider_gcs_fc_limit", "16")
			}, actions.LevelNode,
			"db1: SET GLOBAL wsrep_provider_gcs_fc_limit = 64", "", "wsrep_provider_gcs_fc_limit = 16",
		},
		{"fc-factor", "0.5", maria, nil, actions.LevelNode, "db1: SET GLOBAL wsrep_provider_options = 'gcs.fc_factor=0.5'", "share of its limit", "gcs.fc_factor=1.0"},
		{
			"appliers", "16", maria, nil, actions.LevelNode, "db1: SET GLOBAL wsrep_slave_threads = 16", "New appliers",
			"wsrep_slave_threads = 4",
		},
		{"appliers", "16", percona, func(w actiontest.World) { w.Set(1, "wsrep_applier_threads", "4") }, actions.LevelNode, "db1: SET GLOBAL wsrep_applier_threads = 16", "", "wsrep_applier_threads = 4"},
		{
			"weight", "3", maria, nil, actions.LevelNode, "db1: SET GLOBAL wsrep_provider_options = 'pc.weight=3'",
			"is 5, and a single crash can cost quorum. Without db1 (weight 3), the rest stops", "pc.weight=1",
		},
		{"reconnect", "", maria, nil, actions.LevelNode, "db1: " + reconnect, "are disconnected", ""},
		{
			"evict", "", maria, func(w actiontest.World) {
				w.Silence(1)
				w.Set(3, "wsrep_provider_pc_bootstrap", "OFF")
			}, actions.LevelNode,
			"db2: SET GLOBAL wsrep_provider_options = 'evs.evict=a1b2c3d4-0001'; " +
				"db3: SET GLOBAL wsrep_provider_evs_evict = 'a1b2c3d4-0001'",
			"does not let its server back in", "Forget evictions",
		},
		{
			"evict", "", maria, func(w actiontest.World) {
				w.Silence(1)
				w.Status(2, "wsrep_evs_evict_list", "ffff-0009,a1b2c3d4-0001")
			}, actions.LevelNode, "db3: SET GLOBAL wsrep_provider_options = 'evs.evict=a1b2c3d4-0001'", "", "",
		},
		{
			"unevict", "", maria, func(w actiontest.World) {
				w.Status(2, "wsrep_evs_evict_list", "a1b2c3d4-0001")
				w.Status(3, "wsrep_evs_evict_list", "a1b2c3d4-0001,ffff-0009")
			}, actions.LevelNode,
			"db1: SET GLOBAL wsrep_provider_options = 'evs.evict='; " +
				"db2: SET GLOBAL wsrep_provider_options = 'evs.evict='; " +
				"db3: SET GLOBAL wsrep_provider_options = 'evs.evict='",
			"db1 (a1b2c3d4-0001) and ffff-0009", "Evict",
		},
		{
			"resync", "", maria, func(w actiontest.World) {
				w.Set(1, "wsrep_desync", "ON")
				w.Status(1, "wsrep_local_state", "2", "wsrep_local_recv_queue", "5000")
			}, actions.LevelYes, "db1: SET GLOBAL wsrep_desync = OFF", "5000 write-sets, since its limit is 28", "Desync",
		},
		{"resync", "", maria, func(w actiontest.World) {
			w.Set(1, "wsrep_desync", "ON")
			w.Status(1,
				"wsrep_local_recv_queue", "7")
		}, actions.LevelYes, "db1: SET GLOBAL wsrep_desync = OFF", "7 write-sets are queued, below the 28", "Desync"},
		{"resync", "", maria, func(w actiontest.World) { w.Set(1, "wsrep_desync", "ON"); w.On(1).Status.RecvQueue = model.Num{} }, actions.LevelYes, "db1: SET GLOBAL wsrep_desync = OFF", "is unknown", "Desync"},
		{"drain", "", maria, func(w actiontest.World) {
			w.Transaction(1, model.Transaction{Thread: 7})
			w.Findings = []model.Finding{{Rule: "zombie", About: "db1", Action: "drain"}}
		}, actions.LevelNode, "db1: SET GLOBAL wsrep_reject_queries = ALL", "transactions (1 now)", "Undrain"},
		{"reconnect", "", maria, func(w actiontest.World) {
			w.Status(1, "wsrep_cluster_status", "non-Primary", "wsrep_local_state", "0", "wsrep_incoming_addresses", "db1:3306",
				"wsrep_cluster_state_uuid", "00000000-0000-0000-0000-000000000000", "wsrep_local_state_uuid", "4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77", "wsrep_last_committed", "990")
		}, actions.LevelNode, "db1: " + reconnect, "are disconnected", ""},
		{
			"stop", "", maria, nil, actions.LevelNode, "db1: SHUTDOWN", "a single crash can then cost quorum",
			"Start the service",
		},
		{
			"stop", "", maria, func(w actiontest.World) { w.Set(1, "wsrep_reject_queries", "ALL") }, actions.LevelNode,
			"db1: " + db.DirtyReads + "; db1: SHUTDOWN", "The rest stays", "Start",
		},
		{"make-primary", "", maria, actiontest.World.LoseQuorum, actions.LevelCluster, "db1: SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'", "becomes Primary", ""},
		{"make-primary", "", maria, func(w actiontest.World) { w.LoseQuorum(); w.Set(1, "wsrep_provider_pc_bootstrap", "OFF") }, actions.LevelCluster, "db1: SET GLOBAL wsrep_provider_pc_bootstrap = ON", "", ""},
	} {
		w := actiontest.Group(c.flavour)
		if c.change != nil {
			c.change(w)
		}
		p := planned(w, actions.Session{Cluster: "shop"}, c.id, c.value)
		var runs []string
		for _, s := range p.Steps {
			runs = append(runs, s.Name+": "+s.Text)
		}
		word := map[actions.Level]string{actions.LevelYes: "db1", actions.LevelNode: "db1", actions.LevelCluster: "shop"}[c.level]
		if p.Refusal() != "" || strings.Join(runs, "; ") != c.runs || p.Level != c.level || p.Word != word ||
			!strings.Contains(strings.Join(p.Effects(), "; "), c.effect) || !strings.Contains(p.Undo, c.undo) {
			t.Errorf("%s on %s: %s\nundo %q", c.id, c.flavour, actiontest.PlanText(p), p.Undo)
		}
	}
}

func TestTheJournalIsToldWhatAStepSets(t *testing.T) {
	for id, want := range map[string]actions.Assignment{
		"desync": {Name: "wsrep_desync", Value: "ON"},
		"drain":  {Name: "wsrep_desync", Value: "ON"},
	} {
		_, steps := planned(actiontest.Group(model.FlavourMariaDB), actions.Session{}, id, "").JSON()
		if len(steps) != 1 || steps[0].Sets != want {
			t.Errorf("%s: %+v", id, steps)
		}
	}
}
