package servers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Server holds the status counters and settings of one server.
type Server struct {
	Node      string
	Now       time.Time
	Status    map[string]string              // by lower-case name
	Variables map[string]string              // likewise
	Accounts  []Account                      // nil: not read
	Account   func(user, host string) string // formats an account name; nil leaves it unchanged
	Host      *host.Capacity                 // nil: not read
	Manager   model.ManagerKind              // "" if unknown
	MinUptime time.Duration                  // before averages are used; 0 means an hour
	Shares    model.Shares                   // at which the site calls a resource nearly used up
}

// Checks lists all server checks.
var Checks = slices.Concat(limitChecks, cacheChecks, clusterChecks, hostChecks, securityChecks)

type (
	scan  = check.Check[*Server]
	fault = check.Fault
)

// Run runs all checks over a server.
func Run(s *Server, cluster bool) []model.Finding {
	found := check.Run(Checks, s, cluster, "")
	for i := range found {
		if do := operatorFields[s.Manager][found[i].Rule]; do != "" {
			found[i].Do = []string{do + restartsPods}
		}
	}
	return found
}

// settled reports whether the server has run long enough for its averages to mean something.
func (s *Server) settled() bool { return s.uptime() >= cmp.Or(s.MinUptime, time.Hour) }

// TooEarly returns the IDs of the checks that need a longer uptime.
func (s *Server) TooEarly() []string {
	if s.settled() {
		return nil
	}
	return append(check.IDs(cacheChecks), "few-appliers")
}

func (s *Server) status(name string) model.Num   { return model.ParseNum(s.Status[name]) }
func (s *Server) variable(name string) model.Num { return model.ParseNum(s.Variables[name]) }

func (s *Server) uptime() time.Duration { return time.Duration(s.status("uptime").Or(0)) * time.Second }

// rate returns a counter's average per second since startup. It is unknown before MinUptime.
func (s *Server) rate(name string) model.Real {
	n := s.status(name)
	if !n.Known || !s.settled() {
		return model.Real{}
	}
	return model.R(float64(n.V) / s.uptime().Seconds())
}

func (s *Server) evidence(status, variable string) []model.Evidence {
	return []model.Evidence{check.Fact(s.Node, status, s.Status[strings.ToLower(status)]), check.Fact(s.Node, variable, s.Variables[variable])}
}

// limitChecks cover limits at which clients get errors.
var limitChecks = []scan{
	{
		Kind: check.Kind{
			ID: "connections-peak", Name: "Servers that nearly ran out of connections", Level: model.LevelWarning,
			Why: "At the limit, new clients are rejected, and when a node fails, the others get its clients too.",
		},
		Find: limit(model.Connections, []string{"Max_used_connections"}, "max_connections", "connections",
			"Raise max_connections, or limit the application's connection pool."),
	},
	{
		Kind: check.Kind{
			ID: "files-peak", Name: "Servers that nearly ran out of open files", Level: model.LevelWarning,
			Why: "At the limit, no more tables can be opened, and statements fail on this node only: the group may expel it.",
		},
		Find: limit(model.Descriptors, model.DescriptorCounters, "open_files_limit", "open files",
			"Raise LimitNOFILE in the service unit and open_files_limit, and restart the server."),
	},
}

// limit compares a sum of counters with the setting that limits it.
func limit(of model.Resource, status []string, variable, what, do string) func(*Server) []fault {
	return func(s *Server) []fault {
		used, most := s.status(strings.ToLower(status[0])), s.variable(variable)
		for _, name := range status[1:] {
			used.V += s.status(strings.ToLower(name)).V
		}
		room := model.ResourceLimit{Used: used.V, Most: most.V, WarnsAt: s.Shares[of]}
		if !used.Known || most.V <= 0 || !room.Tight() {
			return nil
		}
		return []fault{{
			Object: s.Node, Title: fmt.Sprintf("%s had up to %d of %d %s", s.Node, used.V, most.V, what),
			Evidence: s.evidence(status[0], variable), Do: []string{do},
		}}
	}
}

// cacheChecks cover caches and logs that are too small for the load.
var cacheChecks = []scan{
	{
		Kind: check.Kind{
			ID: "redo-log", Name: "Redo logs that hold less than an hour of writes", Level: model.LevelNotice,
			Why: "InnoDB then has to flush pages in a hurry. Writes stall in bursts, and through flow control the slowest node slows the whole cluster.",
		},
		Find: redoLog,
	},
	{
		Kind: check.Kind{
			ID: "buffer-pool", Name: "Buffer pools that are too small", Level: model.LevelNotice,
			Why: "Statements and appliers wait for the disk, which can slow the whole cluster.",
		},
		Find: bufferPool,
	},
	{
		Kind: check.Kind{
			ID: "table-cache", Name: "Table caches that are too small", Level: model.LevelNotice,
			Why: "Tables are constantly closed and reopened, which slows every statement.",
		},
		Find: tableCache,
	},
	{
		Kind: check.Kind{
			ID: "disk-tables", Name: "Servers that write many temporary tables to disk", Level: model.LevelNotice,
			Why: "Sorting and grouping on disk is slow, and can fill the file system.",
		},
		Find: diskTables,
	},
}

func redoLog(s *Server) []fault {
	size := s.variable("innodb_redo_log_capacity").Or(s.variable("innodb_log_file_size").Or(0) * max(s.variable("innodb_log_files_in_group").Or(1), 1))
	rate := s.rate("innodb_os_log_written")
	if size <= 0 || !rate.Known || rate.V <= 0 {
		return nil
	}
	if float64(size) >= rate.V*time.Hour.Seconds() {
		return nil
	}
	holds := time.Duration(float64(size) / rate.V * float64(time.Second))
	return []fault{{
		Object: s.Node, Title: fmt.Sprintf("The redo log of %s holds %s of writes", s.Node, humanize.Roughly(holds)),
		Evidence: []model.Evidence{check.Fact(s.Node, "redo log", humanize.Bytes(size)), check.Fact(s.Node, "average written per hour", humanize.Bytes(int64(rate.V*3600)))},
		Do:       []string{"Make it " + humanize.Bytes(int64(rate.V*3600*1.5)) + " in the option files of all nodes (innodb_log_file_size; innodb_redo_log_capacity on MySQL 8)."},
	}}
}

func bufferPool(s *Server) []fault {
	const many, share = 200, 0.01 // disk reads per second; fraction of all page reads
	reads, requests := s.rate("innodb_buffer_pool_reads"), s.rate("innodb_buffer_pool_read_requests")
	if !reads.Known || !requests.Known || reads.V < many || reads.V < share*requests.V {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: fmt.Sprintf("%s reads %.0f pages a second from disk", s.Node, reads.V),
		Evidence: []model.Evidence{
			check.Fact(s.Node, "of all pages that were read", humanize.Percent(reads.V/requests.V)),
			check.Fact(s.Node, "innodb_buffer_pool_size", humanize.Bytes(s.variable("innodb_buffer_pool_size").Or(0))),
		},
		Do: []string{"Raise innodb_buffer_pool_size if the host has memory to spare, and look for statements that scan whole tables."},
	}}
}

func tableCache(s *Server) []fault {
	opened, open, most := s.rate("opened_tables"), s.status("open_tables"), s.variable("table_open_cache")
	if !opened.Known || opened.V < 1 || !open.Known || !most.Known || float64(open.V) < 0.95*float64(most.V) {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: fmt.Sprintf("%s opens %.0f tables a second: its cache is full", s.Node, opened.V),
		Evidence: s.evidence("Open_tables", "table_open_cache"), Do: []string{"Raise table_open_cache, and open_files_limit with it."},
	}}
}

func diskTables(s *Server) []fault {
	disk, all := s.rate("created_tmp_disk_tables"), s.rate("created_tmp_tables")
	if !disk.Known || !all.Known || disk.V < 5 || disk.V < all.V/4 {
		return nil
	}
	return []fault{{
		Object: s.Node, Title: fmt.Sprintf("%s writes %.0f temporary tables a second to disk", s.Node, disk.V),
		Evidence: s.evidence("Created_tmp_disk_tables", "tmp_table_size"),
		Do:       []string{"Look for statements that sort or group long text columns. Raise tmp_table_size and max_heap_table_size only if memory allows it for every connection."},
	}}
}
