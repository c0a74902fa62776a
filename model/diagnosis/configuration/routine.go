package configuration

import (
	"cmp"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/headroom"
	"github.com/galeratop/galeratop/model/mark"
)

// routineRules warn of what has not hurt yet.
var routineRules = []rule.Rule{
	{
		ID: headroom.Rule, Level: model.LevelWarning, Kind: model.KindExposed, Clear: 5,
		Source: "proc(5), statfs(2), and the documentation of each limit", Find: findRunningOut, Label: "near a limit",
		Reads: []string{"host-limits", "disk-space", "server-limits", "account-limits", "ids"},
	},
	{
		ID: "unwritable", Level: model.LevelWarning, Kind: model.KindExposed,
		Source: "seen on MariaDB 10.11", Find: findUnwritable,
		Reads: []string{"file-owners"},
	},
	{
		ID: "restart-fails", Level: model.LevelWarning, Kind: model.KindExposed,
		Source: "galeratop preflight", Find: findLatentFaults,
		Reads: []string{"next-start"},
	},
	{
		ID: "time-zones-differ", Level: model.LevelWarning, Kind: model.KindExposed,
		Source: "seen on MariaDB 10.11", Find: findTimeZones,
		Reads: []string{"time-zone"},
	},
	{
		ID: "copy-kept", Level: model.LevelNotice, Kind: model.KindStanding,
		Source: "the copy that galeratop makes before an SST", Find: findKeptCopies,
		Reads: []string{"kept-copies"},
	},
}

func findRunningOut(v *rule.View) (out []model.Finding) {
	for _, n := range v.Servers() {
		limits, accounts := headroom.Of(n), 0
		slices.SortStableFunc(limits, func(a, b model.ResourceLimit) int { return cmp.Compare(a.Name, b.Name) })
		for _, l := range limits {
			if !l.Tight() || toldElsewhere(v, n, &l) {
				continue
			}
			f := runningOut(n, &l)
			if l.Of == model.AccountConnections { // About is public, and so has no account's name
				accounts++
				if accounts > 1 {
					f.About += " " + strconv.Itoa(accounts)
				}
			}
			if !slices.ContainsFunc(out, func(o model.Finding) bool { return o.About == f.About }) {
				out = append(out, f)
			}
		}
	}
	return out
}

// toldElsewhere reports whether another rule has a finding about a limit.
func toldElsewhere(v *rule.View, n *model.Node, l *model.ResourceLimit) bool {
	full := slices.ContainsFunc(v.Snapshot.Whole().FullDisks, func(d model.FullDisk) bool { return d.Node == n.ID })
	reached := slices.ContainsFunc(n.Found.Limits, func(o model.ResourceLimit) bool {
		return o.Of == l.Of && o.In == l.In
	})
	// Without failures, a directory may only be hidden from the login.
	return reached || l.Of == model.Connections || l.Of == model.Directory ||
		full && l.Of == model.Room && l.In.Variable == "datadir"
}

func runningOut(n *model.Node, l *model.ResourceLimit) model.Finding {
	kind, what := headroom.Kinds[l.Of], headroom.What(l, mark.User)
	f := model.Finding{
		About: strings.TrimSpace(n.ID + " " + string(l.Of) + " " + l.In.Variable), Nodes: []string{n.ID},
		Title: n.Name + " is running out of " + what + ": " + headroom.Left(l),
		Why:   "At the limit: " + kind.AtLimit, Do: []string{kind.Do},
		Evidence: []model.Evidence{rule.Reported(n, kind.Name+" in use", humanize.Percent(min(l.Share(), 1)))},
	}
	f.Blame.Subject = l.Name
	if l.In.Path != "" {
		f.Blame.Subject = path.Clean(l.In.Path)
	}
	if l.Of == model.AutoIDs {
		f.About, f.Title = l.Name, l.Name+" is running out of "+kind.Name+": "+headroom.Left(l)
	}
	if isList := l.Of == model.AutoIDs && l.Most <= math.MaxUint8; isList && !l.Grew() { // such as that of all countries
		f.Level, f.Kind = model.LevelNotice, model.KindStanding
	}
	if left, known := l.TimeLeft(); known && left < time.Hour {
		f.Level = model.LevelCritical
	}
	if l.Of == model.Room {
		files, do := rule.TraceSpace(n, l.Largest)
		f.Evidence, f.Do = append(f.Evidence, files...), append(do, f.Do...)
	}
	if l.Of == model.Room && l.In.Variable != "tmpdir" && keepsLogsForEver(n) {
		f.Do = append(f.Do, "Its binary logs never expire. Set expire_logs_days to what replicas and backups need.")
	}
	return f
}

func keepsLogsForEver(n *model.Node) bool {
	expiry := n.Setting("expire_logs_days") + n.Setting("binlog_expire_logs_seconds")
	return model.ParseFlag(n.Setting("log_bin")) == model.On && expiry != "" && strings.Trim(expiry, "0.") == ""
}

func findUnwritable(v *rule.View) (out []model.Finding) {
	for _, n := range v.Nodes {
		files := n.Found.Unwritable
		if len(files) == 0 || !n.Up() {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Title: n.Name + " cannot write to " + files[0] + ": it has another owner",
			Why:      "A change that works on the other nodes fails here, and the node is then voted out.",
			Do:       []string{"Give it back to the server's user with chown -R."},
			Evidence: []model.Evidence{rule.Reported(n, "of another user", strings.Join(files, ", "))},
		})
	}
	return out
}

func findLatentFaults(v *rule.View) (out []model.Finding) {
	for _, n := range v.Nodes {
		faults := slices.Concat(n.Found.StartFaults, outdated(v.Snapshot, n))
		if len(faults) == 0 || !n.Up() {
			continue
		}
		f := model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Title: n.Name + " " + faults[0].Text,
			Why: "It works now. The fault shows only when a node has to come back, as after a crash.",
		}
		for _, fault := range faults {
			f.Do, f.Evidence = append(f.Do, fault.Do...), append(f.Evidence, rule.Reported(n, "preflight", fault.Text))
		}
		out = append(out, f)
	}
	return out
}

// outdated is for the last node with an old protocol, which the group drops when that node leaves.
func outdated(s *model.Snapshot, n *model.Node) []model.StartFault {
	found := galera.CompareBuild(s, n.ID, galera.BuildOf(n))
	if !n.InGroup() || found.Kind != galera.Incompatible {
		return nil
	}
	return []model.StartFault{{
		Text: "would not rejoin without an upgrade",
		Do:   []string{"Upgrade " + n.Name + " before it is restarted. " + humanize.Sentence(found.Text)},
	}}
}

func findTimeZones(v *rule.View) []model.Finding {
	known := v.Select(func(n *model.Node) bool { return n.InGroup() && n.Found.Zone != nil })
	zone := func(n *model.Node) model.Zone { return *n.Found.Zone }
	if !slices.ContainsFunc(known, func(n *model.Node) bool { return zone(n) != zone(known[0]) }) {
		return nil
	}
	f := model.Finding{
		Nodes: model.IDs(known),
		Why:   "NOW() depends on the node, and a schema change with DEFAULT NOW() leaves different rows on each.",
		Do:    []string{"Give all nodes the same default_time_zone in their option files, and the same global time_zone."},
	}
	var zones lists.Groups[string, *model.Node]
	for _, n := range known {
		zones.Add(zoneText(zone(n)), n)
		f.Evidence = append(f.Evidence, rule.Reported(n, "time zone", zoneText(zone(n))))
	}
	f.Title = "The time zone differs: " + describeValues(zones.Of, zones.Keys)
	return []model.Finding{f}
}

func zoneText(z model.Zone) string {
	text := func(offset time.Duration) string {
		return time.Time{}.In(time.FixedZone("", int(offset.Seconds()))).Format("-07:00")
	}
	if z[0] == z[1] {
		return "UTC" + text(z[0])
	}
	return "UTC" + text(z[0]) + " (July " + text(z[1]) + ")"
}
