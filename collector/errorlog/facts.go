package errorlog

import "github.com/galeratop/galeratop/model/history"

var factOfKind = map[Kind]history.Kind{
	Started: history.Started, Recovered: history.Recovered, Loaded: history.Loaded, Positioned: history.Positioned,
	Viewed: history.Viewed, Behind: history.Behind, Requested: history.Requested, Stopped: history.Stopped,
	ReceivingIST: history.ReceivingIST, ReceivedSST: history.ReceivedSST,
	Reversed: history.Refused, Conflict: history.Refused, Founding: history.Founding, Ready: history.Ready,
	Stopping: history.Leaving, Crashed: history.Leaving, Aborted: history.Leaving, Outvoted: history.Leaving,
}

var factOfState = map[string]history.Kind{
	"JOINER": history.Joining, "JOINED": history.Joined, "SYNCED": history.Synced, "DONOR/DESYNCED": history.Donating,
	"OPEN": history.Closed, "CLOSED": history.Closed,
}

// Fact returns what the event says about the history of the cluster.
func (e *Event) Fact() history.Fact {
	f := history.Fact{At: e.At, Kind: factOfKind[e.Kind], Position: e.Position, View: e.View, Transfer: e.Transfer}
	switch {
	case e.Kind == Shifted:
		f.Kind = factOfState[e.State]
	case e.Kind == Summary && e.Run.End != Unended:
		f.Kind = history.Ended
	}
	return f
}

// Facts returns the fact of each event.
func Facts(events []Event) []history.Fact {
	facts := make([]history.Fact, len(events))
	for i := range events {
		facts[i] = events[i].Fact()
	}
	return facts
}

// Follow returns the trace of one node's events, and a step for each.
func Follow(events []Event) (history.Trace, []history.Step) { return history.Follow(Facts(events)) }
