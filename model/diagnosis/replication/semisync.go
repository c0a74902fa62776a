package replication

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// semiSyncWait is how long a commit must wait for a replica to be reported.
const semiSyncWait = 5 * time.Second

// semiSync finds sources whose commits wait for a replica that does not answer.
func semiSync(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		if !n.Up() {
			continue
		}
		waiting, longest := 0, time.Duration(0)
		for i := range n.Sample.Processes.Rows {
			if p := &n.Sample.Processes.Rows[i]; strings.HasPrefix(p.State, "Waiting for semi-sync ACK") {
				waiting, longest = waiting+1, max(longest, p.Time)
			}
		}
		if longest >= semiSyncWait {
			out = append(out, model.Finding{
				About: n.ID, Nodes: []string{n.ID}, Timed: true,
				Title: "Commits on " + n.Name + " wait for a replica: " + humanize.Count(waiting, "thread") + ", up to " + humanize.Span(longest),
				Why:   "With semi-synchronous replication, a commit returns only once a replica has it. No replica is acknowledging.",
				Do: []string{
					"Find out why the replicas are not receiving: start their replication, or fix the network.",
					"If the writers cannot wait, set rpl_semi_sync_master_enabled=OFF (MySQL 8.0.26 and later: rpl_semi_sync_source_enabled) on " + n.Name + ". Until it is ON again, a crash there may lose commits.",
				},
				Evidence: []model.Evidence{rule.Reported(n, "threads waiting for a replica", humanize.Int(int64(waiting)))},
			})
		}
	}
	return out
}

// semiSyncOff finds sources that fell back to asynchronous replication. Replicas and members often enable semi-sync
// only in case of a failover, so they count only if they have replicas.
func semiSyncOff(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		if !n.Up() || n.Sample.Slow.Variables == nil || n.Sample.Slow.Variables.SemiSync != model.Off {
			continue
		}
		if !independent(n) && !v.Whole.Feeds(n) && n.Sample.Dumps() == 0 {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID},
			Title: n.Name + " fell back to asynchronous replication: no replica acknowledges its commits",
			Why:   "Semi-synchronous replication is enabled, but commits no longer wait for a replica. If this server is lost now, its replicas may lack confirmed writes.",
			Do: []string{
				"Check that a replica is receiving, and has rpl_semi_sync_slave_enabled=ON (MySQL 8.0.26 and later: rpl_semi_sync_replica_enabled).",
				"It becomes semi-synchronous again by itself once such a replica has caught up.",
			},
			Evidence: []model.Evidence{rule.Reported(n, "semi-sync enabled", "ON"), rule.Reported(n, "semi-sync status", "OFF")},
		})
	}
	return out
}
