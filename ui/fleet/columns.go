package fleet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

var levels = [...]model.Level{OK: model.LevelOK, Warning: model.LevelWarning, Critical: model.LevelCritical, Unknown: model.LevelNotice}

func columns(k draw.Kit) []table.Column[Row] {
	figure := func(title string, priority int, of func(*Row) string) table.Column[Row] {
		cell := func(r *Row) (string, draw.Style) {
			if r.Snapshot == nil || r.Snapshot.AllUnreachable() {
				return "-", k.St.Dim
			}
			return of(r), ""
		}
		return table.Column[Row]{Title: title, Min: len(title), Max: 14, Right: true, Priority: priority, Cell: cell}
	}
	return []table.Column[Row]{
		{Title: "cluster", Min: 7, Max: 30, Cell: func(r *Row) (string, draw.Style) { return r.Name, k.St.Accent }},
		{Title: "verdict", Min: 10, Max: 10, Cell: func(r *Row) (string, draw.Style) {
			return k.G.Level[levels[r.Status]] + " " + strings.ToUpper(r.Status.String()), k.St.Level(levels[r.Status])
		}},
		figure("synced", 1, func(r *Row) string { return fmt.Sprintf("%d/%d", r.Synced, r.Members) }),
		figure("writes/s", 2, func(r *Row) string { return sum(r, (*model.Rates).Writes) }),
		figure("queries/s", 4, func(r *Row) string { return sum(r, func(x *model.Rates) model.Real { return x.Questions }) }),
		figure("paused", 3, paused),
		figure("version", 5, version),
		{Title: "backup", Min: 6, Max: 7, Right: true, Priority: 2, Cell: func(r *Row) (string, draw.Style) {
			return backupAge(k, r.Snapshot)
		}},
		{Title: "headline", Min: 30, Cell: func(r *Row) (string, draw.Style) { return r.Text, "" }},
	}
}

// backupAge is shown while a cluster is down, too: it matters most then.
func backupAge(k draw.Kit, s *model.Snapshot) (string, draw.Style) {
	if s == nil {
		return "-", k.St.Dim
	}
	switch age, known := backup.Age(s); {
	case !known:
		return "-", k.St.Dim
	case s.Backups.MaxAge > 0 && age > s.Backups.MaxAge:
		return draw.Duration(age), k.St.Warn
	default:
		return draw.Duration(age), ""
	}
}

func sum(r *Row, rate func(*model.Rates) model.Real) string {
	var total model.Real
	for _, n := range r.Snapshot.Members().Nodes {
		if one := rate(&n.Rates); n.Up() && one.Known {
			total = model.R(total.V + one.V)
		}
	}
	return draw.Rate(total)
}

func paused(r *Row) string {
	if r.Snapshot.Flow == nil {
		return "-"
	}
	return draw.Percent(r.Snapshot.Flow.Paused)
}

func version(r *Row) string {
	var all []model.Release
	for _, n := range r.Snapshot.Members().Nodes {
		if n.Sample != nil {
			all = append(all, n.Sample.Server.Release)
		}
	}
	switch {
	case len(all) == 0:
		return "-"
	case slices.Min(all) != slices.Max(all):
		return "mixed"
	}
	return all[0].String()
}
