package galera

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/gtid"
)

// Counterparts returns the other members configured to replicate from the same source.
func Counterparts(s *model.Snapshot, n *model.Node, l *model.Source) []*model.Node {
	return model.NodesWhere(s.Nodes, func(o *model.Node) bool {
		return o != n && !o.WithoutGalera() && LinkTo(o, l) != nil
	})
}

// LinkTo returns n's link with the same source and connection name as l, or nil.
func LinkTo(n *model.Node, l *model.Source) *model.Source {
	links := n.Links()
	i := slices.IndexFunc(links, func(o model.Source) bool { return o.Address() == l.Address() && o.Connection == l.Connection })
	if i < 0 {
		return nil
	}
	return &links[i]
}

// TakeoverPosition returns the position from which n must resume to take over another member's link, or why it cannot
// be proven. MariaDB keeps the source's GTIDs in the binary logs of all members, whichever applied them.
func TakeoverPosition(s *model.Snapshot, n *model.Node, l *model.Source) (position gtid.Position, why string) {
	r, name := n.Sample.Slow.Replication, s.SourceName(l)
	if n.Sample.Server.Flavour != model.FlavourMariaDB || !l.GTID || r == nil {
		return nil, "this needs MariaDB and a link that uses GTIDs"
	}
	there := sourceStatus(s.SourceOf(l))
	if there == nil {
		return nil, name + " does not answer here: its GTID domain is unknown"
	}
	live := uint32(max(0, there.Domain.V))
	logged, done := gtid.Parse(r.Position), appliedBefore(s, n, l)
	for _, at := range gtid.Parse(there.Position) {
		own, has := logged.In(at.Domain)
		proven, known := done.In(at.Domain)
		switch {
		case has && own.Server == at.Server:
			position = append(position, own) // the cluster's last write there is the source's
		case at.Domain == live && !has:
			return nil, "no transaction of " + name + " is in the binary log of " + n.Name + ": log_bin and log_slave_updates have to be on"
		case at.Domain == live:
			return nil, "the cluster writes in the GTID domain of " + name + " too: give the source a gtid_domain_id of its own"
		case known && proven == at:
			position = append(position, at) // nothing has been written there since it was applied
		default:
			return nil, "nothing proves that the cluster has " + at.String() + " of " + name + ": set gtid_slave_pos to what it started from when you prepare a link"
		}
	}
	if _, follows := position.In(live); !follows {
		return nil, name + " has written nothing in its GTID domain yet"
	}
	return position, ""
}

// sourceStatus returns the replication status of a reachable source that reports its GTID domain, or nil.
func sourceStatus(from *model.Node) *model.Replication {
	if from == nil || !from.Up() || from.Sample.Slow.Replication == nil || !from.Sample.Slow.Replication.Domain.Known {
		return nil
	}
	return from.Sample.Slow.Replication
}

// appliedBefore returns what is known to have been applied from a source: n's gtid_slave_pos, advanced by other
// members' links that have run.
func appliedBefore(s *model.Snapshot, n *model.Node, l *model.Source) gtid.Position {
	out := gtid.Parse(n.Setting("gtid_slave_pos"))
	for _, o := range Counterparts(s, n, l) {
		if link := LinkTo(o, l); link.GotGTID != "" {
			for _, id := range gtid.Parse(link.DoneGTID) {
				if i := slices.IndexFunc(out, func(x gtid.ID) bool { return x.Domain == id.Domain }); i < 0 {
					out = append(out, id)
				} else if id.Number > out[i].Number {
					out[i] = id
				}
			}
		}
	}
	return out
}

// Overtaken reports whether the cluster has applied more from a source than n's link records. Starting the link would
// then apply transactions twice.
func Overtaken(s *model.Snapshot, n *model.Node, l *model.Source) bool {
	id := serverID(s, n, l)
	if n.WithoutGalera() || n.Sample.Slow.Replication == nil || !l.GTID || id == 0 {
		return false
	}
	done := gtid.Parse(l.DoneGTID)
	return slices.ContainsFunc(gtid.Parse(n.Sample.Slow.Replication.Position), func(own gtid.ID) bool {
		at, known := done.In(own.Domain)
		return own.Server == id && (!known || at.Server == id && at.Number < own.Number)
	})
}

// serverID returns the source's server_id from any node that knows it, or 0.
func serverID(s *model.Snapshot, n *model.Node, l *model.Source) uint32 {
	known := []model.Num{l.ServerID}
	if from := s.SourceOf(l); from != nil {
		known = append(known, model.ParseNum(from.Setting("server_id")))
	}
	for _, o := range Counterparts(s, n, l) {
		known = append(known, LinkTo(o, l).ServerID)
	}
	for _, id := range known {
		if id.V > 0 {
			return uint32(id.V)
		}
	}
	return 0
}
