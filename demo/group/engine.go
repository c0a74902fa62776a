package group

import (
	"cmp"
	"fmt"
	"math"
	"time"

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
	Setup
	Face    *Face
	rng     rng
	steps   int64
	Now     time.Duration // simulated time since the start
	birth   time.Time     // wall-clock time at which Now was 0
	Nodes   []*Node
	Views   []*view
	write   float64 // write-sets per second of the whole group at normal load
	Factor  float64 // load multiplier, set by scenarios
	Pace    float64 // relative load in this step
	serving int     // nodes that serve clients in this step
	// address assigns an address to a new node.
	address  func(n *Node) string
	Said     []Line
	Rivalry  float64         // share of write-sets that collide on hot rows
	known    map[string]vote // members by every gcomm UUID they ever had
	branches uint64
	DDL      *ddl               // the running TOI statement
	before   map[uint64]lineage // the rows that each new history started from
	Ledger   *ledger            // nil unless Setup.Ledger
	events   []event            // Primary views, oldest first
}

// Setup configures an engine.
type Setup struct {
	Nodes, Threads int // Threads: client threads per node
	Arbitrator     bool
	Flavour        model.Flavour
	Seed           uint64
	Speed          float64           // simulated seconds per second; negative: manual clock
	SST            time.Duration     // duration of an SST; 0: default
	Respawn        bool              // restart killed servers
	Supervised     time.Duration     // delay before any stopped server is restarted; 0: never
	Ledger         bool              // record every write
	Young          bool              // count views from 0, as in a recently re-formed group
	Config         map[string]string // extra my.cnf settings for all nodes
	Script         func(*Engine)     // runs before each step
}

// New returns a cluster that has been up for days, with all nodes Synced.
func New(o Setup, birth time.Time, address func(*Node) string) *Engine {
	e := &Engine{
		Setup: o, Face: Faces[o.Flavour], rng: newRNG(o.Seed), birth: birth,
		Factor: 1, Pace: 1, serving: o.Nodes, address: address,
		known: make(map[string]vote), before: make(map[uint64]lineage), Ledger: newLedger(o.Ledger),
	}
	e.SST = cmp.Or(o.SST, sstTime)
	history := e.rng.uuid()
	// A group's total writes grow with its size, but less than linearly.
	e.write = 130 * math.Sqrt(float64(o.Nodes))
	seqno := int64(48_000_000 + e.rng.IntN(9_000_000))
	members := make([]*Node, 0, o.Nodes+1)
	for i := range o.Nodes {
		n := e.newNode(fmt.Sprintf("db%d", i+1), i)
		n.History, n.Committed, n.DonatesFrom = history, seqno, seqno-260_000-int64(e.rng.IntN(90_000))
		n.reset(-time.Duration(6+e.rng.IntN(300_000)) * time.Second * 2)
		n.inherit()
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
	if o.Young {
		conf = 0
	}
	e.install(&view{Primary: true, Conf: conf, Seqno: seqno, branch: e.newBranch(), Members: members})
	for _, n := range e.Nodes {
		n.State, n.Life = model.StateSynced, LifeRunning
		n.Threads.fill()
	}
	return e
}

// Clock returns the simulated time of day.
func (e *Engine) Clock() time.Time { return e.birth.Add(e.Now) }

// WallMicro converts simulated Unix microseconds to wall-clock time, so that server clocks look right even when the
// simulation runs fast.
func (e *Engine) Outside(micro int64) int64 {
	if e.Speed <= 0 {
		return micro
	}
	birth := e.birth.UnixMicro()
	return birth + int64(float64(micro-birth)/e.Speed)
}

// Step advances the cluster by StepTime.
func (e *Engine) Step() {
	e.steps++
	e.Now += StepTime
	if e.Script != nil {
		e.Script(e)
	}
	e.Pace, e.serving = e.load()*e.Factor, 0
	for _, n := range e.Nodes {
		if n.Serving() {
			e.serving++
		}
	}
	for _, n := range e.Nodes {
		n.wake()
	}
	e.delays()
	e.settle()
	e.merge()
	e.isolate()
	for _, v := range e.Views {
		for range StepTime / flowTime {
			e.flow(v)
		}
	}
	if e.steps%int64(time.Second/StepTime) == 0 {
		e.audit()
	}
	each := int64(threadTime / StepTime)
	for i, n := range e.Nodes {
		n.Load.step()
		n.Load.send()
		n.transfer()
		if (e.steps+int64(i))%each == 0 {
			n.Threads.refresh()
		}
	}
}

// Node returns the named node, or nil.
func (e *Engine) Node(name string) *Node {
	for _, n := range e.Nodes {
		if n.Name == name {
			return n
		}
	}
	return nil
}

// Narrate adds a line to the narration; only the latest lines are kept.
func (e *Engine) Say(text string) {
	e.Said = append(e.Said, Line{At: e.Now, Text: text})
	if len(e.Said) > 50 {
		e.Said = e.Said[1:]
	}
}

// Line is one line of narration.
type Line struct {
	At   time.Duration // simulated time since the start
	Text string
}
