package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// transfer has the steps for a state transfer that is running.
type transfer struct {
	members
	planner
	reach    *reach
	snapshot *model.Snapshot
	logs     map[string]*splitbrain.Log
}

func newTransfer(w *world) *transfer { return &transfer{w.members, w, w.reach, w.Snapshot, w.Logs} }

// outdated handles members that answer again after a hang or a partition but still report the old view. Until they
// notice, they claim to be Synced.
func outdated(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	for _, n := range w.inState(inPrimary) {
		if galera.HasOldView(w.Snapshot, n.Node) {
			if m := newTransfer(w).lockedDonor(n); m != nil {
				return m
			}
			m := &steps.Move{
				Kind: steps.Watch, Code: "old-view", Node: n.ID,
				Title: "Waiting for " + n.Name + " to notice that the cluster continued without it", Found: rowsOf(w.members),
				Means: "Its view of the cluster is older than that of the others. It was hung or cut off, and rejoins by itself within seconds.",
			}
			if n.Status().State() == model.StateDonor {
				m.Means = "Its view of the cluster is older than that of the others. " +
					"A donor that holds a read lock catches up only when its backup or transfer ends. " +
					"If its joiner is gone, look for a leftover wsrep_sst script on its host."
			}
			return m
		}
	}
	return nil
}

// lockedDonor handles a donor whose joiner left while the transfer held its read lock: it cannot process the new view
// until its script ends. It returns nil unless that script runs and the current view has no possible joiner.
func (x *transfer) lockedDonor(n *node) *steps.Move {
	group := x.inState(inPrimary)
	if n.Status().State() != model.StateDonor || !x.reach.hosts.Known() || slices.ContainsFunc(group, func(o *node) bool {
		return o != n && !seesNoJoiner(o, n, len(group))
	}) {
		return nil
	}
	return x.endScript(n, "No node is joining, but a donor that holds its read lock notices that only when its "+
		"transfer script ends.")
}

// heldDonor handles a donor that still serves a joiner that has left, while the next one waits. That looks like an IST,
// but an IST needs its script only for a moment.
func (x *transfer) heldDonor(t *model.Transfer) *steps.Move {
	donor, joiner, overdue := x.find(t.DonorID), x.find(t.JoinerID), t.Since.Add(sstStartTimeout)
	if donor == nil || joiner == nil || t.Kind != model.IST || x.snapshot.At.Before(overdue) || !x.reach.hosts.Known() {
		return nil
	}
	method, known := joiner.Running("wsrep_sst_method")
	if !known || method == "mysqldump" || galera.HasUnseenMember(x.snapshot, donor.Node) { // the script may be in use
		return nil
	}
	if r := donor.latest; r != nil && r.At.After(overdue) && killScripts(donor, r) == nil {
		return nil
	}
	return x.endScript(donor, joiner.Name+" needs no full copy, but it waits if "+donor.Name+
		" still serves a joiner that has left.")
}

// endScript asks for the end of the transfer scripts on a donor's host. It returns nil if there are none.
func (x *transfer) endScript(n *node, means string) *steps.Move {
	r := n.latest
	if r == nil || x.snapshot.At.Sub(r.At) > readingTTL {
		return askRead([]*node{n}, means+" Its host shows whether one still runs.")
	}
	kills := killScripts(n, r)
	if kills == nil {
		return nil
	}
	return &steps.Move{
		Kind: steps.Watch, Code: "stuck-donor", Node: n.ID, Title: n.Name + " is a donor whose joiner has left",
		Found: rowsOf(x.members), ByHand: kills,
		Means: means + " A backup started by garbd looks the same, and killing the script aborts it: check that none is running.",
	}
}

// seesNoJoiner reports whether a Synced peer's view holds the donor, and nothing but the servers that answer and
// arbitrators. A joiner may lack an address too, so an arbitrator must be listed by its name.
func seesNoJoiner(peer, donor *node, servers int) bool {
	status := peer.Status()
	addresses, _ := status.Members()
	listed, explained := slices.ContainsFunc(addresses, donor.HasAddress), int64(servers)
	if table := peer.Sample.Slow.Members; table != nil && int64(len(table.Rows)) == status.ClusterSize.V {
		for _, m := range table.Rows {
			listed = listed || m.UUID != "" && m.UUID == donor.Status().GcommUUID
			if m.Name == model.ArbitratorName && m.Address == "" {
				explained++
			}
		}
	}
	return status.State() == model.StateSynced && listed && explained == status.ClusterSize.V
}

// killScripts returns the commands that end the transfer scripts on a donor's host.
func killScripts(n *node, r *inventory.Reading) (out []steps.ManualCommand) {
	if r.Err != nil || r.State == nil || !r.State.Server.Known() {
		return nil
	}
	for _, pid := range r.State.Server.Value.Scripts {
		out = append(out, steps.ManualCommand{Node: n.Name, Line: "kill " + pid, Why: "the transfer script, as process " + pid + "; kill the script, not the server"})
	}
	return out
}

// joining waits for a joiner. Nodes join one at a time: a second would take another donor out of service.
func joining(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	for _, n := range w.inState(inPrimary, isJoining) {
		if f := w.finding("joiner-stuck", n.ID); f != nil {
			return w.act(steps.Order{Node: n.ID, Action: service.Stop}, steps.Move{
				Code: "no-donor", Title: "Stop " + n.Name + ", which cannot get a donor", Found: f.Evidence, Means: f.Why,
				Will: []string{n.Name + " serves no clients yet. It is stopped, checked and started again, " +
					"and then asks for a donor again."},
				Lossless: true,
			})
		}
	}
	for i := range w.Transfers {
		t := &w.Transfers[i]
		if t.Joiner == "" {
			continue
		}
		if m := cmp.Or(newTransfer(w).idleDonor(t), newTransfer(w).heldDonor(t)); m != nil {
			return m
		}
		return newTransfer(w).watchTransfer(t)
	}
	for _, n := range w.inState(inPrimary, isJoining) {
		if state := n.Status().State(); n.state == isJoining || state == model.StateJoined || state == model.StateJoining {
			means := "It has its data and is applying what was written meanwhile."
			if n.state == isJoining {
				means = "It is requesting the missing write-sets."
			}
			return &steps.Move{
				Kind: steps.Watch, Code: "catching-up", Node: n.ID,
				Title: "Waiting for " + n.Name + " to be Synced: " + state.String() + queueSuffix(n), Found: rowsOf(w.members),
				Means: means,
			}
		}
	}
	return nil
}

func queueSuffix(n *node) string {
	if q := n.Status().RecvQueue; q.Known && q.V > 0 {
		return ", " + humanize.Count(int(q.V), "write-set") + " to apply"
	}
	return ""
}

// sstStartTimeout is how long a donor may take to start sending an SST.
const sstStartTimeout = 30 * time.Second

// idleDonor detects a donor that sends nothing to its joiner: its previous joiner died silently, and it stays a donor
// forever. It is restarted once no joiner is waiting.
func (x *transfer) idleDonor(t *model.Transfer) *steps.Move {
	donor, joiner := x.find(t.DonorID), x.find(t.JoinerID)
	if donor == nil || joiner == nil || t.Kind != model.SST || x.snapshot.At.Sub(t.Since) < sstStartTimeout ||
		!x.reach.hosts.Known() {
		return nil
	}
	r := donor.latest
	if r == nil || r.At.Before(t.Since.Add(sstStartTimeout)) {
		return askRead([]*node{donor},
			"Whether "+donor.Name+" sends anything to "+joiner.Name+" can only be seen on its host.")
	}
	if r.Err != nil || r.State == nil || !r.State.Server.Known() || len(r.State.Server.Value.Scripts) > 0 ||
		!donor.Up() || donor.Status().State() != model.StateDonor || !donor.Sample.At.After(r.At) { // it may have ended just then
		return nil
	}
	return x.act(steps.Order{Node: joiner.ID, Action: service.Stop}, steps.Move{
		Code: "idle-donor", Title: "Stop " + joiner.Name + ", stuck waiting for " + donor.Name,
		Found: rowsOf([]*node{joiner, donor}),
		Means: donor.Name + " reports being a donor, but no transfer script runs on its host. " +
			"It has to be restarted, which is possible once no node is joining.",
		Will: []string{joiner.Name + " serves no clients yet. It is started again after the restart of " +
			donor.Name + "."},
		Lossless: true,
	})
}

// watchTransfer shows a state transfer in progress.
func (x *transfer) watchTransfer(t *model.Transfer) *steps.Move {
	title := "Waiting for " + t.Joiner + ", which receives its data"
	if t.Donor != "" {
		title += " from " + t.Donor
	}
	if t.Kind != "" {
		title += " by " + string(t.Kind)
	}
	if t.Progress.Known {
		title += fmt.Sprintf(", %.0f%% done", t.Progress.V)
	}
	m := &steps.Move{
		Kind: steps.Watch, Code: "transfer", Node: t.JoinerID,
		Title: title + ", for " + humanize.Span(x.snapshot.At.Sub(t.Since)), Found: rowsOf(x.members),
		Means: "One node rejoins at a time: a second joiner would take a second donor out of service. " +
			"A large SST takes hours.",
	}
	if t.Why != "" {
		m.Found = append(m.Found, row(t.Joiner, "kind of transfer", t.Why))
	}
	x.warnOverwrite(t, m)
	return m
}

// warnOverwrite adds what a joiner loses if its group was bootstrapped without it, and offers to stop it while its data
// is not yet replaced.
func (x *transfer) warnOverwrite(t *model.Transfer, m *steps.Move) {
	f := splitbrain.Founded(x.snapshot, x.logs)
	if f == nil {
		return
	}
	m.Lost = x.lostByNewHistory(f)
	joiner := x.find(t.JoinerID)
	if joiner == nil || !slices.ContainsFunc(f.Without, func(x model.FormerPosition) bool { return x.Node == joiner.ID && !x.Replaced }) || joiner.state != unresponsive {
		return
	}
	m.Instead = x.stopOrKill(joiner, steps.Move{
		Found: m.Found, Means: "Its data belongs to the previous history. What the SST has not overwritten yet can be saved only if its server stops now.",
		Will: []string{"What is left of the data of " + joiner.Name + " stays where it is."},
	})
}

// lostByNewHistory describes the writes lost because the group started a new history.
func (ms members) lostByNewHistory(f *model.Founding) []string {
	var out []string
	for _, x := range f.Without {
		n, founder := ms.find(x.Node), ms.find(f.Node)
		if n == nil || founder == nil {
			continue
		}
		after := ""
		if f.Base.Known && x.History == f.Without[0].History { // Base is a seqno of that history
			after = " after seqno " + f.Base.Text()
		}
		const lost = "What %s wrote%s, up to seqno %d of the previous history, is lost. " +
			"%s started a new history without those writes at %s."
		out = append(out, fmt.Sprintf(lost, n.Name, after, x.Seqno, founder.Name, f.At.Local().Format(time.DateTime)))
	}
	return out
}

// stuckDonor handles a donor whose joiner died silently.
func stuckDonor(w *world) *steps.Move {
	f := w.finding("donor-stuck", "")
	if f == nil || len(w.primaries) != 1 {
		return nil
	}
	n := w.find(f.About)
	if n == nil || n.state != inPrimary {
		return nil
	}
	m := &steps.Move{
		Kind: steps.Watch, Code: "stuck-donor", Node: n.ID, Title: f.Title, Found: f.Evidence, Means: f.Why,
		Will: []string{n.Name + " returns to Synced by itself when its transfer script ends. " +
			"galeratop waits for that."},
	}
	if !w.hasHostAccess() {
		m.ByHand = []steps.ManualCommand{{Node: n.Name, Line: "pgrep -af wsrep_sst_", Why: "a script without a joiner: kill the script, not the server"}}
		return m
	}
	r := n.latest
	if r == nil || w.At.Sub(r.At) > readingTTL {
		return askRead([]*node{n}, f.Why+" Its host shows whether its transfer script still runs.")
	}
	if m.ByHand = killScripts(n, r); m.ByHand == nil {
		return w.act(steps.Order{Node: n.ID, Action: service.Stop}, steps.Move{
			Title: "Stop " + n.Name + ", which is stuck as a donor", Found: f.Evidence,
			Means:  "No transfer script runs on its host any more, and no node is joining: it has to be restarted.",
			Will:   []string{n.Name + " is then started again, and rejoins by IST."},
			Covers: []steps.Order{{Node: n.ID, Action: service.Start}},
		})
	}
	return m
}

// strayPollInterval is how often a host with a stray script is reread.
const strayPollInterval = 5 * time.Second

// strayScripts returns the PIDs of transfer scripts on a host whose server is stopped.
func strayScripts(r *inventory.Reading) []string {
	if r.Err != nil || r.State == nil || !r.State.Server.Known() || r.State.Server.Value.Running {
		return nil
	}
	return r.State.Server.Value.Scripts
}

// strayTransfer handles a script that outlived its server, often waiting forever for a node that is gone. Until it
// ends, the server is not started and its position is not recovered.
func strayTransfer(w *world) *steps.Move {
	for _, n := range w.inState(isStopped) {
		scripts := strayScripts(n.reading)
		if len(scripts) == 0 || n.dead {
			continue
		}
		m := &steps.Move{
			Kind: steps.Watch, Code: "stray-script", Node: n.ID,
			Title: "Waiting for the state transfer script of " + n.Name + " to end", Found: rowsOf([]*node{n}),
			Means: "Its server is stopped, but a script still reads or writes its data. If the other end of the transfer is gone, it never ends: kill it.",
		}
		for _, pid := range scripts {
			m.ByHand = append(m.ByHand, steps.ManualCommand{Node: n.Name, Line: "kill " + pid, Why: "the transfer script, as process " + pid})
		}
		return m
	}
	return nil
}

// unreadHosts asks to read the hosts of unreachable nodes.
func unreadHosts(w *world) *steps.Move {
	list := w.inState(unread)
	if len(list) == 0 || len(w.primaries) != 1 || !w.hasHostAccess() {
		return nil
	}
	shows := humanize.Agree(len(list), "Its host shows whether it is", "Their hosts show whether they are")
	m := askRead(list, "No answer from "+names(list)+". "+shows+" stopped, starting or hung.")
	m.Will = append(m.Will, "The hosts of the Synced members are read too, since one of them will be the donor.")
	return m
}
