package load

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/threads"
)

// Thresholds for state transfers and IST windows.
const (
	loneDonor   = 30 * time.Second // a donor without a joiner; garbd makes a donor for seconds
	loneJoiner  = time.Minute      // a joiner without a donor
	longTransit = 3 * time.Hour    // a running transfer
	backupLocks = 10 * time.Second // how long mariabackup locks the donor at its end, with room to spare
	smallWindow = 10 * time.Minute
	tinyWindow  = 2 * time.Minute
)

// TransferRules cover running, stuck and predicted state transfers.
var TransferRules = rule.Table([]rule.Rule{
	{
		ID: "donor-stuck", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 2, Recover: true,
		Source: "PXC-3388; galera#133", Find: donorStuck,
		Remedy: model.EffectRestart,
	},
	{
		ID: "joiner-stuck", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 2, Recover: true,
		Source: "PXC-3159", Find: joinerStuck, Covers: []string{"catching-up"},
	},
	{
		ID: "ist-impossible", Level: model.LevelWarning, Kind: model.KindForecast, Confirm: 3, Clear: 2,
		Source: "galera#364", Find: istImpossible,
	},
	{
		ID: "ist-window", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 30, Clear: 60,
		Source: "galera gcs_group.cpp: choice of a donor", Find: smallWindows,
	},
	{
		ID: "transfer", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 2, Clear: 2,
		Source: "documentation of state transfers", Find: transferring,
	},
	{
		ID: "catching-up", Level: model.LevelNotice, Kind: model.KindExposed, Confirm: 3, Clear: 1,
		Source: "a donor is done long before its joiner; seen on MariaDB 10.11", Find: catchingUp,
		Covers: []string{"lagging"}, Routes: rule.RoutesHarmClients,
	},
})

// transferring reports state transfers under way.
func transferring(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, t := range v.Transfers {
		if t.Donor == "" || t.Joiner == "" {
			continue
		}
		since, level := v.Past.Node(t.DonorID).StateSince, model.LevelNotice
		lasted := v.At.Sub(since)
		if since.IsZero() {
			lasted = 0
		}
		if lasted > longTransit {
			level = model.LevelWarning
		}
		galera.InferSST(&t, v.Snapshot, lasted)
		evidence := []model.Evidence{
			rule.Fact(t.Donor, "wsrep_local_state_comment", model.StateDonor.String()+" for "+humanize.Span(lasted)),
			rule.Fact(t.Donor, "wsrep_desync_count", v.Node(t.DonorID).Status().DesyncCount.Text()),
			rule.Fact("", "kind", cmp.Or(string(t.Kind), "not known")+because(t.Why)),
		}
		if t.Kind == model.SST {
			evidence = append(evidence, rule.Fact("", "copied", galera.DescribeCopying(&t.Copying)))
		} else if t.Progress.Known {
			evidence = append(evidence, rule.Fact(t.Joiner, "wsrep_ist_receive_status", v.Node(t.JoinerID).Status().ISTStatus))
		}
		if t.Guessed {
			evidence = append(evidence, rule.Fact("", "which donor serves which joiner", "several are active, so this pairing is a guess"))
		}
		f := model.Finding{
			About: t.Joiner, Level: level, Title: transferTitle(t), Since: since, Evidence: evidence, Nodes: rule.KnownIDs(t.DonorID, t.JoinerID),
			Why: "The joiner serves no clients until it is Synced, and the donor is desynced, so the cluster has fewer working nodes than it seems. " +
				"A large SST takes hours.",
			Do: []string{
				"Let it run: restarting either side starts it over.",
				"Send no traffic to " + t.Joiner + " until it is Synced, and do not stop " + t.Donor + ".",
				"Follow it in the error logs on both hosts; if the SST script fails, the reason is there.",
			},
		}
		if t.Kind == model.SST {
			escalateBlockedDonor(v, &t, &f)
		}
		out = append(out, f)
	}
	return out
}

// escalateBlockedDonor escalates the finding if the donor's writers are blocked: an rsync SST holds its lock to the
// end.
func escalateBlockedDonor(v *rule.View, t *model.Transfer, f *model.Finding) {
	donor := v.Node(t.DonorID)
	clients, longest := galera.BlockedWriters(donor)
	committing, first := blockedCommits(v, donor)
	clients, longest = clients+committing, max(longest, first)
	method, _ := donor.Variable("wsrep_sst_method")
	if clients == 0 || strings.Contains(method, "backup") && longest < backupLocks {
		return
	}
	f.Level, f.Kind = model.LevelWarning, model.KindFault
	f.Title = fmt.Sprintf("%s takes no writes while it sends %s a full copy (SST): %s", t.Donor, t.Joiner, humanize.Count(clients, "client")+" "+humanize.Agree(clients, "waits", "wait"))
	f.Why = "An rsync SST locks the donor until it is done: its clients' writes wait, it applies nothing from the group, and its readers see stale data. " +
		"Other Synced nodes keep working."
	f.Do = []string{
		whileLocked(v, t, "Send the clients of "+t.Donor+" to the other Synced nodes until the copy is done."),
		"Do not kill the waiting threads or the transfer, and do not restart either side: the copy would start over.",
		"If the data directory of " + t.Joiner + " stops growing, nothing is copied: check port 4444 between the two " +
			"and the joiner's error log. Then run galeratop recover.",
		"Next time: wsrep_sst_method=mariabackup on all nodes, which locks the donor only briefly, or a donor without clients in wsrep_sst_donor.",
	}
	f.Evidence = append(f.Evidence,
		rule.Fact(t.Donor, "clients waiting for the backup lock", fmt.Sprintf("%d, longest %s", clients, humanize.Span(longest))),
		rule.Fact(t.Donor, "wsrep_sst_method", cmp.Or(method, "not known")))
}

// whileLocked returns the advice to use another node only if there is one.
func whileLocked(v *rule.View, t *model.Transfer, elsewhere string) string {
	if slices.ContainsFunc(v.Nodes, (*model.Node).Synced) {
		return elsewhere
	}
	return "No other node takes writes. They resume when the copy ends: " + galera.DescribeCopying(&t.Copying) + "."
}

func transferTitle(t model.Transfer) string {
	title := fmt.Sprintf("%s receives its data from %s", t.Joiner, t.Donor)
	if t.Kind != "" {
		title += " by " + string(t.Kind)
	}
	if t.Progress.Known {
		title += fmt.Sprintf(", %.0f%% done", t.Progress.V)
	}
	return title
}

func because(why string) string {
	if why == "" {
		return ""
	}
	return ": " + why
}

// donorStuck finds donors that have had no joiner for a while.
func donorStuck(v *rule.View) []model.Finding {
	if len(galera.Joining(v.Snapshot)) > 0 {
		return nil
	}
	var out []model.Finding
	for _, n := range galera.Donating(v.Snapshot, false) {
		past := v.Past.Node(n.ID)
		lasted := max(v.At.Sub(past.Desynced), sendingFor(v, n))
		brief := past.Desynced.IsZero() || lasted < loneDonor
		if brief || !groupstall.Look(v, n).DesyncedByItself() || galera.HasUnseenMember(v.Snapshot, n) {
			continue
		}
		if heldByHarmlessBackup(v, n) {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID},
			Title: fmt.Sprintf("%s has been a donor for %s without a joiner", n.Name, humanize.Span(lasted)),
			Why:   "Until its transfer ends, the node stays desynced, lags, and cannot serve another joiner.",
			Do:    []string{"Run galeratop recover: it checks the host of " + n.Name + " first, and then proposes the next safe step."},
			Rivals: []model.Rival{
				{
					Cause: "its joiner failed, and the donor did not notice",
					Check: "a script wsrep_sst_ runs on its host, and on no other",
				},
				{Cause: "a backup or a global read lock has desynced it", Check: "the Queries pane has that session"},
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_local_state_comment", n.Status().State().String()+" for "+humanize.Span(lasted)),
				rule.Reported(n, "wsrep_desync_count", n.Status().DesyncCount.Text()),
				rule.Reported(n, "wsrep_desync", "OFF"),
				rule.Fact("", "joiners", "no node is Joining, and every member answers"),
			},
		})
	}
	return out
}

// joinerStuck finds nodes that wait for a donor that is not there.
func joinerStuck(v *rule.View) []model.Finding {
	served := slices.ContainsFunc(v.Transfers, func(t model.Transfer) bool { return t.Donor != "" && t.Joiner != "" })
	// A node that does not answer may be the donor.
	if served || slices.ContainsFunc(v.Nodes, judge.IsUnreadMember) {
		return nil
	}
	var out []model.Finding
	for _, n := range v.Nodes {
		from := v.Past.Node(n.ID).StateSince
		if !n.Up() || n.Status().State() != model.StateJoining || from.IsZero() || v.At.Sub(from) < loneJoiner || seqnoAdvances(v.Past.Node(n.ID).Queue) {
			continue
		}
		lasted := humanize.Span(v.At.Sub(from))
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID},
			Title: fmt.Sprintf("%s has been joining for %s, but it has no donor", n.Name, lasted),
			Why:   "Its donor is gone or never started sending, and the joiner does not time out: it will wait forever.",
			Advice: []step.Step{
				{Text: "Read the end of the error log on the host of " + n.Name + ": " +
					"it names the chosen donor and the last transfer error."},
				{Text: "Check that another node is Synced and that the two can reach each other on ports 4444 and " +
					"4568."},
				step.On(model.EffectRestart,
					"If no wsrep_sst_ script is running on its host and its data directory is not growing, "+
						"restart "+n.Name+"; it will request a donor again. "+
						"Interrupting a transfer leaves its data unusable and forces a full SST.", n.ID),
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_local_state_comment", n.Status().State().String()+" for "+lasted),
				rule.Reported(n, "wsrep_last_committed", n.Status().LastCommitted.Text()),
				rule.Fact("", "donors", "every other member answers, and none serves a joiner"),
			},
		})
	}
	return out
}

func seqnoAdvances(points []galera.QueuePoint) bool {
	return len(points) > 1 && points[len(points)-1].Applied > points[0].Applied
}

// istImpossible finds nodes that are away and have missed more than any gcache
// holds: they rejoin by SST only.
func istImpossible(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Nodes {
		st := n.Status()
		last := model.Seqno(st.LastCommitted)
		away := !n.Up() || !st.InPrimary() && st.State() == model.StateInitialized
		if n.Sample == nil || !away || n.Link == model.LinkConnecting || n.Link == model.LinkStale || !last.Known ||
			last.V <= 0 || !history.IsSet(st.LocalStateUUID) {
			continue
		}
		if slices.ContainsFunc(v.Transfers, func(t model.Transfer) bool { return t.JoinerID == n.ID }) {
			continue // it is back, and its transfer has begun
		}
		g := galera.GroupFor(v.Snapshot, n.ID)
		first, known := g.LowestISTSeqno()
		if !known || g.Holders(last.V) != nil || !g.AllReported(v.Snapshot, n.ID) || !oneHistory(v, st.LocalStateUUID) {
			continue
		}
		out = append(out, model.Finding{
			About: n.ID, Nodes: []string{n.ID},
			Title: n.Name + " has been away too long for IST: it will need a full SST",
			Why: "The others no longer hold write-sets that it lacks. An SST copies all data, takes the donor out of service meanwhile, " +
				"and may be too much at peak time.",
			Do: []string{
				"Choose the time and the donor (wsrep_sst_donor) before you start " + n.Name + ".",
				"Check that its disk has room for the data and that the SST method works between the two hosts.",
				"Afterwards raise gcache.size so that IST still works after an absence of this length.",
			},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_last_committed when last seen", last.Text()),
				rule.Fact("", "lowest seqno for a safe IST", model.N(first).Text()),
			},
		})
	}
	return out
}

// oneHistory reports whether all Primary nodes have the given state UUID.
func oneHistory(v *rule.View, uuid string) bool {
	for _, n := range v.Nodes {
		if n.Up() && n.Status().InPrimary() && n.Status().ClusterStateUUID != uuid {
			return false
		}
	}
	return true
}

// smallWindows finds a gcache too small to cover a short stop. It waits for the gcache to wrap around; until then the
// window is still growing.
func smallWindows(v *rule.View) []model.Finding {
	windows := galera.Windows(v.Snapshot, steadyRate(v))
	var worst *galera.Window
	for i := range windows {
		w := &windows[i]
		if w.Full && !w.Endless && w.Rate.Known && w.Span < smallWindow && (worst == nil || w.Span < worst.Span) {
			worst = w
		}
	}
	if worst == nil {
		return nil
	}
	n, donor := v.Node(worst.Node), v.Node(worst.Donor)
	level := model.LevelNotice
	if worst.Span < tinyWindow {
		level = model.LevelWarning
	}
	size, _ := donor.ProviderOption("gcache.size")
	return []model.Finding{{
		Level: level, Nodes: []string{n.ID},
		Title: fmt.Sprintf("A node that stops for more than %s will need a full SST", humanize.Roughly(worst.Span)),
		Why: "At the current write rate the gcache holds too little to cover a restart or a short network outage. " +
			"The node then rejoins by SST, which copies all data and takes a donor out of service.",
		Do: []string{
			"Postpone node restarts until the write rate is lower, or be ready for an SST.",
			"Raise gcache.size in every node's configuration to a few hours' worth of writes; it takes effect at each node's next restart.",
			"Look for a job that writes more than necessary.",
		},
		Evidence: []model.Evidence{
			rule.Reported(n, "write-sets it can miss", model.N(worst.Writesets).Text()),
			rule.Fact("", "write rate of the group", fmt.Sprintf("%.0f write-sets a second", worst.Rate.V)),
			rule.Reported(donor, "wsrep_local_cached_downto", donor.Status().CachedDownto.Text()),
			rule.Reported(donor, "gcache.size", size),
		},
	}}
}

// steadyRate returns the group's write rate over all retained samples, a better predictor than the last second.
func steadyRate(v *rule.View) model.Real {
	var rate model.Real
	for _, n := range v.Nodes {
		if !n.Synced() {
			continue
		}
		points := v.Past.Node(n.ID).Queue
		if len(points) < 5 || points[len(points)-1].At.Sub(points[0].At) < 4*time.Second {
			continue
		}
		if r := galera.TrendOf(points).Applied; r.Known && (!rate.Known || r.V > rate.V) {
			rate = r
		}
	}
	return rate
}

// blockedCommits counts clients that were committing when the SST began; they wait in the provider, not on a lock. If
// the rest of the group is not ahead, they are waiting for something else.
func blockedCommits(v *rule.View, n *model.Node) (clients int, longest time.Duration) {
	head := galera.MostAdvanced(v.Snapshot)
	if head == nil || head == n || model.Seqno(head.Status().LastCommitted).V <= model.Seqno(n.Status().LastCommitted).V {
		return 0, 0
	}
	return galera.Waiting(n, func(p *model.Process) bool {
		return threads.Certifies(p) && p.Time >= galera.ISTLimit
	})
}
