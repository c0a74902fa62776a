package galera

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// Compatibility is whether a node supports a group's protocols.
type Compatibility int

// The results of CompareBuild.
const (
	NotCompared       Compatibility = iota // too little is known
	Compatible                             // it supports the group's protocols
	MaybeIncompatible                      // it is older than all reachable members, and more is not known
	Incompatible                           // it would abort on joining
)

// Comparison is a Compatibility with its explanation.
type Comparison struct {
	Kind Compatibility
	Text string // without a full stop
	// OfServer is set if the server's own protocol is at fault, and not one of its library.
	OfServer bool
}

func (k Compatibility) because(text string) Comparison { return Comparison{Kind: k, Text: text} }

// CompareBuild checks whether a node running b could join the rest of the Primary Component. A group uses the highest
// protocol versions that all members support and never downgrades; a joiner that lacks them aborts (galera
// gcs_state_msg.cpp, gcs_state_msg_get_quorum; gcs_group.cpp, group_check_proto_ver).
func CompareBuild(s *model.Snapshot, node string, b Build) Comparison {
	rest, hidden := otherMembers(s, node)
	if len(rest) == 0 {
		return NotCompared.because("no other node is Primary")
	}
	library := compareLibrary(b, rest, hidden)
	if server := compareServer(b, rest, hidden); server.OfServer && library.Kind != Incompatible {
		return server
	}
	return library
}

// compareServer looks only for a lack. A later series can have it too: 11.4.13 is older in this than 10.11.20.
func compareServer(b Build, rest []*model.Node, hidden bool) Comparison {
	own := b.serverProtocol()
	inUse := func(n *model.Node) bool { return n.Status().ServerProtocol.V > own }
	mayBeAsOld := func(n *model.Node) bool { return BuildOf(n).serverProtocol() <= own }
	isUsed := slices.ContainsFunc(rest, inUse)
	if own == 0 || !isUsed && slices.ContainsFunc(rest, mayBeAsOld) {
		return Comparison{Kind: Compatible}
	}
	older := fmt.Sprintf("MariaDB %s lacks the server protocol of %s", b.Release,
		byNodes(rest, func(other Build) string { return other.Release.String() }))
	if hidden && !isUsed {
		return Comparison{MaybeIncompatible, older + "; whether the group uses it depends on unseen members", true}
	}
	return Comparison{Incompatible, older + ": the group uses it without this node, which then aborts when it joins", true}
}

func compareLibrary(b Build, rest []*model.Node, hidden bool) Comparison {
	if !b.identified() {
		return NotCompared.because("its version is unknown; the others have " + buildsOf(rest))
	}
	covers := func(n *model.Node) bool { return b.covers(BuildOf(n)) }
	lacks := func(n *model.Node) bool { return b.lacks(BuildOf(n)) }
	older := fmt.Sprintf("%s is older than %s", b, buildsOf(rest))
	switch i := slices.IndexFunc(rest, covers); {
	case i >= 0:
		return Compatible.because(
			fmt.Sprintf("%s supports every protocol of %s, with %s", b, rest[i].Name, BuildOf(rest[i])))
	case slices.ContainsFunc(rest, b.lacksGroupProtocol):
		return Incompatible.because(older + ": the group uses a newer protocol, and a server that lacks it aborts")
	case slices.ContainsFunc(rest, func(n *model.Node) bool { return !lacks(n) && !b.olderThan(BuildOf(n)) }):
		return NotCompared.because(fmt.Sprintf("the protocols of %s cannot be compared with %s", b, buildsOf(rest)))
	case slices.ContainsFunc(rest, func(n *model.Node) bool { return !lacks(n) }):
		return MaybeIncompatible.because(older + "; it is not known whether they have the same protocols")
	case hidden:
		return MaybeIncompatible.because(older +
			"; whether the group uses newer protocols also depends on members that do not answer")
	}
	return Incompatible.because(older +
		": the group uses newer protocols without it, and a server that lacks them aborts when it joins")
}

// otherMembers returns the reachable members of the only Primary Component except node; hidden is true if there are
// more, such as arbitrators, whose builds are unknown.
func otherMembers(s *model.Snapshot, node string) (rest []*model.Node, hidden bool) {
	home := s.SolePrimary()
	if home == nil {
		return nil, false
	}
	others := 0
	for _, n := range s.Nodes {
		switch {
		case n.ID == node || !slices.Contains(home.Nodes, n.ID):
		case n.Status().InPrimary():
			rest = append(rest, n)
			others++
		default: // a joiner has not negotiated protocols yet
			others++
		}
	}
	if slices.Contains(home.Nodes, node) || slices.Contains(home.Silent, node) {
		others++ // the node itself
	}
	return rest, !home.Size.Known || home.Size.V > int64(others)
}

// buildsOf names the builds of nodes, each with its nodes.
func buildsOf(nodes []*model.Node) string { return byNodes(nodes, Build.String) }

func byNodes(nodes []*model.Node, name func(Build) string) string {
	var builds lists.Groups[string, string]
	for _, n := range nodes {
		builds.Add(name(BuildOf(n)), n.Name)
	}
	words := make([]string, len(builds.Keys))
	for i, build := range builds.Keys {
		words[i] = build + " on " + humanize.Some(builds.Of[build])
	}
	return humanize.Some(words)
}

// RejoinWarning returns a warning if a running node could not rejoin without an upgrade, because the group switches to
// newer protocols once it leaves; otherwise "".
func RejoinWarning(s *model.Snapshot, node string) string {
	n := s.Node(node)
	if n == nil || !n.Up() || !n.Status().InPrimary() {
		return ""
	}
	switch c := CompareBuild(s, node, BuildOf(n)); c.Kind {
	case Incompatible:
		return "There is no way back: " + c.Text + "; it can rejoin only after an upgrade"
	case MaybeIncompatible:
		return "THERE MAY BE NO WAY BACK: " + c.Text
	}
	return ""
}
