package ui

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// header renders cluster, verdict, a watch rule if there is one, and tabs.
func (s *shell) header() []string {
	lines := append([]string{identityLine(&s.Console)}, verdictLines(&s.Console, s.verdictKeys())...)
	lines = append(lines, s.watch.Bar(&s.Console)...)
	return append(lines, tabs(&s.Console))
}

// identityLine renders the cluster name, versions and console settings.
func identityLine(s *console.Console) string {
	bar, strong, faint := s.St.Bar, s.St.BarStrong, s.St.BarDim
	if s.Opt.Production {
		bar, strong, faint = s.St.Production, s.St.Production, s.St.Production
	}
	right := settingsText(s)
	room := s.Width - draw.Cells(right) - 3
	l := s.Line(s.Width)
	l.Put(bar, " ").Clip(strong, cmp.Or(s.Snap.Cluster, s.Opt.Cluster, "galeratop"), room-l.At)
	if s.Opt.Production && l.At+13 < room {
		l.Put(bar, "  PRODUCTION")
	}
	if v := versions(s.Snap); l.At+2+draw.Cells(v) <= room {
		l.Put(faint, "  "+v)
	}
	l.Fill(bar, " ", s.Width-draw.Cells(right)-1-l.At)
	l.Put(bar, right)
	return l.Done(bar)
}

// settingsText lists the console's settings, unusual ones first.
func settingsText(s *console.Console) string {
	var parts []string
	if s.Opt.Demo != "" {
		parts = append(parts, "DEMO "+s.Opt.Demo)
	}
	if s.Opt.ReadOnly {
		parts = append(parts, "READ-ONLY")
	}
	if s.Privacy || s.Snap.Private {
		parts = append(parts, "PRIVACY")
	}
	parts = append(parts, "every "+draw.Interval(s.Interval))
	if !s.Snap.At.IsZero() {
		parts = append(parts, s.Snap.At.Local().Format("15:04:05"))
	}
	return strings.Join(parts, "  ")
}

// versions returns the server and Galera versions, as a range if the servers differ.
func versions(snap *model.Snapshot) string {
	var servers []*model.Server
	provider := ""
	for _, n := range snap.Nodes {
		if n.Sample != nil && n.Sample.Server.Version != "" {
			servers = append(servers, &n.Sample.Server)
			provider = max(provider, n.Sample.Status.ProviderVersion)
		}
	}
	if len(servers) == 0 {
		return "galeratop"
	}
	slices.SortFunc(servers, func(a, b *model.Server) int {
		return cmp.Or(cmp.Compare(a.Flavour, b.Flavour), cmp.Compare(a.Release, b.Release))
	})
	first, last := servers[0], servers[len(servers)-1]
	text := first.Flavour.Name() + " " + first.Release.String()
	if first.Release != last.Release || first.Flavour != last.Flavour {
		text += " to "
		if last.Flavour != first.Flavour {
			text += last.Flavour.Name() + " "
		}
		text += last.Release.String() + " (mixed)"
	}
	if provider, _, _ = strings.Cut(provider, "("); provider != "" {
		text += ", Galera " + provider
	}
	return text
}

// tabsStart is the column of the first tab.
const tabsStart = 2

func filterText(s *console.Console) string {
	f := s.Pane().Filtered()
	if f == nil {
		return ""
	}
	return " filter /" + s.FilterText(f) + "/ "
}

// tabNames returns the longest form of tab label that fits, and the gap between tabs.
func tabNames(s *console.Console) (name func(int) string, between int) {
	room := s.Width - tabsStart - draw.Cells(filterText(s))
	for _, form := range []struct {
		name    func(int) string
		between int
	}{
		{func(i int) string { return " " + registry[i].key + " " + s.Names[i] + " " }, 1},
		{func(i int) string { return " " + registry[i].key + " " + registry[i].short + " " }, 0},
		{func(i int) string { return " " + registry[i].key + " " + registry[i].short }, 0},
	} {
		used := 0
		for i := range s.Panes {
			used += draw.Cells(form.name(i)) + form.between
		}
		if used <= room {
			return form.name, form.between
		}
	}
	return func(i int) string {
		if i == s.Current {
			return " " + registry[i].key + " " + registry[i].short + " "
		}
		return " " + registry[i].key + " "
	}, 1
}

func tabs(s *console.Console) string {
	name, between := tabNames(s)
	l := s.Line(s.Width)
	border := s.St.Border
	if s.Opt.Production {
		border = s.St.Crit
	}
	l.Fill(border, s.G.Rule, tabsStart)
	for i := range s.Panes {
		st := s.St.Dim
		if i == s.Current {
			st = s.St.Selection
		}
		l.Put(st, name(i))
		l.Fill(border, s.G.Rule, between)
	}
	l.Put(s.St.Warn, filterText(s))
	l.Fill(border, s.G.Rule, l.Left())
	return l.String()
}
