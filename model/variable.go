package model

import "strings"

// Variable returns the last read value of a global variable; ok is false if it was not read or does not exist.
func (n *Node) Variable(name string) (value string, ok bool) {
	if n == nil || n.Sample == nil || n.Sample.Slow.Variables == nil {
		return "", false
	}
	value, ok = n.Sample.Slow.Variables.Values[name]
	return strings.TrimSpace(value), ok
}

// ProviderOption returns a provider option. The variables of the provider plugin (MariaDB 11) do not count: they also
// show values from option files, which never reach the provider.
func (n *Node) ProviderOption(name string) (value string, ok bool) {
	v, _ := n.Variable("wsrep_provider_options")
	return ProviderOption(v, name)
}

// Running returns the current value of a variable or, if name contains a dot, a provider option. Values read before a
// restart do not count.
func (n *Node) Running(name string) (value string, ok bool) {
	if n == nil || !n.Up() || n.Sample.Slow.Variables == nil || n.Sample.Slow.Variables.At.Before(n.Restart) {
		return "", false
	}
	if strings.Contains(name, ".") {
		return n.ProviderOption(name)
	}
	if logs := n.Sample.Slow.BinaryLogs; logs != nil && logs.FiltersRead && !logs.At.Before(n.Restart) {
		switch name {
		case "binlog_do_db":
			return logs.DoDB, true
		case "binlog_ignore_db":
			return logs.IgnoreDB, true
		}
	}
	return n.Variable(name)
}

// Setting is like Variable but returns "" for a missing variable.
func (n *Node) Setting(name string) string {
	value, _ := n.Variable(name)
	return value
}
