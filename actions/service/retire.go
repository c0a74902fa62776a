package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/traffic"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/collector/roster"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
)

const retireID = model.Retire

var retireRow = &hostRow{
	id: retireID, name: "Retire", title: "Retire {node}: take it out of the cluster for good",
	about: "takes it out for good, and tells colleagues not to expect it", level: actions.LevelNode,
	does: effect.Stops, checks: []hostCheck{membersRemain, noOwnWrites}, allHosts: true, drains: true,
	tasks: []task{
		{lines: drainLines, run: drain},
		givingUp(task{
			lines: (*hostCase).stopCommands, run: keepingEvidence(stop), verify: hasStopped,
			timeout: 2 * time.Minute, cancellable: true,
		}),
		{lines: announceLines, checks: []hostCheck{serverStopped, membersRemain, noOwnWrites}, run: announceRetirement},
	},
	describe: describeRetirement, unknowns: []string{actions.ShutdownTime},
	verify: "The host is checked until no process uses the data, and the other nodes until they are Primary " +
		"without this one.",
	undo: "Remove the file of the hold, start its service, and undrain it. It counts again once it has joined.",
}

// remaining returns the other members that serve.
func (c *hostCase) remaining() []*model.Node { return c.Others((*model.Node).Synced) }

func membersRemain(c *hostCase) actions.Check {
	rest := model.Names(c.remaining())
	return actions.Require(len(rest) > 0, "the cluster goes on without it", cmp.Or(humanize.And(rest),
		"no other member is Synced")).RefusedAs("last-member")
}

// noOwnWrites keeps writes that are nowhere else from being forgotten with their node.
func noOwnWrites(c *hostCase) actions.Check {
	const text = "it is not known to have writes that the others lack"
	if c.hasOwnWrites() || (!c.node.Synced() && c.loss().Kind == LossWrites) {
		found := c.node.Name + " may have writes of its own: galeratop recover saves them"
		return actions.Require(false, text, found).RefusedAs("own-writes")
	}
	return actions.Require(true, text, "no split brain is on record")
}

func (c *hostCase) drainShift() *traffic.Shift {
	return traffic.New(c.Snapshot, balancer.Drain, traffic.Order{Node: c.node.ID})
}

func drainLines(c *hostCase) ([]string, error) {
	steps := c.drainShift().Steps
	if len(steps) == 0 {
		return []string{"no load balancer has to be told"}, nil
	}
	lines := make([]string, len(steps))
	for i, st := range steps {
		lines[i] = "at " + st.Balancer + ": " + st.Text
	}
	return lines, nil
}

func drain(ctx context.Context, w *hostWork) error {
	shift := w.drainShift()
	w.result = "Nothing had to be sent."
	for _, st := range shift.Steps {
		out := shift.Run(ctx, w.run, w.step, st)
		w.ran, w.result = append(w.ran, out.Ran...), out.Text
		if out.Stage != actions.Done {
			return errors.New(out.Text)
		}
	}
	return nil
}

func describeRetirement(c *hostCase, p *actions.Plan) {
	if q := c.remainingQuorum(); q != nil {
		p.AddRisk(describeRemaining(q))
	}
	if loss := c.loss(); !c.node.Synced() && loss.Kind != LossBehind && loss.Kind != LossEmpty {
		p.AddUnknownRisk("Keep the data of " + c.node.Name + ", which may have writes of its own: " + loss.Why + ".")
	}
	shift := c.drainShift()
	p.AddRisk(shift.Risks()...)
	if c.node.Up() && !shift.Complete() {
		p.AddRisk("Clients that still use " + c.node.Name + " are disconnected, and their transactions rolled back.")
	}
	p.AddRisk(nodes.LinkEffects(c.Case)...)
	describeEvidence(c, p)
	describeHold(c, p)
	p.AddEffect(c.addressAdvice("The option files of %s then need %s instead.")...)
}

// remainingQuorum returns that of the Primary Component without the node, or nil if it is unknown.
func (c *hostCase) remainingQuorum() *model.Quorum {
	if p := c.SolePrimary(); p != nil && p.Quorum != nil {
		return p.Quorum.Without(c.node.ID)
	}
	return nil
}

func describeRemaining(q *model.Quorum) string {
	if len(q.Votes) == 1 {
		return "Only " + q.Votes[0].Name + " is left. If it fails, the cluster is down."
	}
	text := fmt.Sprintf("%d members are left. %s", len(q.Votes), actions.LeavingQuorum(q))
	if q.EvenSplit {
		text += " An even split stops both halves."
	}
	return text
}

// addressList returns another node's wsrep_cluster_address, as its next start would read it if that is known.
func (c *hostCase) addressList(n *model.Node) hostport.Group {
	const name = "wsrep_cluster_address"
	if r := c.subject.Reading(n.ID); r != nil && r.State != nil && r.State.Options.Known() {
		return hostport.ParseGroup(r.State.Options.Value.Values[name])
	}
	return hostport.ParseGroup(n.Setting(name))
}

func (c *hostCase) isEntryOfNode(entry string) bool {
	return slices.ContainsFunc(model.Peers(hostport.Scheme+entry, c.node.GroupPort()), c.node.IsPeer)
}

// addressAdvice returns what to put into the others' option files. The format takes the nodes and their option.
func (c *hostCase) addressAdvice(format string) (lines []string) {
	byOption := map[string][]string{}
	for _, n := range c.Others(func(n *model.Node) bool { return !n.Plain() }) {
		list := c.addressList(n)
		if !list.HasScheme {
			lines = append(lines, "The wsrep_cluster_address of "+n.Name+" is unknown: check it yourself.")
		}
		if !slices.ContainsFunc(list.Entries, c.isEntryOfNode) {
			continue
		}
		kept := slices.DeleteFunc(list.Entries, func(entry string) bool { return entry == "" || c.isEntryOfNode(entry) })
		if len(kept) == 0 { // an empty list would bootstrap a second cluster
			for _, o := range c.remaining() {
				place := o.GroupAddress()
				place.Host = cmp.Or(place.Host, hostport.Host(o.Address))
				kept = append(kept, place.String())
			}
		}
		option := "wsrep_cluster_address=" + hostport.Scheme + strings.Join(kept, ",")
		option = model.Printable(strings.TrimSuffix(option+"?"+list.Options, "?"), 1000)
		byOption[option] = append(byOption[option], n.Name)
	}
	for _, option := range slices.Sorted(maps.Keys(byOption)) {
		lines = append(lines, fmt.Sprintf(format, humanize.And(byOption[option]), option))
	}
	if lines == nil {
		return []string{"No other node has " + c.node.Name + " in its wsrep_cluster_address."}
	}
	return lines
}

func announceLines(c *hostCase) ([]string, error) {
	return []string{"append to " + hostnotes.File + " on the other hosts", "forget " + c.node.Name + " here"}, nil
}

// announceRetirement leaves the note for colleagues, and then forgets the node on this machine.
func announceRetirement(ctx context.Context, w *hostWork) error {
	options := &w.run.Runner.Options
	retired := &hostnotes.Retired{Name: w.node.OwnName(), Addresses: w.node.Addresses(), Hosts: w.node.Hosts()}
	for _, n := range w.remaining() {
		for _, entry := range w.addressList(n).Entries {
			if w.isEntryOfNode(entry) {
				retired.Hosts = lists.AppendNew(retired.Hosts, hostport.Host(entry))
			}
		}
	}
	note := hostnotes.Note{At: options.Clock(), Retired: retired}
	if !host.TakesNotes(w.hosts.Transport) {
		w.note("These hosts take no notes, so tell your colleagues yourself.")
	}
	if err := w.hosts.LeaveNotes(ctx, w.remaining(), func(*model.Node) hostnotes.Note { return note }); err != nil {
		w.note(humanize.Sentence(err.Error()))
	}
	if err := w.forget(options.Roster, note.At); err != nil {
		w.note(humanize.Join(w.node.Name+" could not be forgotten on this machine.", err.Error()))
	}
	if w.node.Seed || w.node.Expected {
		w.note("Remove " + w.node.Name + " from config.toml, or from your command line.")
	}
	w.result = w.node.Name + " is retired."
	// Not by note, which would mask a list with ports like the password in a URL.
	advice := w.addressAdvice("Put this into the option files of %s:\n%s")
	w.run.Note = strings.TrimSpace(w.run.Note + " " + strings.Join(advice, "\n") + "\nThey need no restart.")
	return nil
}

func (w *hostWork) forget(file roster.File, now time.Time) error {
	if file.Path == "" {
		return nil
	}
	var refused error
	_, err := file.Update(func(c *roster.Clusters) bool {
		_, _, refused = c.Forget(w.node.Address, w.clusterName(), now)
		return refused == nil
	})
	return cmp.Or(err, refused)
}

// RetireLeft reports whether the last run on a stopped node was a retirement that ended half way.
func RetireLeft(history *actions.History, n *model.Node, now time.Time) bool {
	onNode := func(s actions.PastStep) bool { return s.RanOn(n.Name, n.Address) }
	begun := func(s actions.PastStep) bool {
		return s.Stage != actions.Waiting.String() && s.Stage != actions.Stopped.String()
	}
	for _, r := range slices.Backward(history.Runs) {
		if !slices.ContainsFunc(r.Steps, onNode) || !slices.ContainsFunc(r.Steps, begun) {
			continue
		}
		const longestStop = 5 * time.Minute
		hasReturned, isOver := n.Member.After(r.Last.Add(longestStop)), r.Ended || !r.Alive(now)
		if hasReturned || !isOver {
			return false
		}
		return r.Action == retireID && r.Stage != actions.Done.String()
	}
	return false
}
