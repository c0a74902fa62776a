package balancers

import (
	"database/sql"

	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
)

// drillState is what is the matter with a round's victim. undo ends that, unless it takes a recovery.
type drillState struct {
	name   string
	stage  func(*round) (undo func())
	broken bool // it takes a recovery
}

var drillStates = []drillState{
	{name: "well", stage: func(*round) func() { return func() {} }},
	{name: "well", stage: func(*round) func() { return func() {} }},
	{name: "offline", stage: (*round).offline, broken: true},
	{name: "split", stage: (*round).splitBrain, broken: true},
	{name: "desynced", stage: setting("wsrep_desync", "ON", "OFF")},
	{name: "read-only", stage: setting("read_only", "ON", "OFF")},
	{name: "rejecting", stage: setting("wsrep_reject_queries", "ALL", "NONE")},
	{name: "heavier", stage: setting("wsrep_provider_options", "'pc.weight=3'", "'pc.weight=1'")},
	{name: "lagging", stage: (*round).lagging},
	{name: "full", stage: (*round).full},
}

func setting(name, to, back string) func(*round) func() {
	return func(r *round) func() {
		labtest.Exec(r.T, r.victim, "SET GLOBAL "+name+" = "+to)
		return func() {
			if r.victim.Running() {
				labtest.Exec(r.T, r.victim, "SET GLOBAL "+name+" = "+back)
			}
		}
	}
}

func (r *round) offline() func() {
	if r.random.IntN(2) == 0 {
		r.victim.Crash()
	} else {
		must(r.T, r.victim.Stop(r.Context()))
	}
	must(r.T, r.others(r.victim)[0].WaitStatus(r.Context(), "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	return func() {}
}

func (r *round) splitBrain() func() {
	ctx, rest := r.Context(), r.others(r.victim)
	r.split = true
	must(r.T, r.cluster.Partition(ctx, rest, []*cluster.Node{r.victim}))
	must(r.T, rest[0].WaitStatus(ctx, "wsrep_cluster_size", "2", "wsrep_cluster_status", "Primary"))
	must(r.T, r.victim.WaitStatus(ctx, "wsrep_cluster_status", "non-Primary"))
	labtest.Exec(r.T, r.victim, "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=1'")
	must(r.T, r.victim.WaitSynced(ctx))
	labtest.Exec(r.T, r.victim, "REPLACE INTO shop.writes VALUES (-1)")
	labtest.Exec(r.T, rest[0], "REPLACE INTO shop.writes VALUES (-2)")
	must(r.T, r.cluster.Heal(ctx))
	return func() {}
}

// lagging holds the victim back as a backup does.
func (r *round) lagging() func() {
	resync := setting("wsrep_desync", "ON", "OFF")(r)
	backup, err := r.victim.DB().Conn(r.Context())
	must(r.T, err)
	_, err = backup.ExecContext(r.Context(), "FLUSH TABLES WITH READ LOCK")
	must(r.T, err)
	return func() {
		_, _ = backup.ExecContext(r.Context(), "UNLOCK TABLES") // its server may have been stopped
		_ = backup.Close()
		resync()
	}
}

func (r *round) full() func() {
	widen := setting("max_connections", "20", "151")(r)
	crowd, err := sql.Open("mysql", "shop:shop@tcp("+r.victim.Address+")/")
	must(r.T, err)
	var held []*sql.Conn
	for conn, err := crowd.Conn(r.Context()); err == nil; conn, err = crowd.Conn(r.Context()) {
		held = append(held, conn)
	}
	labtest.Exec(r.T, r.victim, "SET GLOBAL max_connections = 10") // so that it stays full when a client leaves
	return func() {
		for _, conn := range held {
			_ = conn.Close()
		}
		_ = crowd.Close()
		widen()
	}
}
