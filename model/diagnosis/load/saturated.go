package load

import (
	"fmt"
	"math"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

const titleStatement = 80 // bytes

func coresText(count float64) string {
	if count == math.Trunc(count) {
		return humanize.Count(int(count), "core")
	}
	return fmt.Sprintf("%.1f cores", count)
}

func saturationEvidence(s *groupstall.Saturation) []model.Evidence {
	n, u := s.Node, s.Node.Usage()
	working := fmt.Sprintf("%.0f on average, not counting those that wait", s.Working)
	out := []model.Evidence{rule.Reported(n, "clients at work", working)}
	if s.Host == nil {
		cores := coresText(s.Cores) + " at most, by the thread_pool_size that the server chose"
		out = append(out, rule.Reported(n, "cores", cores))
	} else {
		text := humanize.Percent(s.Host.CPU.V) + " of " + coresText(s.Cores)
		if s.Host.ServerCPU.Known {
			text += ", " + humanize.Percent(s.Host.ServerCPU.V) + " by the server"
		}
		if s.Host.Steal.V >= 0.05 {
			text += "; " + humanize.Percent(s.Host.Steal.V) + " stolen by the hypervisor"
		}
		out = append(out, rule.Reported(n, "CPU", text))
	}
	if u.RowsRead.Known && u.PoolMisses.Known {
		out = append(out,
			rule.Reported(n, "rows read", fmt.Sprintf("%.0f a second, %.0f of them without an index; %.0f pages from disk",
				u.RowsRead.V, u.RowsScanned.V, u.PoolMisses.V)))
	}
	return out
}

func saturated(v *rule.View) (out []model.Finding) {
	for _, s := range groupstall.Saturated(v) {
		out = append(out, saturationFinding(v, &s))
	}
	return out
}

func saturationFinding(v *rule.View, s *groupstall.Saturation) model.Finding {
	const worthNaming = 0.3
	n := s.Node
	f := model.Finding{
		About: n.ID, Nodes: []string{n.ID}, Evidence: saturationEvidence(s), Blame: model.Blame{Clients: int(s.Working)},
		Title: fmt.Sprintf("%s is saturated: %.0f clients work on %s", n.Name, s.Working, coresText(s.Cores)),
		Why: "Every statement on it waits for a core, and so do its appliers: if they fall behind, flow control pauses " +
			"the writes of all nodes.",
	}
	if s.Host != nil && s.Host.ServerCPU.Known && s.Host.ServerCPU.V < groupstall.FullCPU/2 {
		f.Do = []string{"Look at what else runs on the host of " + n.Name + ": the server gets less than half of the CPU."}
	}
	top, seen := rule.Heaviest(v, n)
	if seen {
		f.Evidence = append(f.Evidence, top.Evidence(n)...)
	}
	culprit := fmt.Sprintf(", %s of the time on %s", humanize.Percent(top.Share), top.Draft(titleStatement))
	if table, copies, shapes := commonestTable(n); float64(len(copies)) >= max(worthNaming, top.Share)*s.Working {
		culprit = fmt.Sprintf(", %d different SELECTs from %s", shapes, mark.Label(table))
		f.Blame.Table, top.Longest = table, copies[0].Time
	} else if !seen || top.Share < worthNaming {
		rule.DeclineKills(&f, "No one statement stands out: see Top queries for what adds up. "+capacityAdvice)
		return f
	}
	if !rule.IsCostly(n, top.Longest, s.Working) && !computesAtLength(s, top.Longest) {
		rule.DeclineKills(&f, ordinaryAdvice)
		return f
	}
	f.Title += culprit
	f.Do = append(f.Do, explainAdvice,
		"Until it is fixed, have the application run it less often or with fewer workers.")
	rule.OfferKills(&f, n, top.Form)
	return f
}

// computesAtLength reports whether statements take long although they read hardly any rows, so that no peak of lookups
// explains them. longest is the time that one was seen to run.
func computesAtLength(s *groupstall.Saturation, longest time.Duration) bool {
	const fewRows, leastCPU = 20_000, 50 * time.Millisecond // rows a second on the node; CPU time of one call
	if longest < time.Second || s.Node.Usage().RowsRead.V >= fewRows {
		return false
	}
	return longest.Seconds()*s.Cores/s.Working >= leastCPU.Seconds()
}

const (
	capacityAdvice = "Spread the reads over more nodes, run fewer workers, or add cores."
	ordinaryAdvice = "The statements are cheap, and only their number is high, as at a peak or while a cache " +
		"fills again. " + capacityAdvice
)

const explainAdvice = "Explain the statement in Top queries: if it reads far more rows than it returns, it lacks an index."
