package galera

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/gtid"
)

// SourceComparison is the result of comparing a replica's GTIDs with those of a candidate source.
type SourceComparison struct {
	Why   string // why they cannot be compared; "" if they can
	Lacks string // GTIDs applied or received by the replica that the candidate lacks
	Own   bool   // some were written on the replica, so the candidate will never get them
}

// CompareSource compares replica n with the binary log of the candidate source to. Received but unapplied transactions
// count too, because changing the source discards them.
func CompareSource(s *model.Snapshot, n *model.Node, l *model.Source, to *model.Node) SourceComparison {
	mine, theirs := n.Sample.Slow.Replication, to.Sample.Slow.Replication
	maria := n.Sample.Server.Flavour == model.FlavourMariaDB
	switch {
	case maria != (to.Sample.Server.Flavour == model.FlavourMariaDB):
		return SourceComparison{Why: "MariaDB and MySQL have different GTIDs"}
	case !l.GTID:
		return SourceComparison{Why: n.Name + " replicates by file and position, which mean nothing on another server: switch it to GTIDs first (SOURCE_AUTO_POSITION=1; MariaDB: MASTER_USE_GTID=slave_pos)"}
	case filtersOf(s.SourceOf(l)) != filtersOf(to):
		return SourceComparison{Why: "filters drop some of the writes, on " + to.Name + " or the current source: " + filtersOf(s.SourceOf(l)) + filtersOf(to)}
	case theirs == nil:
		return SourceComparison{Why: "the GTIDs of " + to.Name + " have not been read yet"}
	case !maria:
		return compareSets(mine.Position+","+l.GotGTID, theirs.Position, n.Sample.Server.UID, fromOtherLinks(s, n, l))
	}
	if why := gtidMismatch(s, to); why != "" {
		return SourceComparison{Why: why}
	}
	if strings.Contains(mine.Logged+theirs.Logged+l.GotGTID+l.DoneGTID, "…") {
		return SourceComparison{Why: "there are too many GTIDs to compare"}
	}
	done, known := applied(n, l)
	if !known {
		return SourceComparison{Why: "gtid_slave_pos of " + n.Name + " has not been read yet"}
	}
	var lacks gtid.Position
	for _, id := range append(gtid.Parse(done), gtid.Parse(l.GotGTID)...) {
		if !canLocate(to, id) && !slices.Contains(lacks, id) && !domainOfOtherLink(s, n, l, to, id.Domain) {
			lacks = append(lacks, id)
		}
	}
	own := errantGTIDs(n, to)
	for _, id := range own {
		lacks = lists.AppendNew(lacks, id)
	}
	return SourceComparison{Lacks: lacks.String(), Own: len(own) > 0}
}

// filtersOf returns a server's replication filters, or "". MySQL counts filtered transactions as applied, so GTIDs do
// not reveal them.
func filtersOf(n *model.Node) string {
	if n == nil {
		return ""
	}
	var filters []string
	for _, l := range n.Links() {
		if l.Filters != "" {
			filters = append(filters, l.Filters)
		}
	}
	return strings.Join(filters, "; ")
}

// applied returns what a MariaDB server has applied from its sources. The link status includes local writes, which on a
// cluster member are irrelevant to the source.
func applied(n *model.Node, l *model.Source) (position string, known bool) {
	if n.WithoutGalera() {
		return l.DoneGTID, true
	}
	return n.Running("gtid_slave_pos")
}

// errantGTIDs returns the transactions written on replica n that to lacks.
func errantGTIDs(n, to *model.Node) gtid.Position {
	if !n.WithoutGalera() {
		return nil
	}
	return slices.DeleteFunc(gtid.Parse(n.Sample.Slow.Replication.Logged), func(id gtid.ID) bool {
		return strconv.FormatUint(uint64(id.Server), 10) != n.Setting("server_id") || canLocate(to, id)
	})
}

// compareSets compares MySQL GTID sets. It ignores a writer whose transactions arrive over other links if the new
// source has none of them.
func compareSets(mine, theirs, uuid string, elsewhere gtid.Set) SourceComparison {
	have, whole := gtid.ParseSet(mine)
	there, whole2 := gtid.ParseSet(theirs)
	if !whole || !whole2 {
		return SourceComparison{Why: "there are too many GTIDs to compare"}
	}
	lacks := have.Without(there)
	for writer := range lacks {
		if len(there[writer]) == 0 && len(elsewhere[writer]) > 0 && len(lacks.Of(uuid)[writer]) == 0 {
			delete(lacks, writer)
		}
	}
	return SourceComparison{Lacks: lacks.String(), Own: len(lacks.Of(uuid)) > 0}
}

// fromOtherLinks returns the transactions that a MySQL replica gets over its other links: those received, plus those on
// reachable sources.
func fromOtherLinks(s *model.Snapshot, n *model.Node, l *model.Source) gtid.Set {
	var all []string
	links := n.Links()
	for i := range links {
		o := &links[i]
		if o.Connection == l.Connection {
			continue
		}
		all = append(all, o.GotGTID)
		if from := s.SourceOf(o); from != nil && from.Up() && from.Sample.Slow.Replication != nil {
			all = append(all, from.Sample.Slow.Replication.Position)
		}
	}
	set, _ := gtid.ParseSet(strings.Join(all, ","))
	return set
}

// Purged returns the transactions that replica n lacks and the MySQL server to has purged; known is false if their
// GTIDs cannot be compared.
func Purged(n, to *model.Node) (lost string, known bool) {
	purged, ok := to.Running("gtid_purged")
	gone, whole := gtid.ParseSet(purged)
	have, whole2 := gtid.ParseSet(n.Sample.Slow.Replication.Position)
	return gone.Without(have).String(), ok && whole && whole2
}

// canLocate reports whether a MariaDB server can find a GTID: it is in its binary log or immediately precedes it.
func canLocate(to *model.Node, id gtid.ID) bool {
	return gtid.Parse(to.Sample.Slow.Replication.Logged).Holds(id) ||
		slices.ContainsFunc(to.Links(), func(l model.Source) bool { return slices.Contains(gtid.Parse(l.DoneGTID), id) })
}

// domainOfOtherLink reports whether a domain belongs to another link of the replica. All links of a MariaDB server
// share one position.
func domainOfOtherLink(s *model.Snapshot, n *model.Node, l *model.Source, to *model.Node, domain uint32) bool {
	if _, known := gtid.Parse(to.Sample.Slow.Replication.Position).In(domain); known {
		return false
	}
	links := n.Links()
	for i := range links {
		from := s.SourceOf(&links[i])
		if links[i].Connection == l.Connection || sourceStatus(from) == nil {
			continue
		}
		if _, writes := gtid.Parse(from.Sample.Slow.Replication.Position).In(domain); writes {
			return true
		}
	}
	return false
}

// gtidMismatch explains why the same GTID may mean different transactions on different members of a MariaDB cluster, or
// returns "".
func gtidMismatch(s *model.Snapshot, to *model.Node) string {
	if to.WithoutGalera() {
		return ""
	}
	if model.ParseFlag(to.Setting("wsrep_gtid_mode")) != model.On {
		return "each member of the cluster numbers transactions on its own: wsrep_gtid_mode is not ON on " + to.Name
	}
	for _, o := range s.Nodes {
		if domain := o.Setting("wsrep_gtid_domain_id"); o.Up() && !o.WithoutGalera() && domain != to.Setting("wsrep_gtid_domain_id") {
			return "wsrep_gtid_domain_id differs between " + to.Name + " and " + o.Name
		}
	}
	return ""
}

// Upstream returns n and all its direct and indirect sources.
func Upstream(s *model.Snapshot, n *model.Node) []*model.Node {
	out := []*model.Node{n}
	for i := 0; i < len(out); i++ {
		links := out[i].Links()
		for j := range links {
			if from := s.SourceOf(&links[j]); from != nil && !slices.Contains(out, from) {
				out = append(out, from)
			}
		}
	}
	return out
}

// BinlogProblem explains why a server's binary log is not sufficient for a replica, or returns "".
func BinlogProblem(n *model.Node) string {
	switch {
	case model.ParseFlag(n.Setting("log_bin")) != model.On:
		return "log_bin is not ON on " + n.Name
	case n.WithoutGalera() && len(n.Links()) == 0: // it has only its own writes to log
	case len(n.Links()) == 0 && n.LogsApplied() == model.On:
	case model.ParseFlag(cmp.Or(n.Setting("log_replica_updates"), n.Setting("log_slave_updates"))) == model.Off:
		return "log_slave_updates is OFF on " + n.Name
	}
	return ""
}
