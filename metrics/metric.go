package metrics

import "github.com/galeratop/galeratop/model"

// Metric identifies a per-node time series.
type Metric uint8

// The metrics that are kept.
const (
	Paused      Metric = iota // share of the interval, 0..1
	RecvQueue                 // write-sets
	SendQueue                 // write-sets
	Replicated                // write-sets per second
	Received                  // write-sets per second
	Questions                 // statements per second
	Running                   // threads
	Conflicts                 // certification failures and brute-force aborts per second
	PauseCaused               // like Paused if this node triggered flow control, otherwise 0
	ReplicaLag                // seconds behind the source, on the slowest replication channel
	numMetrics
)

var metricOf = [numMetrics]func(*model.Node) model.Real{
	Paused:     func(n *model.Node) model.Real { return n.Rates.Paused },
	RecvQueue:  func(n *model.Node) model.Real { return float(n.Status().RecvQueue) },
	SendQueue:  func(n *model.Node) model.Real { return float(n.Status().SendQueue) },
	Replicated: func(n *model.Node) model.Real { return n.Rates.Replicated },
	Received:   func(n *model.Node) model.Real { return n.Rates.Received },
	Questions:  func(n *model.Node) model.Real { return n.Rates.Questions },
	Running:    func(n *model.Node) model.Real { return float(n.Status().ThreadsRunning) },
	Conflicts: func(n *model.Node) model.Real {
		if !n.Rates.CertFailures.Known && !n.Rates.BFAborts.Known {
			return model.Real{}
		}
		return model.R(n.Rates.CertFailures.V + n.Rates.BFAborts.V)
	},
	PauseCaused: func(n *model.Node) model.Real {
		if !n.Rates.FCSent.Known || !n.Rates.Paused.Known {
			return model.Real{}
		}
		if n.Rates.FCSent.V > 0 || n.Pauses() {
			return n.Rates.Paused
		}
		return model.R(0)
	},
	ReplicaLag: func(n *model.Node) model.Real { return float(n.OldestLink().Lag()) },
}

func float(n model.Num) model.Real { return model.Real{V: float64(n.V), Known: n.Known} }
