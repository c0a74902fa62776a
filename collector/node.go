package collector

import (
	"cmp"
	"context"
	"crypto/x509"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/symptom"
)

// node is the assembler's state for one server.
type node struct {
	segment *int64 // by the roster; nil if it has none

	id         string
	address    string     // dialled
	name       string     // from other sources; used until it answers
	nameShared bool       // other members had the same name
	group      string     // group host:port, as other nodes list it
	pod        *model.Pod // nil outside Kubernetes
	seed       bool
	expected   bool
	untrusted  bool      // not polled; see trust.go
	lead       bool      // known only by reference: it may be long gone, or never have existed
	origin     bool      // discovered as a replication source
	fedBy      string    // ID of the source, if discovered as its replica
	fed        time.Time // when a source last listed it
	listedID   model.Num // the server_id it was listed with
	guessed    bool      // its address was inferred from a connection
	proven     bool      // confirmed to replicate from a known node
	groupVars  [3]string // last values seen by leadsDue
	named      bool      // in a reachable node's wsrep_cluster_address
	probed     time.Time // last probe of its group port
	member     time.Time // when it was last known to belong to the group
	poller     *poller   // nil while untrusted
	slowPoller *slowPoller
	wanted     atomic.Uint32 // the subjects that the rules ask for
	stop       context.CancelFunc

	causalPoller, profilePoller, osThreadsPoller *slowPoller

	identity  hostIdentity
	forgotten bool        // by the roster, when that was last looked at
	retired   *retirement // nil unless it is left out of the snapshots

	link        model.Link
	since       time.Time // of link
	failure     *model.Failure
	pollStarted time.Time // zero if no poll is in flight
	resumed     time.Time // when it last answered again after a silence
	sample      *model.Sample
	rates       model.Rates
	lastWrite   time.Time
	slow        model.Slow
	usage       usageParts
	restart     time.Time
	aliases     []string
	elsewhere   int
	lag         map[string]*lagState // by link

	namesUnchecked bool // see model.Node
	refusals       refusals
	accountChanges int64             // as of sample
	misnamed       *x509.Certificate // presented at the last attempt, and not valid for address
}

func (n *node) setLead(lead bool) {
	if n.lead = lead; n.poller != nil {
		n.poller.setLead(lead)
	}
}

// requestPoll wakes the poller unless it is still busy.
func (n *node) requestPoll(now time.Time, rows int) {
	if n.poller == nil || !n.pollStarted.IsZero() {
		return
	}
	want := request{rows: rows, pinned: pinnedThreads(&n.slow, now, rows/4), wanted: model.Subject(n.wanted.Load())}
	select {
	case n.poller.wake <- want:
		n.pollStarted = now
	default:
	}
}

// recordFailure records a failed poll or connection attempt. A timeout makes a node that answered before stale, not
// down: unreachable is not dead.
func (n *node) recordFailure(f *model.Failure) {
	if n.failure != nil && n.failure.Kind == f.Kind {
		f.Since = n.failure.Since
	}
	n.failure = f
	n.refusals.record(f)
	link := model.LinkDown
	if f.Kind == model.FailTimeout && n.sample != nil && n.link != model.LinkDown {
		link = model.LinkStale
	}
	n.setLink(link, f.Since)
}

// recordSample stores a sample and reports whether the node's membership has changed.
func (n *node) recordSample(s *model.Sample) (moved bool) {
	if n.sample != nil && model.Restarted(n.sample, s) {
		n.restart = s.At
	}
	n.rates = model.RatesBetween(n.sample, s)
	if n.rates.Replicated.V > 0 {
		n.lastWrite = s.At
	}
	viewed := n.sample == nil || n.sample.Status.ConfID != s.Status.ConfID ||
		n.sample.Status.GcommUUID != s.Status.GcommUUID || n.sample.Status.ClusterStatus != s.Status.ClusterStatus ||
		n.sample.Status.ClusterSize != s.Status.ClusterSize || n.sample.Status.DesyncCount != s.Status.DesyncCount ||
		n.sample.Status.LocalState.Known != s.Status.LocalState.Known // wsrep_on was set
	if n.link == model.LinkStale {
		n.resumed = s.At
	}
	n.sample, n.failure = s, nil
	n.recordUsage(s.Slow.Usage, nil)
	n.setLink(model.LinkUp, s.At)
	if viewed {
		select {
		case n.slowPoller.refresh <- model.SubjectMembers | model.SubjectView | model.SubjectVariables | model.SubjectFiles:
		default:
		}
	}
	n.wakeSlowPollers(s)
	return viewed
}

func (n *node) wakeSlowPollers(s *model.Sample) {
	for _, p := range []*slowPoller{n.slowPoller, n.causalPoller, n.profilePoller, n.osThreadsPoller} {
		if p == n.causalPoller && s.At.Sub(n.resumed) < causalPause {
			continue
		}
		select {
		case p.wake <- s:
		default:
		}
	}
}

// usageParts are the newest readings that a node's usage is made of.
type usageParts struct{ status, tables *model.Usage }

// recordUsage takes a new reading of either part.
func (n *node) recordUsage(status, tables *model.Usage) {
	if status != nil || tables != nil {
		n.usage = usageParts{cmp.Or(status, n.usage.status), cmp.Or(tables, n.usage.tables)}
		n.slow.Usage = db.CompleteUsage(n.usage.status, n.usage.tables)
	}
}

func (n *node) setLink(l model.Link, at time.Time) {
	if n.link != l {
		n.link, n.since = l, at
	}
}

// staleAt returns when a pending poll makes the node stale. It is not ok if there is none or the node is not up.
func (n *node) staleAt() (at time.Time, ok bool) {
	if n.link != model.LinkUp || n.sample == nil || n.pollStarted.IsZero() {
		return time.Time{}, false
	}
	at = cmp.Or(n.poller.answered.Load(), &n.sample.At).Add(staleAge)
	if waited := n.pollStarted.Add(staleWait); waited.After(at) {
		at = waited
	}
	return at.Add(n.poller.extraTime()), true
}

// view returns the node's snapshot form, first marking it stale if due.
func (n *node) view(now time.Time) *model.Node {
	if at, ok := n.staleAt(); ok && !now.Before(at) {
		n.setLink(model.LinkStale, n.sample.At)
	}
	v := &model.Node{
		ID: n.id, Name: strings.TrimSuffix(n.address, ":3306"), Address: n.address, Expected: n.expected, Seed: n.seed,
		Link: n.link, Since: n.since, Failure: n.failure, Rates: n.rates, Restart: n.restart,
		Aliases: slices.Clone(n.aliases), Elsewhere: n.elsewhere, Named: n.named || n.identity.listed,
		Member: n.member, Origin: n.origin, FedBy: n.fedBy,
		Pod: n.pod, LastWrite: n.lastWrite, NamesUnchecked: n.namesUnchecked,
	}
	v.Found.Segment = n.segment
	if n.name != "" {
		v.Name = n.name
	}
	if n.link != model.LinkUp {
		v.Rates = model.Rates{}
	}
	if n.sample == nil {
		return v
	}
	if n.sample.Slow != n.slow {
		s := *n.sample // a published sample is never changed
		s.Slow = n.slow
		n.sample = &s
	}
	v.Sample, v.Age = n.sample, now.Sub(n.sample.At).Round(time.Millisecond)
	if n.link == model.LinkUp {
		v.Rates.Failed = symptom.FailureRate(n.sample)
	}
	if name := n.sample.Server.NodeName; name != "" {
		v.Name = name
	} else if host := n.sample.Server.Hostname; host != "" {
		v.Name = host
	}
	return v
}
