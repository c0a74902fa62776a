package service

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

const startsAgainText = "it can be started again from here"

// StartsAgain checks that the order's node could be read and started after a stop. It is Unknown if its host
// was not read, or the group has to change first. Unless o.ID is Restart, an upgrade may come in between. If it is
// a bootstrap, the stop is that of all other nodes.
func StartsAgain(s *model.Snapshot, o actions.HostOrder) actions.Check {
	c := newHostCase(s, newSubject(s, hostRowOf(Stop), o), nil)
	if found := hostRead(c); found.Verdict != actions.Met {
		return actions.Unproven(startsAgainText, found.Evidence).RefusedAs(found.Code)
	}
	switch {
	case TaskOf(o.ID) == playbook.Force:
		return c.bootstrapsLater()
	case o.ID == Restart:
		return c.wayBack(mayStart())
	case c.Divergence(c.node.ID) != nil:
		return c.wayBack(nil) // the recovery comes first, and judges its start by SST
	}
	return c.wayBack(mayStart(upgraded))
}

// bootstrapsLater leaves open whether the node is the most advanced one: that shows only once all are stopped.
func (c *hostCase) bootstrapsLater() actions.Check {
	if found := dataKnown(c); found.Verdict != actions.Met && !c.safe() {
		return found // it could not be marked safe
	}
	for _, check := range []hostCheck{dataKnown, cachePathKnown} {
		if found := check(c); found.Verdict != actions.Met && c.subject.order.ID == bootstrapAnew {
			return found
		}
	}
	if _, err := c.commands(operations.Bootstrap); err != nil {
		return actions.Require(false, startsAgainText, err.Error()).RefusedAs("no-start-command")
	}
	return mayStart(othersStopped, asFirst, marked)(c)
}

// passing are the refusals of a start that end when the group changes.
var passing = []string{CodeNoPrimary, CodeCannotJoin}

// wayBack checks what a start needs on the host, and then what judge says of it. judge may be nil.
func (c *hostCase) wayBack(judge hostCheck) actions.Check {
	lines, err := c.commands(operations.Start)
	switch state := c.state(); {
	case state.OneWay != "":
		return actions.Require(false, startsAgainText, state.OneWay).RefusedAs("one-way")
	case err != nil && c.reading().ServiceErr != nil:
		return actions.Unproven(startsAgainText, c.reading().ServiceErr.Error()).RefusedAs("no-start-command")
	case err != nil:
		return actions.Require(false, startsAgainText, err.Error()).RefusedAs("no-start-command")
	}
	if judge != nil {
		if found := judge(c); found.Verdict != actions.Met {
			if slices.Contains(passing, found.Code) {
				found.Verdict = actions.Unknown
			}
			found.Text, found.ID, found.Waivers = startsAgainText, actions.CheckID{}, nil
			return found
		}
	}
	return actions.Require(true, startsAgainText, "by "+strings.Join(lines, "; "))
}

// startsAgain guards a stop. To keep a server stopped can be just what is wanted, so it may be overridden. What
// would keep a node from joining can be corrected while it is down, and must not delay the stop of one that serves
// nobody, or the wrong side.
func startsAgain(c *hostCase) actions.Check {
	var judge hostCheck
	switch {
	case c.Primary() == nil || c.lost(c.node.ID) || c.Divergence(c.node.ID) != nil:
	case c.lastMustRestart():
		judge = (*hostCase).bootstrapsLater
	default:
		judge = mayStart(upgraded)
	}
	found := c.wayBack(judge)
	if found.Verdict != actions.Met {
		risk := c.node.Name + " stays down until someone starts it by hand."
		found.Waivers = []actions.Waiver{{Risk: risk, Words: "leave it stopped", Deliberate: found.Verdict == actions.Failed}}
	}
	return found
}

// survivesRestart requires a container that is still there to be started, unless one configured command restarts it.
func survivesRestart(c *hostCase) actions.Check {
	if why := c.state().OneWay; why != "" && len(c.hosts.Custom[operations.Restart]) == 0 {
		return actions.Require(false, startsAgainText, why).RefusedAs("one-way")
	}
	if hold := c.state().Hold; hold != "" {
		return actions.Require(false, startsAgainText, c.node.Name+" is held by "+hold).RefusedAs("held")
	}
	return actions.Require(true, startsAgainText, "the restart does that")
}

// startCommands returns the commands of a start, after what is done before them.
func (c *hostCase) startCommands(op operations.Operation) ([]string, error) {
	lines, err := c.commands(op)
	if r := c.reading(); r.State.Hold != "" && r.NoHold != nil {
		return nil, fmt.Errorf("remove %s on its host first, since galeratop cannot lift that hold: %w",
			r.State.Hold, r.NoHold)
	}
	if c.holdFile() != "" {
		lines = slices.Insert(lines, 0, "lift the hold")
	}
	return append(c.reading().Service.Preparations(op), lines...), err
}
