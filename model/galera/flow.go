package galera

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/stall"
)

var brakeRank = map[model.Brake]int{model.BrakeAsks: 0, model.BrakeAsked: 1, model.BrakeQueue: 2, "": 3}

// PausedThreshold is the paused share below which flow control is ignored.
const PausedThreshold = 0.05

// flowOf derives flow control from one snapshot; it returns nil without a Primary node.
func flowOf(s *model.Snapshot) *model.Flow {
	f := &model.Flow{Nodes: make([]model.FlowNode, 0, len(s.Nodes))} // no spare room: the console remembers it
	for _, n := range s.Nodes {
		if !n.Up() || !n.Status().InPrimary() {
			continue
		}
		if p := n.Rates.Paused; p.Known && (!f.Paused.Known || p.V > f.Paused.V) {
			f.Paused = p
		}
		f.Nodes = append(f.Nodes, model.FlowNode{
			ID: n.ID, Paused: n.Rates.Paused, Queue: n.Status().RecvQueue, Limit: QueueLimit(n),
			Appliers: appliers(n), Parallel: n.Status().CertDepsDist,
		})
	}
	if len(f.Nodes) == 0 {
		return nil
	}
	for i := range f.Nodes {
		classifyFlow(s, &f.Nodes[i], f.Paused)
	}
	slices.SortStableFunc(f.Nodes, func(a, b model.FlowNode) int {
		return cmp.Or(cmp.Compare(brakeRank[a.Brake], brakeRank[b.Brake]), cmp.Compare(b.Queue.V, a.Queue.V))
	})
	return f
}

// AddTrends sets the trend of each queue from earlier samples, and refines the reasons that depend on it.
func AddTrends(s *model.Snapshot, queue func(node string) []QueuePoint) {
	if s.Flow == nil {
		return
	}
	for i := range s.Flow.Nodes {
		n := &s.Flow.Nodes[i]
		n.Trend = TrendOf(queue(n.ID))
		classifyFlow(s, n, s.Flow.Paused)
		// Flow control pins such a queue near its limit; the more writers, the wider it swings.
		if n.Brake != "" && n.Trend.Empty.V > 0 && math.Abs(float64(n.Queue.V)-n.Limit.V) <= n.Limit.V/5 {
			n.Trend.Empty, n.Trend.Hovers = model.Real{}, true
		}
	}
}

// classifyFlow records whether the node causes flow control and why it lags.
func classifyFlow(s *model.Snapshot, f *model.FlowNode, paused model.Real) {
	n := s.Node(f.ID)
	st := n.Status()
	over := f.Limit.Known && f.Queue.Known && float64(f.Queue.V) >= f.Limit.V
	throttles := st.State() == model.StateSynced || st.State() == model.StateJoined
	switch {
	case st.Pausing():
		f.Brake = model.BrakeAsks
	case n.Rates.FCSent.V > 0:
		f.Brake = model.BrakeAsked
	case over && throttles && paused.V >= PausedThreshold:
		f.Brake = model.BrakeQueue
	}
	if f.Brake == "" && f.Queue.V == 0 {
		f.Reason, f.Holder, f.Runs = "", 0, 0
		return
	}
	stall.Explain(f, n, stall.Look{Snapshot: s, Node: n, Frozen: f.Trend.Frozen}.Stalls())
}

// HugeAfter is how long the applied seqno must be stuck, with write-sets queued and no visible lock, before a huge
// write-set is the likely reason.
const HugeAfter = stall.StuckAfter

// QueueLimit returns the receive queue length at which a node requests a pause; unknown until its variables are read.
// PXC reports it. Elsewhere it is gcs.fc_limit times the square root of the cluster size, garbd included (observed: 28
// for a limit of 16 and 3 members), or just gcs.fc_limit in single-primary mode.
func QueueLimit(n *model.Node) model.Real {
	st := n.Status()
	if _, high, ok := strings.Cut(strings.Trim(st.FCInterval, "[ ]"), ","); ok {
		return model.ParseReal(high)
	}
	text, _ := n.ProviderOption("gcs.fc_limit")
	limit := model.ParseReal(text)
	if !limit.Known || !st.ClusterSize.Known {
		return model.Real{}
	}
	newer, _ := n.ProviderOption("gcs.fc_single_primary")
	older, _ := n.ProviderOption("gcs.fc_master_slave")
	single := cmp.Or(newer, older)
	if on, known := model.ParseBool(single); known && on {
		return limit
	}
	return model.R(math.Round(limit.V * math.Sqrt(float64(st.ClusterSize.V))))
}

func appliers(n *model.Node) model.Num {
	if a := n.Status().ApplierThreads; a.Known {
		return a
	}
	for _, name := range []string{"wsrep_applier_threads", "wsrep_slave_threads"} {
		if v, ok := n.Variable(name); ok {
			return model.ParseNum(v)
		}
	}
	return model.Num{}
}

// TrendOf computes the trend of a queue. It ignores points before a drop in seqno, which belong to another history.
func TrendOf(points []QueuePoint) model.Trend {
	for i := len(points) - 1; i > 0; i-- {
		if points[i].Applied < points[i-1].Applied {
			points = points[i:]
			break
		}
	}
	var t model.Trend
	if len(points) == 0 {
		return t
	}
	last := points[len(points)-1]
	for i := len(points) - 2; i >= 0; i-- {
		if points[i].Applied != last.Applied || points[i].Queue == 0 || last.Queue == 0 {
			break
		}
		t.Frozen = last.At.Sub(points[i].At)
	}
	if last.Queue == 0 {
		t.Empty = model.R(0)
	}
	span := last.At.Sub(points[0].At).Seconds()
	if span <= 0 {
		return t
	}
	t.Growth = model.Measured(float64(last.Queue-points[0].Queue) / span)
	t.Applied = model.Measured(float64(last.Applied-points[0].Applied) / span)
	// Under flow control a queue at its limit fluctuates by a write-set or two; that is not a trend.
	change := last.Queue - points[0].Queue
	t.Hovers = last.Queue > 0 && max(change, -change) <= max(2, last.Queue/100)
	if last.Queue > 0 && t.Growth.V < 0 && !t.Hovers {
		t.Empty = model.R(float64(last.Queue) / -t.Growth.V)
	}
	return t
}

// QueuePoint is the receive queue at one time.
type QueuePoint struct {
	At      time.Time
	Queue   int64
	Applied int64 // wsrep_last_committed
	View    int64 // wsrep_cluster_conf_id
}
