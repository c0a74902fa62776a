package servers

import (
	"fmt"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/diagnosis/progress"
)

// IDs of the checks that need host access.
const (
	MemoryShort  = "memory-short"
	SSTInClear   = "sst-in-clear"
	FilterInFile = "filter-in-file"
)

var hostChecks = []scan{
	{
		Kind: check.Kind{
			ID: MemoryShort, Name: "Servers that need more memory at their peak than their hosts have",
			Level: model.LevelWarning,
			Why: "A node that swaps slows all writers through flow control. " +
				"If the kernel kills it, its clients move to the next node, which has the same settings.",
		},
		Find: memoryShort,
	},
	{
		Kind: check.Kind{
			ID: SSTInClear, Name: "State transfers without encryption", Level: model.LevelNotice, ClusterOnly: true,
			Why: "An SST sends all data over the network, password hashes included. Encrypting the group traffic does not cover it.",
		},
		Find: sstInClear,
	},
	{
		Kind: check.Kind{
			ID: "sst-locks-donor", Name: "State transfers that stop a large donor's writes",
			Level: model.LevelNotice, ClusterOnly: true,
			Why: "The donor takes no writes until the copy is complete. After an outage, it may be the only node that runs.",
		},
		Find: sstLocksDonor,
	},
	{
		Kind: check.Kind{
			ID: FilterInFile, Name: "Binlog filters in the option files", Level: model.LevelWarning, ClusterOnly: true,
			Why: "Galera sends only what they let through, even if log_bin is off. Many servers do not show them over SQL.",
		},
		Find: filterInFile,
	},
}

func filterInFile(s *Server) (out []fault) {
	if s.Host == nil {
		return nil
	}
	options := map[string]string{"binlog_do_db": s.Host.LogOnly, "binlog_ignore_db": s.Host.LogIgnores}
	for _, f := range configuration.Diverging(s.Node, options) {
		out = append(out, fault{Object: s.Node, Title: f.Title, Evidence: f.Evidence, Do: f.Do})
	}
	return out
}

// buffers estimates the server's memory use with the given number of busy connections.
func (s *Server) buffers(connections model.Num) model.Num {
	shared := sum(s.variable, "innodb_buffer_pool_size", "innodb_log_buffer_size", "key_buffer_size", "aria_pagecache_buffer_size", "query_cache_size")
	each := sum(s.variable, "sort_buffer_size", "join_buffer_size", "read_buffer_size", "read_rnd_buffer_size", "thread_stack", "binlog_cache_size")
	return model.Num{V: shared.V + each.V*connections.V, Known: shared.Known && connections.Known}
}

// memoryShort uses the observed peak: max_connections is often set far above actual use.
func memoryShort(s *Server) []fault {
	needs := s.buffers(s.status("max_used_connections"))
	if s.Host == nil || !s.Host.Memory.Known() || !needs.Known || needs.V <= s.Host.Memory.Value {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: fmt.Sprintf("The buffers of %s can take %s; its host has %s", s.Node, humanize.Bytes(needs.V), humanize.Bytes(s.Host.Memory.Value)),
		Evidence: s.evidence("Max_used_connections", "innodb_buffer_pool_size"),
		Do:       []string{"Lower innodb_buffer_pool_size or the per-connection buffers (sort, join, read), or add memory."},
	}}
}

// SSTEncrypted follows the SST scripts: rsync uses any certificate it finds, the backup tools only when told to.
func (s *Server) SSTEncrypted() (is, known bool) {
	if on, _ := model.ParseBool(s.Variables["pxc_encrypt_cluster_traffic"]); on {
		return true, true
	}
	if s.Host == nil || !s.Host.SST.Known() {
		return false, false
	}
	e, method := s.Host.SST.Value, s.Variables["wsrep_sst_method"]
	required := e.Mode != "" && e.Mode != "DISABLED"
	switch {
	case strings.HasPrefix(method, "rsync"):
		return required || e.Mode == "" && (e.HasCert || s.Variables["ssl_cert"] != ""), true
	case method == "mariabackup":
		return required || e.Encrypt, true
	case strings.HasPrefix(method, "xtrabackup"):
		return e.Encrypt, true
	}
	return false, false
}

func sstInClear(s *Server) []fault {
	if is, known := s.SSTEncrypted(); is || !known {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: "An SST to or from " + s.Node + " is not encrypted",
		Evidence: []model.Evidence{check.Fact(s.Node, "wsrep_sst_method", s.Variables["wsrep_sst_method"])},
		Do: []string{
			"Under [sst], set ssl-ca, ssl-cert, ssl-key and ssl-mode=VERIFY_CA (xtrabackup: encrypt=4); rsync also needs stunnel.",
			"Change all nodes before the next SST: it fails if donor and joiner disagree.",
		},
	}}
}

// sstLocksDonor spares a server whose copy takes seconds. Its buffer pool stands for its size.
func sstLocksDonor(s *Server) []fault {
	const large = 1 << 30
	method := s.Variables["wsrep_sst_method"]
	if !progress.LocksDonor(method) || s.variable("innodb_buffer_pool_size").V < large {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: "An SST to " + s.Node + " stops all writes on its donor",
		Evidence: []model.Evidence{check.Fact(s.Node, "wsrep_sst_method", method)},
		Do:       []string{"To avoid that, " + progress.PrepareBackup + "."},
	}}
}
