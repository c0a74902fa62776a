package group

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

const (
	// StepTime is the length of one step. Flow control runs several times per step, every flowTime.
	StepTime = 50 * time.Millisecond
	flowTime = 10 * time.Millisecond
	// threadTime is the interval at which client threads are updated.
	threadTime = 250 * time.Millisecond
)

// ClusterName is wsrep_cluster_name.
const ClusterName = "shop-prod"

// Engine is the simulated cluster without its sockets. It is not safe for concurrent use and never reads the real
// clock: only Step advances time.
type Engine struct {
	ScriptResumes time.Duration // the scenario stands still until then

	Setup
	Profile    *Profile
	rng        rng
	steps      int64
	Now        time.Duration // simulated time since the start
	epoch      time.Time     // wall-clock time at which Now was 0
	Nodes      []*Node
	Views      []*view
	writeRate  float64 // write-sets per second of the whole group at normal load
	LoadFactor float64 // load multiplier, set by scenarios
	Pace       float64 // relative load in this step
	serving    int     // nodes that serve clients in this step
	demand     demand  // on all of them
	writers    int     // those of them that have clients who write
	Proxies    []*Balancer
	// address assigns an address to a new node.
	address    func(n *Node) string
	Narration  []Line
	Contention float64         // share of write-sets that collide on hot rows
	known      map[string]vote // members by every gcomm UUID they ever had
	branches   uint64
	DDL        *ddl               // the running TOI statement
	ancestors  map[uint64]lineage // the rows that each new history started from
	Ledger     *ledger            // nil unless Setup.Ledger
	events     []event            // Primary views, oldest first
}

// Setup configures an engine.
type Setup struct {
	Nodes, Threads int // Threads: client threads per node
	Arbitrator     bool
	Flavour        model.Flavour
	Release        model.Release // 0: that of the flavour's profile
	Seed           uint64
	Speed          float64           // simulated seconds per second; negative: manual clock
	SST            time.Duration     // duration of an SST; 0: default
	Respawn        bool              // restart killed servers
	RestartAfter   time.Duration     // delay before any stopped server is restarted; 0: never
	Ledger         bool              // record every write
	NodeName       string            // wsrep_node_name of all servers; "": each one's own
	ResetConfID    bool              // count views from 0, as in a recently re-formed group
	Config         map[string]string // extra my.cnf settings for all nodes
	Earlier        time.Duration     // how long before the usual start the traffic begins
	Brief          bool              // few statements last long enough to be seen, as on a real server
	Script         func(*Engine)     // runs before each step
	Balancing
}

// New returns a cluster that has been up for days, with all nodes Synced.
func New(o Setup, birth time.Time, address func(*Node) string) *Engine {
	FillTemplates()
	e := &Engine{
		Setup: o, Profile: ProfileOf(o.Flavour, o.Release), rng: newRNG(o.Seed), epoch: birth,
		LoadFactor: 1, Pace: 1, serving: o.Nodes, address: address,
		known: make(map[string]vote), ancestors: make(map[uint64]lineage), Ledger: newLedger(o.Ledger),
	}
	e.SST = cmp.Or(o.SST, sstTime)
	history := e.rng.uuid()
	// A group's total writes grow with its size, but less than linearly.
	e.writeRate = 130 * math.Sqrt(float64(o.Nodes))
	seqno := int64(48_000_000 + e.rng.IntN(9_000_000))
	members := make([]*Node, 0, o.Nodes+1)
	for i := range o.Nodes {
		n := e.newNode(fmt.Sprintf("db%d", i+1), i)
		n.History, n.Committed, n.CachedDownto = history, seqno, seqno-260_000-int64(e.rng.IntN(90_000))
		n.reset(-time.Duration(6+e.rng.IntN(300_000)) * time.Second * 2)
		n.seedCounters()
		n.Rows = lineage{{1, seqno}}
		n.Disk.fill()
		n.State, n.Life = model.StateSynced, LifeRunning
		members = append(members, n)
	}
	if o.Arbitrator {
		garb := e.newNode(model.ArbitratorName, len(e.Nodes))
		garb.Arbitrator, garb.Address = true, ""
		members = append(members, garb)
	}
	conf := int64(14 + e.rng.IntN(60))
	if o.ResetConfID {
		conf = 0
	}
	e.install(&view{Primary: true, Conf: conf, Seqno: seqno, branch: e.newBranch(), Members: members})
	e.startBalancers()
	for _, n := range e.Nodes {
		n.State, n.Life = model.StateSynced, LifeRunning
		if !n.Arbitrator {
			e.enlist(n)
		}
		n.Threads.fill()
	}
	return e
}

// Clock returns the simulated time of day.
func (e *Engine) Clock() time.Time { return e.epoch.Add(e.Now) }

// WallMicro converts simulated Unix microseconds to wall-clock time, so that server clocks look right even when the
// simulation runs fast.
func (e *Engine) WallMicro(micro int64) int64 {
	if e.Speed <= 0 {
		return micro
	}
	birth := e.epoch.UnixMicro()
	return birth + int64(float64(micro-birth)/e.Speed)
}

// Step advances the cluster by StepTime.
func (e *Engine) Step() {
	e.steps++
	e.Now += StepTime
	if e.Script != nil {
		e.Script(e)
	}
	e.Pace, e.serving = e.traffic()*e.LoadFactor, 0
	for _, n := range e.Nodes {
		if n.Serving() {
			e.serving++
		}
	}
	e.balance()
	for _, n := range e.Nodes {
		n.runScheduled()
	}
	e.trackDelays()
	e.detectFailures()
	e.merge()
	e.advanceDDL()
	for _, v := range e.Views {
		for range StepTime / flowTime {
			e.flow(v)
		}
	}
	if e.steps%int64(time.Second/StepTime) == 0 {
		e.voteOutDiverged()
	}
	each := int64(threadTime / StepTime)
	for i, n := range e.Nodes {
		n.Load.step()
		n.Load.send()
		n.Machine.step(n)
		n.Used.step(n)
		n.transfer()
		if (e.steps+int64(i))%each == 0 {
			n.Threads.refresh()
		}
	}
}

// Node returns the named node, or nil.
func (e *Engine) Node(name string) *Node {
	return lists.Find(e.Nodes, func(n *Node) bool { return n.Name == name })
}

// Narrate adds a line to the narration; only the latest lines are kept.
func (e *Engine) Narrate(text string) {
	e.Narration = append(e.Narration, Line{At: e.Now, Text: text})
	if len(e.Narration) > 50 {
		e.Narration = e.Narration[1:]
	}
}

// Line is one line of narration.
type Line struct {
	At   time.Duration // simulated time since the start
	Text string
}
