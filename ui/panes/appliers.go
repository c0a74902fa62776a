package panes

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// maxAppliersListed limits the appliers listed per link. MySQL assigns work to the lowest-numbered ones first.
const maxAppliersListed = 8

// applierSections lists a server's parallel appliers individually if it reports them, and otherwise counts them by
// state.
func applierSections(e *console.Env, n *nodeRow) []draw.Section {
	var out []draw.Section
	links := n.Links()
	for i := range links {
		if l := &links[i]; len(l.Workers) > 1 && l.Applies == model.On {
			s := draw.Section{Title: "Parallel appliers", Facts: eachApplier(e, l.Workers)}
			if len(links) > 1 {
				s.Detail = "from " + e.Snap.SourceName(l)
			}
			out = append(out, s)
		}
	}
	if text := appliersByState(e, n.Sample); len(out) == 0 && text != "" {
		out = append(out, draw.Section{Title: "Parallel appliers", Wide: func(width int) []string {
			return e.AppendWrapped(nil, e.St.Text, text, width)
		}})
	}
	return out
}

func eachApplier(e *console.Env, all []model.Worker) []draw.Fact {
	all = slices.SortedFunc(slices.Values(all), func(a, b model.Worker) int { return cmp.Compare(a.ID, b.ID) })
	facts := make([]draw.Fact, 0, maxAppliersListed+1)
	for i, w := range all {
		if i == maxAppliersListed {
			facts = append(facts, e.Plain("others", humanize.Int(int64(len(all)-i))+", the busiest "+draw.Percent(busiest(all[i:]))+" busy"))
			break
		}
		text, st := draw.Percent(w.Busy)+" busy", e.St.Text
		if w.Retries > 0 {
			text += "; tried " + humanize.Count(int(w.Retries), "time") + " before"
			st = e.St.Warn
		}
		if !strings.HasPrefix(w.State, workerStates[0]) && w.State != "" {
			text += "; " + e.State(w.State)
		}
		facts = append(facts, draw.Fact{Name: "applier " + humanize.Int(w.ID), Value: text, St: st})
	}
	return facts
}

func busiest(all []model.Worker) (most model.Real) {
	for _, w := range all {
		if w.Busy.Known && w.Busy.V >= most.V {
			most = w.Busy
		}
	}
	return most
}

// workerStates identify MySQL's parallel appliers; MariaDB's have the command Slave_worker.
var workerStates = []string{"Waiting for an event from Coordinator", "Waiting for preceding transaction to commit", "Applying batch of row changes"}

// appliersByState counts a server's parallel appliers by state, most common first.
func appliersByState(e *console.Env, s *model.Sample) string {
	if s == nil {
		return ""
	}
	count, longest := map[string]int{}, map[string]time.Duration{}
	for i := range s.Processes.Rows {
		p := &s.Processes.Rows[i]
		if p.User != model.SystemUser || p.Command != "Slave_worker" && !slices.ContainsFunc(workerStates, func(w string) bool { return strings.HasPrefix(p.State, w) }) {
			continue
		}
		count[p.State]++
		longest[p.State] = max(longest[p.State], p.Time)
	}
	states := slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b)) })
	for i, state := range states {
		states[i] = humanize.Int(int64(count[state])) + " " + cmp.Or(e.State(state), "working") + ", for " + draw.Duration(longest[state])
	}
	return strings.Join(states, "; ")
}
