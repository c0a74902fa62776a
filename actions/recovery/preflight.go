package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/internal/hostport"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
)

// mayStart returns preflight's verdict on the start that an action on a node ends in.
func (w *world) mayStart(n *node, action string) actions.Check {
	return service.MayStart(w.Snapshot, w.hostOrder(steps.Order{Node: n.ID, Action: action}))
}

// needsMending reports whether a verdict stands until a person changes something: no phrase overrides it, and no other
// member's return ends it.
func needsMending(c actions.Check) bool {
	passes := c.Code == service.CodeNoPrimary || c.Code == service.CodeCannotJoin
	return c.Verdict != actions.Met && c.Waivers == nil && !passes
}

// refuseJoin refuses a stopped node that preflight lets join neither with its data nor by SST; nil otherwise.
func (j *rejoin) refuseJoin(n *node) *steps.Move {
	if !j.reach.hosts.Known() {
		return nil
	}
	bySST := j.mayStart(n, service.ForceSST)
	if !needsMending(bySST) || (n.fate.Rebuild == "" && j.mayStart(n, service.Start).Code != bySST.Code) {
		return nil
	}
	return refuseStart(n, bySST)
}

func refuseStart(n *node, verdict actions.Check) *steps.Move {
	m := refuse(verdict.Code, "Fix this before "+n.Name+" is started", humanize.Join(n.Name+
		" must not be started yet.", verdict.Evidence),
		[]*node{n}, "Fix that on the host of "+n.Name+", and make sure that configuration management does not undo it.",
		checkAgain)
	m.Node = n.ID
	if verdict.Code == service.CodeWouldBootstrap {
		m.Title = "Starting " + n.Name + " would bootstrap a second cluster"
	}
	return m
}

// locateEmptyAddress adds to the refusal of a start which line makes the node bootstrap, and what belongs there.
func (w *world) locateEmptyAddress(m *steps.Move) {
	n := w.find(m.Node)
	wasRead := n != nil && n.reading != nil && n.reading.State != nil
	if m.Code != service.CodeWouldBootstrap || !wasRead {
		return
	}
	line := "wsrep_cluster_address=" + w.memberList()
	if places := n.reading.State.EmptyAddresses; len(places) > 0 {
		m.Title += ": correct " + humanize.And(places)
		m.Will = slices.Insert(m.Will, 0, "This line belongs there: "+line)
		return
	}
	if cure := n.reading.State.BootstrapCure(); cure != "" {
		m.Will = slices.Insert(m.Will, 0, cure)
		return
	}
	m.Will = slices.Insert(m.Will, 0, "Remove whatever makes it bootstrap. Its option files need this line: "+line,
		"To find them, run on its host: "+quote.ShellLine(host.AddressSearch))
}

// memberList returns a wsrep_cluster_address for any member: the one that a member runs with, if that lists them all.
func (ms members) memberList() string {
	var all []string
	for _, n := range ms {
		address := n.Setting("wsrep_cluster_address")
		isMissing := func(o *node) bool { return !slices.ContainsFunc(n.Peers(), o.IsPeer) }
		if !settings.IsBootstrapAddress(address) && !slices.ContainsFunc(ms, isMissing) {
			return model.Printable(address, 1000)
		}
		peer := n.GroupAddress()
		peer.Host = cmp.Or(peer.Host, hostport.Host(n.Address))
		all = append(all, peer.String())
	}
	return hostport.Scheme + strings.Join(all, ",")
}

// mayBootstrapLater returns preflight's verdict on a bootstrap that follows the stop of all servers.
func (w *world) mayBootstrapLater(n *node, action string) actions.Check {
	return service.StartsAgain(w.Snapshot, w.hostOrder(steps.Order{Node: n.ID, Action: action}))
}

// keptCannotStart holds up the stop of the last servers that have clients, if the side that is kept is down. It takes the
// steps of a full crash on that side now, up to the bootstrap, and returns the first that is open; nil if none is.
func (w *world) keptCannotStart() *steps.Move {
	later := *w
	later.primaries, later.members = nil, nil
	for _, n := range w.members {
		if n.state != inPrimary && !n.fate.GivenUp {
			later.members = append(later.members, new(*n))
		}
	}
	later.setPositions()
	if len(later.members) == 0 || !w.hasHostAccess() || len(later.inState(isJoining, nonPrimary)) > 0 {
		return nil
	}
	if c, ok := service.ManagerCheck(service.Bootstrap, later.members[0].ID, modelNodes(w.members), w.Hosts); ok && c.Verdict != actions.Met {
		return nil // the stops are handed over to the manager too
	}
	cr := newCrash(&later)
	m := firstOf(cr.readHosts, cr.requireHosts, cr.stopServers, cr.stopArbitrators,
		newCrash(w).requireMembers, // those that are given up are known
		cr.findPositions, cr.requireData, cr.requireStart)
	if m == nil {
		return nil
	}
	m.Means += " The servers that are given up keep running until the side that is kept can take over."
	if m.Kind == steps.Refused {
		running := strings.Join(eachName(w.inState(inPrimary)), ",") // a node that is not named is rebuilt
		m.Will = append(m.Will, "To keep the running side instead, run: galeratop recover --keep "+quote.Shell(running))
	}
	return m
}

func (cr *crash) requireStart() *steps.Move {
	_, refusal := firstToStart(cr.candidates(), cr.mayBootstrapLater)
	return refusal
}

// orWithout adds to a refusal the way to go on without the node.
func orWithout(n *node, m *steps.Move) *steps.Move {
	risk := lostWithout(n)
	m.Will = append(m.Will, declareIfBeyondRepair(n))
	m.Lost, m.GivesUp = []string{risk}, []string{n.ID}
	m.Question = &steps.Question{
		Need: steps.NeedWords, Nodes: []string{n.ID}, Words: n.deadWords, Dead: true, Answers: []string{n.deadWords},
		Risk: risk, Text: "declare " + n.Name + " lost",
	}
	return m
}

// firstToStart returns the candidate to bootstrap from: the best, or its equal if preflight refuses the best. If it
// refuses them all, the move says why.
func firstToStart(all []candidate, mayStart func(*node, string) actions.Check) (candidate, *steps.Move) {
	best := bestCandidate(all)
	able := slices.DeleteFunc(slices.Clone(all), func(c candidate) bool {
		equal := c.Seqno == best.Seqno && c.safe() == best.safe()
		return !equal || needsMending(mayStart(c.node, service.MarkAndBootstrap))
	})
	if len(able) == 0 {
		return best, orWithout(best.node, refuseStart(best.node, mayStart(best.node, service.MarkAndBootstrap)))
	}
	return bestCandidate(able), nil
}
