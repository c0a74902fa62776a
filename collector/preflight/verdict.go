package preflight

import (
	"cmp"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/history"
)

// Verdict is what a start would do, and how that is known.
type Verdict struct {
	Kind Kind   `json:"verdict"`
	Code Code   `json:"exit_code"`
	Text string `json:"text"` // one sentence
	// Reason identifies what led to the verdict, whatever its wording: "others-alive".
	Reason string `json:"-"`
	// RoomUnknown means that it gets a full copy, which is not known to fit.
	RoomUnknown bool `json:"-"`
	// Harm means the start could split the cluster, lose data or keep diverged rows. A start that merely fails or waits
	// is harmless.
	Harm      bool             `json:"harm"`
	Do        []string         `json:"do"` // advice, in order
	Evidence  []model.Evidence `json:"evidence"`
	Unchecked []string         `json:"not_asked"` // what could not be checked, one sentence each
}

// Decide predicts what a start would do.
func Decide(f *Facts) *Verdict {
	c := newAnalysis(f)
	var v *Verdict
	for _, rule := range rules {
		if v = rule(c); v != nil {
			break
		}
	}
	v, notAsked := c.checkNeeds(c.besideManager(v))
	v.Code = cmp.Or(v.Code, codeOf(v.Kind))
	if v.Code == CodeConsent && c.agreed(v.Kind) {
		v.Code = CodeSafe
	}
	if v.Kind == Join && f.AcceptSST {
		v.Code = CodeSafe
	}
	losesOwnWrites := v.Reason == ReasonDiverged // the server keeps no copy before an SST
	v.Harm = v.Code == CodeHarm || losesOwnWrites || !c.harmless(v.Kind)
	switch {
	case f.Guard && !v.Harm:
		v.Code = CodeSafe
	case f.Guard && v.Code == CodeSafe:
		v.Code = CodeUnknown
	}
	v = c.unlessProcessUnknown(c.withOwnFaults(v))
	v.Do = append(v.Do, c.namesake()...)
	c.warnOfDivergence(v)
	v.Evidence = append(v.Evidence, c.evidence()...)
	v.Unchecked = append(c.unchecked(), notAsked...)
	return v
}

// unlessProcessUnknown keeps a verdict from advising a start while a server may be running on the data. A guard need
// not know: a second server on the same data only fails.
func (c *analysis) unlessProcessUnknown(v *Verdict) *Verdict {
	if _, known := c.running(); known || c.Guard || v.Code > CodeConsent {
		return v
	}
	return &Verdict{
		Kind: Unknown, Code: CodeUnknown, Reason: "server-unknown", Harm: v.Harm, Evidence: v.Evidence,
		Text: "whether its server is running is unknown: " + c.State.Server.Unknown,
		Do:   []string{"Run this as root, so that it can see which data each server on this host uses."},
	}
}

// harmless reports whether the start provably neither splits the cluster nor loses data. That the server would fail for
// another reason is not proof.
func (c *analysis) harmless(kind Kind) bool {
	switch why, _ := c.bootstraps(); {
	case why != "":
		return kind != Unknown && c.allPeersDown()
	case !c.certain():
		return false
	}
	if runs, _ := c.running(); !runs && !c.State.Gvwstate.Known() {
		return false // it may say that the node was alone, and is to be Primary again
	}
	return len(c.primaries()) < 2 && restoresBesideOthers(c) == nil
}

// certain reports whether everything that decides between bootstrap, join and standalone was readable.
func (c *analysis) certain() bool {
	return c.Options.Known() && len(c.Options.Value.Unclear) == 0 && c.State.Bootstraps.Known()
}

// agreed reports whether the user has approved the verdict's cost.
func (c *analysis) agreed(kind Kind) bool { return kind == JoinSST && c.AcceptSST }

// analysis is the facts plus values derived from them.
type analysis struct {
	*Facts
	address GroupAddress
	values  map[string]string // option values; nil if unknown
}

func newAnalysis(f *Facts) *analysis {
	c := &analysis{Facts: f}
	if stopped := f.State.Server.Known() && !f.State.Server.Value.Running; stopped && c.self() != nil {
		// What answers is another server, whose option file was copied.
		apart := *f
		apart.Self = ""
		c.Facts = &apart
	}
	if f.Options.Known() {
		c.values = f.Options.Value.Values
	}
	_, port, _ := net.SplitHostPort(Listener(c.values))
	c.address = ParseGroupAddress(c.values["wsrep_cluster_address"], port)
	return c
}

func (c *analysis) option(name string) string { return c.values[name] }

func (c *analysis) provider(name string) string {
	value, _ := model.ProviderOption(c.values["wsrep_provider_options"], name)
	return value
}

// Listener returns the group communication address that these options configure.
func Listener(values map[string]string) string {
	options := values["wsrep_provider_options"]
	if text, ok := model.ProviderOption(options, "gmcast.listen_addr"); ok && text != "" {
		return hostport.Complete(text, groupPort)
	}
	port, _ := model.ProviderOption(options, "base_port")
	if _, p, err := net.SplitHostPort(values["wsrep_node_address"]); err == nil && port == "" {
		port = p
	}
	return net.JoinHostPort("0.0.0.0", cmp.Or(port, groupPort))
}

// members returns the other nodes that answer over SQL and are in a group.
func (c *analysis) members() []*model.Node {
	if c.Snapshot == nil {
		return nil
	}
	return model.NodesWhere(c.Snapshot.Nodes, func(n *model.Node) bool {
		st := n.Status()
		return n.ID != c.Self && n.Up() && st.Galera() &&
			!strings.EqualFold(st.ClusterStatus, model.Disconnected) && st.State() != model.StateInconsistent
	})
}

// self returns this node if it answers over SQL, or nil.
func (c *analysis) self() *model.Node {
	if c.Snapshot == nil {
		return nil
	}
	if n := c.Snapshot.Node(c.Self); n != nil && n.Up() {
		return n
	}
	return nil
}

// running reports whether the server is running, and whether that is known.
func (c *analysis) running() (runs, known bool) {
	if c.self() != nil {
		return true, true
	}
	return c.State.Server.Value.Running, c.State.Server.Known()
}

// answered returns the peers with any of the given answers.
func (c *analysis) answered(answers ...Answer) []Peer {
	var out []Peer
	for _, p := range c.Peers {
		if slices.Contains(answers, p.Answer) {
			out = append(out, p)
		}
	}
	return out
}

func addresses(peers []Peer) string {
	names := make([]string, len(peers))
	for i, p := range peers {
		names[i] = p.Address
	}
	return strings.Join(names, ", ")
}

func names(nodes []*model.Node) string { return strings.Join(model.Names(nodes), ", ") }

// alive names the members known to be alive, or returns "".
func (c *analysis) alive() string {
	if m := c.members(); m != nil {
		return names(m)
	}
	if p := c.answered(Listens); p != nil {
		return addresses(p)
	}
	return ""
}

// doubtful returns the peers that may or may not be alive.
func (c *analysis) doubtful() []Peer { return c.answered(Silent, Unreachable, Unresolved, Serves) }

// allPeersDown reports whether there are peers and all of them refuse connections.
func (c *analysis) allPeersDown() bool {
	refuse := len(c.Peers) > 0 && len(c.answered(Closed)) == len(c.Peers)
	return (refuse || c.Chosen) && c.members() == nil
}

// bootstraps returns why this start would bootstrap, or "". Any source counts, even if another contradicts it. byHand
// means it was requested rather than left in a file.
func (c *analysis) bootstraps() (why string, byHand bool) {
	unclear := c.Options.Value.Unclear
	yes, _ := model.ParseBool(c.option("wsrep_new_cluster"))
	switch {
	case c.address.Bootstraps() && c.address.ChecksSafeFlag():
		return "wsrep_cluster_address is an empty gcomm://", false
	case c.address.Bootstraps():
		return "wsrep_cluster_address is " + c.address.Text + ", which names no member to join first and even skips Galera's check of safe_to_bootstrap", false
	case slices.ContainsFunc(unclear["wsrep_cluster_address"], isBootstrapAddress):
		return "the server printed several addresses for wsrep_cluster_address, one of which names no member to join", false
	case yes, len(unclear["wsrep_new_cluster"]) > 0:
		return "wsrep_new_cluster is in the option files", false
	case c.Bootstrapping:
		return "it is being started as the first node", true
	case c.State.Bootstraps.Known() && c.State.Bootstraps.Value != "":
		// A running galera_new_cluster looks the same as the leftovers of an interrupted one.
		a := c.State.Unit.Value.BootstrapArgument()
		return c.State.Bootstraps.Value, a != nil && a.Transient
	}
	return "", false
}

// checksSafeFlag reports whether Galera checks safe_to_bootstrap before bootstrapping.
func (c *analysis) checksSafeFlag() bool {
	return !c.address.Bootstraps() || c.address.ChecksSafeFlag()
}

// safe predicts safe_to_bootstrap at the next start. A running server writes it on shutdown: 1 if it is the last
// member.
func (c *analysis) safe() (safe, known bool, evidence string) {
	if runs, _ := c.running(); runs {
		n := c.self()
		if n == nil || !n.Status().ClusterSize.Known {
			return false, false, "the server is running, and writes safe_to_bootstrap when it stops"
		}
		size := n.Status().ClusterSize.V
		return size <= 1, true, "the server is running in a cluster of " + strconv.FormatInt(size, 10) +
			", and writes safe_to_bootstrap accordingly when it stops"
	}
	switch g := c.State.Grastate; {
	case c.stateElsewhere() != "":
		return false, false, c.stateElsewhere()
	case !g.Known():
		return false, false, g.Unknown
	case g.Value == nil:
		return true, true, "there is no grastate.dat, which counts as safe_to_bootstrap: 1"
	default:
		return g.Value.SafeToBootstrap, true, "grastate.dat has safe_to_bootstrap: " + map[bool]string{true: "1", false: "0"}[g.Value.SafeToBootstrap]
	}
}

// stateElsewhere returns an explanation if grastate.dat is outside the inspected directory, or "".
func (c *analysis) stateElsewhere() string {
	dir := cmp.Or(c.provider("base_dir"), c.option("wsrep_data_home_dir"))
	if !path.IsAbs(dir) || host.IsNoDataDir(dir) || !c.State.DataDir.Known() || path.Clean(dir) == path.Clean(c.State.DataDir.Value.Path) {
		return ""
	}
	return "Galera keeps its grastate.dat in " + dir + ", which was not read"
}

const runningUnread = "the server is running, and its position could not be read"

// position returns the node's position at startup. blank explains why it has none, missing why it is unknown.
func (c *analysis) position() (at history.Position, blank, missing string) {
	none := history.Position{Seqno: -1}
	switch {
	case c.Empty.Known() && c.Empty.Value:
		return none, "its data directory is empty", ""
	case c.stateElsewhere() != "":
		return none, "", c.stateElsewhere()
	case !c.State.Grastate.Known():
		return none, "", c.State.Grastate.Unknown
	case c.State.Leftovers.Known() && slices.Contains(c.State.Leftovers.Value, "sst_in_progress"):
		return none, "a state transfer to it was interrupted (sst_in_progress)", ""
	case c.State.Grastate.Value == nil:
		return none, "it has no grastate.dat", ""
	}
	g := c.State.Grastate.Value.Position
	switch {
	case !g.HasHistory():
		return none, "its grastate.dat names no history", ""
	case g.Exact():
		return g, "", ""
	case c.Recovered != nil && c.Recovered.UUID == g.UUID && c.Recovered.Exact():
		return *c.Recovered, "", ""
	case c.Recovered != nil:
		// Galera accepts a recovered position only if its UUID matches grastate.dat.
		return none, "what InnoDB recovered (" + c.Recovered.String() + ") does not match the history in its grastate.dat", ""
	}
	if runs, _ := c.running(); runs { // grastate.dat has no seqno until the server stops
		return g, "", runningUnread
	}
	return g, "", cmp.Or(c.NotRecovered, "it crashed, and its position has to be recovered from InnoDB: --recover-position does that")
}

// joiner describes the node for the join forecast.
func (c *analysis) joiner() (j galera.Joiner, missing string) {
	if n := c.self(); n != nil {
		j = galera.JoinerOf(n)
	} else if runs, _ := c.running(); runs {
		missing = runningUnread
	} else {
		at, blank, why := c.position()
		j, missing = galera.Joiner{UUID: at.UUID, Seqno: model.N(at.Seqno), Blank: blank}, why
	}
	j.Node, j.Method, j.Donors, j.Size = c.Self, c.option("wsrep_sst_method"), c.option("wsrep_sst_donor"), c.Size
	j.Segment = model.StartSegment(c.values)
	return j, missing
}
