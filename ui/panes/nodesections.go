package panes

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/settings"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// nodeSections returns a node's detail sections, ordered by relevance in an incident.
func nodeSections(e *console.Env, n *nodeRow) []draw.Section {
	if n.Sample == nil {
		return []draw.Section{connectionSection(e, n)}
	}
	first, last := append([]draw.Section{connectionSection(e, n)}, linkSections(e, n)...), []draw.Section{
		historySection(e, n), transactionSection(e, n), digestSection(e, n), identitySection(e, n), variableSection(e, n),
	}
	if n.WithoutGalera() {
		return append(append(first, serverSection(e, n)), last...)
	}
	first = append(first, flowSection(e, n), groupSection(e, n), workSection(e, n), positionSection(e, n))
	return append(append(first, last...), memberSection(e, n))
}

// serverSection shows the workload of a server without Galera.
func serverSection(e *console.Env, n *nodeRow) draw.Section {
	s, r := n.Status(), &n.Rates
	return draw.Section{Title: "Work", Detail: "per second", Facts: []draw.Fact{
		e.Plain("queries", draw.Rate(r.Questions)+", slow "+draw.Rate(r.SlowQueries)),
		e.Plain("threads", draw.Count(s.ThreadsRunning)+" running of "+draw.Count(s.ThreadsConnected)+" connected"),
		e.Quantity("row lock waits", draw.Count(s.RowLockWaits)+" now", console.Real64(s.RowLockWaits), 1, 0),
		e.Quantity("history list", draw.ShortCount(s.HistoryLength)+" undo logs to purge", console.Real64(s.HistoryLength), 1e5, 1e6),
	}}
}

func connectionSection(e *console.Env, n *nodeRow) draw.Section {
	s := draw.Section{Title: n.Name, Detail: n.Address}
	s.Facts = append(s.Facts, draw.Fact{Name: "now", Value: n.cond.String(), St: n.cond.St})
	link := string(n.Link)
	if ago := e.Ago(n.Since); ago != "" {
		link += " for " + ago
	}
	s.Facts = append(s.Facts, e.Plain("our connection", link))
	if n.Failure != nil {
		s.Facts = append(s.Facts, draw.Fact{Name: "failure", Value: string(n.Failure.Kind) + ": " + e.RedactError(n.Failure.Text), St: e.St.Crit})
	}
	if !n.Up() {
		listed := "no"
		if !slices.ContainsFunc(e.Snap.Components, func(c model.Component) bool { return c.Primary }) {
			listed = "unknown: no Primary node answers"
		}
		if n.Listed {
			listed = "yes, still listed: it may be hung, unreachable from here, or receiving an SST"
		}
		s.Facts = append(s.Facts, e.Plain("in the group's view", listed))
	}
	if n.Sample == nil {
		s.Facts = append(s.Facts, e.Plain("last seen", "never answered"))
		return s
	}
	if !n.Up() {
		s.Facts = append(s.Facts, draw.Fact{Name: "age of data below", Value: draw.Duration(n.Age), St: e.St.Warn})
	} else {
		s.Facts = append(s.Facts, e.Plain("answered in", draw.Roughly(n.Sample.Took)))
	}
	if !n.Restart.IsZero() {
		s.Facts = append(s.Facts, draw.Fact{Name: "counters reset", Value: e.Ago(n.Restart) + " ago", St: e.St.Warn})
	}
	if n.Elsewhere > 0 {
		s.Facts = append(s.Facts, draw.Fact{Name: "another server", Value: "answered here " + strconv.Itoa(n.Elsewhere) + " times: a load balancer?", St: e.St.Warn})
	}
	return s
}

func identitySection(e *console.Env, n *nodeRow) draw.Section {
	v := &n.Sample.Server
	host := v.Hostname
	if v.Port.Known {
		host += ":" + draw.Count(v.Port)
	}
	s := draw.Section{Title: "Identity", Facts: []draw.Fact{
		e.Plain("server", v.Flavour.Name()+" "+v.Version),
		e.Plain("", v.Comment),
		e.Plain("provider", strings.TrimSpace(n.Status().ProviderVersion+"  "+v.Provider)),
		e.Plain("hostname", host),
		e.Plain("known to the group as", v.Incoming),
		e.Plain("server uuid", v.UUID),
		e.Plain("gcomm uuid", n.Status().GcommUUID),
		e.Plain("cluster name", v.ClusterName),
		e.Plain("up for", draw.Uptime(n.Status().Uptime)),
	}}
	if v.Comment == "" {
		s.Facts = append(s.Facts[:1], s.Facts[2:]...)
	}
	if !v.CanSeeAll {
		s.Facts = append(s.Facts, draw.Fact{Name: "sees", Value: "only its own threads: PROCESS is missing", St: e.St.Warn})
	}
	if len(n.Aliases) > 0 {
		s.Facts = append(s.Facts, e.Plain("also reached at", strings.Join(n.Aliases, ", ")))
	}
	return s
}

// groupSection shows the node's own view of its membership.
func groupSection(e *console.Env, n *nodeRow) draw.Section {
	s := n.Status()
	st := e.St.Text
	if !s.InPrimary() {
		st = e.St.Crit
	}
	evs := e.St.Text
	if s.EVSState != "" && !strings.EqualFold(s.EVSState, "OPERATIONAL") {
		evs = e.St.Warn
	}
	history := draw.Fact{Name: "history", Value: s.LocalStateUUID, St: e.St.Text}
	if s.ClusterStateUUID != s.LocalStateUUID {
		history = draw.Fact{Name: "history", Value: "node " + s.LocalStateUUID + ", group " + s.ClusterStateUUID, St: e.St.Crit}
	}
	state, was := n.cond.St, ""
	switch {
	case !n.Up():
		st, state, was = e.St.Dim, e.St.Dim, "was "
	case s.State() == model.StateSynced && s.Ready == model.On:
		state = e.St.Ok // other problems are shown above
	}
	facts := []draw.Fact{
		{Name: "component", Value: was + cmp.Or(s.ClusterStatus, draw.Unknown), St: st},
		{Name: "state", Value: was + e.G.State[s.State()] + " " + s.State().String() + ", ready " + s.Ready.String(), St: state},
		e.Plain("members", draw.Count(s.ClusterSize)+", weight "+draw.Count(s.ClusterWeight)),
		e.Plain("view", "conf_id "+draw.Seqno(s.ConfID)+", index "+draw.Seqno(s.LocalIndex)+", segment "+draw.Count(s.Segment)),
		{Name: "evs state", Value: cmp.Or(s.EVSState, draw.Unknown), St: evs},
		history,
	}
	if s.EVSDelayed != "" {
		facts = append(facts, draw.Fact{Name: "delayed members", Value: s.EVSDelayed, St: e.St.Warn})
	}
	if s.DesyncCount.V > 0 {
		facts = append(facts, draw.Fact{Name: "desync count", Value: draw.Count(s.DesyncCount), St: e.St.Warn})
	}
	if s.ISTStatus != "" {
		facts = append(facts, draw.Fact{Name: "IST", Value: s.ISTStatus, St: e.St.Notice})
	}
	return draw.Section{Title: "Group", Detail: "as the node sees it", Facts: facts}
}

func flowSection(e *console.Env, n *nodeRow) draw.Section {
	s, r := n.Status(), &n.Rates
	facts := []draw.Fact{
		e.Quantity("writers paused", draw.Percent(r.Paused)+" now", r.Paused, 0.05, 0.3),
		e.Quantity("pauses sent", draw.Rate(r.FCSent)+"/s", r.FCSent, 0.01, 0),
		e.Quantity("receive queue", draw.Count(s.RecvQueue)+" write-sets", console.Real64(s.RecvQueue), 16, 100),
		e.Quantity("send queue", draw.Count(s.SendQueue)+" write-sets", console.Real64(s.SendQueue), 16, 100),
		e.Plain("appliers", draw.Count(s.ApplierThreads)+" of "+draw.Count(s.WsrepThreads)+" wsrep threads"),
	}
	if n.Pauses() {
		facts = append([]draw.Fact{{Name: "this node", Value: e.G.Sends + " IS PAUSING THE GROUP", St: e.St.Crit}}, facts...)
	} else if n.Up() && s.FCActive == model.On {
		facts = append([]draw.Fact{{Name: "the group", Value: "is paused by another node", St: e.St.Warn}}, facts...)
	}
	if s.FCInterval != "" {
		facts = append(facts, e.Plain("queue limits", s.FCInterval))
	}
	if s.CertDepsDist.Known {
		facts = append(facts, e.Plain("parallelism", "up to "+draw.Short(s.CertDepsDist.V)+" appliers would help, mean since start"))
	}
	return draw.Section{Title: "Flow control", Facts: facts}
}

func workSection(e *console.Env, n *nodeRow) draw.Section {
	s, r := n.Status(), &n.Rates
	return draw.Section{Title: "Work", Detail: "per second", Facts: []draw.Fact{
		e.Plain("write-sets out", draw.Rate(r.Replicated)+", "+draw.BytesPerSecond(r.ReplicatedBps)),
		e.Plain("write-sets in", draw.Rate(r.Received)+", "+draw.BytesPerSecond(r.ReceivedBps)),
		e.Plain("local commits", draw.Rate(r.LocalCommits)),
		e.Quantity("certification fails", draw.Rate(r.CertFailures), r.CertFailures, 1, 0),
		e.Quantity("brute-force aborts", draw.Rate(r.BFAborts), r.BFAborts, 1, 0),
		e.Plain("queries", draw.Rate(r.Questions)+", slow "+draw.Rate(r.SlowQueries)),
		e.Plain("threads", draw.Count(s.ThreadsRunning)+" running of "+draw.Count(s.ThreadsConnected)+" connected"),
		e.Quantity("row lock waits", draw.Count(s.RowLockWaits)+" now", console.Real64(s.RowLockWaits), 1, 0),
		e.Quantity("history list", draw.ShortCount(s.HistoryLength)+" undo logs to purge", console.Real64(s.HistoryLength), 1e5, 1e6),
		e.Plain("open transactions", draw.Count(s.OpenTransactions)+" with writes in the provider"),
	}}
}

// positionSection shows the node's seqno and what it could donate by IST.
func positionSection(e *console.Env, n *nodeRow) draw.Section {
	s := n.Status()
	from := draw.Seqno(s.CachedDownto)
	window := "empty or unknown: a joiner would need an SST"
	if w := istWindow(s); w.Known {
		window = draw.ShortCount(w) + " write-sets"
		if per := writeRate(e, n); per.Known && per.V > 0.1 {
			window += ", " + draw.Duration(draw.Seconds(float64(w.V)/per.V)) + " at this rate"
		}
	}
	return draw.Section{Title: "Position", Facts: []draw.Fact{
		e.Plain("last committed", draw.Seqno(s.LastCommitted)),
		e.Plain("lag", draw.ShortCount(n.lag)+" write-sets behind its component"),
		e.Plain("gcache from", from),
		e.Plain("IST window", window),
		e.Plain("if stopped", afterStop(e, n)),
		e.Plain("replication latency", Latency(s.EVSReplLatency)),
		e.Plain("protocol", draw.Count(s.ProtocolVersion)),
	}}
}

// writeRate returns the higher of the current and the mean write rate, so that a stall does not inflate the IST window.
func writeRate(e *console.Env, n *nodeRow) model.Real {
	now, mean := galera.GroupRate(e.Snap), meanWrites(e, n)
	if mean.V > now.V {
		return mean
	}
	return now
}

// afterStop says how long the node may be down and still rejoin by IST.
func afterStop(e *console.Env, n *nodeRow) string {
	if !n.Synced() || len(e.Snap.Nodes) < 2 {
		return ""
	}
	if address, _ := n.Running("wsrep_cluster_address"); address != "" && settings.IsBootstrapAddress(address) {
		return "it may bootstrap a second cluster: check its wsrep_cluster_address first"
	}
	if e.Snap.Members().SolePrimary() == nil || len(e.Snap.Partings) > 0 {
		return "the cluster is split: a node may change sides by SST only"
	}
	for _, w := range galera.Windows(e.Snap, writeRate(e, n)) {
		if w.Node == n.ID {
			return w.Describe() + ", from " + e.Snap.Node(w.Donor).Name
		}
	}
	return "no other node could serve an IST: it would need an SST"
}

// Latency formats wsrep_evs_repl_latency, which is min/avg/max/stddev/samples in seconds. All are 0 until the first
// measurement after a reset.
func Latency(text string) string {
	parts := strings.Split(text, "/")
	if len(parts) < 5 {
		return text
	}
	var v [3]float64
	for i := range v {
		f, err := strconv.ParseFloat(strings.TrimSpace(parts[i]), 64)
		if err != nil {
			return text
		}
		v[i] = f
	}
	if v[2] == 0 {
		return "not measured lately"
	}
	return draw.Roughly(draw.Seconds(v[1])) + " mean, " + draw.Roughly(draw.Seconds(v[0])) + " to " + draw.Roughly(draw.Seconds(v[2]))
}
