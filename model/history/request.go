package history

import "slices"

// request is a logged request for a state transfer. The log gives joiner and donor by name, which several members may
// have, and by their index in the view of that moment.
type request struct {
	Transfer
	seqno     int64  // of the group when it was granted
	donorUUID string // "" if the log does not show that view
	ambiguous bool   // another member had the donor's name
}

// requests holds the requests of all members since the server started.
type requests struct {
	all []*request
	own *request // the last one that made this node a joiner
}

func (r *requests) add(t *Transfer) {
	r.all = append(r.all, &request{Transfer: *t, ambiguous: t.Joiner.Name == t.Donor.Name})
}

// granted notes that the last request was the node's own: one thread logs both lines.
func (r *requests) granted(seqno int64) {
	if seqno >= 0 && len(r.all) > 0 {
		r.own = r.all[len(r.all)-1]
		r.own.seqno = seqno
	}
}

// identifyDonor looks the donor up in a view, if that is the one in which the node's request was granted.
func (r *requests) identifyDonor(e *Entry) {
	q := r.own
	if q == nil {
		return
	}
	hasName := func(m Member) bool { return m.Name == q.Donor.Name }
	first := slices.IndexFunc(e.Members, hasName)
	q.ambiguous = q.ambiguous || first >= 0 && slices.ContainsFunc(e.Members[first+1:], hasName)
	if e.Seqno > q.seqno {
		return
	}
	q.donorUUID = "" // from an earlier view
	if i := q.Donor.Index; e.Own == q.Joiner.Index && i >= 0 && i < len(e.Members) && hasName(e.Members[i]) {
		q.donorUUID = e.Members[i].UUID
	}
}

// of returns the last request of the node, which has that name; an empty one if there is none.
func (r *requests) of(name string) *request {
	if r.own != nil {
		return r.own
	}
	for _, q := range slices.Backward(r.all) {
		if q.Joiner.Name == name {
			return q
		}
	}
	return &request{}
}

// GaveSST reports whether the node was the donor of the last SST in another log.
func (l Log) GaveSST(to *Trace) bool {
	var q request
	if to.copiedBy != nil {
		q = *to.copiedBy
	}
	q.Donor.Name = to.Donor
	return l.served(&q)
}

// served reports whether the node was the donor of a request. A name that is not unique proves nothing.
func (l Log) served(q *request) bool {
	if q.ambiguous || q.Donor.Name == "" || l.NameIsShared {
		return q.donorUUID != "" && (l.uuids[q.donorUUID] || l.UUID == q.donorUUID)
	}
	return l.ownName() == q.Donor.Name
}
