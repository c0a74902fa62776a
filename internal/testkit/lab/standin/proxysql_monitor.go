package standin

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
)

const (
	online      = "ONLINE"
	shunned     = "SHUNNED"
	offlineHard = "OFFLINE_HARD"
)

func (r Row) address() string { return net.JoinHostPort(r["hostname"], r["port"]) }

func (r Row) is(hostgroup, address string) bool {
	return r["hostgroup_id"] == hostgroup && r.address() == address
}

// commit replaces the servers at runtime. One that is left out stays behind as OFFLINE_HARD.
func (p *ProxySQL) commit(rows []Row) {
	p.purge()
	rows = cloneRows(rows)
	for _, row := range rows {
		row["status"] = strings.ToUpper(row["status"])
	}
	for _, old := range cloneRows(p.servers) {
		if !slices.ContainsFunc(rows, func(r Row) bool { return r.is(old["hostgroup_id"], old.address()) }) {
			old["status"] = offlineHard
			rows = append(rows, old)
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int {
		return cmp.Or(a.num("hostgroup_id")-b.num("hostgroup_id"), cmp.Compare(a.address(), b.address()))
	})
	if !slices.EqualFunc(rows, p.servers, maps.Equal) {
		p.version++
	}
	p.servers = rows
}

func (p *ProxySQL) purge() {
	p.servers = slices.DeleteFunc(p.servers, func(r Row) bool { return r["status"] == offlineHard && p.used(r) == 0 })
}

func (p *ProxySQL) used(server Row) (sessions int) {
	for _, s := range p.tables["stats_mysql_processlist"].rows {
		if server.is(s["hostgroup"], net.JoinHostPort(s["srv_host"], s["srv_port"])) {
			sessions++
		}
	}
	return sessions
}

// Begin has a client hold a connection in a hostgroup, as a transaction does. It returns the server that it got, and the
// address that this sees; "" if there is none.
func (p *ProxySQL) Begin(hostgroup int, client string) (server, seenAs string) {
	p.locked(func() {
		var chosen Row
		for _, s := range p.servers {
			usable := s.num("hostgroup_id") == hostgroup && s["status"] == online && s.num("weight") > 0
			if usable && (chosen == nil || p.used(s) < p.used(chosen)) {
				chosen = s
			}
		}
		if chosen == nil {
			return
		}
		p.clock++
		host, port, _ := net.SplitHostPort(client)
		sessions, local := p.tables["stats_mysql_processlist"], strconv.Itoa(40000+p.clock)
		sessions.rows = append(sessions.rows, Row{
			"SessionID": strconv.Itoa(p.clock), "cli_host": host, "cli_port": port, "hostgroup": chosen["hostgroup_id"],
			"l_srv_host": "192.0.2.1", "l_srv_port": local, "srv_host": chosen["hostname"], "srv_port": chosen["port"],
		})
		server, seenAs = chosen.address(), "192.0.2.1:"+local
	})
	return server, seenAs
}

// Set changes what the monitor will find at an address.
func (p *ProxySQL) Set(address string, n Node) { p.locked(func() { p.nodes[address] = n }) }

// Check is one round of the monitor. It shuns the servers that miss their ping, and moves those of a Galera cluster to the
// hostgroups where they belong, whatever status a person has given them.
func (p *ProxySQL) Check() {
	p.locked(func() {
		p.purge()
		rows := cloneRows(p.servers)
		for _, row := range rows {
			n := p.nodes[row.address()]
			p.log("ping", row, Row{"ping_error": n.Error})
			if n.Error != "" && row["status"] == online {
				row["status"] = shunned
			}
		}
		for _, groups := range p.tables["runtime_mysql_galera_hostgroups"].rows {
			if groups["active"] == "1" {
				rows = p.arrange(rows, groups)
			}
		}
		p.commit(rows)
	})
}

func (p *ProxySQL) log(name string, server, entry Row) {
	p.clock++
	entry["hostname"], entry["port"], entry["time_start_us"] = server["hostname"], server["port"], strconv.Itoa(p.clock)
	t := p.tables["monitor.mysql_server_"+name+"_log"]
	t.rows = append(t.rows[max(len(t.rows)-1000, 0):], entry)
}

// arrange returns the rows with those of one cluster placed anew.
func (p *ProxySQL) arrange(rows []Row, groups Row) []Row {
	ofCluster := func(r Row) bool {
		return slices.ContainsFunc([]string{"writer", "backup_writer", "reader", "offline"}, func(group string) bool {
			return groups[group+"_hostgroup"] == r["hostgroup_id"]
		})
	}
	var servers []Row // one row of each; a live one if it has any
	for _, row := range rows {
		switch i := slices.IndexFunc(servers, func(r Row) bool { return r.address() == row.address() }); {
		case !ofCluster(row):
		case i < 0:
			servers = append(servers, row)
		case servers[i]["status"] == offlineHard:
			servers[i] = row
		}
	}
	slices.SortFunc(servers, func(a, b Row) int {
		return cmp.Or(b.num("weight")-a.num("weight"), cmp.Compare(b["hostname"], a["hostname"]), b.num("port")-a.num("port"))
	})
	rows = slices.DeleteFunc(rows, ofCluster)
	vacancies := groups.num("max_writers")
	for _, server := range servers {
		p.log("galera", server, galeraEntry(p.nodes[server.address()]))
		for group, status := range placesOf(p.nodes[server.address()], groups, &vacancies) {
			row := maps.Clone(server)
			row["hostgroup_id"], row["status"] = groups[group+"_hostgroup"], status
			rows = append(rows, row)
		}
	}
	return rows
}

// placesOf returns a node's status by hostgroup.
func placesOf(n Node, groups Row, vacancies *int) map[string]string {
	switch lags := n.ReadOnly && n.Queue > groups.num("max_transactions_behind"); {
	case n.Error != "" || n.NonPrimary || n.Desync || n.Rejects || lags:
		return map[string]string{"offline": online}
	case n.Maintenance:
		return map[string]string{"offline": online, "writer": shunned, "reader": shunned}
	case n.ReadOnly:
		return map[string]string{"reader": online}
	}
	places := map[string]string{"writer": shunned, "backup_writer": online}
	*vacancies--
	if *vacancies >= 0 {
		places = map[string]string{"writer": online}
	}
	if alsoReads := groups["writer_is_also_reader"]; alsoReads == "1" || (alsoReads == "2" && *vacancies < 0) {
		places["reader"] = online
	}
	return places
}

func galeraEntry(n Node) Row {
	word, state := map[bool]string{true: "YES", false: "NO"}, "4"
	switch {
	case n.Error != "": // what it could not read, it logs at its worst
		n.NonPrimary, n.ReadOnly, n.Desync, n.Rejects, state = true, true, true, true, "0"
	case n.NonPrimary:
		state = "0"
	case n.Donor || n.Desync:
		state = "2"
	}
	return Row{
		"error": n.Error, "primary_partition": word[!n.NonPrimary], "read_only": word[n.ReadOnly], "wsrep_desync": word[n.Desync],
		"wsrep_reject_queries": word[n.Rejects], "pxc_maint_mode": word[n.Maintenance], "wsrep_local_state": state,
		"wsrep_local_recv_queue": strconv.Itoa(n.Queue),
	}
}
