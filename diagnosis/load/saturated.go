package load

import (
	"fmt"
	"math"
	"time"

	"github.com/galeratop/galeratop/diagnosis/internal/relief"
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/stall"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
)

// A node is saturated when more clients are at work than it has cores, for some time, and the cores are what they lack.
const (
	leastCrowd   = stall.Crowd
	crowdedLooks = 3 // process lists in a row
	perCore      = 2.5
	fullCPU      = 0.9
	// Without the host's figures, clients must be seen to get through rows, and not to wait for pages.
	rowsPerCore     = 20_000 // a second
	missesPerClient = 20     // a second: a client that a slow disk holds up still reads more
	hostFresh       = 30 * time.Second
	titleStatement  = 80 // bytes
)

// saturation is the proof that a node's clients queue for its cores.
type saturation struct {
	node    *model.Node
	working float64
	cores   float64
	host    *model.HostUsage // nil if the proof is from SQL alone
}

type saturations []saturation

func findSaturations(v *rule.View) (all saturations) {
	for _, n := range v.Nodes {
		if !n.Up() {
			continue
		}
		if s, ok := saturationOf(v, n); ok {
			all = append(all, s)
		}
	}
	return all
}

func saturationOf(v *rule.View, n *model.Node) (s saturation, proven bool) {
	work := &v.Past.Node(n.ID).Work
	if looks, _ := work.Crowded(leastCrowd); looks == 0 {
		return s, false
	}
	s.node = n
	if host := n.HostUsage(); host.Cores.Known && host.CPU.Known && v.At.Sub(host.At) < hostFresh {
		s.host, s.cores = host, host.Cores.V
	} else {
		s.cores = coresBySQL(v, n)
	}
	looks, working := work.Crowded(max(leastCrowd, int(math.Ceil(perCore*s.cores))))
	if s.cores == 0 || looks == 0 {
		return s, false
	}
	s.working = working
	v.Want(n, model.SubjectUsage|model.SubjectProcesses) // the cheap list counts whole seconds
	if looks < crowdedLooks {
		v.Suspect(model.LevelWarning)
		return s, false
	}
	if s.host != nil {
		const some = 0.05 // clients that use less are stuck, whatever their state says
		return s, s.host.CPU.V >= fullCPU && (!s.host.ServerCPU.Known || s.host.ServerCPU.V >= some)
	}
	return s, s.computes(n.Usage())
}

// coresBySQL asks for the settings that tell a node's cores, and returns 0 until they do.
func coresBySQL(v *rule.View, n *model.Node) float64 {
	if n.Sample.Slow.Settings == nil {
		v.Want(n, model.SubjectSettings)
		if looks, _ := v.Past.Node(n.ID).Work.Crowded(leastCrowd); looks <= crowdedLooks {
			v.Suspect(model.LevelNotice)
		}
	}
	return lookup.CoresBySQL(n)
}

// computes reports whether the clients work through rows that are in memory.
func (s *saturation) computes(u *model.Usage) bool {
	reading := u.PoolMisses.V >= missesPerClient*s.working || float64(u.PendingReads.V) >= s.working/4
	flushing := u.PoolWaits.V > 0 || u.RedoWaits.V > 0
	return u.PoolMisses.Known && !reading && !flushing && u.RowsRead.V >= rowsPerCore*s.cores
}

func (s *saturation) coresText() string { return coresText(s.cores) }

func coresText(count float64) string {
	if count == math.Trunc(count) {
		return phrase.Count(int(count), "core")
	}
	return fmt.Sprintf("%.1f cores", count)
}

func (s *saturation) evidence() []model.Evidence {
	n, u := s.node, s.node.Usage()
	out := []model.Evidence{rule.Reported(n, "clients at work", fmt.Sprintf("%.0f on average, not counting those that wait", s.working))}
	if s.host == nil {
		out = append(out, rule.Reported(n, "cores", s.coresText()+" at most, by the thread_pool_size that the server chose"))
	} else {
		text := phrase.Percent(s.host.CPU.V) + " of " + s.coresText()
		if s.host.ServerCPU.Known {
			text += ", " + phrase.Percent(s.host.ServerCPU.V) + " by the server"
		}
		if s.host.Steal.V >= 0.05 {
			text += "; " + phrase.Percent(s.host.Steal.V) + " stolen by the hypervisor"
		}
		out = append(out, rule.Reported(n, "CPU", text))
	}
	if u.RowsRead.Known && u.PoolMisses.Known {
		out = append(out, rule.Reported(n, "rows read", fmt.Sprintf("%.0f a second, %.0f of them without an index; %.0f pages from disk",
			u.RowsRead.V, u.RowsScanned.V, u.PoolMisses.V)))
	}
	return out
}

func saturated(v *rule.View) (out []model.Finding) {
	for _, s := range rule.Once(v, findSaturations) {
		out = append(out, s.finding(v))
	}
	return out
}

func (s *saturation) finding(v *rule.View) model.Finding {
	const worthNaming = 0.3
	n := s.node
	f := model.Finding{
		About: n.ID, Nodes: []string{n.ID}, Evidence: s.evidence(), Blame: clue.Blame{Clients: int(s.working)},
		Title: fmt.Sprintf("%s is saturated: %.0f clients work on %s", n.Name, s.working, s.coresText()),
		Why: "Every statement on it waits for a core, and so do its appliers: if they fall behind, flow control pauses " +
			"the writes of all nodes.",
	}
	if s.host != nil && s.host.ServerCPU.Known && s.host.ServerCPU.V < fullCPU/2 {
		f.Do = []string{"Look at what else runs on the host of " + n.Name + ": the server gets less than half of the CPU."}
	}
	top, seen := rule.Heaviest(v, n)
	if seen {
		f.Evidence = append(f.Evidence, top.Evidence(n)...)
	}
	culprit := fmt.Sprintf(", %s of the time on %s", phrase.Percent(top.Share), top.Draft(titleStatement))
	if table, copies, shapes := commonestTable(n); float64(len(copies)) >= max(worthNaming, top.Share)*s.working {
		culprit = fmt.Sprintf(", %d different SELECTs from %s", shapes, mark.Label(table))
		f.Blame.Table, top.Longest = table, copies[0].Time
	} else if !seen || top.Share < worthNaming {
		relief.Decline(&f, "No one statement stands out: see Top queries for what adds up. "+capacityAdvice)
		return f
	}
	if !relief.IsCostly(n, top.Longest, s.working) {
		relief.Decline(&f, ordinaryAdvice)
		return f
	}
	f.Title += culprit
	f.Do = append(f.Do, explainAdvice,
		"Until it is fixed, have the application run it less often or with fewer workers.")
	relief.Offer(&f, n, top.Form)
	return f
}

const (
	capacityAdvice = "Spread the reads over more nodes, run fewer workers, or add cores."
	ordinaryAdvice = "The statements are cheap, and only their number is high, as at a peak or while a cache " +
		"fills again. " + capacityAdvice
)

const explainAdvice = "Explain the statement in Top queries: if it reads far more rows than it returns, it lacks an index."
