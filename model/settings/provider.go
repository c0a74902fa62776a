package settings

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// ProviderDefaults holds the provider defaults common to all of Galera 4, as servers print them; a server does not
// report which options were set. Defaults that depend on host, release or vendor are omitted.
var ProviderDefaults = map[string]string{
	"cert.log_conflicts": "no", "debug": "no",

	"evs.auto_evict": "0", "evs.causal_keepalive_period": "PT1S", "evs.debug_log_mask": "0x1", "evs.delay_margin": "PT1S",
	"evs.delayed_keep_period": "PT30S", "evs.inactive_check_period": "PT0.5S", "evs.inactive_timeout": "PT15S",
	"evs.info_log_mask": "0", "evs.install_timeout": "PT7.5S", "evs.join_retrans_period": "PT1S", "evs.keepalive_period": "PT1S",
	"evs.max_install_timeouts": "3", "evs.stats_report_period": "PT1M", "evs.suspect_timeout": "PT5S", "evs.use_aggregate": "true",
	"evs.version": "1", "evs.view_forget_timeout": "P1D",

	"gcache.keep_pages_size": "0", "gcache.mem_size": "0", "gcache.name": "galera.cache", "gcache.page_size": "128M",
	"gcache.recover": "yes", "gcache.size": "128M", "gcomm.thread_prio": "",

	"gcs.fc_debug": "0", "gcs.fc_factor": "1.0", "gcs.fc_master_slave": "no", "gcs.fc_single_primary": "no",
	"gcs.max_packet_size": "64500", "gcs.max_throttle": "0.25", "gcs.recv_q_hard_limit": "9223372036854775807",
	"gcs.recv_q_soft_limit": "0.25", "gcs.sync_donor": "no",

	"gmcast.mcast_addr": "", "gmcast.mcast_ttl": "1", "gmcast.peer_timeout": "PT3S", "gmcast.segment": "0", "gmcast.time_wait": "PT5S",
	"gmcast.version": "0",

	"pc.announce_timeout": "PT3S", "pc.checksum": "false", "pc.ignore_quorum": "false", "pc.ignore_sb": "false", "pc.linger": "PT20S",
	"pc.npvo": "false", "pc.recovery": "true", "pc.version": "0", "pc.wait_prim": "true", "pc.wait_prim_timeout": "PT30S", "pc.weight": "1",

	"protonet.backend": "asio", "protonet.version": "0", "repl.causal_read_timeout": "PT30S", "repl.commit_order": "3",
	"repl.key_format": "FLAT8", "repl.max_ws_size": "2147483647", "socket.checksum": "2", "socket.recv_buf_size": "auto",
	"socket.send_buf_size": "auto",
}

// vendorDefaults are those of Codership's provider and of Percona's.
var vendorDefaults = map[string][2]string{
	"gcs.fc_limit": {"16", "100"}, "evs.send_window": {"4", "10"}, "evs.user_send_window": {"2", "4"},
	"cert.optimistic_pa": {"yes", "no"},
}

// ProviderDefault returns the default of a provider option, or "" if that is not known.
func ProviderDefault(flavour model.Flavour, name string) string {
	both, differs := vendorDefaults[name]
	switch {
	case !differs:
		return ProviderDefaults[name]
	case flavour == model.FlavourPXC:
		return both[1]
	}
	return both[0]
}

// derivedOptions follow from other settings, or from the release, unless they are given.
var derivedOptions = []string{
	"base_*", "debug", "evs.causal_keepalive_period", "evs.install_timeout", "evs.join_retrans_period", "evs.version",
	"gcs.fc_master_slave", "gcs.fc_single_primary", "repl.max_ws_size", "repl.proto_max",
}

// staticSettings need a restart whatever the server says. Most servers do not say it of provider options.
var staticSettings = []string{
	"gcache.*", "gmcast.segment", "gmcast.listen_addr", "gmcast.group", "gmcast.mcast_*", "gmcast.version",
	"gcs.fc_single_primary", "gcs.fc_master_slave", "gcs.sync_donor", "pc.recovery", "pc.version", "pc.npvo",
	"evs.version", "protonet.*", "ist.recv_*", "base_*", "socket.ssl*", "repl.commit_order", "repl.proto_max",
	"wsrep_node_address", "wsrep_status_file", "innodb_autoinc_lock_mode", "wsrep_data_home_dir", "performance_schema",
}

// IsStatic reports whether a setting cannot be changed while the server runs.
func IsStatic(name string, a *model.Assignment) bool { return a.Fixed || matches(staticSettings, name) }

// GivenOptions returns the list of the provider options that a node runs with and that must have been given to it. It
// stands in for the list in option files that cannot be read.
func GivenOptions(n *model.Node) string {
	dir, _ := n.Running("datadir")
	running := Of(n)
	usual := map[string]string{
		"gcache.dir": dir, "ist.recv_addr": running["base_host"].Value,
		"gmcast.listen_addr": "tcp://0.0.0.0:" + running["base_port"].Value,
	}
	var given []string
	for _, name := range slices.Sorted(maps.Keys(running)) {
		a := running[name]
		if IsOption(name) && !matches(derivedOptions, name) && !Equivalent(name, a.Value, cmp.Or(usual[name], a.Default)) {
			given = append(given, name+"="+a.Value)
		}
	}
	return strings.Join(given, "; ")
}

// HiddenOptions returns those of a list of provider options that the list which replaces it does not repeat.
func HiddenOptions(earlier, last string) []string {
	split := func(list string) []string {
		return strings.FieldsFunc(strings.ReplaceAll(list, " ", ""), func(r rune) bool { return r == ';' })
	}
	repeated := split(last)
	return slices.DeleteFunc(split(earlier), func(option string) bool { return slices.Contains(repeated, option) })
}
