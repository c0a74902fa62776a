package bottleneck

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// comparison is a slow node beside its peers and its own past.
type comparison struct {
	*rule.View
	kind    kind
	own     *trail
	peers   []*trail
	others  []*trail   // members, whether they keep up or not
	earlier *calmState // nil if unknown
	// incomplete is set by a test that has asked for something that may still change the verdict.
	incomplete bool
}

// value returns the node's own figure, which is 0 if unknown: no test passes on that.
func (c *comparison) value(f *figure) float64 { return f.of(c.own).V }

// onPeers returns the highest figure among the peers, and whose it is.
func (c *comparison) onPeers(f *figure) (most model.Real, who string) {
	for _, p := range c.peers {
		if v := f.of(p); v.Known && (!most.Known || v.V > most.V) {
			most, who = v, p.Name
		}
	}
	return most, who
}

func (c *comparison) before(f *figure) model.Real {
	if c.earlier == nil {
		return model.Real{}
	}
	return f.of(&trail{usage: []*model.Usage{c.earlier.usage}, host: []*model.HostUsage{c.earlier.host}})
}

// usual returns what a figure is where all is well, and the words for where that is.
func (c *comparison) usual(f *figure) (model.Real, string) {
	if v, who := c.onPeers(f); v.Known {
		return v, "on " + who
	}
	return c.before(f), "before"
}

// clearly is the factor by which a figure must exceed the usual one.
const clearly = 4

// standsOut reports whether a figure has reached a floor, and is clearly above what is usual.
func (c *comparison) standsOut(f *figure, floor float64) bool {
	usual, _ := c.usual(f)
	return c.value(f) >= floor && usual.Known && c.value(f) >= clearly*usual.V
}

// against gives a figure with its unit, and the usual one if that is known.
func (c *comparison) against(f *figure, unit string) string {
	text := f.text(c.value(f)) + unit
	if usual, where := c.usual(f); usual.Known {
		text += " against " + f.text(usual.V) + " " + where
	}
	return text
}

// evidence lists those of the figures that are known, beside those of the peers and of the past.
func (c *comparison) evidence(figures ...*figure) (out []model.Evidence) {
	for _, f := range figures {
		own := f.of(c.own)
		if !own.Known {
			continue
		}
		parts := []string{f.text(own.V)}
		for _, p := range c.peers {
			if v := f.of(p); v.Known {
				parts = append(parts, p.Name+" "+f.text(v.V))
			}
		}
		if v := c.before(f); v.Known {
			parts = append(parts, "before "+f.text(v.V))
		}
		out = append(out, rule.Reported(c.own.Node, f.name, strings.Join(parts, "; ")))
	}
	return out
}

// hasHost reports whether the node's host has reported.
func (c *comparison) hasHost() bool { return len(c.own.host) > 0 }

// sluggish reports whether the node is slower than its peers even at our own statements, which touch no disk. Over SQL that is
// the only sign of a lack of CPU or memory, and such a lack makes every other wait look long. Distance looks the same, so it
// never proves anything alone.
func (c *comparison) sluggish() bool {
	const slack, alone = 0.008, 0.02 // seconds
	usual, _ := c.onPeers(answer)
	if !usual.Known {
		return c.value(answer) > alone
	}
	return c.value(answer) > 2*usual.V+slack
}

// starved reports whether the host shows that the node lacks CPU. Where its peers are as busy and keep up, that takes more proof.
func (c *comparison) starved() bool {
	const full, spare, often = 0.9, 0.75, 0.5
	usual, _ := c.usual(cpu)
	if throttled.of(c.own).Known && c.value(throttled) >= often {
		return true
	}
	return c.value(cpu) >= full && (!usual.Known || usual.V <= spare || c.sluggish())
}

// hasCPU reports whether a lack of CPU is ruled out.
func (c *comparison) hasCPU() bool {
	if cpu.of(c.own).Known {
		return !c.starved()
	}
	return !c.sluggish()
}

// workers names the threads that are slow.
func (c *comparison) workers() string {
	if c.kind == ofClients {
		return "clients"
	}
	return "appliers"
}
