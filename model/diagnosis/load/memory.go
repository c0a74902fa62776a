package load

import (
	"fmt"
	"math"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

// Thresholds for memory. A large host is meant to be nearly full, so what is left must be little in bytes too.
const (
	leftNotice, leftWarning   = 0.05, 0.03 // of the limit
	bytesNotice, bytesWarning = 2 << 30, 1 << 30
	soonNotice, soonWarning   = 24 * time.Hour, time.Hour
	leastPoints               = 9
	foresight                 = 30   // times the span that was watched
	poolOverhead              = 1.25 // what a page costs in all, at most
)

// growth is how fast memory fills, in bytes a second.
type growth struct {
	all, pool float64
	own       model.Real // the server's part
	watched   time.Duration
}

// steadyGrowth compares the lowest use in three parts of the points, so that neither a peak nor a single step counts.
// Growth that is dying down does not count either.
func steadyGrowth(points []rule.MemoryPoint) (g growth, ok bool) {
	if len(points) < leastPoints {
		return g, false
	}
	var lowest [3]rule.MemoryPoint
	var noise int64 // the largest fall
	for i, p := range points {
		noise = max(noise, points[max(i-1, 0)].Used-p.Used)
		if part := &lowest[i*3/len(points)]; part.At.IsZero() || p.Used < part.Used {
			*part = p
		}
	}
	last := points[len(points)-1]
	rate := func(a, b rule.MemoryPoint) float64 { return float64(b.Used-a.Used) / b.At.Sub(a.At).Seconds() }
	early, middle, late := rate(lowest[0], lowest[1]), rate(lowest[1], lowest[2]), rate(lowest[2], last)
	g = growth{all: min(middle, late), watched: last.At.Sub(points[0].At)}
	g.pool = max(float64(last.Pool-lowest[1].Pool)/last.At.Sub(lowest[1].At).Seconds(), 0)
	if last.Own.Known && lowest[1].Own.Known {
		g.own = model.R(max(float64(last.Own.V-lowest[1].Own.V), 0) / last.At.Sub(lowest[1].At).Seconds())
	}
	rises := lowest[2].Used-lowest[0].Used > noise
	return g, rises && early > 0 && g.all >= early/2 // false if late is no number
}

// lasts returns how long the memory lasts, in seconds. The buffer pool grows only until it is full.
func (g growth) lasts(left, poolLeft float64) float64 {
	poolRate := min(g.pool*poolOverhead, g.all)
	if poolRate == 0 || left/g.all <= poolLeft/g.pool {
		return left / g.all
	}
	warm := poolLeft / g.pool
	return warm + (left-warm*g.all)/(g.all-poolRate) // infinite if nothing else grows
}

// forecast returns the earliest end of a node's memory that its past supports.
func forecast(m *rule.Memory, left, poolLeft float64) (by growth, lasts time.Duration, ok bool) {
	soonest := math.Inf(1)
	for _, points := range [][]rule.MemoryPoint{m.Close, m.Loose} {
		g, steady := steadyGrowth(points)
		if !steady {
			continue
		}
		if seconds := g.lasts(left, poolLeft); seconds < min(soonest, soonNotice.Seconds(), foresight*g.watched.Seconds()) {
			by, soonest, ok = g, seconds, true
			lasts = time.Duration(seconds) * time.Second
		}
	}
	return by, lasts, ok
}

// memoryLimit needs the host's figures: no server knows its limit.
func memoryLimit(v *rule.View) []model.Finding {
	return perNode(func(n *model.Node) *model.Finding {
		host := n.HostUsage()
		if host.MemoryLimit.V <= 0 || !host.MemoryLeft.Known || v.At.Sub(host.At) > 2*groupstall.HostFresh {
			return nil
		}
		return memoryOf(n, &v.Past.Node(n.ID).Memory)
	})(v)
}

func memoryOf(n *model.Node, past *rule.Memory) *model.Finding {
	host, usage := n.HostUsage(), n.Usage()
	left, limit := float64(host.MemoryLeft.V), float64(host.MemoryLimit.V)
	poolLeft := float64(usage.PoolBytes.V) * usage.PoolFree.V
	by, lasts, ends := forecast(past, left, poolLeft)
	ends = ends && (!by.byOthers() || left < limit/2)
	if !ends && left >= min(leftNotice*limit, bytesNotice) {
		return nil
	}
	amount := humanize.Bytes(host.MemoryLeft.V) + " of " + humanize.Bytes(host.MemoryLimit.V)
	closeSome := "Sort the query list of " + n.Name + " by memory, and close connections that are not needed: " +
		"each has buffers of its own."
	f := &model.Finding{
		Kind: model.KindExposed, Title: fmt.Sprintf("%s is nearly out of memory: %s left", n.Name, amount),
		Why: "At the limit the kernel kills the server, or it swaps until the group expels it. Its clients then move to nodes " +
			"that have the same limit.",
		Do:       []string{closeSome, "Raise the limit, or lower innodb_buffer_pool_size."},
		Evidence: memoryEvidence(n, amount),
	}
	if poolLeft > left {
		f.Do = []string{
			"The buffer pool alone can take more than is left: lower innodb_buffer_pool_size, or raise the limit.",
			closeSome,
		}
	}
	if host.Resident.Known && float64(host.Resident.V) < (limit-left)/2 {
		f.Do = append([]string{"Look at what else runs on the host of " + n.Name + ": the server has less than half of what is in use."}, f.Do...)
	}
	if ends {
		by.describe(f, n, lasts, amount)
	}
	if left < min(leftWarning*limit, bytesWarning) {
		f.Level, f.Kind = model.LevelWarning, model.KindExposed
	}
	return f
}

func (g growth) byOthers() bool { return g.own.Known && g.own.V < g.all/2 }

// describe says whose memory grows. Other programs come and go, so their growth foretells no end.
func (g growth) describe(f *model.Finding, n *model.Node, lasts time.Duration, amount string) {
	aMinute := func(rate float64) string { return humanize.Bytes(int64(rate*60)) + " a minute" }
	f.Evidence = append(f.Evidence, rule.Reported(n, "growth", fmt.Sprintf("%s over %s, %s in the buffer pool",
		aMinute(g.all), humanize.Span(g.watched), aMinute(min(g.pool, g.all)))))
	if g.byOthers() {
		f.Kind, f.Title = model.KindForecast, "Other programs take more and more memory beside "+n.Name+": "+amount+" left"
		f.Do = []string{"Find them with top on the host of " + n.Name + ". The server's own memory grows by " + aMinute(g.own.V) + "."}
		return
	}
	f.Title = fmt.Sprintf("%s may run out of memory in about %s: %s left", n.Name, roughly(lasts), amount)
	if lasts < soonWarning {
		f.Level = model.LevelWarning
	}
	switch {
	case !g.own.Known:
		f.Rivals = []model.Rival{
			{Cause: "the server grows", Check: "its RES rises in top"},
			{Cause: "another program grows", Check: "the server's RES stays as it is"},
		}
	case g.own.V > 2*g.pool: // a restart would only fill the pool again
		f.Evidence = append(f.Evidence, rule.Reported(n, "growth of the server", aMinute(g.own.V)))
		step.Add(f, step.On(model.EffectRestart,
			"If it keeps growing, restart "+n.Name+" at a quiet time, before the kernel ends it.", n.ID))
	}
}

func roughly(d time.Duration) string {
	if d >= 2*time.Hour {
		return humanize.Count(int(math.Round(d.Hours())), "hour")
	}
	return humanize.Count(max(int(math.Round(d.Minutes())), 1), "minute")
}

func memoryEvidence(n *model.Node, amount string) []model.Evidence {
	host, usage := n.HostUsage(), n.Usage()
	out := []model.Evidence{rule.Reported(n, "memory left", amount+", counting caches as free")}
	if host.Resident.Known {
		out = append(out, rule.Reported(n, "the server's resident memory", humanize.Bytes(host.Resident.V)))
	}
	if usage.PoolBytes.Known && usage.PoolFree.Known {
		out = append(out, rule.Reported(n, "buffer pool", humanize.Bytes(usage.PoolBytes.V)+", "+humanize.Percent(usage.PoolFree.V)+" of it empty"))
	}
	return out
}
