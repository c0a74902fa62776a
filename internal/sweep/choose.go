package sweep

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/server/commit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
)

// covers reports whether a thread is part of the load, whether it can be killed or not.
func (v *Survey) covers(t *thread) bool {
	switch {
	case v.terms == nil:
		return false
	case v.Filter != nil:
		return (v.Closes || t.Active()) && v.terms.Match(&t.Thread)
	}
	return (v.Idle || (t.Active() && t.form != "")) && v.terms.Match(&t.Thread)
}

// reason is why a thread is left alone.
type reason int

const (
	none reason = iota
	protected
	ending
	committing
	tooLarge
	unlisted
	inTransaction
	inUse
	quick
	tooLong
	otherAccount
	reasons
)

var reasonTexts = [reasons]string{
	protected:     "protected, such as a schema change",
	ending:        "already ending",
	committing:    "already committing, which no KILL stops",
	tooLarge:      "the rollback would be too large",
	unlisted:      "the size of the rollback is unknown",
	inTransaction: "may have a transaction or a lock",
	inUse:         "used in the last 5 s",
	quick:         "not slow so far",
	tooLong:       "too long to be compared",
	otherAccount:  "the same statement of another account",
}

// spares returns why a thread that is covered must not be killed.
func (v *Survey) spares(r *reading, t *thread) reason {
	switch {
	case threads.Protected(t.Process, t.Node.Sample) != "":
		return protected
	case t.Command == "Killed", t.movedOn:
		return ending
	case v.Filter != nil && !v.Filter.Certain(&t.Thread):
		return tooLong
	case v.byRule: // the rule says what to kill, whatever that costs
		return none
	case t.Idle():
		return r.sparesIdle(t, clue.LeastIdle)
	}
	return v.sparesStatement(t)
}

func (v *Survey) sparesStatement(t *thread) reason {
	switch {
	case commit.Begun(t.Process):
		return committing
	case v.Table != "" && threads.Dumps(t.Process):
		return protected
	case v.Table != "" && t.Time < leastSlow:
		return quick
	case t.written.V > v.mostRows():
		return tooLarge
	case !t.written.Known && !v.price.unknown:
		return unlisted
	}
	return none
}

func (r *reading) sparesIdle(t *thread, idleFor time.Duration) reason {
	sample := t.Node.Sample
	holds := func(l model.Lock) bool { return l.Thread == t.ID }
	switch {
	case t.Time < max(idleFor, r.sinceTransactions): // it may have begun one since they were read
		return inUse
	case t.Trx != nil || !sample.Slow.Transactions.Complete():
		return inTransaction
	case threads.Fresh(sample.Slow.Locks, sample.At) && slices.ContainsFunc(sample.Slow.Locks.Known, holds):
		return inTransaction
	}
	return none
}

// price is what the kills of a survey would roll back.
type price struct {
	rows    int64
	usual   int64 // the rows of the median copy
	unknown bool  // InnoDB has not listed all transactions
}

// mostRows is the largest rollback of one thread that the person confirms.
func (v *Survey) mostRows() int64 {
	const trifle = 10_000 // rows; they are rolled back in a fraction of a second
	return 2*v.price.usual + trifle
}

// needsClosing reports whether a thread's connection is ended, and not only its statement. KILL QUERY leaves the
// transaction open, and the next BEGIN on that connection would commit the half that is done.
func (v *Survey) needsClosing(t *thread) bool {
	switch {
	case v.Closes || t.Idle():
		return true
	case v.byRule && (!t.written.Known || t.written.V > v.mostRows()): // nobody has confirmed such a rollback
		return false
	}
	return t.written != model.N(0) || v.inRoutine(t)
}

// inRoutine reports whether a row may name the definer of a routine or trigger in place of the client. It then has
// the host of that account, which is often a pattern.
func (v *Survey) inRoutine(t *thread) bool {
	host := model.WithoutPort(t.Host)
	return strings.ContainsAny(host, "%/") || slices.Contains(v.definers, t.User+"@"+host)
}

// orderedKills are the releases of MariaDB, from and before, that replicate KILL in total order. The fix of MDEV-23328
// began that, and MDEV-29293 ended it. From 10.6 to 10.9, the first releases are in doubt, and are included.
var orderedKills = [][2]model.Release{
	{100241, 100300},
	{100332, 100400},
	{100422, 100431},
	{100513, 100522},
	{100605, 100615},
	{100701, 100908},
	{101000, 101006},
	{101100, 101105},
	{110000, 110003},
	{110100, 110102},
}

// ordersKills reports whether each KILL on a node holds up the commits of all nodes.
func ordersKills(n *model.Node) bool {
	server := &n.Sample.Server
	if server.Flavour != model.FlavourMariaDB || n.WithoutGalera() {
		return false
	}
	return slices.ContainsFunc(orderedKills, func(span [2]model.Release) bool {
		return server.Release >= span[0] && server.Release < span[1]
	})
}
