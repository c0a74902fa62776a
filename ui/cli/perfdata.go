package cli

import (
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// PerfData renders Nagios performance data: label=value[unit];warn;crit;min;max. Unknown values are omitted.
func PerfData(s *model.Snapshot) string {
	var queue model.Num
	oldest, delay := replicaFigures(s)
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
	if lag := oldest.Lag(); lag.Known {
		put("replica_lag", lag.Text(), "s;;;0")
	}
	if age := oldest.Age(); age.Known {
		put("replica_age", age.Text(), "s;;;0")
	}
	if delay > 0 {
		put("replica_delay", strconv.FormatInt(delay, 10), "s;;;0")
	}
	if oldest.Unknown > 0 || oldest.Lag().Known {
		put("replica_lag_unknown", strconv.Itoa(oldest.Unknown), ";;;0")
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

// replicaFigures sums up all links but those that stand by for another member's, and returns the longest delay.
func replicaFigures(s *model.Snapshot) (oldest model.Oldest, delay int64) {
	for _, n := range s.Nodes {
		links := n.Links()
		for i := range links {
			l := &links[i]
			runs := func(o *model.Node) bool { return o.Up() && galera.LinkTo(o, l).Running() }
			if !n.WithoutGalera() && !runs(n) && slices.ContainsFunc(galera.Counterparts(s, n, l), runs) {
				continue
			}
			oldest.Add(n, l)
			delay = max(delay, l.Delayed())
		}
	}
	return oldest, delay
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
