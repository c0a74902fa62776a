// Package progress puts the long steps of nodes into words, and says what they cost the clients.
package progress

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/judge"
)

var doing = map[model.Phase]string{
	model.Working:     "is reading or writing its files",
	model.Flushing:    "is shutting down, and writes its buffer pool to disk",
	model.Recovering:  "is starting, and recovers its data",
	model.CopyingData: "has its data copied",
	model.Receiving:   "receives a full copy (SST)",
	model.Preparing:   "prepares the copy that it has received",
	model.CatchingUp:  "applies what was written meanwhile",
	model.Warming:     "is loading its buffer pool",
}

// Sentence says what a node with a Work does.
func Sentence(n *model.Node) string { return n.Name + " " + doing[n.Found.Work.Phase] }

// Figures returns the amount, the time left and the rate, as far as they are known.
func Figures(w *model.NodeWork) []string {
	amount := humanize.Bytes
	if w.Phase == model.CatchingUp {
		amount = humanize.Int
	}
	if w.Unread {
		return []string{"progress unknown"}
	}
	all := []string{amount(w.Done)}
	if w.Total > w.Done {
		all[0] += " of " + amount(w.Total)
	}
	if !w.Moves() {
		return append(all, "still for "+humanize.Span(w.Still))
	}
	if w.Total > w.Done {
		left := min(float64(w.Total-w.Done)/w.Rate, model.Century.Seconds())
		all = append(all, humanize.Span(time.Duration(left+1)*time.Second)+" left")
	}
	return append(all, amount(int64(w.Rate))+"/s")
}

// Line shows the longest step of a cluster in so many columns; "" if there is none. s may be nil.
func Line(s *model.Snapshot, width int) string {
	n := busiest(s)
	if n == nil {
		return ""
	}
	w, writes := n.Found.Work, "; "+DescribeWrites(s)
	for figures := Figures(w); ; figures = figures[:len(figures)-1] {
		text := []rune(n.Name + " " + string(w.Phase) + bar(w) + " " + strings.Join(figures, ", "))
		if room := max(width-len(writes), 0); len(text) <= room || len(figures) == 1 {
			return string(text[:min(len(text), room)]) + writes
		}
	}
}

// DescribeWrites names a donor that is locked, since its clients wait even while other members take writes.
func DescribeWrites(s *model.Snapshot) string {
	locked := model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool { return isLocked(s, n) })
	switch {
	case len(locked) > 0 && len(openToWrites(s)) > 0:
		return "no writes on " + humanize.Some(model.Names(locked))
	case len(Writers(s)) > 0:
		return "writes ok"
	}
	return "NO WRITES"
}

func busiest(s *model.Snapshot) *model.Node {
	if s == nil {
		return nil
	}
	for _, phase := range []model.Phase{
		model.Receiving, model.CopyingData, model.Preparing, model.Flushing, model.Recovering, model.CatchingUp,
		model.Warming,
	} {
		for _, n := range s.Nodes {
			waitsForGroup := phase == model.Recovering && !n.Found.Work.Moves()
			if n.Found.Work.In(phase) && !waitsForGroup {
				return n
			}
		}
	}
	return nil
}

func bar(w *model.NodeWork) string {
	const cells = 8
	if w.Unread || w.Total <= w.Done {
		return ""
	}
	full := int(cells * max(w.Done, 0) / w.Total)
	return " [" + strings.Repeat("#", full) + strings.Repeat("-", cells-full) + "]"
}

// LocksDonor reports whether an SST method stops all writes on the donor until the copy is complete.
func LocksDonor(method string) bool {
	return strings.HasPrefix(method, "rsync") || method == "mysqldump"
}

// PrepareBackup says how to get a method that does not.
const PrepareBackup = "install mariadb-backup and socat on all nodes, and set wsrep_sst_method = mariabackup in " +
	"their option files; before MariaDB 11.6, also create an account for it and set wsrep_sst_auth"

// Writers returns the members on which clients can write now.
func Writers(s *model.Snapshot) []*model.Node {
	stalls := func(f model.Finding) bool { return StallsClients(f.Rule) && f.Level == model.LevelCritical }
	if slices.ContainsFunc(s.Findings, stalls) {
		return nil
	}
	return openToWrites(s)
}

// openToWrites returns the members that would take a write, unless the whole cluster stalls.
func openToWrites(s *model.Snapshot) []*model.Node {
	ruling := judge.Of(s)
	return model.NodesWhere(s.Members().Nodes, func(n *model.Node) bool {
		return n.Up() && n.Status().InPrimary() && ruling.Passes(n.ID, model.PoolWrites) && !isLocked(s, n)
	})
}

// isLocked goes by the joiner's method, which decides. Without its host, the donor's own is the best guess.
func isLocked(s *model.Snapshot, donor *model.Node) bool {
	for _, t := range s.Transfers {
		if t.DonorID != donor.ID || t.Kind == model.IST {
			continue
		}
		if joiner := s.Node(t.JoinerID); joiner != nil && joiner.Found.Work.In(model.Receiving) {
			if work := joiner.Found.Work; work.LocksDonor || !work.BySize { // sizes do not tell the method
				return work.LocksDonor
			}
		}
		return t.Joiner != "" && LocksDonor(donor.Setting("wsrep_sst_method"))
	}
	return false
}

// StallsClients reports whether the findings of a rule mean that writes wait for the cluster.
func StallsClients(id string) bool { return rule.ByID(id).Stalls }

// Dirty returns how many bytes a node has to write at its shutdown; 0 if that is unknown.
func Dirty(n *model.Node) int64 {
	if n.Sample == nil || n.Sample.Slow.Usage == nil {
		return 0
	}
	return int64(n.Sample.Slow.Usage.PoolDirty.V * float64(model.ParseNum(n.Setting("innodb_buffer_pool_size")).V))
}

// Explains reports whether a node's work is why it does not answer.
func Explains(n *model.Node) bool {
	return !n.Up() && n.Found.Work.Moves() && !n.Found.Work.In(model.Working)
}

// Method returns the SST method of a node's next start. options is nil if its files were not read.
func Method(n *model.Node, flavour model.Flavour, options map[string]string) string {
	const name = "wsrep_sst_method"
	if options == nil {
		return n.Setting(name)
	}
	if flavour == model.FlavourPXC {
		return cmp.Or(options[name], "xtrabackup-v2")
	}
	return cmp.Or(options[name], "rsync")
}

// WarmingSource is the ID of the source that says whether a buffer pool is being loaded.
const WarmingSource = "warming"

// WhyCold says why a node is not known to be warm; "" if it is.
func WhyCold(n *model.Node) string {
	if n.Found.Work.In(model.Warming) {
		return Sentence(n)
	}
	for _, r := range n.Found.Readings {
		if r.Source == WarmingSource && r.State != model.Complete {
			return "it is unknown whether " + n.Name + " has loaded its buffer pool: " + r.Why
		}
	}
	return ""
}
