package preflight

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

const (
	writeMembers      = "Put the full list of members into wsrep_cluster_address of %s, and check the other hosts for the same line."
	startMostAdvanced = "Bootstrap from the most advanced node instead: galeratop recover guides you through it."
	doNotStart        = "Do not start or restart this node, and keep configuration management from doing so."
)

// byCommand reports whether a command line that no unit makes is what bootstraps.
func (c *analysis) byCommand() bool {
	unit := &c.State.Unit.Value
	return unit.Command != "" && unit.BootstrapArgument() != nil && !unit.BootstrapArgument().Transient
}

func (c *analysis) bootstrapPlace() string {
	if c.byCommand() {
		return "command"
	}
	return "option files"
}

// cure says how to make the start join.
func (c *analysis) cure() string {
	if unit := &c.State.Unit.Value; c.byCommand() {
		return "For " + c.Name + " to join, " + unit.Cure() + "; wsrep_cluster_address must list the members."
	}
	return cmp.Or(c.State.BootstrapCure(), fmt.Sprintf(writeMembers, c.Name))
}

// refused reports whether Galera is certain to refuse the bootstrap because safe_to_bootstrap is 0.
func (c *analysis) refused() bool {
	why, _ := c.bootstraps()
	safe, known, _ := c.safe()
	return why != "" && c.certain() && c.checksSafeFlag() && known && !safe
}

func bootstrapRefused(c *analysis) *Verdict {
	if !c.refused() {
		return nil
	}
	why, byHand := c.bootstraps()
	v := &Verdict{
		Kind: Refused, Reason: ReasonNotSafe,
		Text: why + ", and its grastate.dat says safe_to_bootstrap: 0: Galera refuses to bootstrap from a node that did not leave last",
		Do:   []string{c.cure()},
	}
	if byHand {
		v.Do = []string{"Find the most advanced node and bootstrap from it: galeratop recover guides you through it."}
	}
	v.Do = append(v.Do, "Do not set safe_to_bootstrap to 1 to get past this.")
	return v
}

// secondCluster precedes all other rules: any other fault may have been misread, or be fixed before the next start.
func secondCluster(c *analysis) *Verdict {
	why, _ := c.bootstraps()
	alive := c.alive()
	if why == "" || alive == "" || c.refused() {
		return nil
	}
	v := &Verdict{
		Kind: SecondCluster, Reason: ReasonOthersAlive,
		Text: why + ", while others are alive (" + alive + "): the node would bootstrap a second cluster and take writes there",
		Do:   []string{doNotStart, c.cure()},
	}
	switch _, known, evidence := c.safe(); {
	case !known:
		v.Text += " (unless Galera refuses: " + evidence + ")"
	case len(c.Options.Value.Faults) > 0:
		v.Text += " (though for now it would stop soon after: " + c.Options.Value.Faults[0] + ")"
	case c.Provider.Known() && !c.Provider.Value && c.option("wsrep_provider") != "":
		v.Text += " (as soon as its library " + c.option("wsrep_provider") + " is installed)"
	}
	return v
}

func bootstrapPeersUnknown(c *analysis) *Verdict {
	why, _ := c.bootstraps()
	if why == "" || c.allPeersDown() {
		return nil
	}
	v := &Verdict{Kind: Unknown, Reason: ReasonMembersUnknown, Do: []string{doNotStart}}
	if p := c.doubtful(); p != nil {
		v.Text = why + ", and whether " + addresses(p) + " is alive could not be checked: if it is, this bootstraps a second cluster"
		v.Do = append(v.Do, "Check on the hosts of those members whether their servers are running.")
	} else {
		v.Text = why + ", and no other member is known: if there is one, this bootstraps a second cluster"
		v.Do = append(v.Do, "Name the other members on the command line.")
	}
	if _, byHand := c.bootstraps(); !byHand {
		v.Do = append(v.Do, c.cure())
	}
	return v
}

func bootstrapAlone(c *analysis) *Verdict {
	why, byHand := c.bootstraps()
	if why == "" {
		return nil
	}
	return judgeBootstrap(c, why, byHand)
}

// bootstrapsOtherName applies if no other member could join the cluster that the node starts.
func bootstrapsOtherName(c *analysis) *Verdict {
	own := c.option("wsrep_cluster_name")
	why, _ := c.bootstraps()
	if why == "" || own == "" || len(c.ClusterNames) == 0 || slices.Contains(c.ClusterNames, own) {
		return nil
	}
	return c.unlessForeign(&Verdict{
		Kind: SecondCluster, Reason: ReasonOtherName,
		Text: "its wsrep_cluster_name is " + own + ", but that of the others is " + c.ClusterNames[0] +
			": it would start a cluster that they cannot join",
		Do: []string{"Correct wsrep_cluster_name, so that all members have the same."},
	})
}

// bootstrapUnknown applies if it is unknown whether the start bootstraps.
func bootstrapUnknown(c *analysis) *Verdict {
	if c.State.Bootstraps.Known() {
		return nil
	}
	return &Verdict{
		Kind: Unknown, Reason: "bootstrap-unknown", Text: "whether something makes this start bootstrap a cluster could not be read: " + c.State.Bootstraps.Unknown,
		Do: []string{"Check what the service unit passes to the server: systemctl cat, and the files named in its EnvironmentFile= lines."},
	}
}

// restoresBesideOthers applies to a node that was alone in its last Primary Component: it becomes Primary again unless
// it reaches others first. Any live members were bootstrapped without it or are waiting for it.
func restoresBesideOthers(c *analysis) *Verdict {
	alive := c.alive()
	if !c.restores() || !c.State.Gvwstate.Value.Alone() || alive == "" {
		return nil
	}
	v := &Verdict{
		Kind: Unknown, Reason: "restores-primary",
		Text: "its gvwstate.dat says that it was the only member of the Primary Component, and others are alive without it (" + alive +
			"): they may lack some of its writes, and it makes itself Primary again if it cannot reach them",
		Do: []string{
			"Find out which side has the newer data before it is started: galeratop recover compares them.",
			"If that is the others: keep a copy of its data, and remove grastate.dat, gvwstate.dat and galera.cache, so that it gets a full copy.",
		},
	}
	if !slices.ContainsFunc(c.answered(Listens), func(p Peer) bool { return p.From == FromAddress }) {
		v.Kind = SecondCluster
		v.Text = "its gvwstate.dat lists only itself, so it makes itself Primary, while others are alive that its wsrep_cluster_address does not name (" + alive + ")"
		v.Do = slices.Insert(v.Do, 0, doNotStart)
	}
	return v
}

// judgeBootstrap decides whether this is the right node to bootstrap from, given that no other is alive.
func judgeBootstrap(c *analysis, why string, byHand bool) *Verdict {
	if c.Chosen {
		return rightBootstrap(c, why+", no other member is alive, and none is more advanced", byHand)
	}
	if v := c.wrongSide(why); v != nil {
		return v
	}
	_, known, evidence := c.safe()
	if !known {
		return &Verdict{Kind: Unknown, Reason: "grastate-unknown", Text: why + ", and whether it left last is unknown: " + evidence, Do: []string{doNotStart}}
	}
	if runs, _ := c.running(); runs {
		return rightBootstrap(c, why+", and it is the last running member", byHand)
	}
	at, blank, missing := c.position()
	if p := c.ahead(at.UUID, at.Seqno); p != nil && missing == "" {
		return &Verdict{
			Kind: LosesWrites, Reason: ReasonBehind,
			Text:     fmt.Sprintf("%s, but %s is at %s: writes that only that one has would be lost", why, p.Address, p.Position),
			Do:       []string{startMostAdvanced},
			Evidence: []model.Evidence{{Node: p.Address, Variable: "position", Value: p.Position.String()}},
		}
	}
	switch {
	case blank != "":
		return &Verdict{
			Kind: Unknown, Reason: ReasonNoData,
			Text: why + ", and " + blank + ": it would bootstrap a new, empty cluster, and whether the others have data is unknown",
			Do: []string{
				"Check on the other hosts whether they have data: if so, bootstrap from one of those. " +
					"Only a brand-new cluster starts with an empty node.",
				doNotStart,
			},
		}
	case missing != "":
		return &Verdict{
			Kind: Unknown, Reason: ReasonPositionUnknown,
			Text: why + ", no other member is alive, but whether its data is the newest is unknown: " + missing,
			Do:   []string{"Recover its position (--recover-position), and compare it with the others'."},
		}
	}
	if g := c.State.Grastate.Value; g != nil && !g.SafeToBootstrap {
		// Only an address that skips the check comes here.
		return &Verdict{
			Kind: LosesWrites, Reason: ReasonNotSafe,
			Text: why + ", and its grastate.dat says safe_to_bootstrap: 0: it did not leave last, so another node has newer data",
			Do:   []string{startMostAdvanced, c.cure()},
		}
	}
	return rightBootstrap(c, why+", no other member is alive, and "+evidence, byHand)
}

// wrongSide applies to a node that was Primary apart from others. It may well have left last, and with the highest seqno.
func (c *analysis) wrongSide(why string) *Verdict {
	switch {
	case c.GivenUp || (c.Snapshot != nil && judge.Of(c.Snapshot).HasDiverged(c.Self)):
		return &Verdict{
			Kind: LosesWrites, Reason: ReasonLostSide,
			Text: why + ", but its side of a split brain is not the one that is kept: it lacks the writes of that one",
			Do:   []string{"Bootstrap from a node of the side that is kept: galeratop recover guides you through it."},
		}
	case c.Minority:
		return &Verdict{
			Kind: Unknown, Reason: ReasonMinority,
			Text: why + ", but it last was Primary without most of the others: whether they took writes too is unknown",
			Do:   []string{"Compare all nodes first: galeratop recover guides you through it."},
		}
	}
	return nil
}

// rightBootstrap returns the verdict for the right node.
func rightBootstrap(c *analysis, text string, byHand bool) *Verdict {
	v := &Verdict{
		Kind: Bootstrap, Reason: ReasonLeftLast, Text: text,
		Do: []string{"Start it first, as the bootstrap node; wait until it is Synced, then start the others one by one."},
	}
	if !byHand {
		v.Code = CodeConsent
		v.Do = append(v.Do, "Then remove this from the "+c.bootstrapPlace()+": the next restart would bootstrap again. "+c.cure())
	}
	return v
}

// ahead returns a peer with newer data or another history, or nil.
func (c *analysis) ahead(uuid string, seqno int64) *Peer {
	for i := range c.Peers {
		p := &c.Peers[i]
		if p.Position != nil && p.Position.Exact() && (p.Position.UUID != uuid || p.Position.Seqno > seqno) {
			return p
		}
	}
	return nil
}
