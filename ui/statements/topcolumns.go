package statements

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// share formats a digest's share; an estimate is marked: ~31%.
func (p *top) share(n *topsql.Numbers) string {
	if n.Share.Known && n.Margin.V >= 0.005 {
		return estimate(draw.Percent(n.Share))
	}
	return draw.Percent(n.Share)
}

// ranked returns a figure of a row, unless it rests on too few samples.
func (r *topRow) ranked(figure string) string {
	if r.Unranked {
		return draw.Unknown
	}
	return figure
}

// meanOf returns the mean time per call. Samples alone tell it only for calls that last several intervals.
func (p *top) meanOf(n *topsql.Numbers) model.Real {
	switch onlySampled := !n.Examined.Known; {
	case !n.AtMost || !n.Mean.Known:
		return n.Mean
	case onlySampled && n.Mean.V < 3*p.e.Snap.Interval.Seconds():
		return model.Real{}
	}
	return model.R(min(n.Mean.V, n.Max.Seconds()))
}

// mean formats it.
func (p *top) mean(n *topsql.Numbers) string {
	switch mean := p.meanOf(n); {
	case !mean.Known:
		return draw.Unknown
	case n.AtMost:
		return estimate(draw.Roughly(draw.Seconds(mean.V)))
	}
	return draw.Roughly(draw.Seconds(n.Mean.V))
}

func (p *top) calls(n *topsql.Numbers) string { return atLeast(p.e, n.AtLeast, draw.Rate(n.Rate)) }

// took formats a duration; zero means unknown.
func took(d time.Duration) string {
	if d <= 0 {
		return draw.Unknown
	}
	return draw.Roughly(d)
}

func (p *top) numeric(title, about string, width, priority int, text func(*topRow) string, of func(*topRow) float64) table.Column[topRow] {
	return table.Column[topRow]{
		Title: title, About: about, Min: width, Max: width, Right: true, Priority: priority,
		Descending: true, Sparse: true,
		Cell: func(r *topRow) (string, draw.Style) {
			t := text(r)
			if t == draw.Unknown || t == "" {
				return t, p.e.St.Dim
			}
			return t, p.e.St.Text
		},
		Compare: func(a, b *topRow) int { return cmp.Compare(of(a), of(b)) },
	}
}

// real returns a column of values that may be unknown; those sort lowest.
func (p *top) real(title, about string, width, priority int, of func(*topRow) model.Real) table.Column[topRow] {
	return p.numeric(title, about, width, priority,
		func(r *topRow) string { return draw.Rate(of(r)) }, func(r *topRow) float64 { return of(r).Or(-1) })
}

func (p *top) columns() []table.Column[topRow] {
	// some hides a column unless a row has a value for it.
	some := func(has func(*topRow) bool) func() bool {
		return func() bool { return slices.ContainsFunc(p.List.All, func(r topRow) bool { return has(&r) }) }
	}
	p95 := p.numeric("p95", "95th percentile since server start; needs MySQL 8", 6, 9,
		func(r *topRow) string { return took(r.All.P95) }, func(r *topRow) float64 { return float64(r.All.P95) })
	p95.When = some(func(r *topRow) bool { return r.All.P95 > 0 })
	margin := p.numeric("+/-", "the true share is this close to the estimate, 19 times in 20", 3, 1,
		func(r *topRow) string { return r.ranked(draw.Percent(r.All.Margin)) },
		func(r *topRow) float64 { return r.All.Margin.V })
	margin.When = some(func(r *topRow) bool { return r.All.Margin.V > 0 })
	return []table.Column[topRow]{
		{
			Title: "#", About: "rank by total time", Min: 3, Max: 3, Right: true, Priority: 6, Sparse: true,
			Cell: func(r *topRow) (string, draw.Style) { return r.ranked(strconv.Itoa(r.rank)), p.e.St.Dim },
		},
		{
			Title: "share", About: "of all statement time, waits included; ~ is an estimate; seen: too few samples",
			Min: 7, Max: 7, Right: true, Descending: true,
			Cell:    func(r *topRow) (string, draw.Style) { return p.shareCell(r) },
			Compare: func(a, b *topRow) int { return cmp.Compare(b.rank, a.rank) },
		},
		margin,
		p.numeric("busy", "threads running it, on average", 5, 7,
			func(r *topRow) string { return draw.Short(r.All.Load) }, func(r *topRow) float64 { return r.All.Load }),
		p.numeric("calls/s", "calls per second", 7, 0, func(r *topRow) string { return p.calls(&r.All) },
			func(r *topRow) float64 { return r.All.Rate.Or(-1) }),
		p.numeric("mean", "mean time per call", 6, 0, func(r *topRow) string { return p.mean(&r.All) },
			func(r *topRow) float64 { return p.meanOf(&r.All).Or(-1) }),
		p95,
		p.numeric("max", "longest call since server start; where sampled, the longest seen", 6, 8, func(r *topRow) string { return took(r.All.Max) },
			func(r *topRow) float64 { return float64(r.All.Max) }),
		p.real("rows/s", "rows examined per second", 6, 3, func(r *topRow) model.Real { return r.All.Examined }),
		p.real("read/sent", "rows examined per row sent: high if an index is missing", 9, 2,
			func(r *topRow) model.Real { return r.All.PerSent }),
		p.real("sent/s", "rows sent per second", 6, 11, func(r *topRow) model.Real { return r.All.Sent }),
		p.real("chg/s", "rows changed per second", 5, 12, func(r *topRow) model.Real { return r.All.Affected }),
		{
			Title: "note", About: "new: first seen in the last ten minutes; rising, falling: against the minutes before; " +
				"slower: much slower than usual; waits: mostly waiting for locks or replication; " +
				"cut: all statements that begin like this; few samples: too few to rank it",
			Min: 7, Max: 15, Priority: 1,
			When: some(func(r *topRow) bool { return p.note(r) != "" }),
			Cell: func(r *topRow) (string, draw.Style) {
				st := p.e.St.Notice
				if r.New > 0 || r.All.Outlier || r.Trend == topsql.Rising {
					st = p.e.St.Warn
				}
				return p.note(r), st
			},
			Compare: func(a, b *topRow) int { return cmp.Compare(p.noteRank(a), p.noteRank(b)) }, Descending: true,
		},
		{
			Title: "nodes", About: "where it runs, with the largest share; all: about the same everywhere", Min: 8, Max: 20, Priority: 5,
			Cell: func(r *topRow) (string, draw.Style) { return p.nodeShares(r), p.e.St.Accent },
		},
		{
			Title: "statement", About: "without values; Enter shows an example", Min: 30, Share: 55,
			Cell: func(r *topRow) (string, draw.Style) {
				if r.Kind != topsql.Statement {
					return p.Title(r), p.e.St.Dim
				}
				return sqltext.Brief(p.Title(r)), p.e.St.Text
			},
		},
	}
}

func (p *top) noteRank(r *topRow) int {
	switch {
	case r.New > 0:
		return 4
	case r.All.Outlier:
		return 3
	case r.Trend == topsql.Rising:
		return 2
	case r.Trend == topsql.Falling:
		return 1
	}
	return 0
}

// shareCell highlights a digest that dominates the load. Too few samples for a share are counted instead.
func (p *top) shareCell(r *topRow) (string, draw.Style) {
	switch {
	case r.Unranked:
		return "seen " + draw.Short(max(r.All.Calls.V, 1)), p.e.St.Dim
	case r.All.Share.V >= 0.5 && r.All.Load >= 1:
		return p.share(&r.All), p.e.St.Warn
	}
	return p.share(&r.All), p.e.St.Text
}
