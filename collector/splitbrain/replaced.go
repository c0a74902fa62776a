package splitbrain

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// Views and transfers show what Galera has done to a node's data. This is what the log shows of other hands: a backup
// that was restored, a server that ran without Galera, pages that went bad.

// reach is the newest position that a node is known to have had as a member.
type reach struct {
	Position
	left    bool // it has logged where it left the group
	stopped bool // it was then shut down in order, so all of that was on its disk
}

// trackData follows the entries that say how far the data has got, and in what state it is.
func (l *Log) trackData(e *entry) {
	switch e.kind {
	case kindSST:
		l.reached, l.Restored, l.Unreplicated = reach{Position: e.pos}, time.Time{}, false
		l.damage, l.repairable = nil, nil
	case kindView:
		if e.view.Own {
			l.enterAsMember(e)
		}
	case kindLeft:
		if e.pos.History == l.reached.History && l.member {
			l.reached.Seqno, l.reached.left = max(l.reached.Seqno, e.pos.Seqno), true
		}
	case kindStopped:
		l.reached.stopped = l.reached.stopped || l.member
	case kindStart:
		l.member = false
	case kindLoaded:
		l.loaded = e.pos
	case kindUnreplicated:
		l.Unreplicated = true
	case kindDamaged, kindSurvived:
		runs := l.member || !l.hasStartup || e.kind == kindSurvived
		if runs { // what keeps a server from starting is the cause of a failed start
			l.noteDamage(&model.Flaw{Kind: model.FlawDamaged, At: e.at, Proof: e.text})
		}
	}
}

func (l *Log) enterAsMember(e *entry) {
	if !l.member && l.RolledBack(l.loaded, false) {
		l.damage, l.repairable, l.Restored = nil, nil, e.at
	}
	if e.view.founds() {
		l.Unreplicated = false // all that it has is now the cluster's
	}
	l.reached, l.member = reach{Position: e.pos}, true
}

// RolledBack reports whether data at a position is older than what the node had when it was last a member: somebody has
// put it there. A crash can lose the last write-sets too, so that counts only if the server was stopped in order, or if
// the caller knows that these are not the files of a crash. l may be nil.
func (l *Log) RolledBack(at Position, noCrash bool) bool {
	if l == nil || !at.known() || at.History != l.reached.History {
		return false
	}
	return at.Seqno < l.reached.Seqno && (l.reached.stopped || noCrash)
}
