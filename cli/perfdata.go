package cli

import (
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// perfData renders Nagios performance data: label=value[unit];warn;crit;min;max. Unknown values are omitted.
func perfData(s *model.Snapshot) string {
	var queue, lag model.Num
	for _, n := range s.Nodes {
		links := n.Links()
		for i := range links {
			lag = larger(lag, links[i].Lag())
		}
	}
	var out strings.Builder
	put := func(label, value, limits string) { out.WriteString(" " + label + "=" + value + limits) }
	if members, synced := countMembers(s); members > 0 {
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
		put("recv_queue", queue.Text(), ";;;0")
	}
	if lag.Known {
		put("replica_lag", lag.Text(), "s;;;0")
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

func countMembers(s *model.Snapshot) (members, synced int) {
	for _, n := range s.Members().Nodes {
		if s.PlainOnly() || s.IsReplica(n) || s.IsExternalSource(n) || s.RolePending(n) {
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
