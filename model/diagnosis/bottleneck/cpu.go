package bottleneck

import (
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

// mostOfCPU is the share of the busy CPU from which the server itself is what keeps it busy.
const mostOfCPU = 0.5

func (c *comparison) serverTakesCPU() bool { return c.value(serverCPU) >= mostOfCPU*c.value(cpu) }

func stolenCPU(c *comparison) *rule.Bottleneck {
	const much = 0.25
	if usual, _ := c.onPeers(steal); c.value(steal) < max(much, 2*usual.V) {
		return nil
	}
	return &rule.Bottleneck{
		Says: "loses CPU to its hypervisor, " + c.against(steal, " stolen"),
		Why:  "Its virtual machine is ready to run and is not let: the physical host is overbooked, or its CPU credits are used up.",
		Do:   []string{"Move the machine of " + c.own.Name + " to another host, or to a type with dedicated cores."},
	}
}

// neighbour needs more than a busy CPU when the peers' is as busy: they may share the machine.
func neighbour(c *comparison) *rule.Bottleneck {
	const full, asleep, drowsy = 0.9, 0.01, 0.1
	if c.value(serverCPU) < asleep { // one that wants the CPU gets some of it, so this one waits for something else
		return nil
	}
	usual, _ := c.onPeers(cpu)
	shared := usual.V >= full && c.value(throttled) < 0.5
	if !c.starved() || !serverCPU.of(c.own).Known || c.serverTakesCPU() || shared {
		return nil
	}
	others := c.value(cpu) - c.value(serverCPU)
	b := &rule.Bottleneck{
		Says: "loses its CPU to other programs, which take " + humanize.Percent(others) + " of it",
		Why:  "The CPU of its host or container is full, and the server has the smaller part of it.",
		Do:   []string{"Find them with top on the host of " + c.own.Name + ", often a backup or its compression, and stop, move or renice them."},
	}
	if c.value(serverCPU) < drowsy { // it may not want more
		b.Rivals = []model.Rival{
			{Cause: "other programs take the CPU", Check: "it is well again when they are stopped"},
			{Cause: "it waits for a disk or the network", Check: "iostat -x on " + c.own.Name + " shows a slow volume, or ping a loss"},
		}
	}
	return b
}

func fewCores(c *comparison) *rule.Bottleneck {
	if !c.starved() || !c.serverTakesCPU() {
		return nil
	}
	b := &rule.Bottleneck{
		Says: "has too little CPU, " + c.against(cores, " cores"),
		Why:  "The server uses all the CPU that it can get, and no statement of its own stands out. More threads would only share it.",
		Do:   []string{"Give " + c.own.Name + " more cores, or send its clients to the other nodes."},
	}
	theirs, _ := c.onPeers(cores)
	b.Alike = theirs.Known && c.value(cores) >= theirs.V
	if c.value(throttled) > 0 {
		b.Says = "is at its CPU quota, " + c.against(cores, " cores")
		b.Do = []string{"Raise the CPU limit of the container or unit of " + c.own.Name + " (CPUQuota in systemd), or remove it."}
	}
	return b
}

// manyRows is how many rows a second take a good part of a core.
const manyRows = 100_000

// busyWithClients reports whether the node's own clients work much more than usual, and take something that is short.
func (c *comparison) busyWithClients() bool {
	onPeers, _ := c.onPeers(working)
	if c.value(working) < max(0.8, 2*onPeers.V) {
		return false
	}
	reads := c.standsOut(rowsRead, manyRows)
	switch theirs, _ := c.onPeers(cores); {
	case reads && c.waitsForPages() && c.value(rowsScanned) >= manyRows:
		return true
	case !cpu.of(c.own).Known:
		return reads && c.sluggish()
	case c.value(cores) < 0.75*theirs.V: // with too few cores, even light statements are always at work
		return reads && c.starved()
	}
	return c.starved() && c.serverTakesCPU()
}

func localStatements(c *comparison) *rule.Bottleneck {
	var costs attribution
	var measured bool
	if c.starved() && c.serverTakesCPU() {
		costs, measured = c.attribute(cpuTime)
	}
	// Short statements take most of the CPU of any node that has too little.
	proven := measured && !costs.top.guessed()
	if !proven && !c.busyWithClients() {
		return nil
	}
	b := c.blameClients()
	if proven {
		costs.nameIn(b, c.own.Node)
	} else if top, ok := rule.Heaviest(c.View, c.own.Node); ok {
		b.Statement, b.Evidence = top.Draft(70), top.Evidence(c.own.Node)
	}
	return b
}

func (c *comparison) blameClients() *rule.Bottleneck {
	name := c.own.Name
	b := &rule.Bottleneck{
		Says: "is busy with its own clients' statements",
		Why:  "They take the CPU and the buffer pool that its other work needs. More appliers would not get more of either.",
		Advice: []step.Step{
			step.On(model.EffectKill,
				"Open Queries for "+name+", and end the heavy statements if they can be repeated, or send them to a replica.",
				c.own.ID),
			{Text: "Have them explained: an index often removes the load."},
		},
	}
	return b
}
