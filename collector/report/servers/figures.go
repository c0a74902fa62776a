package servers

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Figures returns numbers for capacity planning, which are left to the reader to judge.
func Figures(s *Server) (out []model.Evidence) {
	add := func(known bool, what, value string) {
		if known {
			out = append(out, check.Fact(s.Node, what, value))
		}
	}
	peak, most := s.status("max_used_connections"), s.variable("max_connections")
	add(peak.Known, "connections at the peak", peak.Text()+" of "+most.Text())
	add(s.buffers(peak).Known, "memory for buffers at that peak, about", humanize.Bytes(s.buffers(peak).V))
	add(s.buffers(most).Known, "memory for buffers with all connections, about", humanize.Bytes(s.buffers(most).V))
	if h := s.Host; h != nil {
		add(h.Memory.Known(), "memory of the host", humanize.Bytes(h.Memory.Value))
		add(h.Disk.Known(), "free disk space", humanize.Bytes(h.Disk.Value.Free)+" of "+humanize.Bytes(h.Disk.Value.Size))
	}
	locks := sum(s.status, "com_backup", "com_lock_instance", "com_lock_tables_for_backup")
	add(locks.Known, "statements that lock for a backup", locks.Text())
	add(true, "innodb_flush_log_at_trx_commit", s.Variables["innodb_flush_log_at_trx_commit"])

	paused := s.status("wsrep_flow_control_paused_ns")
	if !paused.Known {
		return out
	}
	add(true, "writers paused by flow control", humanize.Span(time.Duration(paused.V))+" of "+humanize.Span(s.uptime()))
	add(true, "appliers", fmt.Sprintf("%s; the load allows %.0f", s.appliers().Text(), model.ParseReal(s.Status["wsrep_cert_deps_distance"]).V))
	sent, limit := s.status("wsrep_replicated").V, s.variable("wsrep_max_ws_size")
	add(sent > 0 && limit.Known, "average write-set", humanize.Bytes(s.status("wsrep_replicated_bytes").V/max(sent, 1))+"; limit "+humanize.Bytes(limit.V))
	first, rate := s.status("wsrep_local_cached_downto").V, s.rate("wsrep_replicated").V+s.rate("wsrep_received").V
	if cached := float64(s.status("wsrep_last_committed").V - first); first > 0 && cached > 0 && rate > 0 {
		add(true, "gcache at the average rate of writes", humanize.Roughly(time.Duration(min(cached/rate, 1e9))*time.Second))
	}
	add(true, "SST method", s.Variables["wsrep_sst_method"])
	return out
}

// sum adds up the named values, skipping those that the server lacks.
func sum(value func(string) model.Num, names ...string) (all model.Num) {
	for _, name := range names {
		if n := value(name); n.Known {
			all = model.N(all.V + n.V)
		}
	}
	return all
}
