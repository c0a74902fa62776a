package diagnosis

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
)

// tally counts the nodes of a snapshot by role and state.
type tally struct {
	total, up, synced, galera, primaries, replicas, origins int
	unchecked                                               int // of the replicas, those that were never read
	awaited                                                 int // of the total: see isAwaited
	silent                                                  []*model.Node
	strangers                                               []string // not accepted, so never queried
	linked                                                  []string // other clusters
}

func tallyOf(s *model.Snapshot) tally {
	var t tally
	abroad := s.LinkedClusters()
	for _, n := range s.Nodes {
		if abroad[n.ID] == "" { // replicas that have no address are no nodes
			nameless := max(s.Unwatched(n)-len(s.UnseenReplicas(n)), 0)
			t.replicas, t.unchecked = t.replicas+nameless, t.unchecked+nameless
		}
		switch {
		case abroad[n.ID] != "":
			if !slices.Contains(t.linked, abroad[n.ID]) {
				t.linked = append(t.linked, abroad[n.ID])
			}
			continue
		case s.IsReplica(n):
			t.replicas++
			if n.RegisteredOnly() {
				t.unchecked++
			}
		case s.IsExternalSource(n):
			t.origins++
		case s.RolePending(n):
			continue
		default:
			t.total++
			if isAwaited(s, n) {
				t.awaited++
			}
		}
		if !n.Up() {
			t.addUnreachable(s, n)
			continue
		}
		if s.IsReplica(n) || s.IsExternalSource(n) {
			continue
		}
		t.up++
		if n.Synced() && !judge.IsUnawares(n) {
			t.synced++
		}
		if !n.WithoutGalera() {
			t.galera++
		}
	}
	t.primaries = len(s.Members().Primaries())
	return t
}

func (t *tally) addUnreachable(s *model.Snapshot, n *model.Node) {
	if n.RegisteredOnly() || isAwaited(s, n) { // a finding reports the former
		return
	}
	if n.Failure != nil && n.Failure.Kind == model.FailNotAccepted {
		t.strangers = append(t.strangers, n.Name)
		return
	}
	t.silent = append(t.silent, n)
}

// firstAnswerWithin allows for a login over a slow link. A hung node is still reported within two seconds.
const firstAnswerWithin = 1500 * time.Millisecond

// isAwaited reports whether a node was asked for the first time so recently that its silence means nothing yet.
func isAwaited(s *model.Snapshot, n *model.Node) bool {
	if n.Sample != nil || n.RegisteredOnly() {
		return false
	}
	return n.Connecting() && s.At.Sub(n.Since) < firstAnswerWithin
}

// withAwaited adds the nodes whose first answer is on its way. Until it comes, the state is not OK.
func withAwaited(s *model.Snapshot, h model.Headline) model.Headline {
	awaited := model.NodesWhere(s.Nodes, func(n *model.Node) bool { return isAwaited(s, n) })
	if len(awaited) == 0 {
		return h
	}
	h.Level = max(h.Level, model.LevelNotice)
	h.Text += "; connecting to " + humanize.Some(model.Names(awaited))
	return h
}

// headline summarises the nodes' states, regardless of findings.
func headline(s *model.Snapshot) model.Headline {
	if s.PlainOnly() {
		return withAwaited(s, withoutCluster(s))
	}
	t := tallyOf(s)
	switch {
	case t.up == 0 && (allConnecting(s.Nodes) || t.total+t.replicas == 0):
		return model.Headline{Level: model.LevelNotice, Text: "connecting"}
	case t.up == 0 && t.total > 0:
		return model.Headline{Level: model.LevelCritical, Text: "no answer from " + anyOf(t.total)}
	case t.galera == 0:
		return model.Headline{Level: model.LevelWarning, Text: "no Galera here: the server answers, but wsrep is not running"}
	case t.primaries == 0:
		return model.Headline{Level: model.LevelCritical, Text: "no Primary Component, " + humanize.Count(t.up, "node") + " non-Primary"}
	case t.primaries > 1:
		return model.Headline{Level: model.LevelCritical, Text: fmt.Sprintf("%d Primary Components at once", t.primaries)}
	}
	return withAwaited(s, t.onePrimary(s))
}

// onePrimary is the headline of a cluster with one Primary Component.
func (t *tally) onePrimary(s *model.Snapshot) model.Headline {
	text := t.withAbsent(s, t.describe(s.Arbitrators))
	if t.synced+t.awaited < t.total {
		return model.Headline{Level: model.LevelWarning, Text: text}
	}
	if slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.Up() && n.Status().EVSState == "GATHER" }) {
		return model.Headline{Level: model.LevelNotice, Text: text + "; writes wait for a membership change"}
	}
	if s.Looking {
		return model.Headline{Level: model.LevelNotice, Text: text + "; looking for other nodes"}
	}
	return model.Headline{Level: model.LevelOK, Text: text}
}

// withAbsent adds the nodes that cannot be read. They come first if a member is out of service.
func (t *tally) withAbsent(s *model.Snapshot, text string) string {
	switch {
	case len(t.silent) == 0:
		return text
	case t.synced+t.awaited < t.total:
		return judge.Absence(s, t.silent) + "; " + text
	}
	return text + "; " + judge.Absence(s, t.silent)
}

func (t *tally) describe(arbitrators int) string {
	text := fmt.Sprintf("%d of %s Synced, Primary", t.synced, humanize.Count(t.total, "node"))
	var beside []string
	if arbitrators > 0 {
		beside = append(beside, humanize.Count(arbitrators, "arbitrator"))
	}
	if t.replicas > 0 {
		beside = append(beside, humanize.Count(t.replicas, "asynchronous replica")+t.notChecked())
	}
	if t.origins > 0 {
		beside = append(beside, humanize.Count(t.origins, "source")+" outside")
	}
	if len(t.linked) > 0 {
		beside = append(beside, humanize.Agree(len(t.linked), "cluster", "clusters")+" "+humanize.And(t.linked)+" linked")
	}
	if len(beside) > 0 {
		text += ", with " + humanize.And(beside)
	}
	if len(t.strangers) > 0 {
		text += "; " + humanize.Some(t.strangers) + " not accepted yet"
	}
	return text
}

func (t *tally) notChecked() string {
	switch t.unchecked {
	case 0:
		return ""
	case t.replicas:
		return " that " + humanize.Agree(t.unchecked, "was", "were") + " not checked"
	}
	return fmt.Sprintf(" (%d not checked)", t.unchecked)
}

// topology summarises replication among servers without Galera.
type topology struct {
	sources, replicas, silent []string
	follows                   []string // sources of the first replica
	ring                      []string // servers in a replication ring
	delayed                   int      // replicas with a configured delay
	late                      model.Oldest
	unwatched                 int    // replicas known only from their sources
	denied, grant             string // a server whose links cannot be read, and the missing privilege
}

func topologyOf(s *model.Snapshot) topology {
	var c topology
	for _, n := range s.Nodes {
		if c.unwatched += s.Unwatched(n); n.RegisteredOnly() || isAwaited(s, n) {
			continue
		}
		if !n.Up() && (n.Sample != nil || !n.Origin) { // a source may be unreachable only from here
			c.silent = append(c.silent, n.Name)
		}
		if n.Up() && n.Sample.Slow.Replication != nil && n.Sample.Slow.Replication.Error != "" {
			c.denied = n.Name
			if grant := n.Sample.Slow.Replication.Grant; grant != "" {
				c.grant = ", grant " + grant
			}
		}
		if len(n.Links()) > 0 {
			c.addReplica(s, n)
		} else if s.Feeds(n) {
			c.sources = append(c.sources, n.Name)
		}
	}
	return c
}

func (c *topology) addReplica(s *model.Snapshot, n *model.Node) {
	if c.replicas = append(c.replicas, n.Name); c.follows == nil {
		c.follows = s.SourceNames(n)
	}
	ring, delayed := false, false
	links := n.Links()
	for i := range links {
		l := &links[i]
		from := s.SourceOf(l)
		ring = ring || from != nil && slices.Contains(galera.Upstream(s, from), n)
		delayed = delayed || l.Delayed() > 0
		c.late.Add(n, l)
	}
	if ring {
		c.ring = append(c.ring, n.Name)
	}
	if delayed {
		c.delayed++
	}
}

// describeRootless describes a topology in which every known source is also a replica.
func (c *topology) describeRootless() string {
	if len(c.ring) < 2 {
		return humanize.Some(c.replicas) + " " + humanize.Agree(len(c.replicas), "replicates", "replicate") + " from " + humanize.Some(c.follows)
	}
	text := humanize.Some(c.ring) + " replicate from one another"
	if rest := len(c.replicas) - len(c.ring); rest > 0 {
		text += " and feed " + humanize.Count(rest, "replica")
	}
	return text
}

// withoutCluster returns the headline when no server uses Galera.
func withoutCluster(s *model.Snapshot) model.Headline {
	c := topologyOf(s)
	if h, ok := groupReplication(s); ok && len(c.replicas) == 0 && c.unwatched == 0 && len(c.silent) == 0 {
		return h
	}
	text := humanize.Some(c.sources) + " " + humanize.Agree(len(c.sources), "feeds", "feed") + " " + humanize.Count(len(c.replicas), "replica")
	switch {
	case len(c.replicas) == 0 && c.denied != "":
		return model.Headline{Level: model.LevelWarning, Text: c.denied + ": replication cannot be read" + c.grant}
	case len(c.replicas) == 0:
		text = unlinked(s, c.unwatched)
	case len(c.sources) == 0:
		text = c.describeRootless()
	}
	text += describeLag(c.late)
	if c.delayed > 0 {
		text += ", " + humanize.Int(int64(c.delayed)) + " delayed on purpose"
	}
	text += replication.NotReached(s)
	if len(c.replicas) > 0 && c.unwatched > 0 {
		text += "; " + humanize.Int(int64(c.unwatched)) + " more " + humanize.Agree(c.unwatched, "is", "are") + " not watched here"
	}
	if len(c.silent) > 0 {
		return model.Headline{Level: model.LevelWarning, Text: text + "; no answer from " + humanize.Some(c.silent)}
	}
	return model.Headline{Level: model.LevelOK, Text: text}
}

func describeLag(late model.Oldest) string {
	lag := time.Duration(late.Lag().V) * time.Second
	switch {
	case !late.Lag().Known && late.Unknown > 0:
		return ", lag unknown"
	case !late.Lag().Known:
		return ""
	case late.AtLeast():
		return ", at least " + humanize.Span(lag) + " behind"
	case lag == 0:
		return ", no lag"
	}
	return ", at most " + humanize.Span(lag) + " behind"
}

// groupReplication describes members of MySQL Group Replication, as the first of them sees the group.
func groupReplication(s *model.Snapshot) (h model.Headline, ok bool) {
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Up() && n.GroupMembership() != nil })
	if i < 0 {
		return h, false
	}
	group, online := s.Nodes[i].Sample.Slow.Replication.Group, 0
	var others []string
	for j := range group {
		if m := &group[j]; m.Online() {
			online++
		} else {
			others = append(others, m.Name()+" is "+m.State)
		}
	}
	h = model.Headline{Level: model.LevelOK, Text: fmt.Sprintf("MySQL Group Replication: %d of %s ONLINE", online, humanize.Count(len(group), "member"))}
	if len(others) > 0 {
		h.Level, h.Text = model.LevelWarning, h.Text+"; "+humanize.Some(others)
	}
	return h, true
}

// unlinked describes servers without replication links.
func unlinked(s *model.Snapshot, unwatched int) string {
	nodes := slices.DeleteFunc(slices.Clone(s.Nodes), (*model.Node).RegisteredOnly)
	n := nodes[0]
	if i := slices.IndexFunc(nodes, func(n *model.Node) bool { return s.Unwatched(n) > 0 }); i >= 0 {
		return nodes[i].Name + " feeds " + humanize.Count(unwatched, "replica") + " that " + humanize.Agree(unwatched, "is", "are") + " not watched here"
	}
	if len(nodes) > 1 {
		return humanize.Count(len(nodes), "server") + " without replication"
	}
	what := "no replication"
	if n.LeftGroup() {
		what = "Group Replication is OFFLINE"
	}
	return n.Name + " runs alone: " + n.Sample.Server.Flavour.Name() + " " + n.Sample.Server.Release.String() + ", " + what
}

func allConnecting(nodes []*model.Node) bool {
	return !slices.ContainsFunc(nodes, func(n *model.Node) bool { return !n.Connecting() })
}

func anyOf(n int) string {
	if n == 1 {
		return "the only known node"
	}
	return "any of " + humanize.Count(n, "node")
}
