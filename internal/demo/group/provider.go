package group

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/protocol"
	"github.com/galeratop/galeratop/model"
)

// providerDefaults is wsrep_provider_options of a fresh node, as the library prints it. Node.Options overrides it.
const providerDefaults = "base_dir = /var/lib/mysql/; base_host = 127.0.0.1; base_port = 4567; cert.log_conflicts = no; " +
	"cert.optimistic_pa = yes; debug = no; evs.auto_evict = 0; evs.causal_keepalive_period = PT1S; evs.debug_log_mask = 0x1; " +
	"evs.delay_margin = PT1S; evs.delayed_keep_period = PT30S; evs.inactive_check_period = PT0.5S; evs.inactive_timeout = PT15S; " +
	"evs.info_log_mask = 0; evs.install_timeout = PT7.5S; evs.join_retrans_period = PT1S; evs.keepalive_period = PT1S; " +
	"evs.max_install_timeouts = 3; evs.send_window = 4; evs.stats_report_period = PT1M; evs.suspect_timeout = PT5S; " +
	"evs.use_aggregate = true; evs.user_send_window = 2; evs.version = 1; evs.view_forget_timeout = P1D; " +
	"gcache.dir = /var/lib/mysql/; gcache.keep_pages_size = 0; gcache.mem_size = 0; gcache.name = galera.cache; " +
	"gcache.page_size = 128M; gcache.recover = yes; gcache.size = 384M; gcomm.thread_prio = ; gcs.fc_debug = 0; " +
	"gcs.fc_factor = 1.0; gcs.fc_limit = 16; gcs.fc_master_slave = no; gcs.fc_single_primary = no; gcs.max_packet_size = 64500; " +
	"gcs.max_throttle = 0.25; gcs.recv_q_hard_limit = 9223372036854775807; gcs.recv_q_soft_limit = 0.25; gcs.sync_donor = no; " +
	"gmcast.listen_addr = tcp://0.0.0.0:4567; gmcast.mcast_addr = ; gmcast.mcast_ttl = 1; gmcast.peer_timeout = PT3S; " +
	"gmcast.segment = 0; gmcast.time_wait = PT5S; gmcast.version = 0; ist.recv_addr = 127.0.0.1:4568; " +
	"pc.announce_timeout = PT3S; pc.checksum = false; pc.ignore_quorum = false; pc.ignore_sb = false; pc.linger = PT20S; " +
	"pc.npvo = false; pc.recovery = true; pc.version = 0; pc.wait_prim = true; pc.wait_prim_timeout = PT30S; pc.weight = 1; " +
	"protonet.backend = asio; protonet.version = 0; repl.causal_read_timeout = PT30S; repl.commit_order = 3; " +
	"repl.key_format = FLAT8; repl.max_ws_size = 2147483647; repl.proto_max = 11; socket.checksum = 2; " +
	"socket.recv_buf_size = auto; socket.send_buf_size = auto; "

// providerOption describes an option that the simulator implements.
type providerOption struct {
	least, most float64 // valid range; both 0 if not numeric
	command     bool    // triggers an action and is not stored
	set         func(n *Node, value string) error
}

// providerOptions is filled by init to avoid an initialisation cycle.
var providerOptions map[string]providerOption

func init() {
	providerOptions = map[string]providerOption{
		"gcs.fc_limit":  {least: 1, most: math.MaxInt32},
		"gcs.fc_factor": {least: 0, most: 1},
		"pc.weight": {least: 0, most: 255, set: func(n *Node, value string) error {
			// A weight change is a message that only a Primary Component delivers.
			if n.View == nil || !n.View.Primary || n.View.SuspectSince > 0 {
				return badOption()
			}
			n.weight = int64(LeadingNumber(value))
			for i := range n.View.last {
				if n.View.last[i].node == n {
					n.View.last[i].weight = n.weight
				}
			}
			return nil
		}},
		"pc.bootstrap": {command: true, set: func(n *Node, value string) error {
			switch {
			case n.View == nil:
				return badOption()
			case !n.View.Primary && isTrue(value):
				n.Engine.Ledger.NoteBootstrap()
				n.Engine.Bootstrap(n.View)
			}
			return nil // silently ignored in a Primary Component
		}},
		"gmcast.isolate": {command: true, set: func(n *Node, value string) error {
			n.Isolated = LeadingNumber(value) > 0
			return nil
		}},
		"evs.evict": {command: true, set: evict},
	}
}

func (o *providerOption) accepts(value string) bool {
	if o.least == 0 && o.most == 0 {
		return true
	}
	v, err := strconv.ParseFloat(value, 64)
	return err == nil && v >= o.least && v <= o.most
}

var uuidPattern = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// evict implements evs.evict. The instance is evicted at once, even if healthy, and all members list it; it shows
// Disconnected and keeps its port open. An empty value clears the list, on this node only.
func evict(n *Node, value string) error {
	switch {
	case value == "":
		n.EvictList = nil
		return nil
	case !uuidPattern.MatchString(value):
		return badOption()
	case n.View == nil:
		return nil
	}
	members := slices.Clone(n.View.Members)
	for _, m := range n.Engine.Nodes {
		switch {
		case m == n || m.UUID != value:
			if slices.Contains(members, m) {
				m.EvictList = append(m.EvictList, value)
			}
			continue
		case !m.Hung && !slices.Contains(members, m):
			continue // unreachable: it finds out when it is back
		}
		m.abortPending()
		n.Engine.leave(m)
		m.State, m.Join, m.Flow.Requested, m.Donating, m.Evicted = model.StateInitialized, nil, false, 0, true
		n.Engine.Narrate(m.Name + ": is evicted by " + n.Name)
	}
	return nil
}

func isTrue(value string) bool {
	on, _ := model.ParseBool(value)
	return on
}

func badOption() error {
	return protocol.Errorf(protocol.ErrBadArguments, "Incorrect arguments to SET")
}

// setProviderOptions merges "name=value" pairs into the current options, as the library does.
func setProviderOptions(n *Node, _ *Thread, text string) error {
	known := model.ProviderOptions(providerDefaults)
	delete(n.variables, "wsrep_provider_options")
	for name, value := range model.ProviderOptions(text) {
		option, special := providerOptions[name]
		if _, ok := known[name]; !ok && !special {
			return badOption()
		}
		if !option.accepts(value) {
			return badOption()
		}
		if option.set != nil {
			if err := option.set(n, value); err != nil {
				return err
			}
		}
		if !option.command {
			n.Options[name] = value
		}
	}
	return nil
}

// providerOptions returns the node's wsrep_provider_options.
func (n *Node) providerOptions() string {
	list := providerDefaults
	put := func(name, value string) {
		start := strings.Index(list, name+" = ")
		if start < 0 {
			return
		}
		start += len(name) + len(" = ")
		end := start + strings.IndexByte(list[start:], ';')
		list = list[:start] + value + list[end:]
	}
	put("gcs.fc_limit", strconv.Itoa(int(n.Engine.Profile.fcLimit)))
	put("base_host", n.GroupIP())
	put("base_dir", "/var/lib/mysql-"+n.Name+"/")
	put("gcache.dir", "/var/lib/mysql-"+n.Name+"/")
	for name, value := range n.Options {
		put(name, value)
	}
	return list
}
