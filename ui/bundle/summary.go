package bundle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// mostDeeds keeps the summary of an incident within 15 lines.
const mostDeeds = 6

// summary words the incidents for a reader who does not know Galera.
func (b *bundle) summary() string {
	all := b.incidents()
	if len(all) == 0 && b.unreadLogs != nil {
		return "No incident was seen from " + b.clock(b.earliest) + " on. " +
			"Not all error logs could be read, so one may be missing.\n\n"
	}
	if len(all) == 0 {
		return "No incident is on record for this period.\n\n"
	}
	var out strings.Builder
	for i := range all {
		fmt.Fprintf(&out, "## Incident %d of %d\n\n", i+1, len(all))
		for _, line := range b.incidentLines(&all[i]) {
			out.WriteString("- " + escapeMarkdown(line) + "\n")
		}
		out.WriteString("\n")
	}
	return out.String()
}

func (b *bundle) incidentLines(x *incident) []string {
	lines := []string{
		"Began " + b.beginning(x.period) + ", and " + b.ending(x.period) + "." + x.remark(),
		"Cause: " + causeOf(x.mainTrouble()),
		"Writes: " + b.effectOnWrites(x),
		"Lost writes: " + b.lossesOf(x),
	}
	for i, d := range x.deeds {
		if hidden := len(x.deeds) - mostDeeds; hidden > 1 && i >= mostDeeds-1 && i < len(x.deeds)-1 {
			if i == mostDeeds-1 {
				lines = append(lines, fmt.Sprintf("%d more actions followed.", hidden))
			}
			continue
		}
		when := b.clock(d.at)
		if d.who != "" {
			when += ", by " + d.who
		}
		lines = append(lines, "At "+when+": "+d.what+".")
	}
	if len(x.deeds) == 0 {
		lines = append(lines, "Who did what: no action is on record here.")
	}
	if b.unreadLogs != nil {
		lines = append(lines, "Not all error logs could be read, so this may be incomplete.")
	}
	return lines
}

// remark gives the length of a period, or says why that is not known.
func (p *period) remark() string {
	switch {
	case p.open || p.vagueEnd || p.earliest.IsZero():
		return ""
	case p.earliest.Before(p.began):
		return " The servers had no time to log their end, so only a recording could show the exact start."
	}
	return " That is " + humanize.Span(p.ended.Sub(p.began)) + "."
}

// clock adds the date if it is not that of the title.
func (b *bundle) clock(at time.Time) string {
	if at.Local().Format(time.DateOnly) != b.From.Local().Format(time.DateOnly) {
		return at.Local().Format(time.DateTime)
	}
	return at.Local().Format(time.TimeOnly)
}

func (b *bundle) beginning(p period) string {
	switch {
	case p.earliest.IsZero():
		return "at " + b.clock(p.began) + " or earlier"
	case p.earliest.Before(p.began):
		return "between " + b.clock(p.earliest) + " and " + b.clock(p.began)
	}
	return "at " + b.clock(p.began)
}

func (b *bundle) ending(p period) string {
	switch {
	case p.open:
		return "was not over at " + b.clock(p.ended)
	case p.vagueEnd:
		return "ended at an unknown time before " + b.clock(p.ended)
	}
	return "ended at " + b.clock(p.ended)
}

func causeOf(t *trouble) string {
	nodes := humanize.Some(t.nodes)
	switch {
	case t.nodes == nil && t.grade == model.GradePossible:
		return t.cause + ". That was measured; its cause is not proven."
	case t.nodes == nil:
		return t.cause + ". That was measured."
	case t.fault == timeline.FaultSplit:
		return "a split brain: " + nodes + " ran as a separate cluster, with separate data. The logs prove it."
	case t.fault == timeline.FaultFounded:
		return nodes + " began a new cluster while the other servers were away. The logs prove that, but not why."
	case t.fault == timeline.FaultCutOff:
		return nodes + " lost contact with the majority of the servers. The logs prove that, but not why."
	case t.fault == timeline.FaultOutage:
		return "all servers were shut down. The logs prove it."
	case t.killed && len(t.nodes) > 1:
		return nodes + " went down together without warning. A power cut is likely, but not proven."
	case t.grade == model.GradePossible:
		return nodes + " went down. A possible reason, not proven: " + t.cause + "."
	case t.cause != "":
		return nodes + " went down. The logs show why: " + t.cause + "."
	}
	return nodes + " went down. The logs do not say why."
}

func (b *bundle) effectOnWrites(x *incident) string {
	var parts []string
	for _, effect := range []struct {
		words string
		fits  func(t trouble) bool
	}{
		{"All of them failed or stood still for ", func(t trouble) bool { return t.fault == timeline.FaultOutage }},
		{"They went to two separate clusters for ", func(t trouble) bool { return t.fault == timeline.FaultSplit }},
		{"They were slow for ", func(t trouble) bool { return t.slows }},
	} {
		if length := lengthOf(x.troubles, effect.fits); length != "" {
			parts = append(parts, effect.words+length+".")
		}
	}
	isOutage := func(t trouble) bool { return t.fault == timeline.FaultOutage }
	if length := lengthOf(x.troubles, trouble.isDowntime); length != "" && !slices.ContainsFunc(x.troubles, isOutage) {
		parts = append(parts, "For "+length+", a part of the cluster ("+humanize.Some(x.nodesDown())+") took none.")
	}
	if len(parts) == 0 {
		return "whether they failed or were slow is unknown."
	}
	return strings.Join(parts, " ")
}

// lengthOf words the time that some troubles cover, or returns "" if there are none. They are in the order of time.
func lengthOf(troubles []trouble, fits func(trouble) bool) string {
	var least, doubt time.Duration
	var until time.Time
	unbounded := false
	for _, t := range troubles {
		if !fits(t) || !t.ended.After(until) {
			continue
		}
		if t.vagueEnd {
			return "an unknown time"
		}
		if t.began.After(until) {
			unbounded = unbounded || t.earliest.IsZero()
			doubt += t.began.Sub(latest(cmp.Or(t.earliest, t.began), until))
		}
		least += t.ended.Sub(latest(t.began, until))
		until, unbounded = t.ended, unbounded || t.open
	}
	switch {
	case until.IsZero():
		return ""
	case unbounded:
		return "at least " + humanize.Span(least)
	case doubt >= time.Second:
		return "at least " + humanize.Span(least) + " and at most " + humanize.Span(least+doubt)
	}
	return humanize.Span(least)
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

var outcomeWords = map[model.LossOutcome]string{
	model.LossRestored: "all restored", model.LossDismissed: "given up",
	model.LossKept: "found in the cluster after all",
}

func (b *bundle) lossesOf(x *incident) string {
	parts := make([]string, 0, len(x.losses))
	for _, l := range x.losses {
		count := humanize.Count(l.Transactions, "transaction")
		if l.Incomplete {
			count = "an unknown number of transactions"
		}
		fate := "saved by " + b.person(l.By) + ", and not restored yet"
		switch {
		case l.End != nil:
			fate = fmt.Sprintf("%s by %s at %s", outcomeWords[l.End.Outcome], b.person(l.End.By), b.clock(l.End.At))
		case l.File == "":
			fate = "not saved, and not restored"
		}
		parts = append(parts, count+" written on "+l.Node+", "+fate)
	}
	if len(parts) == 0 {
		return x.lossByLogs()
	}
	return strings.Join(parts, "; ") + "."
}

// lossByLogs is for an incident that was not recovered with galeratop.
func (x *incident) lossByLogs() string {
	if i := slices.IndexFunc(x.troubles, func(t trouble) bool { return t.lost != nil }); i >= 0 {
		lost := x.troubles[i].lost
		return fmt.Sprintf("about %s that only %s had, by the logs. Nothing shows that they were restored.",
			humanize.Count(int(lost.WriteSets), "transaction"), humanize.Some(lost.Nodes))
	}
	if x.mainTrouble().fault == timeline.FaultSplit {
		return "unknown. The side that is given up loses what it wrote meanwhile, and no count is on record."
	}
	if i := slices.IndexFunc(x.troubles, func(t trouble) bool { return t.fault == timeline.FaultFounded }); i >= 0 {
		return "unknown. " + humanize.Some(x.troubles[i].nodes) + " began a new cluster. " +
			"Writes that only the other side had are lost, whichever was kept."
	}
	return "unknown. No loss is on record, which does not prove that there was none."
}
