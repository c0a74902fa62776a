package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// Joiner describes a node that is about to start or restart.
type Joiner struct {
	Node  string    // ID, to exclude it as a donor; "" if not in the snapshot
	UUID  string    // the history that its data belongs to; "" when not known
	Seqno model.Num // position in that history; if negative or unknown, it must be recovered
	// Blank explains why it has no position, such as a missing grastate.dat or an empty data directory; otherwise "".
	Blank   string
	Segment model.Num // gmcast.segment
	Method  string    // wsrep_sst_method; "" when not known
	Donors  string    // wsrep_sst_donor
	Size    model.Num // bytes that an SST would copy
}

// JoinerOf returns a Joiner at the node's last reported position. The position on its disk is more accurate, if
// available.
func JoinerOf(n *model.Node) Joiner {
	st := n.Status()
	j := Joiner{Node: n.ID, UUID: st.LocalStateUUID, Seqno: model.Seqno(st.LastCommitted), Segment: n.Segment()}
	if st.InPrimary() {
		j.UUID = cmp.Or(j.UUID, st.ClusterStateUUID)
	}
	j.Method, _ = n.Variable("wsrep_sst_method")
	j.Donors, _ = n.Variable("wsrep_sst_donor")
	return j
}

// Prospect is how a node would join the group.
type Prospect string

// The prospects.
const (
	ProspectIST        Prospect = "IST"
	ProspectSST        Prospect = "SST"
	ProspectImpossible Prospect = "impossible" // for now; Why names the obstacle
	ProspectUnknown    Prospect = "unknown"
)

// JoinForecast is what Galera would do with a joiner now.
type JoinForecast struct {
	Kind  Prospect
	Why   string    // in one sentence, without the full stop
	Donor string    // ID of the node that would serve; "" unless that is certain
	Lacks model.Num // write-sets that it lacks at this moment
	Ahead int64     // write-sets it has that the group lacks; Galera aborts such a node
	// Left is how many more write-sets the group can write before IST becomes impossible; Span is how long that takes
	// at Rate.
	Left    model.Num
	Rate    model.Real // write-sets a second of the whole group
	Span    time.Duration
	Endless bool // no writes, so the window is not closing
	// Last is the ID of the member with the deepest gcache, to which Left refers. Full is true once that gcache has
	// wrapped around; until then Span is a lower bound.
	Last string
	Full bool
	// Size is the size of an SST in bytes.
	Size model.Num
	// Apart, if set, explains why the data may have diverged although the positions match. IST would silently keep the
	// differing rows.
	Apart    string
	Missing  []string // the information needed for a better forecast
	Evidence []model.Evidence
	// candidates has the nodes of which one would serve. It is empty if a member that does not answer may serve too.
	candidates []*model.Node
}

// ForecastJoin predicts how j would join the group, given its rate in write-sets a second (see GroupRate). It follows
// the donor selection in galera's gcs_group.cpp.
func ForecastJoin(s *model.Snapshot, j Joiner, rate model.Real) JoinForecast {
	g := GroupFor(s, j.Node)
	f := JoinForecast{Rate: rate, Size: j.Size}
	if why := noGroup(s, &g, &j); why != "" {
		f.Kind, f.Why = ProspectUnknown, why
		if !membersUnknown(s, &j) && len(g.members) == 0 {
			f.Kind = ProspectImpossible
		}
		f.Missing = append(f.Missing, unqueriedMembers(s, j.Node)...)
		return f
	}
	history := g.members[0].Status().ClusterStateUUID
	f.Evidence = g.evidence(history)
	f.Apart = divergenceWarning(s, &j)
	switch why := j.historyMismatch(history); {
	case why != "":
		f.bySST(s, &g, &j, why)
	case j.UUID == "" || !j.known():
		f.Kind, f.Why = ProspectUnknown, "its position is unknown and must be recovered first"
		f.Missing = append(f.Missing, "the joiner's position")
	default:
		f.fromPosition(s, &g, &j)
	}
	return f
}

// fromPosition decides between IST and SST for a joiner whose position is known.
func (f *JoinForecast) fromPosition(s *model.Snapshot, g *Group, j *Joiner) {
	at := j.Seqno.V
	f.Evidence = append(f.Evidence, model.Evidence{Node: j.name(s), Variable: "position", Value: j.Seqno.Text()})
	first, ok := g.LowestISTSeqno()
	// A member that seems ahead was only sampled after the others.
	member := s.Node(j.Node)
	inGroup := member != nil && member.Up() && member.Status().InPrimary()
	if g.head >= 0 && at > g.head && !inGroup {
		f.Kind = ProspectImpossible
		f.Ahead = at - g.head
		f.Why = fmt.Sprintf("it is %s ahead of the group, and Galera aborts a node that would reverse history", humanize.Count(int(at-g.head), "write-set"))
		return
	}
	if !ok {
		f.Kind, f.Why = ProspectUnknown, "no member reports what its gcache holds"
		f.Missing = append(f.Missing, "wsrep_local_cached_downto of the members")
		return
	}
	f.Lacks = model.N(max(g.head-at, 0))
	able := g.istDonors(at)
	if donors, _ := g.sstDonors(j); len(able) == 0 && len(donors) == 1 {
		// The margin only steers the choice of the donor. Whoever is chosen sends an IST if it can.
		if held, ok := lowestCached(donors[0]); ok && held <= at+1 {
			able, first = donors, held-1
		}
	}
	if len(able) == 0 {
		f.withoutISTDonor(s, g, j, first)
		return
	}
	donor, last := j.preferred(able), deepestCache(able)
	held, _ := lowestCached(last)
	f.Kind, f.Last, f.Full = ProspectIST, last.ID, GcacheFull(last)
	if g.knowsPreference(j) {
		able = []*model.Node{donor}
	}
	f.setDonor(s, j, able)
	f.Left = model.N(min(at-first, at+1-held))
	f.Why = donor.Name + " has the missing write-sets"
	switch {
	case f.Rate.Known && f.Rate.V <= 0:
		f.Endless = true
	case f.Rate.Known:
		span, atLeast := ISTSpan(last, f.Left.V, f.Rate.V)
		f.Span, f.Full = span, !atLeast
	}
	f.Evidence = append(f.Evidence,
		model.Evidence{Node: donor.Name, Variable: "wsrep_local_cached_downto", Value: donor.Status().CachedDownto.Text()},
		model.Evidence{Variable: "lowest position for a safe IST", Value: model.N(first).Text()})
}

// setDonor names the donor only if no other member can be chosen.
func (f *JoinForecast) setDonor(s *model.Snapshot, j *Joiner, candidates []*model.Node) {
	if !allAnswer(s, j.Node) {
		return
	}
	f.candidates = candidates
	if len(candidates) == 1 {
		f.Donor = candidates[0].ID
	}
}

// withoutISTDonor handles a joiner that no reachable node can serve by IST.
func (f *JoinForecast) withoutISTDonor(s *model.Snapshot, g *Group, j *Joiner, first int64) {
	at := j.Seqno.V
	f.Evidence = append(f.Evidence, model.Evidence{Variable: "lowest position for a safe IST", Value: model.N(first).Text()})
	if rest := unqueriedMembers(s, j.Node); rest != nil {
		f.Kind, f.Missing = ProspectUnknown, rest
		f.Why = "no reachable member can serve it by IST, but not all are reachable"
		return
	}
	passed := first - at
	if passed <= 0 {
		// The write-sets are still cached, but only on nodes that are not Synced.
		for _, n := range g.members {
			if c, ok := lowestCached(n); ok && n.Synced() && (passed <= 0 || c-at-1 < passed) {
				passed = c - at - 1
			}
		}
	}
	why := "the members that have the missing write-sets are not Synced"
	if passed > 0 {
		why = "the group's gcache has moved past it by " + humanize.Count(int(passed), "write-set")
	}
	f.bySST(s, g, j, why)
}

// bySST forecasts a full copy, if there is a donor.
func (f *JoinForecast) bySST(s *model.Snapshot, g *Group, j *Joiner, why string) {
	donors, wait := g.sstDonors(j)
	switch {
	case strings.EqualFold(j.Method, "skip"):
		f.Kind = ProspectUnknown
		f.Why = "it needs a full copy (" + why + "), but wsrep_sst_method is skip: it would join with the data it already has"
		f.Missing = append(f.Missing, "whether the data was copied by hand")
	case len(donors) > 0:
		f.Kind, f.Why = ProspectSST, why
		f.setDonor(s, j, donors)
	case unqueriedMembers(s, j.Node) != nil:
		f.Kind, f.Why, f.Missing = ProspectUnknown, why+", and "+wait, unqueriedMembers(s, j.Node)
	default:
		f.Kind, f.Why = ProspectImpossible, why+", and "+wait
	}
}

// noGroup explains why there is no single group to join, or returns "".
func noGroup(s *model.Snapshot, g *Group, j *Joiner) string {
	if len(g.members) == 0 {
		if membersUnknown(s, j) {
			return "no member of a Primary Component answers"
		}
		return "no member is in a Primary Component: the node would wait for one"
	}
	primaries := 0
	for _, c := range s.Primaries() {
		if slices.ContainsFunc(c.Nodes, func(id string) bool { return id != j.Node }) {
			primaries++
		}
	}
	if primaries > 1 {
		return fmt.Sprintf("there are %d Primary Components, and it is unclear which one it would join", primaries)
	}
	for _, n := range g.members[1:] {
		if n.Status().ClusterStateUUID != g.members[0].Status().ClusterStateUUID {
			return "the members have different histories, and it is unclear which one it would join"
		}
	}
	return ""
}

// membersUnknown reports whether a possible member is unreachable, or no other node is known.
func membersUnknown(s *model.Snapshot, j *Joiner) bool {
	others := slices.ContainsFunc(s.Nodes, func(n *model.Node) bool { return n.ID != j.Node })
	return !others || unqueriedMembers(s, j.Node) != nil
}

// unqueriedMembers describes the unreachable nodes and the members missing from the snapshot.
func unqueriedMembers(s *model.Snapshot, without string) []string {
	var out []string
	for _, n := range s.Nodes {
		if n.ID != without && !n.Up() {
			out = append(out, n.Name+" does not answer")
		}
	}
	for i := range s.Components {
		c := &s.Components[i]
		if extra := c.Size.Or(0) - int64(len(c.Nodes)+len(c.Silent)+c.Arbitrators); c.Primary && extra > 0 {
			out = append(out, humanize.Count(int(extra), "member")+" of the group unknown here")
		}
	}
	return out
}

// divergenceWarning explains why IST could keep differing rows, or returns "".
func divergenceWarning(s *model.Snapshot, j *Joiner) string {
	if n := s.Node(j.Node); n != nil && (s.Divergence(n.ID) != nil || isLonePrimary(n, s)) {
		return n.Name + " diverged from the others: its own writes would silently remain next to the group's"
	}
	return ""
}

// isLonePrimary reports whether the node forms its own Primary Component next to another. The divergence may not be
// confirmed yet.
func isLonePrimary(n *model.Node, s *model.Snapshot) bool {
	own, others := false, false
	for i := range s.Components {
		c := &s.Components[i]
		in := slices.Contains(c.Nodes, n.ID)
		own = own || c.Primary && in && len(c.Nodes) == 1
		others = others || c.Primary && !in
	}
	return own && others
}

// historyMismatch explains why the joiner cannot continue in the history with a UUID, or returns "".
func (j *Joiner) historyMismatch(uuid string) string {
	switch {
	case j.Blank != "":
		return j.Blank
	case j.UUID != "" && !history.IsSet(j.UUID):
		return "its data belongs to no history"
	case j.UUID != "" && uuid != "" && j.UUID != uuid:
		return "its data belongs to another history"
	}
	return ""
}

func (j *Joiner) known() bool { return j.Seqno.Known && j.Seqno.V >= 0 }

func (j *Joiner) name(s *model.Snapshot) string {
	if n := s.Node(j.Node); n != nil {
		return n.Name
	}
	return ""
}

func (g *Group) evidence(history string) []model.Evidence {
	return []model.Evidence{
		{Variable: "history of the group", Value: cmp.Or(history, "unknown")},
		{Variable: "last committed in the group", Value: model.N(g.head).Text()},
	}
}

// Describe returns the forecast as one line of text.
func (f *JoinForecast) Describe(s *model.Snapshot) string {
	from := ""
	if n := s.Node(f.Donor); n != nil {
		from = " from " + n.Name
	} else if len(f.candidates) > 1 {
		from = " from " + humanize.Or(model.Names(f.candidates))
	}
	switch f.Kind {
	case ProspectIST:
		text := "IST" + from + ": it lacks " + humanize.Count(int(f.Lacks.V), "write-set") + ", " + f.margin()
		if f.Apart != "" {
			text += "; but " + f.Apart
		}
		return text
	case ProspectSST:
		text := "SST" + from + ": " + f.Why
		if f.Size.Known {
			text += ", " + humanize.Bytes(f.Size.V) + " to copy"
		}
		return text
	case ProspectImpossible:
		return "cannot join now: " + f.Why
	}
	text := "not known: " + f.Why
	if f.Missing != nil {
		text += " (" + strings.Join(f.Missing, ", ") + ")"
	}
	return text
}

// margin describes how long IST stays possible.
func (f *JoinForecast) margin() string {
	least := ""
	if !f.Full {
		least = "at least "
	}
	switch {
	case f.Endless:
		return "and an IST stays possible while nothing is written"
	case f.Rate.Known && !f.Full && f.Span < time.Minute: // only how long the cache has been filling
		return "and an IST stays possible until the gcache is full"
	case f.Rate.Known:
		return "and an IST stays possible for " + least + humanize.Roughly(f.Span) + " at the current write rate"
	}
	return "and an IST stays possible for " + least + humanize.Count(int(f.Left.V), "write-set")
}

// GroupRate returns the highest rate of write-sets a second that any member reports. Time paused by flow control is
// excluded, because writers speed up as soon as the slow node is stopped.
func GroupRate(s *model.Snapshot) model.Real {
	var rate model.Real
	for _, n := range s.Nodes {
		r := n.Rates.Committed
		if r.V /= max(1-n.Rates.Paused.V, 0.1); n.Up() && r.Known && r.V >= rate.V {
			rate = r
		}
	}
	return rate
}
