package lockholder

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/stall"
)

func findAdvice(n *model.Node) string {
	if locks := n.Sample.Slow.Locks; locks != nil && locks.Metadata {
		return "Read the server's list of metadata locks on " + n.Name + " before you kill anything: " +
			"no single holder follows from it."
	}
	return "Find out on " + n.Name + " who holds the lock before you kill anything: a backup, " +
		"a global read lock, LOCK TABLES or an open transaction, usually in a session that is now idle."
}

// offerToFind asks the server before a guess is acted on. Where it cannot be asked and nobody is suspected, the node
// can still be taken out.
func offerToFind(v *rule.View, n *model.Node, lock *stall.Lock, f *model.Finding) {
	locks, grants := n.Sample.Slow.Locks, n.Sample.Slow.Grants
	switch {
	case locks == nil: // its first reading may name the holder
		v.Suspect(model.LevelNotice)
		return
	case locks.Metadata:
	case n.Sample.Server.Flavour != model.FlavourMariaDB:
		step.Add(f, step.Step{Text: "To see the holder next time, enable performance_schema's metadata lock instrument."})
	case !stall.CanListLocks(n):
		step.Add(f, step.Step{Text: "To see the holder next time, install the plugin metadata_lock_info. " +
			"Not now: behind a global read lock, that would hang too."})
	case grants != nil && grants.Plugins:
		text := "Load the plugin metadata_lock_info on " + n.Name + " alone. The server then names the holder."
		f.Action, f.Thread, f.Blame.Threads = model.ListLocks, 0, nil
		f.Advice = slices.Insert(f.Advice, 0, step.Step{Text: text})
	default:
		step.Add(f, step.Step{Text: "The server names the holder once root has run this on " + n.Name + ": " +
			strings.Join(model.ListLocksSQL, "; ") + ". This account lacks SUPER, or INSERT on mysql.plugin."})
	}
	if f.Action == "" && lock.Likely == nil && lock.Stuck == nil {
		TakeOut(v, n, f)
	}
}

// TakeOut offers what lets the others go on without a node that applies nothing. A desync cannot: while flow control
// pauses the group, its request is not sent.
func TakeOut(v *rule.View, n *model.Node, f *model.Finding) {
	if groupstall.Pauses(v, n, groupstall.Standstill) {
		text := "If the writers cannot wait, stop " + n.Name + " on its host, or evict it. The other nodes then go on. " +
			"Its own clients must move, and it needs a restart to rejoin."
		f.Action, f.Rivals = model.Evict, nil // whatever holds the node up, it is certain that it pauses the others
		f.Evidence = append(f.Evidence, rule.Reported(n, "pauses the writers", string(groupstall.Flow(v, n).Brake)))
		step.Add(f, step.Cure(model.EffectStop, text, n.ID))
		return
	}
	if balancers, _ := v.Using(n); len(balancers) > 0 {
		f.Action = rule.Drain(n)
		step.Add(f, step.Step{Text: v.TakeOut(n) + ", so that its clients use a node that can serve them."})
	}
}
