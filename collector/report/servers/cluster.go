package servers

import (
	"cmp"
	"fmt"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// clusterChecks cover flow control and conflicts since the node started.
var clusterChecks = []scan{
	{
		Kind: check.Kind{
			ID: "few-appliers", Name: "Nodes that pause the writers and could apply more in parallel", Level: model.LevelNotice, ClusterOnly: true,
			Why: "The cluster writes only as fast as its slowest node applies.",
		},
		Find: fewAppliers,
	},
	{
		Kind: check.Kind{
			ID: "hot-rows", Name: "Nodes with frequent certification conflicts", Level: model.LevelNotice, ClusterOnly: true,
			Why: "Row locks do not reach across nodes. Of two that change a row at once, one gets error 1213 and has to retry.",
		},
		Find: hotRows,
	},
}

func (s *Server) appliers() model.Num {
	return cmp.Or(s.variable("wsrep_applier_threads"), s.variable("wsrep_slave_threads"))
}

func fewAppliers(s *Server) []fault {
	const share, enough = 0.01, 16 // fraction of time paused; applier threads
	paused, has, could := s.rate("wsrep_flow_control_paused_ns").V/1e9, s.appliers(), model.ParseReal(s.Status["wsrep_cert_deps_distance"]).V
	if paused < share || s.status("wsrep_flow_control_sent").V == 0 || !has.Known || has.V >= enough || could < 2*float64(has.V) {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: fmt.Sprintf("%s has %s for write-sets of which %.0f could be applied at once", s.Node, humanize.Count(int(has.V), "applier"), could),
		Evidence: []model.Evidence{check.Fact(s.Node, "writers paused", humanize.Percent(paused)), check.Fact(s.Node, "wsrep_flow_control_sent", s.Status["wsrep_flow_control_sent"])},
		Do:       []string{"If its host has idle cores, double wsrep_slave_threads (MySQL: wsrep_applier_threads), and watch the flow control."},
	}}
}

func hotRows(s *Server) []fault {
	const some, share = 100, 0.01
	lost, commits := s.status("wsrep_local_cert_failures").V+s.status("wsrep_local_bf_aborts").V, s.status("wsrep_local_commits").V
	if lost < some || float64(lost) < share*float64(commits) {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: fmt.Sprintf("%s had %d conflicts with other nodes in %d commits", s.Node, lost, commits),
		Evidence: s.evidence("wsrep_local_cert_failures", "wsrep_log_conflicts"),
		Do: []string{
			"Look among the statements that often fail; wsrep_log_conflicts=ON writes the rows to the error log.",
			"Send the writes to such rows through one node, or spread a counter over several rows.",
		},
	}}
}
