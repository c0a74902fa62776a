package service

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/host/operations"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// Plan builds the plan for an operation on a node's host.
func Plan(s *model.Snapshot, session actions.Session, o actions.HostOrder) *actions.Plan {
	row := hostRowOf(o.ID)
	if row == nil {
		p := &actions.Plan{Action: o.ID, Title: o.ID, Session: session}
		p.Reject(actions.NewRefusal(actions.CodeUnknownAction, "there is no operation "+o.ID+" on a host"))
		return p
	}
	c := newHostCase(s, newSubject(s, row, o), nil)
	c.announce()
	return c.plan(session, nil, 0)
}

func newSubject(s *model.Snapshot, row *hostRow, o actions.HostOrder) *hostSubject {
	subject := &hostSubject{
		row: row, order: o, before: s.Node(o.Node), stamp: s.At.UTC().Format("20060102T150405Z"), readings: map[string]*inventory.Reading{},
		locks: map[string]*operations.Lock{}, outside: outsiders(s, row, o.Node), members: otherMembers(s, o.Node),
	}
	subject.addReadings(slices.SortedFunc(slices.Values(o.Readings), func(a, b *inventory.Reading) int { return a.At.Compare(b.At) })...)
	subject.initial = subject.readings[o.Node]
	return subject
}

func replan(s *model.Snapshot, session actions.Session, p *actions.Plan, from int) *actions.Plan {
	return planHost(s, session, p.Subject.(*hostSubject), p, from)
}

func newHostCase(s *model.Snapshot, subject *hostSubject, declared []string) *hostCase {
	s = galera.ClusterOf(s, subject.order.Node)
	n := s.Node(subject.order.Node)
	if subject.row.does.Elects() && s.Members().Node(subject.order.Node) != nil {
		s = s.Members()
	}
	return &hostCase{
		Case: nodes.CaseOf(s, n, declared), node: n, before: subject.before, declared: declared, subject: subject, hosts: subject.order.Hosts,
	}
}

// planHost builds a plan starting at task from. old is the plan being rebuilt, or nil.
func planHost(s *model.Snapshot, session actions.Session, subject *hostSubject, old *actions.Plan, from int) *actions.Plan {
	var declared []string
	if old != nil {
		declared = old.Declared
	}
	return newHostCase(s, subject, declared).plan(session, old, from)
}

func (c *hostCase) plan(session actions.Session, old *actions.Plan, from int) *actions.Plan {
	row := c.subject.row
	p := &actions.Plan{
		Action: row.id, Cluster: cmp.Or(session.Cluster, c.Cluster), Level: session.Raise(row.level),
		Verify: row.verify, Undo: row.undo, Declared: c.declared,
		Subject: c.subject, Tick: c.Tick, Session: session,
		Host: c.subject.order.Node, Replaces: row.replaces, Outside: c.subject.outside,
	}
	p.AddUnknown(row.unknowns...)
	if c.node == nil {
		p.Title = strings.ReplaceAll(row.title, "{node}", c.subject.order.Node)
		p.Reject(actions.NewRefusal(actions.CodeNodeGone, actions.ErrNodeGone.Error()))
		return p
	}
	p.Title = strings.ReplaceAll(row.title, "{node}", c.node.Name)
	p.Route = c.route()
	if session.ReadOnly {
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	}
	if c.lost(c.node.ID) && row.id == Stop {
		p.GivenUp = []string{c.node.Name}
	}
	known := c.checkAll(p, from)
	if known && row.dangerous != nil && row.dangerous(c) {
		p.Level = actions.LevelCluster
	}
	if p.Word = actions.ConfirmName(c.Snapshot, c.node); p.Level == actions.LevelCluster {
		p.Word = p.Cluster
	}
	c.describe(p, known)
	if known {
		c.steps(p, old, from)
	}
	return p
}

// describe adds the effects and the risks. read is whether the host was read.
func (c *hostCase) describe(p *actions.Plan, read bool) {
	row := c.subject.row
	if row.does.Elects() {
		p.AddUnknownRisk(effect.SplitBrain)
	}
	switch {
	case slices.ContainsFunc(p.Checks, forbidsStart):
		p.AddEffect("No effect is predicted until preflight lets " + c.node.Name + " start.")
	case read:
		row.describe(c, p)
		p.AddRisk(c.lostEvents()...)
	}
	c.addUnknowns(p, read)
}

var (
	// transports are the programs of a host command that lead to another host or into a container.
	transports = []string{"ssh", "kubectl", "oc", "docker", "podman", "nerdctl", "crictl", "lxc", "incus"}
	// wrappers stay on this machine.
	wrappers = []string{"sudo", "doas", "env", "nice", "ionice", "timeout", "runuser"}
)

// route describes where the commands run and through which transport.
func (c *hostCase) route() string {
	if !c.hosts.Known() {
		return "On " + c.node.Name + "."
	}
	way := c.hosts.Transport
	var programs []string
	for _, word := range way.Prefix {
		if name := path.Base(word); slices.Contains(transports, name) && !slices.Contains(programs, name) {
			programs = append(programs, name)
		}
	}
	if programs == nil {
		if way.Local() || (!way.PerHost() && slices.Contains(wrappers, path.Base(way.Prefix[0]))) {
			return "On this machine."
		}
		programs = []string{"the configured host_command"}
	}
	where := c.node.Name
	if name, _ := c.hosts.Of(c.node); way.PerHost() && name != where {
		where += " (" + name + ")"
	}
	return "On " + where + ", over " + humanize.And(programs) + "."
}

// checkAll adds a task's preconditions. It reports whether the host was read; if not, the other checks would prove
// nothing.
func (c *hostCase) checkAll(p *actions.Plan, from int) (known bool) {
	c.task = from
	if !c.addManager(p) {
		return false
	}
	found := hostRead(c)
	p.Add(found)
	if found.Verdict != actions.Met {
		return false
	}
	if o := c.subject.order.Others; o != nil && from == 0 && !c.subject.running() {
		alone := actions.Require(len(o.Busy) == 0, "no other console is working on the cluster", cmp.Or(strings.Join(o.Busy, "; "), "none of this account, on this machine"))
		alone.ID.Name = "sole-console"
		p.Add(alone.RefusedAs(actions.CodeBusy))
	}
	if twins := c.sharedDataDir(); twins != nil {
		p.Add(*twins)
	}
	if holder := c.lockHolder(); holder != nil {
		p.Add(*holder)
	}
	for _, check := range c.subject.row.checksBefore(from) {
		p.Add(check(c))
	}
	if from == 0 && c.subject.row.drains {
		for _, check := range c.drainShift().Checks() {
			p.Add(check)
		}
	}
	if from == 0 && c.subject.row.starts() {
		c.addLastStart(p)
	}
	return true
}

// steps adds the commands of the remaining tasks, and refuses the plan if they differ from those confirmed.
func (c *hostCase) steps(p, old *actions.Plan, from int) {
	tasks := c.subject.row.tasks
	for i := from; i < len(tasks); i++ {
		lines, err := tasks[i].lines(c)
		switch {
		case errors.Is(err, errNoChange) && p.Refusal() != "":
			return // the existing refusal is more specific
		case err != nil:
			p.Reject(actions.NewRefusal("no-command", err.Error()))
			return
		}
		p.Steps = append(p.Steps, actions.Step{
			Node: c.node.ID, Name: c.node.Name, Text: strings.Join(lines, "; "), About: tasks[i].about, Target: i,
		})
	}
	if old == nil {
		return
	}
	for i := range p.Steps {
		if was := old.Steps[from+i].Text; p.Steps[i].Text != was {
			p.Reject(actions.NewRefusal("command-changed", "the command is no longer the one that was shown: "+p.Steps[i].Text+" instead of "+was))
		}
	}
}

// hostCheck is one precondition of an operation on a host.
type hostCheck func(*hostCase) actions.Check

// hostRead requires a reading of the node's host.
func hostRead(c *hostCase) actions.Check {
	text := "the host of " + c.node.Name + " can be read"
	r := c.reading()
	switch {
	case !c.hosts.Known():
		return actions.Require(false, text, "no host access: "+access.UseSSH).RefusedAs("no-host-command")
	case r == nil || r.State == nil:
		return actions.Unproven(text, "the host has not been read yet").RefusedAs("host-unread")
	case r.Err != nil:
		return actions.Unproven(text, r.Err.Error()).RefusedAs("host-unreachable")
	case !c.subject.running() && c.At.Sub(r.At) > actions.MaxReadingAge:
		return actions.Unproven(text, "the last reading is "+humanize.Span(c.At.Sub(r.At))+" old: read it again").RefusedAs("reading-stale")
	}
	name, _ := c.hosts.Of(c.node)
	return actions.Require(true, text, name+" was read "+humanize.Span(max(c.At.Sub(r.At), 0))+" ago")
}

// commands returns the command lines of a service operation.
func (c *hostCase) commands(op operations.Operation) ([]string, error) {
	r := c.reading()
	if r.Service == nil {
		return nil, r.ServiceErr
	}
	if transport.IsUnreachable(r.ServiceErr) && len(r.Service.Custom) == 0 { // and not a host without an init system
		return nil, r.ServiceErr
	}
	steps, err := r.Service.Steps(op)
	if err != nil {
		return nil, err
	}
	name, _ := c.hosts.Of(c.node)
	lines := make([]string, len(steps))
	for i := range steps {
		_, command, err := steps[i].Route(c.hosts.Transport, name)
		if err != nil {
			return nil, err
		}
		lines[i] = model.Printable(quote.ShellLine(command.Argv), 1000)
	}
	return lines, nil
}

// addUnknowns adds the unknowns specific to this case. read is whether the host was read.
func (c *hostCase) addUnknowns(p *actions.Plan, read bool) {
	if o := c.subject.order.Others; o != nil {
		for _, run := range o.Interrupted {
			p.AddUnknownRisk(humanize.Join("A run may have been left half done when its console died.", run))
		}
	}
	if !read {
		return
	}
	if c.subject.row.id == Start && !needsSST(c) && galera.Untraced(c.Snapshot, c.node.ID) {
		p.AddUnknownRisk("It is unknown " + galera.UnknownLineage + ".")
	}
	if a := c.lastAttempt(); a != nil && c.task == 0 && c.subject.row.starts() && !c.cures(a) {
		p.AddUnknownRisk("The cause of the last failed start of " + c.node.Name + " may remain. " + a.Cure())
	}
	p.AddUnknown(c.lockUnknowns()...)
	if f := c.reading().Start; f != nil && f.NotResolved != "" && c.subject.row.starts() {
		const text = "The server may reject its options, since only its option files were read."
		p.AddUnknown(humanize.Join(text, f.NotResolved))
	}
}
