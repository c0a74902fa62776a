package replication

import (
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/model/mark"
)

// silentSource finds sources that no longer answer; replicas take a minute to notice a hung one. With a cluster,
// stalledSource reports it for each replica.
func silentSource(v *rule.View) []model.Finding {
	if !v.Whole.PlainOnly() {
		return nil
	}
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		replicas := v.Whole.Replicas(n)
		if n.Up() || n.Link == model.LinkConnecting || unseenSource(n) && !hangs(v, n) || len(n.Links()) > 0 || len(replicas) == 0 {
			continue
		}
		f := model.Finding{
			About: n.ID, Nodes: []string{n.ID},
			Title: n.Name + " does not answer: " + humanize.Count(len(replicas), "replica") + " may get nothing new",
			Why:   "All writes go there first. Only its host can show whether it is dead, hung or just unreachable from here.",
			Do:    []string{"Check its host, its server and the network to it."},
			Rivals: []model.Rival{
				{Cause: "it is down or hangs", Check: "a client on its own host gets no answer"},
				{Cause: "only this machine cannot reach it", Check: "the positions of its replicas still move"},
			},
		}
		if unseenSource(n) { // a slow reverse DNS lookup of this machine would look the same
			f.Level = model.LevelWarning
		}
		if n.Failure != nil {
			f.Evidence = append(f.Evidence, rule.Reported(n, "connection", mark.Message(n.Failure.Text)))
		}
		for _, r := range replicas {
			if l := v.Whole.LinkFrom(n, r); r.Up() && l != nil {
				f.Evidence = append(f.Evidence, rule.Reported(r, "has received up to", received(l)))
			}
		}
		if best := mostReceived(v.Whole, replicas, n); best != nil {
			way := "Only if its host shows that it is lost, make " + best.Name + " the new source: " +
				"let it apply all that it has received, then choose End replication (a)."
			if len(replicas) > 1 {
				way += " It has received the most: point the others at it."
			}
			f.Do = append(f.Do, way)
		}
		out = append(out, f)
	}
	return out
}

func received(l *model.Source) string {
	switch set, _ := gtid.ParseSet(knownGTIDs(l)); {
	case l.GTID && len(set) > 0:
		return set.String()
	case l.GTID && l.GotGTID != "":
		return l.GotGTID
	}
	return l.Received.String()
}

// knownGTIDs returns the GTIDs that a replica has applied or received. MySQL's received set starts over when the relay
// logs are discarded.
func knownGTIDs(l *model.Source) string { return strings.Trim(l.DoneGTID+","+l.GotGTID, ",") }

// mostReceived returns the reachable, unfiltered replica that has received the most, or nil.
func mostReceived(s *model.Snapshot, replicas []*model.Node, from *model.Node) *model.Node {
	var best *model.Node
	for _, r := range replicas {
		l := s.LinkFrom(from, r)
		if !r.Up() || l == nil || l.Filtered {
			continue
		}
		if best == nil {
			best = r
			continue
		}
		was := s.LinkFrom(from, best)
		if more, less := ahead(l, was), ahead(was, l); more && !less || more == less && fitness(r, l) > fitness(best, was) {
			best = r
		}
	}
	return best
}

// fitness breaks ties between replicas: a binary log lets others replicate from one, and a delayed one must catch up
// first.
func fitness(n *model.Node, l *model.Source) (points int) {
	if model.ParseFlag(n.Setting("log_bin")) == model.On {
		points += 2
	}
	if l.Delay.V == 0 {
		points++
	}
	return points
}

func ahead(a, b *model.Source) bool {
	if a.GTID && b.GTID {
		return gtid.Lacks(knownGTIDs(b), knownGTIDs(a))
	}
	return b.Received.Before(a.Received)
}
