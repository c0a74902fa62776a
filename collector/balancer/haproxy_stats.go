package balancer

import (
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

const statsHeader = "# pxname,"

// The types of the rows.
const typeFrontend, typeBackend, typeServer = "0", "1", "2"

// haproxyPool is what HAProxy calls a backend.
type haproxyPool struct {
	name    string
	servers []haproxyServer
	inOrder bool // balance first: a server gets clients only if those before it cannot
	idle    bool // it has no client, and has had no new one for idleAfter
	load    haproxyLoad
	stuckTo string // ID of the server that its stick table sends all clients to
}

type haproxyServer struct {
	model.Backend
	id      string
	tracked string // POOL/NAME of the server whose check it shares
}

// statsRow is one line of the statistics, by the names of its columns.
type statsRow struct {
	columns map[string]int
	values  []string
}

func (r statsRow) get(column string) string {
	if i, ok := r.columns[column]; ok && i < len(r.values) {
		return r.values[i]
	}
	return ""
}

func notStats(answer string) error {
	first, _, _ := strings.Cut(strings.TrimSpace(answer), "\n")
	return refusal("this is not HAProxy's stats socket or stats page; it says " + strconv.Quote(model.Printable(first, 60)))
}

// parseStats reads the CSV statistics, of which it keeps the wanted pools that pass on TCP.
func parseStats(text string, s *Settings) ([]*haproxyPool, error) {
	if !strings.HasPrefix(text, statsHeader) {
		return nil, notStats(text)
	}
	reader := csv.NewReader(strings.NewReader(strings.TrimPrefix(text, "# ")))
	reader.FieldsPerRecord, reader.LazyQuotes, reader.ReuseRecord = -1, true, true
	header, _ := reader.Read() // any error comes again with the next line
	row, now := statsRow{columns: map[string]int{}}, time.Now()
	for i, column := range header {
		row.columns[column] = i
	}
	var pools []*haproxyPool
	for {
		var err error
		if row.values, err = reader.Read(); errors.Is(err, io.EOF) {
			return pools, nil
		} else if err != nil {
			return nil, refusal("its statistics cannot be read: " + err.Error())
		}
		name := row.get("pxname")
		role, wanted := s.roleOf(name)
		wanted = wanted || row.get("type") == typeFrontend // it may lead to a pool that is
		if !wanted || row.get("mode") == "http" || !isHAProxyName(name) {
			continue
		}
		if len(pools) == 0 || pools[len(pools)-1].name != name {
			pools = append(pools, &haproxyPool{name: strings.Clone(name)})
		}
		pools[len(pools)-1].add(row, role, now)
	}
}

func (p *haproxyPool) add(row statsRow, role model.PoolRole, now time.Time) {
	p.load.add(row)
	if row.get("type") == typeBackend {
		last := model.ParseNum(row.get("lastsess")) // seconds; -1: never
		p.inOrder = row.get("algo") == "first"
		p.idle = row.get("scur") == "0" && last.Known && (last.V < 0 || last.V >= int64(idleAfter.Seconds()))
	}
	if row.get("type") != typeServer {
		return
	}
	b := model.Backend{
		Pool: p.name, Role: role, Name: kept(row.get("svname")), Address: kept(row.get("addr")), Backup: row.get("bck") == "1",
		Check: checkOf(row), Connections: model.ParseNum(row.get("scur")), Weightless: row.get("weight") == "0",
	}
	b.State, b.Why = stateOf(row)
	readServeTag(&b, row)
	if age := model.ParseNum(row.get("lastchg")); age.Known && age.V >= 0 && age.V < 1<<31 {
		b.Since = now.Add(-time.Duration(age.V) * time.Second).Truncate(time.Second)
	}
	p.servers = append(p.servers, haproxyServer{b, row.get("sid"), row.get("tracked")})
}

// kept returns a name that does not hold on to the answer that it came in.
func kept(name string) string { return strings.Clone(model.Printable(name, maxName)) }

// stateOf says BackendStandby for any server that is in. "DRAIN (agent)" means only that the server has an agent, not that
// the agent drained it.
func stateOf(row statsRow) (state model.BackendState, why string) {
	switch status := row.get("status"); {
	case status == "MAINT (resolution)":
		return model.BackendDown, "its name does not resolve"
	case strings.HasPrefix(status, "MAINT"):
		return model.BackendMaintenance, ""
	case strings.HasPrefix(status, "DRAIN"), strings.HasPrefix(status, "NOLB"):
		return model.BackendDraining, ""
	case row.get("weight") == "0" && !strings.HasPrefix(status, "DOWN"):
		return model.BackendDraining, "its weight is 0"
	case strings.HasPrefix(status, "UP"), status == "no check":
		return model.BackendStandby, ""
	case status == "DOWN (agent)":
		return model.BackendDown, sentence("its agent says down", row.get("last_agt"))
	case strings.HasPrefix(status, "DOWN"):
		result := strings.TrimSpace(strings.TrimPrefix(row.get("check_status"), "* ") + " " + row.get("check_code"))
		return model.BackendDown, sentence(row.get("check_desc"), result, row.get("last_chk"))
	default:
		return model.BackendDown, sentence("unknown status", status)
	}
}

func sentence(parts ...string) string {
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	return strings.Clone(model.Printable(strings.Join(parts, ": "), maxReason))
}

// checkOf infers the kind of check from its last result. One that fails to connect does not show what it would have asked.
func checkOf(row statsRow) model.HealthCheck {
	result, code := strings.TrimPrefix(row.get("check_status"), "* "), model.ParseNum(row.get("check_code")).V
	httpStatus := code >= 100 && code < 600
	switch {
	case row.get("agent_status") != "", strings.HasPrefix(result, "PROC"), httpStatus, strings.Contains(row.get("last_chk"), "tcp-check"):
		return model.CheckScript
	case row.get("status") == "no check":
		return model.CheckNothing
	case result == "L4OK", result == "L6OK":
		return model.CheckPort
	case result == "L7OK", result == "L7STS":
		return model.CheckLogin
	}
	return ""
}

// addServerStates adds what the statistics hide: addresses below level operator, and the drain of a server that is down.
func addServerStates(pools []*haproxyPool, text string) {
	const drained = 0x08 | 0x10 // of srv_admin_state: forced, inherited
	row, byID := statsRow{columns: map[string]int{}}, map[string]*haproxyServer{}
	for _, p := range pools {
		for i := range p.servers {
			byID[p.name+"/"+p.servers[i].id] = &p.servers[i]
		}
	}
	for line := range strings.Lines(text) {
		if header, found := strings.CutPrefix(line, "# "); found {
			for i, column := range strings.Fields(header) {
				row.columns[column] = i
			}
			continue
		}
		row.values = strings.Fields(line)
		s := byID[row.get("be_name")+"/"+row.get("srv_id")]
		if s == nil {
			continue
		}
		if host, port := row.get("srv_addr"), row.get("srv_port"); host != "-" && port != "" {
			s.Address = kept(net.JoinHostPort(host, port))
		}
		if s.State == model.BackendDown && model.ParseNum(row.get("srv_admin_state")).V&drained != 0 {
			s.State = model.BackendDraining
		}
	}
}

// backendsOf says which of the servers that are in get new clients, and returns all.
func backendsOf(pools []*haproxyPool) []model.Backend {
	checked, guarded := map[string]*haproxyServer{}, map[model.PoolRole]bool{}
	for _, p := range pools {
		p.noteGuarded(guarded)
		for i := range p.servers {
			checked[p.name+"/"+p.servers[i].Name] = &p.servers[i]
		}
	}
	var all []model.Backend
	for _, p := range pools {
		reserve := p.isReserve(guarded)
		if !reserve {
			p.activate()
			p.noteGuarded(guarded) // a drained server that clients stick to is in after all
		}
		for _, s := range p.servers {
			s.Reserve = reserve
			if by := checked[s.tracked]; by != nil {
				s.Check, s.AsksServe, s.Why = by.Check, by.AsksServe, cmp.Or(s.Why, by.Why)
			}
			if emptySlot := s.Address == "" && s.State == model.BackendDown && s.Check == ""; !emptySlot || !p.hasAddresses() {
				all = append(all, s.Backend) // a server-template has slots for servers that do not exist
			}
		}
	}
	return all
}

// idleAfter is how long a pool has to be without a new client to count as unused.
const idleAfter = 30 * time.Second

// isReserve reports whether the pool is a last resort. HAProxy does not show its rules, so that is one which nobody uses,
// whose check knows nothing of Galera, and beside which a pool of the same role has a check that does.
func (p *haproxyPool) isReserve(guarded map[model.PoolRole]bool) bool {
	unchecked := len(p.servers) > 0 && !slices.ContainsFunc(p.servers, haproxyServer.checksGalera)
	return p.idle && unchecked && guarded[p.servers[0].Role]
}

// noteGuarded notes the pool's role if its check knows of Galera.
func (p *haproxyPool) noteGuarded(roles map[model.PoolRole]bool) {
	for i := range p.servers {
		if s := &p.servers[i]; s.checksGalera() && (s.AsksServe || s.State.In()) {
			roles[s.Role] = true
		}
	}
}

func (s haproxyServer) checksGalera() bool { return s.Check == model.CheckScript }

func (p *haproxyPool) hasAddresses() bool {
	return slices.ContainsFunc(p.servers, func(s haproxyServer) bool { return s.Address != "" })
}

// activate chooses as HAProxy does: the server that clients stick to, even a drained one; else the ordinary servers; else the
// first backup.
func (p *haproxyPool) activate() {
	stuck := slices.IndexFunc(p.servers, func(s haproxyServer) bool {
		return p.stuckTo != "" && s.id == p.stuckTo && (s.State.In() || s.State == model.BackendDraining && s.Why == "")
	})
	if stuck >= 0 {
		p.servers[stuck].State, p.servers[stuck].Sticky = model.BackendActive, true
		return
	}
	found := false
	for i := range p.servers {
		s := &p.servers[i]
		if !s.Backup && s.State.In() && (!found || !p.inOrder) {
			s.State, found = model.BackendActive, true
		}
	}
	if first := slices.IndexFunc(p.servers, func(s haproxyServer) bool { return s.State.In() }); !found && first >= 0 {
		p.servers[first].State = model.BackendActive
	}
}
