package splitbrain

import (
	"slices"

	"github.com/galeratop/galeratop/collector/errorlog"
)

// request is a logged request for a state transfer. The log gives joiner and donor by name, which several members may
// have, and by their index in the view of that moment.
type request struct {
	joiner, donor party
	seqno         int64  // of the group when it was granted
	donorUUID     string // "" if the log does not show that view
	ambiguous     bool   // another member had the donor's name
}

type party struct {
	index int
	name  string
}

// requests holds the requests of all members since the server started.
type requests struct {
	all []*request
	own *request // the last one that made this node a joiner
}

func (r *requests) add(t *errorlog.Transfer) {
	joiner, donor := party{t.Joiner.Index, t.Joiner.Name}, party{t.Donor.Index, t.Donor.Name}
	r.all = append(r.all, &request{joiner: joiner, donor: donor, ambiguous: joiner.name == donor.name})
}

// granted notes that the last request was the node's own: one thread logs both lines.
func (r *requests) granted(seqno int64) {
	if seqno >= 0 && len(r.all) > 0 {
		r.own = r.all[len(r.all)-1]
		r.own.seqno = seqno
	}
}

// identifyDonor looks the donor up in a view, if that is the one in which the node's request was granted. The view's
// members must still be in the order of the log.
func (r *requests) identifyDonor(v *View, own int) {
	q, names := r.own, v.Names
	if q == nil {
		return
	}
	first := slices.Index(names, q.donor.name)
	q.ambiguous = q.ambiguous || first >= 0 && slices.Contains(names[first+1:], q.donor.name)
	if v.Seqno > q.seqno {
		return
	}
	q.donorUUID = "" // from an earlier view
	if own == q.joiner.index && q.donor.index >= 0 && q.donor.index < len(names) && names[q.donor.index] == q.donor.name {
		q.donorUUID = v.Members[q.donor.index]
	}
}

// of returns the last request of the node, which has that name; the zero request if there is none.
func (r *requests) of(name string) request {
	if r.own != nil {
		return *r.own
	}
	for _, q := range slices.Backward(r.all) {
		if q.joiner.name == name {
			return *q
		}
	}
	return request{}
}

// served reports whether the node was the donor of a request. A name that is not unique proves nothing.
func (t nodeLog) served(q request) bool {
	labelled := t.node != nil && t.node.SharedName != ""
	if q.ambiguous || q.donor.name == "" || labelled {
		logged := t.log != nil && t.log.uuids[q.donorUUID]
		current := t.node != nil && q.donorUUID != "" && t.node.Status().GcommUUID == q.donorUUID
		return logged || current
	}
	if t.log != nil && t.log.Name != "" {
		return t.log.Name == q.donor.name
	}
	return t.node != nil && t.node.Name == q.donor.name
}

// sst returns the request of the last SST.
func (l *Log) sst() request {
	q := l.copiedBy
	q.donor.name = l.Donor
	return q
}

// WasIn reports whether the log shows that the node was a member of a view, which may be from another log.
func (l *Log) WasIn(v *View) bool {
	return slices.ContainsFunc(v.Members, func(uuid string) bool { return l.uuids[uuid] })
}
