package model

import "slices"

// orderedKills are the releases of MariaDB, from and before, that replicate KILL in total order. The fix of MDEV-23328
// began that, and MDEV-29293 ended it. From 10.6 to 10.9, the first releases are in doubt, and are included.
var orderedKills = [][2]Release{
	{100241, 100300},
	{100332, 100400},
	{100422, 100431},
	{100513, 100522},
	{100605, 100615},
	{100701, 100908},
	{101000, 101006},
	{101100, 101105},
	{110000, 110003},
	{110100, 110102},
}

// OrdersKills reports whether each KILL on a node holds up the commits of all nodes. By the server's source, it then
// also waits behind an applier that is blocked.
func (n *Node) OrdersKills() bool {
	server := &n.Sample.Server
	if server.Flavour != FlavourMariaDB || n.WithoutGalera() {
		return false
	}
	return slices.ContainsFunc(orderedKills, func(span [2]Release) bool {
		return server.Release >= span[0] && server.Release < span[1]
	})
}
