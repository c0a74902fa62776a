package preflight

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
)

// rules are tried in order: danger first, then in startup order (options, provider, bootstrap, join). A rule returns
// nil if it does not apply; the last always applies.
var rules = []func(*analysis) *Verdict{
	secondCluster,
	badOptions,
	unreadOptions,
	unclearOptions,
	switchedOff,
	noProvider,
	lacksGalera,
	badAddress,
	bootstrapsOtherName,
	bootstrapRefused,
	bootstrapPeersUnknown,
	bootstrapAlone,
	bootstrapUnknown,
	restoresBesideOthers,
	otherName,
	split,
	joining,
	noQuorum,
	joiningWithoutSQL,
	nobodyKnown,
	savedView,
	nobodyAlive,
}

func badOptions(c *analysis) *Verdict {
	if !c.Options.Known() || len(c.Options.Value.Faults) == 0 {
		return nil
	}
	faults := c.Options.Value.Faults
	v := &Verdict{
		Kind: Fails, Reason: "bad-options", Text: "the server rejects its options: " + faults[0],
		Do: []string{"Correct the option file before the server is stopped: with this one it will not start again."},
	}
	for _, fault := range faults {
		v.Evidence = append(v.Evidence, model.Evidence{Node: c.Name, Variable: "the server's own check", Value: fault})
	}
	if strings.Contains(faults[0], "unknown variable") || strings.Contains(faults[0], "unknown option") {
		v.Do = append(v.Do, "If this option belongs to a plugin installed with INSTALL SONAME, prefix it with loose_: otherwise the server does not start without the plugin.")
	}
	return v
}

func unreadOptions(c *analysis) *Verdict {
	if c.Options.Known() {
		return nil
	}
	return &Verdict{
		Kind: Unknown, Reason: "options-unknown", Text: "the server's options could not be read: " + c.Options.Unknown,
		Do: []string{"Run this on the database host, where the server binary is, as a user who can read its option files."},
	}
}

func unclearOptions(c *analysis) *Verdict {
	names := slices.Sorted(maps.Keys(c.Options.Value.Unclear))
	if len(names) == 0 {
		return nil
	}
	name := names[0]
	text := "the server did not say what " + name + " is"
	if printed := c.Options.Value.Unclear[name]; len(printed) > 0 {
		text = "what the server says about " + name + " is ambiguous: " + strings.Join(printed, ", ")
	}
	return &Verdict{
		Kind: Unknown, Reason: "option-unclear", Text: text + "; it decides whether this start joins, bootstraps a cluster or runs standalone",
		Do:       []string{"Look at " + name + " in the option files, and run the command under \"options read with\" by hand."},
		Evidence: []model.Evidence{{Node: c.Name, Variable: "options read with", Value: c.Options.Value.Source}},
	}
}

func switchedOff(c *analysis) *Verdict {
	on, _ := model.ParseBool(c.option("wsrep_on"))
	provider, listed := c.values["wsrep_provider"]
	_, mariadb := c.values["wsrep_on"]
	var why string
	switch {
	case listed && provider == "", strings.EqualFold(provider, "none"):
		why = "no wsrep_provider is set"
	case mariadb && !on:
		why = "wsrep_on is OFF"
	default:
		return nil
	}
	return &Verdict{
		Kind: WithoutGalera, Reason: "galera-off", Text: why + ": the server would run standalone, and its writes would reach no other node",
		Do: []string{"Set wsrep_on=ON and wsrep_provider in the option files of " + c.Name + ", unless it is leaving the cluster for good."},
	}
}

func noProvider(c *analysis) *Verdict {
	if !c.Provider.Known() || c.Provider.Value || (c.Trial != nil && c.Trial.Loads) {
		return nil
	}
	return &Verdict{
		Kind: Fails, Reason: "library-missing", Text: "the Galera library " + c.option("wsrep_provider") + " does not exist",
		Do: []string{"Install the galera package, or correct wsrep_provider."},
	}
}

func lacksGalera(c *analysis) *Verdict {
	if c.MissingPackage == "" {
		return nil
	}
	return &Verdict{
		Kind: Fails, Reason: "package-missing", Text: "the package " + c.MissingPackage + " is not installed: this server can neither bootstrap nor do a state transfer without it",
		Do: []string{"Install " + c.MissingPackage + ", a separate package since MariaDB 12.3."},
	}
}

func badAddress(c *analysis) *Verdict {
	switch text := c.address.Text; {
	case text == "":
		if why, byHand := c.bootstraps(); why != "" && byHand {
			return nil
		}
		return &Verdict{
			Kind: Fails, Reason: "no-address", Text: "wsrep_cluster_address is not set: there is no member to join",
			Do: []string{"Put the full list of members into wsrep_cluster_address."},
		}
	case !strings.HasPrefix(text, scheme):
		return &Verdict{
			Kind: Fails, Reason: "bad-address", Text: "wsrep_cluster_address is " + text + ", which does not begin with gcomm://",
			Do: []string{"Put the full list of members into wsrep_cluster_address."},
		}
	}
	if why, _ := c.bootstraps(); why == "" && c.onlyItself() {
		return &Verdict{
			Kind: Fails, Reason: "only-itself", Text: "wsrep_cluster_address names only the node itself, so Galera gives up: No address to connect",
			Do: []string{"Put the full list of members into wsrep_cluster_address."},
		}
	}
	return nil
}

// onlyItself reports whether the address names no other member.
func (c *analysis) onlyItself() bool {
	return !slices.ContainsFunc(c.Peers, func(p Peer) bool { return p.From == FromAddress })
}

// FromAddress is Peer.From for members listed in wsrep_cluster_address.
const FromAddress = "wsrep_cluster_address"

func otherName(c *analysis) *Verdict {
	own := c.option("wsrep_cluster_name")
	for _, n := range c.members() {
		name := n.Sample.Server.ClusterName
		if name == "" || own == "" || name == own {
			continue
		}
		return c.unlessForeign(&Verdict{
			Kind: Refused, Reason: ReasonOtherName,
			Text:     fmt.Sprintf("its wsrep_cluster_name is %s, but %s belongs to %s: the members will refuse it", own, n.Name, name),
			Do:       []string{"Correct wsrep_cluster_name, or wsrep_cluster_address if it leads to the wrong cluster."},
			Evidence: []model.Evidence{{Node: n.Name, Variable: "wsrep_cluster_name", Value: name}, {Node: c.Name, Variable: "wsrep_cluster_name in the option files", Value: own}},
		})
	}
	return nil
}

// unlessForeign withdraws the advice to rename a node if more than its name sets it apart. Renamed, another cluster's
// server would join, and lose its data to an SST.
func (c *analysis) unlessForeign(v *Verdict) *Verdict {
	switch {
	case c.hasOtherHistory():
		v.Text += ". Its data has another history too"
	case c.listsOnlyStrangers():
		v.Text += ". Its wsrep_cluster_address lists none of them"
	default:
		return v
	}
	v.Reason, v.Text = ReasonOtherCluster, v.Text+", so it may be another cluster's server"
	v.Do = []string{"Do not rename it. Check that its address and its ssh name lead to the machine that you mean."}
	return v
}

// hasOtherHistory reports whether the histories of other members are known, and the node's is none of them.
func (c *analysis) hasOtherHistory() bool {
	var theirs []history.Position
	for _, n := range c.members() {
		theirs = append(theirs, history.Position{UUID: n.Status().ClusterStateUUID})
	}
	for _, p := range c.Peers {
		if p.Position != nil {
			theirs = append(theirs, *p.Position)
		}
	}
	own := c.State.Grastate.Value
	if own == nil || !own.HasHistory() {
		return false
	}
	shared := slices.ContainsFunc(theirs, func(p history.Position) bool { return p.UUID == own.UUID })
	return !shared && slices.ContainsFunc(theirs, history.Position.HasHistory)
}

// listsOnlyStrangers reports whether wsrep_cluster_address names members, but none of the other known nodes.
func (c *analysis) listsOnlyStrangers() bool {
	if c.Snapshot == nil || c.onlyItself() {
		return false
	}
	listed := model.Peers(c.address.Text, model.GroupPort)
	return !slices.ContainsFunc(c.Snapshot.Nodes, func(n *model.Node) bool {
		return n.ID != c.Self && slices.ContainsFunc(listed, n.IsPeer)
	})
}

// primaries returns the Primary Components, except one consisting of this node alone.
func (c *analysis) primaries() []*model.Component {
	if c.Snapshot == nil {
		return nil
	}
	alone := func(p *model.Component) bool { return len(p.Nodes) == 1 && p.Nodes[0] == c.Self }
	return slices.DeleteFunc(c.Snapshot.Primaries(), alone)
}

func split(c *analysis) *Verdict {
	n := len(c.primaries())
	if n < 2 {
		return nil
	}
	return &Verdict{
		Kind: Unknown, Reason: "split-brain", Text: fmt.Sprintf("the cluster is split into %d Primary Components, and it is unclear which one the node would join", n),
		Do: []string{"Fix the split brain first (galeratop shows both sides), and leave this node alone until then."},
	}
}

func joining(c *analysis) *Verdict {
	if len(c.primaries()) == 0 {
		return nil
	}
	v, why := c.forecast(), c.divergence()
	plainIST := v.Kind == JoinIST && v.Reason != ReasonDiverged && why == ""
	if !plainIST && c.holdsKeptWrites() {
		return &Verdict{
			Kind: v.Kind, Code: CodeHarm, Reason: reasonKeptWrites, Evidence: v.Evidence,
			Text: "it has the writes of the side that is kept after a split brain, and may get a copy without them",
			Do:   []string{"Do not start it, and remove none of its files: galeratop recover rebuilds the other side."},
		}
	}
	if why == "" || v.Kind == Fails {
		return v
	}
	v.Reason = ReasonDiverged
	switch v.Kind {
	case JoinIST, Join:
		v.Code, v.Text = CodeHarm, why+"; an IST would silently keep what was written there"
		v.Do = []string{needsFullCopy}
	default:
		v.Text = why + "; " + v.Text
		v.Do = append(v.Do, "What only this node has is lost in a full copy: galeratop recover offers to keep it.")
	}
	return v
}

const reasonKeptWrites = "holds-kept-writes"

// holdsKeptWrites does not go by grastate.dat: a node that the losers have voted out has no history there.
func (c *analysis) holdsKeptWrites() bool {
	gone := c.Empty.Value || slices.Contains(c.State.Leftovers.Value, "sst_in_progress")
	return !gone && !c.GivenUp && judge.Of(c.Snapshot).HoldsKeptWrites(c.Self)
}

// ReasonDiverged is the Reason of a verdict on a node with writes that the group lacks. They are lost or kept silently,
// whatever the kind of the verdict.
const ReasonDiverged = "diverged"

const needsFullCopy = "Do not let it rejoin by IST: stop it, keep a copy of its data, " +
	"and remove grastate.dat so that it gets a full copy."

// divergence returns why the node's data is not the group's, or "". A node that was Primary on its own keeps the
// history's UUID, so it would get an IST and report Synced with other rows.
func (c *analysis) divergence() string {
	at := history.Position{Seqno: -1}
	g := c.State.Grastate
	if g.Value != nil {
		at = *cmp.Or(c.Recovered, &g.Value.Position)
	}
	switch n := c.self(); {
	case c.stopped() && g.Known() && (g.Value == nil || !g.Value.HasHistory()):
		return "" // it has no position, so all its data is replaced
	case c.GivenUp:
		return "its side is given up"
	case n != nil && n.Status().InPrimary():
		return ""
	}
	return splitbrain.Why(c.Snapshot, c.Self, at)
}

// forecast says how the node joins the Primary Component.
func (c *analysis) forecast() *Verdict {
	j, missing := c.joiner()
	f := galera.ForecastJoin(c.Snapshot, j, galera.GroupRate(c.Snapshot))
	v := &Verdict{Reason: ReasonForecast, Text: f.Describe(c.Snapshot), Evidence: f.Evidence}
	switch f.Kind {
	case galera.ProspectIST:
		v.Kind, v.Do = JoinIST, []string{"Start it."}
		if galera.Untraced(c.Snapshot, c.Self) {
			v.Do = append(v.Do, "It is unknown "+galera.UnknownLineage+".")
		}
		if f.Apart != "" {
			v.Code, v.Reason, v.Text, v.Do = CodeHarm, ReasonDiverged, f.Apart, []string{needsFullCopy}
		}
	case galera.ProspectSST:
		c.checkSST(v)
	case galera.ProspectImpossible:
		v.Kind, v.Do = Refused, []string{
			"Keep a copy of its data: it holds writes that the cluster does not have. Then let it rejoin by a full copy.",
		}
		if f.Ahead == 0 {
			v.Kind, v.Do = Waits, []string{"Wait until a donor is Synced, then ask again."}
			return cmp.Or(c.unknownDonors(), v)
		}
	default:
		v.Kind, v.Do = Join, []string{"Start it if a full copy (SST) is acceptable too; --accept-sst approves that."}
		if missing != "" {
			v.Text = "it joins, by IST or by SST: " + missing
		}
		if j.Blank != "" {
			return cmp.Or(c.unknownDonors(), v)
		}
	}
	return v
}

func noQuorum(c *analysis) *Verdict {
	m := c.members()
	if m == nil {
		return nil
	}
	return &Verdict{
		Kind: Waits, Reason: "no-primary", Text: "no member that answers is in a Primary Component (" + names(m) + "): the node would wait with them",
		Do: []string{"Restore the cluster first: galeratop shows why it has no Primary Component, and how to get one."},
	}
}

func joiningWithoutSQL(c *analysis) *Verdict {
	p := c.answered(Listens)
	if p == nil {
		return nil
	}
	text := addresses(p) + " listens, so the node finds a member to join"
	_, blank, missing := c.position()
	if runs, _ := c.running(); !runs && blank != "" {
		v := &Verdict{Reason: ReasonMemberListens, Text: text + ", and gets a full copy (SST): " + blank}
		c.checkSST(v)
		return v
	}
	if missing == "" {
		missing = "whether a member still has what it is missing could not be checked over SQL"
	}
	return &Verdict{
		Kind: Join, Reason: ReasonMemberListens, Text: text + "; by IST or by SST: " + missing,
		Do: []string{"Give an account that can log in to the members (-u, -p or an option file) for a better answer, or start it if a full copy (SST) is acceptable too; --accept-sst approves that."},
	}
}

func nobodyKnown(c *analysis) *Verdict {
	p := c.doubtful()
	if p == nil && len(c.Peers) > 0 {
		return nil
	}
	if p == nil {
		return &Verdict{
			Kind: Unknown, Reason: ReasonNoMembers, Text: "no other member is known",
			Do: []string{"Name the other members on the command line."},
		}
	}
	return &Verdict{
		Kind: Unknown, Reason: ReasonMemberUnreachable,
		Text: addresses(p) + " could not be reached, and no other member is alive: unreachable does not mean down",
		Do:   []string{"Check the network and the firewall between this host and those, port 4567 first: the node itself needs it too."},
	}
}

// restores reports whether the node will try to rebuild its last view. A server that
// runs removes the file when it stops.
func (c *analysis) restores() bool {
	if runs, _ := c.running(); runs {
		return false
	}
	on, known := model.ParseBool(c.provider("pc.recovery"))
	return c.State.Gvwstate.Known() && c.State.Gvwstate.Value != nil && (on || !known)
}

func savedView(c *analysis) *Verdict {
	if !c.restores() {
		return nil
	}
	view := c.State.Gvwstate.Value
	if view.Alone() {
		return judgeBootstrap(c, "its gvwstate.dat lists only itself, so it becomes Primary on its own", true)
	}
	return &Verdict{
		Kind: Waits, Reason: ReasonSavedView,
		Text: fmt.Sprintf("no other member is alive, and its gvwstate.dat makes it wait, with its SQL port closed, until all %d members of its last view are back", len(view.Members)),
		Do: []string{
			"Start the other members as well: once all of them are back, the cluster rebuilds itself.",
			"If one of them is lost for good, find the most advanced node and bootstrap from it: galeratop recover guides you through it.",
		},
		Evidence: []model.Evidence{{Node: c.Name, Variable: "gvwstate.dat", Value: strings.Join(view.Members, ", ")}},
	}
}

func nobodyAlive(*analysis) *Verdict {
	return &Verdict{
		Kind: Fails, Reason: ReasonAllDown,
		Text: "no other member is alive, so there is no cluster to join: the server gives up after pc.wait_prim_timeout, 30 s by default",
		Do: []string{"Find the most advanced node and bootstrap from it: galeratop recover guides you through it. " +
			"With --bootstrap, this command says whether it may be this one."},
	}
}
