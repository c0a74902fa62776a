package cli

import (
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// perfData renders Nagios performance data: label=value[unit];warn;crit;min;max. Unknown values are omitted.
func performance(s *model.Snapshot) string {
	var queue, lag model.Num
	for _, n := range s.Nodes {
		links := n.Links()
		for i := range links {
			lag = larger(lag, links[i].Lag())
		}
	}
	var out strings.Builder
	put := func(label, value, limits string) { out.WriteString(" " + label + "=" + value + limits) }
	if members, synced := present(s); members > 0 {
		put("synced", strconv.Itoa(synced), ";;;0;"+strconv.Itoa(members))
	}
	if s.Flow != nil {
		for i := range s.Flow.Nodes {
			queue = larger(queue, s.Flow.Nodes[i].Queue)
		}
		if s.Flow.Paused.Known {
			put("paused", strconv.FormatFloat(100*s.Flow.Paused.V, 'f', 1, 64), "%;;;0;100")
		}
	}
	if queue.Known {
		put("recv_queue", queue.Word(), ";;;0")
	}
	if lag.Known {
		put("replica_lag", lag.Word(), "s;;;0")
	}
	problems := 0
	for i := range s.Findings {
		if s.Findings[i].Level >= model.LevelWarning {
			problems++
		}
	}
	put("problems", strconv.Itoa(problems), ";;;0")
	return out.String()
}

func present(s *model.Snapshot) (members, synced int) {
	for _, n := range s.Members().Nodes {
		if s.PlainOnly() || s.Replica(n) || s.Origin(n) || s.Unplaced(n) {
			continue
		}
		if members++; n.Synced() {
			synced++
		}
	}
	return members, synced
}

func larger(a, b model.Num) model.Num {
	if !a.Known || b.Known && b.V > a.V {
		return b
	}
	return a
}
