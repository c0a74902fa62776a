package model

import "strconv"

// Cores returns the cores of a node that has answered, by its host or else by SQL; 0 if neither tells.
func (n *Node) Cores() float64 {
	if host := n.HostUsage(); host.Cores.Known {
		return host.Cores.V
	}
	return n.CoresBySQL()
}

// CoresBySQL returns how many cores the server found when it started, or 0. It sizes its thread pool by
// them, even if it uses none; a quota can only make them fewer. It needs SubjectSettings.
func (n *Node) CoresBySQL() float64 {
	settings := n.Sample.Slow.Settings
	if settings == nil {
		return 0
	}
	size := settings.Rows["thread_pool_size"]
	// PXC 5.7 does not tell where a value comes from, but nobody sizes a pool that is not in use.
	unused := !settings.Traced && settings.Rows["thread_handling"].Value == "one-thread-per-connection"
	byPXC := n.Sample.Server.Flavour == FlavourPXC && (size.Origin == OriginCompiled || unused)
	count, err := strconv.ParseUint(size.Value, 10, 16)
	if err != nil || (size.Origin != OriginAuto && !byPXC) {
		return 0
	}
	return float64(count)
}
