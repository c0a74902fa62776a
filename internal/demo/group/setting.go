package group

// Origin is where the value of a variable comes from.
type Origin int

// Where values come from.
const (
	compiledIn Origin = iota
	fromFile
	SetAtRuntime
)

const optionFile = "/etc/mysql/conf.d/galera.cnf"

// fileVariables maps the variables in the option file to their values as written there.
var fileVariables = func() map[string]func(*Node, *Variable) string {
	asItIs := func(n *Node, v *Variable) string { return v.Initial(n) }
	out := map[string]func(*Node, *Variable) string{
		"datadir":                 func(n *Node, _ *Variable) string { return n.Disk.Data },
		"wsrep_node_name":         func(n *Node, _ *Variable) string { return n.wsrepName() },
		"innodb_buffer_pool_size": func(*Node, *Variable) string { return "16G" },
		"wsrep_provider_options":  func(*Node, *Variable) string { return "gcache.size=384M" },
	}
	for _, name := range []string{
		"binlog_format", "default_storage_engine", "innodb_autoinc_lock_mode", "innodb_flush_log_at_trx_commit", "innodb_io_capacity",
		"innodb_log_file_size", "max_connections", "performance_schema", "server_id", "wsrep_on", "wsrep_provider", "wsrep_cluster_name",
		"wsrep_cluster_address", "wsrep_node_address", "wsrep_sst_method", "wsrep_slave_threads", "wsrep_applier_threads",
	} {
		out[name] = asItIs
	}
	return out
}()

// Origin returns where the variable's value comes from on a node.
func (v *Variable) Origin(n *Node) Origin {
	switch _, set := n.variables[v.Name]; {
	case set:
		return SetAtRuntime
	case fileVariables[v.Name] != nil:
		return fromFile
	}
	return compiledIn
}

// Path returns the option file that the value comes from, or "".
func (v *Variable) Path(n *Node) string {
	if v.Origin(n) == fromFile {
		return optionFile
	}
	return ""
}

// Compiled returns the compiled-in default, or "" for variables that the option file sets.
func (v *Variable) Compiled(n *Node) string {
	if fileVariables[v.Name] != nil {
		return ""
	}
	return v.Initial(n)
}
