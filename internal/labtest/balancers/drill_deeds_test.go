package balancers

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/labtest"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/cli"
)

// drillDeed is what is done in a round. Nobody types the words that override a refusal.
type drillDeed struct {
	name string
	do   func(*round)
	fits func(drillLayout, drillState) bool // nil: always
}

func reloads(l drillLayout, _ drillState) bool { return l.reloads }
func serves(l drillLayout, _ drillState) bool  { return l.serves }

// rolls leaves out the states in which a rolling restart only waits, as each of them has it do in a deed of its own.
func rolls(_ drillLayout, s drillState) bool {
	return slices.Contains([]string{"well", "heavier", "read-only"}, s.name)
}

var recoverDeed = drillDeed{name: "recover", do: (*round).recover}

var drillDeeds = []drillDeed{
	{name: "drain", do: func(r *round) { r.drain(r.node()) }},
	{name: "drain and undrain", do: func(r *round) { r.drainThen(r.undrain) }},
	{name: "two drains", do: (*round).twoDrains},
	{name: "drain and stop", do: func(r *round) { r.drainThen(r.stop) }},
	{name: "drain, restart and undrain", do: func(r *round) { r.drainThen(r.restart, r.undrain) }},
	{name: "stop", do: func(r *round) { r.stop(r.node()) }},
	{name: "restart", do: func(r *round) { r.restart(r.node()) }},
	{name: "rolling", do: func(r *round) { r.rolling(nil) }},
	{name: "rolling that is killed", do: func(r *round) { r.rolling(func(p *drillProcess) { p.kill() }) }, fits: rolls},
	{
		name: "rolling with a reload", do: func(r *round) { r.rolling(func(*drillProcess) { r.reload() }) },
		fits: func(l drillLayout, s drillState) bool { return l.reloads && rolls(l, s) },
	},
	{name: "drain and reload", do: func(r *round) { r.drainThen(r.reloadDrained) }, fits: reloads},
	{name: "reloads", do: (*round).reloads, fits: serves},
	{name: "serve is killed", do: func(r *round) { r.front.restartServe() }, fits: serves},
}

func (r *round) drainThen(more ...func(*cluster.Node)) {
	n := r.node()
	if !r.drain(n) {
		return
	}
	for _, do := range more {
		time.Sleep(3 * time.Second)
		r.checkClaims()
		do(n)
	}
}

func (r *round) twoDrains() {
	first := r.node()
	r.drain(first)
	r.drain(pick(r, r.others(first)))
}

func (r *round) drain(n *cluster.Node) bool {
	done := r.act(pick(r, []string{"drain", "drain", "drain-kill"}), n)
	if since := time.Now(); done {
		r.claims[n.Name+" is drained"] = func() error {
			if slices.Contains(r.clients.Nodes(since), n.Name) {
				return errors.New("it has served clients since")
			}
			return nil
		}
	}
	return done
}

func (r *round) undrain(n *cluster.Node) {
	drained := r.claims[n.Name+" is drained"]
	delete(r.claims, n.Name+" is drained")
	if r.act("undrain", n) {
		r.claimReturned(n)
	} else if drained != nil {
		r.claims[n.Name+" is drained"] = drained
	}
}

func (r *round) claimReturned(n *cluster.Node) {
	r.claims[n.Name+" is returned"] = func() error {
		for _, s := range r.front.balancers {
			c := balancer.New(s)
			reading, err := c.Read(r.Context())
			c.Close()
			held := func(b model.Backend) bool { return b.Address == n.Address && b.State.Held() }
			if err != nil || slices.ContainsFunc(reading.Backends, held) {
				return fmt.Errorf("%s: %+v, %w", s.Name, reading, err)
			}
		}
		return nil
	}
}

func (r *round) stop(n *cluster.Node) {
	if r.act(service.Stop, n) {
		r.claims[n.Name+" is stopped"] = func() error {
			if n.Running() {
				return errors.New("it runs")
			}
			return nil
		}
	}
}

func (r *round) restart(n *cluster.Node) {
	if before := n.PID(); r.act(service.Restart, n) {
		r.claimRestarted(n, before)
		r.endTwoWriters()
	}
}

func (r *round) claimRestarted(n *cluster.Node, before int) {
	r.claims[n.Name+" is back"] = func() error {
		s, err := n.Status(r.Context(), "wsrep_local_state_comment", "wsrep_cluster_size")
		if err != nil || n.PID() == before || s["wsrep_local_state_comment"] != "Synced" || s["wsrep_cluster_size"] == "1" {
			return fmt.Errorf("process %d, was %d: %v, %w", n.PID(), before, s, err)
		}
		return nil
	}
}

// reload is not galeratop's doing. What it does to the clients is excused, except in the configuration that we publish.
func (r *round) reload() {
	r.checkClaims()
	if r.front.forgets {
		clear(r.claims) // as each drain says
	}
	r.note("the balancer is reloaded")
	r.front.reload()
	if r.front.restartServe == nil {
		r.outage, r.twoWriters = max(r.outage, warnedOutage), true
		time.Sleep(r.front.afterReload)
		r.clients.Reconnect()
	}
}

// reloadDrained drains again where the plan has said that a reload puts the node back.
func (r *round) reloadDrained(n *cluster.Node) {
	r.reload()
	if r.front.forgets {
		r.act("drain", n)
		r.clients.Reconnect()
	}
}

func (r *round) reloads() {
	for range 4 {
		r.reload()
		time.Sleep(time.Duration(r.random.IntN(4000)) * time.Millisecond)
	}
}

// console starts one that has seen nothing yet.
func (r *round) console() (c *actiontest.Console, stop func()) {
	a := cli.New(cli.Setup{Out: io.Discard, Err: io.Discard})
	runner, stop, err := a.Runner(r.Context(), labtest.Target(r.T, a, r.cluster, r.front.toml()),
		labtest.Hosts(r.cluster), drillAudit(), true)
	must(r.T, err)
	return &actiontest.Console{T: r.T, Runner: runner}, stop
}

func (r *round) plan(c *actiontest.Console, id string, n *cluster.Node) *actions.Plan {
	s := c.Latest()
	node := s.Nodes[slices.IndexFunc(s.Nodes, func(known *model.Node) bool { return known.Address == n.Address })]
	if id != service.Stop && id != service.Restart {
		return nodes.Plan(s, c.Options.Session, node.ID, id, "")
	}
	readings := c.Hosts().InspectAll(r.Context(), []*model.Node{node}, time.Now)
	return service.Plan(c.Latest(), c.Options.Session, actions.HostOrder{ID: id, Node: node.ID, Hosts: c.Hosts(), Readings: readings})
}

// act runs an action unless it is refused, and reports whether it is done.
func (r *round) act(id string, n *cluster.Node) bool {
	c, stop := r.console()
	defer stop()
	p := r.plan(c, id, n)
	for tries := 0; p.Refusal() != "" && tries < 3; tries++ { // some things take a cold console a moment to know
		time.Sleep(time.Second)
		p = r.plan(c, id, n)
	}
	if p.Refusal() != "" {
		r.note("REFUSED %s of %s: %s", id, n.Name, p.Refusal())
		return false
	}
	r.heed(strings.Join(p.Effects(), "\n"))
	r.note("%s of %s begins", id, n.Name)
	result, _ := c.RunPlan(p)
	r.note("RAN %s of %s: %s: %s", id, n.Name, result.Stage, result.Text)
	if result.Stage != actions.Done && result.Stage != actions.Stopped {
		r.Errorf("FAILED: %s", actiontest.PlanText(p))
	}
	return result.Stage == actions.Done
}

// heed reads the warnings of a plan, as the person who confirms it would.
func (r *round) heed(text string) {
	for warning := range strings.Lines(text) {
		switch {
		case strings.Contains(warning, "two writers"):
			r.twoWriters = true
		case strings.Contains(warning, "miss what they have written"):
			r.missing = true
		case strings.Contains(warning, "may not be served"):
			r.outage = time.Hour
		case strings.Contains(warning, "until their clients reconnect"):
			r.reconnects = true
		case strings.Contains(warning, "new ones fail"):
			r.outage = max(r.outage, warnedOutage)
		}
	}
}

// endTwoWriters does what the finding says, if a plan has warned of them and they have come.
func (r *round) endTwoWriters() {
	time.Sleep(settling)
	if !r.twoWriters || len(r.clients.Role(true).Nodes(time.Now().Add(-2*time.Second))) < 2 {
		return
	}
	c, stop := r.console()
	advises := func(f model.Finding) bool { return f.Rule == "two-writers" && f.Action != "" }
	s := c.Until("the two writers", func(s *model.Snapshot) bool { return slices.ContainsFunc(s.Findings, advises) })
	stop()
	f := s.Findings[slices.IndexFunc(s.Findings, advises)]
	if n := r.named(s.Node(f.Nodes[0]).Name); r.act(f.Action, n) {
		r.undrain(n)
	}
}

// rolling has disturb happen at some time in the middle. If that ends the process, the command is run again.
func (r *round) rolling(disturb func(*drillProcess)) {
	var before []int
	for _, n := range r.cluster.Nodes() {
		before = append(before, n.PID())
	}
	p := r.launch("rolling", &labtest.Person{Words: []string{"shop"}})
	if disturb != nil {
		time.Sleep(time.Duration(3000+r.random.IntN(40_000)) * time.Millisecond)
		disturb(p)
	}
	done := p.wait()
	if p.killed {
		p = r.launch("rolling", &labtest.Person{Words: []string{"shop"}})
		done = p.wait()
	}
	for i, n := range r.cluster.Nodes() {
		if done {
			r.claimRestarted(n, before[i])
			r.claimReturned(n)
		}
	}
	if begun := strings.Contains(p.person.Text(), "\nNEXT STEP"); !done && begun {
		r.Error("FAILED: the rolling restart has not come to its end")
	}
}

func (r *round) recover() {
	before := r.victim.PID()
	if !r.launch("recover", &labtest.Person{Side: r.others(r.victim)[0].Name, Again: 10}).wait() {
		r.Error("FAILED: the cluster is not recovered")
		return
	}
	r.givenUp = r.split
	r.claimRestarted(r.victim, before)
	r.claimReturned(r.victim)
}
