package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/threads"
)

// Thresholds for the history list. One that is held only grows, so it counts at a tenth of the length.
const (
	purgeNotice, purgeWarning = 1e6, 1e7
	heldNotice, heldWarning   = 1e5, 1e6
	holdsAfter                = time.Minute
	idleHoldsAfter            = 10 * time.Second
)

// purgeHolder returns the transaction that keeps a long history from being purged, or nil. That takes a history that
// never shrinks, and a transaction that is old enough to account for it. No server lists the age of read views, and one
// that reads committed rows has a view only while a statement runs.
func purgeHolder(v *rule.View, n *model.Node) *openTrx {
	past, list := v.Past.Node(n.ID).History, n.Sample.Slow.Transactions
	if len(past) < 2 || past[len(past)-1].Queue < heldNotice || list == nil || list.Error != "" || shrinks(past) {
		return nil
	}
	var oldest *openTrx
	for _, row := range list.Rows {
		t := openTrx{row, n.Process(row.Thread)}
		t.Age += max(n.Sample.At.Sub(list.At), 0)
		if row.Modified == 0 && slices.Contains(list.Viewless, row.Thread) {
			if t.p == nil || !t.p.Active() {
				continue
			}
			t.Age = min(t.Age, t.p.Time)
		}
		if oldest == nil || t.Age > oldest.Age {
			oldest = &t
		}
	}
	if oldest == nil || !oldest.accountsFor(past) {
		return nil
	}
	return oldest
}

func shrinks(past []galera.QueuePoint) bool {
	for i := 1; i < len(past); i++ {
		if past[i].Queue < past[i-1].Queue {
			return true
		}
	}
	return false
}

// historyGrowth is in transactions a second.
func historyGrowth(past []galera.QueuePoint) float64 {
	if len(past) < 2 {
		return 0
	}
	first, last := past[0], past[len(past)-1]
	return float64(last.Queue-first.Queue) / last.At.Sub(first.At).Seconds()
}

func (t *openTrx) accountsFor(past []galera.QueuePoint) bool {
	const slack = 4 // writes come and go
	if t.Age < holdsAfter && !t.forgotten() {
		return false
	}
	// A purge that is merely slow shows only under a load that outruns it.
	const outruns = 100 // transactions a second
	grows := historyGrowth(past)
	return grows < outruns || t.Age >= longAfter || slack*grows*t.Age.Seconds() >= float64(past[len(past)-1].Queue)
}

func (t *openTrx) forgotten() bool { return t.p != nil && t.p.Idle() && t.p.Time >= idleHoldsAfter }

func historyList(v *rule.View) []model.Finding {
	return perNode(func(n *model.Node) *model.Finding {
		length, _ := rule.HistoryLength(n)
		if length.V < heldNotice {
			return nil
		}
		past, holder := v.Past.Node(n.ID).History, purgeHolder(v, n)
		if len(past) < 2 || n.Sample.Slow.Transactions == nil && len(past) < 5 {
			v.Suspect(model.LevelNotice)
		}
		if holder == nil && length.V < purgeNotice || holder != nil && toldAsIdle(v, n, holder.Thread) {
			return nil
		}
		f := &model.Finding{
			Why:      "Until purge catches up, reads have to go through old row versions and slow down, and undo space grows.",
			Evidence: []model.Evidence{historyEvidence(v, n)},
		}
		if length.V >= purgeWarning {
			f.Level = model.LevelWarning
		}
		if holder == nil {
			purgeLags(f, n, length.V, past)
		} else {
			purgeIsHeld(f, n, length.V, holder)
		}
		return f
	})(v)
}

func toldAsIdle(v *rule.View, n *model.Node, thread uint64) bool {
	return slices.ContainsFunc(idleTransactions(v), func(f model.Finding) bool { return f.About == n.ID && f.Thread == thread })
}

func historyEvidence(v *rule.View, n *model.Node) model.Evidence {
	length, _ := rule.HistoryLength(n)
	grows := historyGrowth(v.Past.Node(n.ID).History)
	return rule.Reported(n, "Innodb_history_list_length", fmt.Sprintf("%d, %+.0f a second", length.V, grows))
}

func versions(length int64) string {
	return fmt.Sprintf("%.1f million old row versions", float64(length)/1e6)
}

func purgeLags(f *model.Finding, n *model.Node, length int64, past []galera.QueuePoint) {
	f.Title = fmt.Sprintf("%s has %s that it cannot purge", n.Name, versions(length))
	switch list, grows := n.Sample.Slow.Transactions, historyGrowth(past); {
	case grows < 0:
		f.Title = fmt.Sprintf("%s still has to purge %s", n.Name, versions(length))
		f.Do = []string{"Purge is catching up; at this rate it needs about " + roughly(seconds(float64(length)/-grows)) + "."}
	case !list.Complete():
		f.Do = []string{"Its transactions cannot be read. Find the oldest on " + n.Name + ", even an idle read-only one."}
	default:
		f.Do = []string{
			"No client's transaction is old enough to hold them: check the disk of " + n.Name + " and innodb_purge_threads, or write less.",
			"If the number never falls, look for a prepared transaction without a client: XA RECOVER.",
		}
	}
}

func seconds(s float64) time.Duration { return time.Duration(min(s, 1e8)) * time.Second }

func purgeIsHeld(f *model.Finding, n *model.Node, length int64, t *openTrx) {
	f.Timed = true
	f.Title = fmt.Sprintf("Thread %d on %s holds back the purge of %s with a transaction of %s", t.Thread, n.Name, versions(length),
		humanize.Span(t.Age))
	f.Evidence = append(f.Evidence, transactionEvidence(n, *t))
	if t.p != nil {
		f.Evidence = append(f.Evidence, rule.Reported(n, "thread", rule.DraftThread(t.p)))
	}
	if t.p != nil && threads.DumpsRows(t.p) {
		f.Do = []string{"It is a dump: let it finish if you can, since an interrupted one has to start over. Purge catches up afterwards."}
		f.Blame.Spared = t.Thread
		return
	}
	if length >= heldWarning {
		f.Level = model.LevelWarning
	}
	if t.p == nil || t.p.System() {
		f.Do = []string{fmt.Sprintf("Find thread %d in the query list, and see whether it makes progress.", t.Thread)}
		return
	}
	f.Do = []string{fmt.Sprintf("Find the application behind %s and have it end its transaction, even if it only reads.", mark.Client(t.p))}
	if t.forgotten() && threads.Protected(t.p, n.Sample) == "" {
		f.Action, f.Thread = "kill-connection", t.Thread
		step.Add(f, step.Kill(n.ID, t.Thread,
			fmt.Sprintf("If nobody answers, kill connection %d%s. A backup that uses it would have to start over.",
				t.Thread, rollbackClause(t.Modified))))
	}
}
