package collector

import (
	"time"

	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
)

// A refused login fills the server's log, and counts towards max_password_errors or a ban by fail2ban. Accounts replicate,
// so a node that lets us in shows when it is worth trying again. Without such a node, only retryDelays apply.

// refusedDelay stays below the five failures in ten minutes that fail2ban allows by default.
var refusedDelay = backoff.Range{First: time.Minute, Last: 5 * time.Minute}

// refusals are a node's refused logins in a row.
type refusals struct {
	count int
	last  time.Time
}

func (r *refusals) record(f *model.Failure) {
	if f.Kind == model.FailAccess || f.Kind == model.FailTLS {
		*r = refusals{r.count + 1, time.Now()}
	} else {
		*r = refusals{}
	}
}

// noteAccounts takes a node's result before it is recorded, and remembers when a refused login last got a new chance: an
// account or the membership has changed, or another node has stopped refusing.
func (a *assembler) noteAccounts(n *node, r result) {
	changed := n.sample != nil && (r.accountChanges != n.accountChanges || r.sample.Status.ConfID != n.sample.Status.ConfID)
	if changed || n.refusals.count > 0 {
		a.newChance = time.Now()
	}
	n.accountChanges, n.refusals = r.accountChanges, refusals{}
}

// wouldRefuse reports whether a node has refused the login, and nothing suggests that it would take it now.
func (a *assembler) wouldRefuse(n *node, now time.Time) bool {
	r := n.refusals
	if r.count == 0 || a.newChance.After(r.last) || !a.nodes.anyUp() {
		return false
	}
	return now.Sub(r.last) < refusedDelay.Delay(r.count-1)
}
