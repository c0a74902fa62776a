package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// FirstThings is how many things to do a report opens with.
const FirstThings = 5

// serverWeight is the weight of a finding about no table: it ranks like a table with a quarter of all data and traffic.
const serverWeight = 0.25

// weights holds each table's part, 0..1, in the size and the traffic of all tables.
type weights map[string]float64

func weigh(sizes []Size) weights {
	var bytes, traffic float64
	for _, s := range sizes {
		bytes, traffic = bytes+float64(s.Bytes), traffic+float64(s.Traffic)
	}
	out := make(weights, len(sizes))
	for _, s := range sizes {
		weight := float64(max(s.Bytes, 1)) / max(bytes, 1)
		switch {
		case s.Empty:
			weight = 0
		case traffic > 0:
			weight = (weight + float64(s.Traffic)/traffic) / 2
		}
		out[s.Table] = weight
	}
	return out
}

// of returns the table that a finding is about, or "", and its weight. Names may have dots: the longest match counts.
func (w weights) of(f *model.Finding) (table string, weight float64) {
	for name := f.About; strings.Contains(name, "."); name = name[:strings.LastIndexByte(name, '.')] {
		if weight, known := w[name]; known {
			return name, weight
		}
	}
	return "", serverWeight
}

// rank orders a group's items, worst and then heaviest first, and sets its level and weight. Each table counts once.
func (w weights) rank(g *Group) {
	counted := map[string]bool{}
	for i := range g.Items {
		item := &g.Items[i]
		var table string
		table, item.Weight = w.of(&item.Finding)
		if !counted[table] {
			counted[table] = true
			g.Weight += item.Weight
		}
		g.Level = max(g.Level, item.Level)
	}
	slices.SortStableFunc(g.Items, func(a, b Item) int { return cmp.Or(cmp.Compare(b.Level, a.Level), cmp.Compare(b.Weight, a.Weight)) })
}

// CanWait reports whether a group is silenced, or has only notices about empty tables.
func (g *Group) CanWait() bool {
	return g.Level == model.LevelOK || (g.Level == model.LevelNotice && g.Weight == 0)
}

// Pressing reports whether a finding of the diagnosis belongs among the things to do first.
func Pressing(f *model.Finding) bool { return f.Level >= model.LevelWarning && f.Acknowledged.IsZero() }

// How many findings of a kind are shown in full.
const (
	fullNotices  = 5
	fullWarnings = 20
)

// Fold splits a group into the items to show in full and the rest. Critical ones, and those that are new or worse, are
// never folded.
func (g *Group) Fold() (shown, rest []Item) {
	for i, item := range g.Items {
		beyond := i >= fullWarnings || (i >= fullNotices && item.Level <= model.LevelNotice)
		if beyond && item.Level < model.LevelCritical && item.Mark == "" {
			rest = append(rest, item)
		} else {
			shown = append(shown, item)
		}
	}
	return shown, rest
}

// Priority is one of the things to do first: the heaviest finding of a kind.
type Priority struct {
	Rule  string      `json:"rule"`
	About string      `json:"about,omitempty"`
	Level model.Level `json:"level"`
	Title string      `json:"title"`
	Do    []string    `json:"do"`
	More  int         `json:"more"` // other findings of its kind
}

// Heading returns the title, with the number of findings like it.
func (t *Priority) Heading() string {
	if t.More == 0 {
		return t.Title
	}
	return fmt.Sprintf("%s (and %d more like it)", t.Title, t.More)
}

// First returns the things to do first, one of each kind: by level, then what is wrong now, then by weight. While
// no backup is known, that is the only notice.
func (r *Report) First() []Priority {
	out := []Priority{}
	add := func(f *model.Finding, more int) {
		out = append(out, Priority{f.Rule, f.About, f.Level, f.Title, f.Do, more})
	}
	for i := range r.Findings {
		f := &r.Findings[i]
		switch same := slices.IndexFunc(out, func(t Priority) bool { return t.Rule == f.Rule }); {
		case !Pressing(f):
		case same >= 0:
			out[same].More++
		default:
			add(f, 0)
		}
	}
	noBackup := len(r.Backups) > 0 && r.BackupEnded.IsZero()
	if noBackup {
		const do = "Make one and restore it once. If you have backups, docs/data.md says how galeratop finds them."
		out = append(out, Priority{
			Rule: "no-backup", Level: model.LevelNotice, Title: "No backup is known", Do: []string{do},
		})
	}
	groups, _ := r.Groups()
	for i := range groups {
		g := &groups[i]
		isListed := slices.ContainsFunc(out, func(t Priority) bool { return sameFault[t.Rule] == g.ID })
		if !isListed && !g.CanWait() && (g.Level > model.LevelNotice || !noBackup) {
			add(&g.Items[0].Finding, len(g.Items)-1)
		}
	}
	slices.SortStableFunc(out, func(a, b Priority) int { return cmp.Compare(b.Level, a.Level) })
	return out[:min(len(out), FirstThings)]
}
