package balancer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/model"
)

// proxyView turns ProxySQL's tables into pools.
type proxyView struct {
	*proxySetup
	*proxyState
	members map[int64][]string // addresses by hostgroup
}

// proxyBackends makes a pool of each hostgroup, but one of a Galera cluster's writer, backup writer and offline hostgroups.
func proxyBackends(s *Settings, setup *proxySetup, state *proxyState) []model.Backend {
	v := &proxyView{setup, state, map[int64][]string{}}
	for _, key := range slices.Concat(slices.Collect(maps.Keys(state.rows)), setup.removed) {
		v.members[key.group] = append(v.members[key.group], key.address)
	}
	groups := slices.Collect(maps.Keys(v.members))
	for _, g := range setup.galera {
		groups = append(groups, g.writer, g.reader)
	}
	slices.Sort(groups)
	var all []model.Backend
	for _, group := range slices.Compact(groups) {
		name := strconv.FormatInt(group, 10)
		role, wanted := s.roleOf(name)
		if !wanted {
			continue
		}
		pool, ownRole := v.pool(group)
		if !s.NamesPools() {
			role = ownRole
		}
		for _, b := range pool {
			if role != "" {
				b.Pool, b.Role, b.Shared = name, role, setup.clustered
				all = append(all, b)
			}
		}
	}
	return all
}

// pool returns a hostgroup's backends and its role; "" if no client gets there.
func (v *proxyView) pool(group int64) ([]model.Backend, model.PoolRole) {
	for i := range v.galera {
		switch g := &v.galera[i]; {
		case group == g.writer:
			return v.writers(g), model.PoolWrites
		case group == g.reader:
			return v.readers(g), model.PoolReads
		case g.has(group):
			return nil, ""
		}
	}
	var pool []model.Backend
	role := v.roles[group]
	for _, address := range v.serversOf(group) {
		key := proxyKey{group, address}
		if role == "" && v.rows[key].queries > 0 { // by a hint in the query, or by fast routing
			role = model.PoolWrites
		}
		if b, listed := v.backend(key, nil); listed {
			pool = append(pool, b)
		}
	}
	return pool, role
}

func (v *proxyView) serversOf(groups ...int64) []string {
	var addresses []string
	for _, group := range groups {
		addresses = append(addresses, v.members[group]...)
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// backend judges a server by one row; g is its cluster, if it has one. A row that is gone is listed while clients still use it.
func (v *proxyView) backend(key proxyKey, g *galeraGroups) (b model.Backend, listed bool) {
	row := v.rows[key]
	b = model.Backend{Name: key.address, Address: key.address, Connections: model.N(row.used), Check: v.checkOf(g)}
	switch {
	case !row.live() && slices.Contains(v.removed, key):
		b.State, b.Why = model.BackendMaintenance, offlineHard
	case !row.live():
		b.State, b.Why = model.BackendDown, "no longer in the hostgroup"
		return b, row.used > 0
	case v.weight(key) == 0:
		b.State, b.Why, b.Weightless = model.BackendDraining, "weight 0", !slices.Contains(v.drained, key.address)
	case g != nil && key.group == g.offline:
		v.explainOffline(&b, g)
	case row.status == offlineSoft && b.Check == model.CheckScript && v.isOnlineElsewhere(key):
		b.State = model.BackendStandby // how the scripts park their spare writers
	case row.status == offlineSoft:
		b.State, b.Why = model.BackendDraining, offlineSoft
		b.Automatic = b.Check == model.CheckMonitor // its next check decides, so nobody may rely on this
	case row.status == online:
		b.State = model.BackendActive
	default:
		b.State, b.Why = model.BackendDown, cmp.Or(v.pings[key.address], row.status)
	}
	return b, true
}

func (v *proxyView) checkOf(g *galeraGroups) model.HealthCheck {
	switch {
	case g != nil && g.active:
		return model.CheckMonitor
	case v.scripted:
		return model.CheckScript
	}
	return model.CheckLogin
}

// isOnlineElsewhere reports whether a server of a hostgroup for writes is in use for reads.
func (v *proxyView) isOnlineElsewhere(key proxyKey) bool {
	for group, role := range v.roles {
		if role == model.PoolReads && v.rows[proxyKey{group, key.address}].status == online {
			return v.roles[key.group] == model.PoolWrites
		}
	}
	return false
}

// explainOffline tries the reasons in the monitor's order.
func (v *proxyView) explainOffline(b *model.Backend, g *galeraGroups) {
	const donor, synced = 2, 4
	b.State = model.BackendDown
	switch check, found := v.checks[b.Address]; {
	case !found:
		b.Why = "in the offline hostgroup"
	case check.failure != "":
		b.Why = check.failure
	case !check.primary:
		b.Why = "non-Primary"
	case check.desync:
		b.Why = "wsrep_desync is on"
	case check.state != synced && check.state != donor:
		b.Why = fmt.Sprintf("wsrep_local_state is %d", check.state)
	case check.rejects:
		b.Why = "it rejects queries"
	case check.maintenanceMode:
		b.State, b.Automatic, b.Why = model.BackendDraining, true, "pxc_maint_mode is on"
	case check.readOnly && check.queue > g.maxQueue:
		b.Why = fmt.Sprintf("its receive queue of %d is over max_transactions_behind, %d", check.queue, g.maxQueue)
	case check.state == donor:
		b.Why = "it is a donor"
	default:
		b.Why = "in the offline hostgroup"
	}
}

// deciding returns the row that tells a server's state: the first that is live, or else one that a person has removed.
func (v *proxyView) deciding(address string, groups ...int64) (key proxyKey, found bool) {
	for _, counts := range []func(proxyKey) bool{
		func(k proxyKey) bool { return v.rows[k].live() },
		func(k proxyKey) bool { return slices.Contains(v.removed, k) },
	} {
		for _, group := range groups {
			if key := (proxyKey{group, address}); counts(key) {
				return key, true
			}
		}
	}
	return proxyKey{groups[0], address}, false
}

// writers lists the servers that could take a cluster's writes, wherever the monitor has put them.
func (v *proxyView) writers(g *galeraGroups) []model.Backend {
	var pool, readOnly []model.Backend
	weights := map[string]int64{}
	for _, address := range v.serversOf(g.writer, g.backup, g.offline, g.reader) {
		row := func(group int64) proxyRow { return v.rows[proxyKey{group, address}] }
		key, found := proxyKey{g.writer, address}, true
		if row(g.writer).status != online { // a spare writer is SHUNNED here, and ONLINE among the backups
			key, found = v.deciding(address, g.offline, g.backup, g.writer, g.reader)
		}
		b, _ := v.backend(key, g)
		b.Connections = model.N(row(g.writer).used + row(g.backup).used + row(g.offline).used)
		onlyReads := key.group == g.reader && row(g.reader).live()
		switch {
		case b.State == model.BackendActive && onlyReads:
			b.State, b.Why = model.BackendDown, "only in the reader hostgroup, as with read_only"
		case b.State == model.BackendActive && key.group == g.backup:
			b.State = model.BackendStandby
		}
		switch {
		case onlyReads && b.Connections.V == 0:
			readOnly = append(readOnly, b)
		case found || b.Connections.V > 0:
			pool, weights[address] = append(pool, b), v.weight(key)
		}
	}
	markBackups(pool, weights, g.maxWriters)
	if !slices.ContainsFunc(pool, func(b model.Backend) bool { return b.State.In() }) { // they are why no writer is left
		return append(pool, readOnly...)
	}
	return pool
}

// markBackups marks all but the servers that the monitor prefers.
func markBackups(pool []model.Backend, weights map[string]int64, preferred int64) {
	order := make([]*model.Backend, len(pool))
	for i := range pool {
		order[i] = &pool[i]
	}
	slices.SortFunc(order, func(a, b *model.Backend) int {
		return byPreference(a.Address, weights[a.Address], b.Address, weights[b.Address])
	})
	for i, b := range order {
		b.Backup, b.Preference = int64(i) >= preferred, i+1
	}
}

// readers lists the reader hostgroup, with the offline servers if they would be in it.
func (v *proxyView) readers(g *galeraGroups) []model.Backend {
	var pool []model.Backend
	for _, address := range v.serversOf(g.reader, g.offline) {
		own := proxyKey{g.reader, address}
		key, found := v.deciding(address, g.offline, g.reader)
		if v.rows[own].status == online {
			key = own
		}
		belongs := found && (key == own || g.writersRead || v.rows[own].live())
		if belongs || v.rows[own].used > 0 {
			b, _ := v.backend(key, g)
			b.Connections = model.N(v.rows[own].used)
			b.ReadsUntilWriter = g.active && g.onlySparesRead && v.rows[proxyKey{g.backup, address}].live()
			pool = append(pool, b)
		}
	}
	return pool
}
