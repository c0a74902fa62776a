package replication

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/gtid"
)

// A source never purges the binary log it is sending, so these rules cover only links that are not receiving.

// resumePoint returns where a link that is not receiving must resume, and the source's binary logs (nil if unknown).
func (l *link) resumePoint(v *rule.View) (file, position string, logs *model.BinaryLogs) {
	if l.Receives == model.On || l.standsBy(v) || l.from == nil || !l.from.Up() {
		return "", "", nil
	}
	logs = l.from.Sample.Slow.BinaryLogs
	if logs == nil || logs.Error != "" || logs.Oldest == "" {
		return "", "", nil
	}
	has := l.knownToSource(logs)
	if l.GTID && l.Idle() && l.replica.Sample.Server.Flavour == model.FlavourMariaDB {
		return l.Executed.File, has, logs // MariaDB discards the relay logs on start
	}
	return l.Received.File, has + "," + l.GotGTID, logs
}

// knownToSource returns the replica's position, as far as it stands for writes of the source's logs. In a ring, its own
// writes come back. Elsewhere, a write of its own only has the same number as one that it still needs.
func (l *link) knownToSource(logs *model.BinaryLogs) string {
	position, purged := l.DoneGTID+","+l.replica.Sample.Slow.Replication.Position, gtid.Parse(logs.Purged)
	if len(purged) == 0 || !l.replica.WithoutGalera() {
		return position
	}
	own := model.ParseNum(l.replica.Setting("server_id"))
	known := slices.DeleteFunc(gtid.Parse(position), func(id gtid.ID) bool {
		sameWriter := func(gone gtid.ID) bool { return gone.Domain == id.Domain && gone.Server == id.Server }
		return own == model.N(int64(id.Server)) && !slices.ContainsFunc(purged, sameWriter)
	})
	if len(known) < len(gtid.Parse(position)) { // its own write has replaced the source's last one in both positions
		return known.String() + "," + l.GotGTID
	}
	return position
}

// logsPurged reports whether the source no longer has what the link needs next.
func (l *link) logsPurged(v *rule.View) bool {
	file, position, logs := l.resumePoint(v)
	switch {
	case logs == nil:
		return false
	case l.GTID:
		return gtid.Lacks(position, logs.Purged)
	}
	return model.LogBefore(file, logs.Oldest)
}

// purgedLogs finds links that cannot resume. Once somebody tries, link-broken reports the error instead.
func purgedLogs(v *rule.View, l *link) *model.Finding {
	if !l.logsPurged(v) || l.IOError.Code != 0 && !unreachable[l.IOError.Code] && brokenLink(v, l) != nil {
		return nil
	}
	file, _, logs := l.resumePoint(v)
	f := &model.Finding{
		Title: l.replica.Name + " cannot resume: " + l.name + " has purged binary logs that it still needed",
		Why:   "Those changes are missing on " + l.replica.Name + " for good. Once started, replication will stop with error 1236.",
		Advice: l.fillSteps(l.adaptAdvice(v, []step.Step{
			{Text: "If another server still has these binary logs, point {replica} at that one, by GTID."},
			stepRebuildIfPurged,
		})),
		Evidence: []model.Evidence{
			rule.Reported(l.replica, "needs", file), rule.Reported(l.from, "oldest binary log", logs.Oldest),
			rule.Reported(l.replica, "applied GTIDs", rule.OrNone(l.DoneGTID)), rule.Reported(l.from, "purged GTIDs", rule.OrNone(logs.Purged)),
		},
	}
	if l.outsideCluster(v) {
		f.Level = model.LevelWarning
	}
	return f
}

// expiresSoon is how long before its expiry a needed binary log is reported, provided half its retention has passed.
const expiresSoon = 24 * time.Hour

// expiringLogs finds links whose source will soon purge logs they need.
func expiringLogs(v *rule.View, l *link) *model.Finding {
	file, _, logs := l.resumePoint(v)
	if logs == nil || file == "" || file == logs.Newest || l.logsPurged(v) || l.IOError.Code != 0 && !unreachable[l.IOError.Code] {
		return nil
	}
	kept, by := logRetention(l.from)
	if kept == 0 {
		return nil
	}
	late := l.LinkAge()
	age := time.Duration(late.Or(0)) * time.Second
	f := &model.Finding{
		Why: l.from.Name + " deletes binary logs after " + humanize.Span(kept) + ". " + l.replica.Name + " is not receiving, and without them it would have to be rebuilt.",
		Do: l.fillNames([]string{
			"Get replication on {replica} running again.",
			"If that takes longer, raise " + by + " on {source} meanwhile (SET GLOBAL), and watch the disk there.",
		}),
		Evidence: append(l.lagEvidence(), rule.Reported(l.replica, "needs", file), rule.Reported(l.from, "oldest binary log", logs.Oldest), rule.Reported(l.from, by, l.from.Setting(by))),
	}
	switch left := kept - age; {
	case age >= kept/2 && left <= 0:
		f.Title = l.name + " may at any moment purge binary logs that " + l.replica.Name + " still needs"
	case age >= kept/2 && left <= expiresSoon:
		f.Title, f.Timed = "In about "+humanize.Roughly(left)+", "+l.name+" may start to purge binary logs that "+l.replica.Name+" still needs", true
	case file == logs.Oldest && logs.Purged != "" && (!late.Known || l.LateBy == model.ByPosition):
		// The time is unknown: servers do not report the age of a binary log.
		f.Title = "The next binary log that " + l.name + " purges is one that " + l.replica.Name + " still needs"
	default:
		return nil
	}
	return f
}

// logRetention returns a server's binary log retention and the variable that sets it, or 0 if it does not purge.
// MariaDB 11.4 and later purge only while enough replicas are connected.
func logRetention(n *model.Node) (kept time.Duration, by string) {
	if model.ParseFlag(n.Setting("binlog_expire_logs_auto_purge")) == model.Off {
		return 0, ""
	}
	if needed := model.ParseNum(n.Setting("slave_connections_needed_for_purge")); int64(n.Sample.Dumps()) < needed.Or(0) {
		return 0, ""
	}
	for _, o := range []struct {
		name string
		unit time.Duration
	}{{"binlog_expire_logs_seconds", time.Second}, {"expire_logs_days", 24 * time.Hour}} {
		if v := model.ParseReal(n.Setting(o.name)); v.V > 0 {
			return time.Duration(v.V * float64(o.unit)), o.name
		}
	}
	return 0, ""
}
