package replication

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/model/judge"
)

// returnedSources finds former sources that are back after a failover, with no replication to or from their successor.
func returnedSources(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, old := range v.Whole.Nodes {
		for _, heir := range v.Whole.Nodes {
			if old == heir || !independent(old) || !independent(heir) || !wasReplicaOf(heir, old) {
				continue
			}
			if f := returnedSourceFinding(v, old, heir); f != nil {
				out = append(out, *f)
			}
		}
	}
	return out
}

// independent reports whether a server is in no cluster, has no source, and its status has been read.
func independent(n *model.Node) bool {
	return n.Up() && n.WithoutGalera() && len(n.Links()) == 0 && n.GroupMembership() == nil &&
		n.Sample.Slow.Replication != nil && n.Sample.Slow.Replication.Error == "" && n.Sample.Slow.Variables != nil
}

// wasReplicaOf reports whether n has transactions written by of. Equal server IDs prove nothing: unconfigured MariaDB
// servers share the default.
func wasReplicaOf(n, of *model.Node) bool {
	r, id := n.Sample.Slow.Replication, of.Setting("server_id")
	switch {
	case n.Sample.Server.Flavour != of.Sample.Server.Flavour || id == n.Setting("server_id"):
		return false
	case n.Sample.Server.Flavour == model.FlavourMariaDB:
		return slices.ContainsFunc(gtid.Parse(r.Logged), func(g gtid.ID) bool { return strconv.FormatUint(uint64(g.Server), 10) == id })
	}
	set, _ := gtid.ParseSet(r.Position)
	return len(set.Of(of.Sample.Server.UID)) > 0
}

// extraGTIDs returns the GTIDs that n has logged and other has not; "" if none or unknown.
func extraGTIDs(n, other *model.Node) string {
	mine, theirs := n.Sample.Slow.Replication, other.Sample.Slow.Replication
	if n.Sample.Server.Flavour == model.FlavourMariaDB {
		there := gtid.Parse(theirs.Logged)
		return slices.DeleteFunc(gtid.Parse(mine.Logged), there.Holds).String()
	}
	have, whole := gtid.ParseSet(mine.Position)
	there, whole2 := gtid.ParseSet(theirs.Position)
	if !whole || !whole2 {
		return ""
	}
	return have.Without(there).String()
}

func returnedSourceFinding(v *rule.View, old, heir *model.Node) *model.Finding {
	lost, newer := extraGTIDs(old, heir), extraGTIDs(heir, old)
	writable := judge.ReadOnly(old) == model.Off
	if newer == "" || lost == "" && !writable { // a server without new writes may just be a copy
		return nil
	}
	if lost != "" && heir.ID < old.ID && wasReplicaOf(old, heir) { // they have swapped roles before; report the pair once
		return nil
	}
	f := &model.Finding{
		About: old.ID, Nodes: []string{old.ID, heir.ID},
		Title: old.Name + " accepts writes, though " + heir.Name + " may have taken over from it",
		Why: heir.Name + " has its transactions, and newer ones. Clients that still reach " + old.Name +
			" get old data, and what they write there is missing on " + heir.Name + ".",
		Do: []string{
			"If " + old.Name + " now serves another purpose, nothing is wrong.",
			"If not, keep its clients away and set read_only=ON on it. It has nothing that " + heir.Name + " lacks: let it replicate from there, by GTID.",
		},
		Evidence: []model.Evidence{rule.Reported(old, "read_only", old.Setting("read_only")), rule.Reported(heir, "only there", newer)},
		Rivals: []model.Rival{
			{Cause: "the old source is back after a failover", Check: "both serve the same application"},
			{Cause: "one is a copy for another purpose", Check: "each has clients of its own"},
		},
	}
	if lost == "" {
		return f
	}
	f.Title = old.Name + " and " + heir.Name + ", once source and replica, each have writes that the other lacks"
	f.Why = "Since they were separated, both have taken writes, and neither gets the other's."
	f.Do = []string{
		"If one of them is an independent copy, nothing is wrong.",
		"If not, decide which one keeps its clients. Keep them away from the other one, and set read_only=ON there.",
		"Save the transactions that only that one has (mysqlbinlog), and repeat what is needed.",
	}
	f.Evidence = append(f.Evidence, rule.Reported(old, "only there", lost))
	if writable && (v.Whole.Feeds(heir) || v.Whole.Feeds(old)) {
		f.Level = model.LevelCritical
	}
	return f
}

// writableRing finds servers that replicate from one another and all take writes.
func writableRing(v *rule.View, l *link) *model.Finding {
	if l.intoCluster() || !l.feedsBack(v) {
		return nil
	}
	writers := slices.DeleteFunc(galera.Upstream(v.Whole, l.from), func(n *model.Node) bool {
		return !n.Up() || judge.ReadOnly(n) != model.Off || !slices.Contains(galera.Upstream(v.Whole, n), l.replica)
	})
	slices.SortFunc(writers, func(a, b *model.Node) int { return cmp.Compare(a.ID, b.ID) })
	if len(writers) < 2 || writers[0] != l.replica {
		return nil // report once, on the first node
	}
	names, all := model.Names(writers), "both"
	if len(writers) > 2 {
		all = "all"
	}
	f := &model.Finding{
		Title: humanize.Some(names) + " replicate from one another, and " + all + " accept writes",
		Why:   "If clients change the same row on two of them at about the same time, the two differ from then on, often without an error.",
		Do: l.fillNames([]string{
			"Let clients write to one of them only, and set read_only=ON on the rest.",
			"If several have to take writes, keep their tables or rows apart.",
		}),
		Evidence: settingEvidence(writers, "read_only"),
	}
	if slices.ContainsFunc(writers, func(n *model.Node) bool { return n.Setting("auto_increment_increment") == "1" }) {
		f.Why += " They generate the same auto-increment values, and the first collision stops replication."
		f.Do = append(f.Do, "Give them distinct values: auto_increment_increment="+strconv.Itoa(len(writers))+" on "+all+", and a different auto_increment_offset on each.")
		f.Evidence = append(f.Evidence, settingEvidence(writers, "auto_increment_increment")...)
	}
	return f
}

// filteredLink finds replicas with replication filters.
func filteredLink(v *rule.View, l *link) *model.Finding {
	if !l.Filtered || l.intoCluster() && (l.Idle() || slices.ContainsFunc(galera.Counterparts(v.Whole, l.replica, l.Source), l.appliedBy)) { // members may each replicate a subset
		return nil
	}
	repair := "rebuild {replica} from a backup"
	if l.intoCluster() {
		repair = "copy what is missing into the cluster"
	}
	return &model.Finding{
		Title: l.replica.Name + " gets only part of what " + l.name + " writes",
		Why:   "Filtered writes are silently missing there, and GTIDs do not show it.",
		Advice: l.fillSteps([]step.Step{
			{Text: "If intended, nothing is wrong. Do not let {replica} take over from {source}."},
			step.On(model.EffectRemove,
				"If not, remove the filters and "+repair+": skipped writes are not sent again."),
		}),
		Evidence: []model.Evidence{rule.Reported(l.replica, "filters", l.Filters)},
	}
}
