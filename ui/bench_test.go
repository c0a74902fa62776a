package ui

import (
	"fmt"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/panes"
	"github.com/galeratop/galeratop/ui/statements"
	"github.com/galeratop/galeratop/ui/table"
)

func benchmark(b *testing.B, nodes, threads, width, height int) {
	w := cluster(nodes)
	w.threads = threads
	s := staticShell(b, w, console.Options{}, 60)
	s.Width, s.Height = width, height
	b.ReportAllocs()
	for b.Loop() {
		s.draw()
	}
	b.ReportMetric(float64(len(s.content)), "B/frame")
}

func BenchmarkOverview3(b *testing.B) { benchmark(b, 3, 20, 160, 50) }

func BenchmarkOverview100(b *testing.B) { benchmark(b, 100, 200, 160, 50) }

func BenchmarkNodes3(b *testing.B) {
	s := staticShell(b, cluster(3), console.Options{}, 60)
	s.Width, s.Height = 160, 50
	s.Show(1)
	b.ReportAllocs()
	for b.Loop() {
		s.draw()
	}
}

func BenchmarkFlowControl3(b *testing.B) {
	s := staticShell(b, stall(), console.Options{}, 200)
	s.Width, s.Height = 160, 50
	s.Show(2)
	b.ReportAllocs()
	for b.Loop() {
		s.draw()
	}
}

func BenchmarkEvents(b *testing.B) {
	s := staticShell(b, busyLog(console.EventsKept), console.Options{}, 1)
	s.Width, s.Height = 160, 50
	s.Show(7)
	b.ReportAllocs()
	for b.Loop() {
		s.Refresh()
		s.draw()
	}
}

// BenchmarkSnapshot100 is what a snapshot costs beside drawing it: filter and
// sort of 20,000 threads.
func BenchmarkSnapshot100(b *testing.B) {
	w := cluster(100)
	w.threads = 200
	s := staticShell(b, w, console.Options{}, 10)
	snap := w.Next()
	b.ReportAllocs()
	for b.Loop() {
		s.addSnapshot(snap)
	}
}

func BenchmarkPrivateFrameOf5000Threads(b *testing.B) {
	for _, private := range []bool{false, true} {
		b.Run(fmt.Sprintf("privacy=%t", private), func(b *testing.B) {
			w := cluster(5)
			w.threads = 1000
			s := staticShell(b, w, console.Options{Privacy: private}, 2)
			s.Update(tea.WindowSizeMsg{Width: 160, Height: 50})
			for b.Loop() {
				b.StopTimer()
				snap := w.Next()
				b.StartTimer()
				s.addSnapshot(snap)
				s.draw()
			}
		})
	}
}

// BenchmarkConfiguration is what the open Configuration pane costs with each
// refresh.
func BenchmarkConfiguration(b *testing.B) {
	for _, nodes := range []int{3, 100} {
		b.Run(fmt.Sprintf("nodes=%d", nodes), func(b *testing.B) {
			w := configured(nodes, func(_ string, rows map[string]model.Assignment) {
				for i := range 700 {
					name := fmt.Sprintf("variable_%d", i)
					rows[name] = model.Assignment{Value: "ON", Default: "OFF", Origin: model.OriginFile, Path: "/etc/mysql/conf.d/galera.cnf"}
				}
			})
			s := staticShell(b, w, console.Options{}, 3)
			p := panes.NewConfiguration(&s.Env)
			b.ReportAllocs()
			for b.Loop() {
				p.Refresh()
			}
		})
	}
}

// crowd is a cluster whose nodes have some threads each, half of them busy.
func crowd(nodes, threads int) *model.Snapshot {
	w := cluster(nodes)
	s := w.Next()
	for i, n := range s.Nodes {
		p := &n.Sample.Processes
		p.Rows = make([]model.Process, threads)
		for k := range p.Rows {
			p.Rows[k] = model.Process{
				ID: uint64(1000 + k), QueryID: model.N(int64(k)), User: fmt.Sprintf("app%d", k%7), Host: fmt.Sprintf("10.1.%d.%d:4%04d", i, k%250, k),
				DB: "shop", Command: "Query", Time: time.Duration((k*7919)%60_000) * time.Millisecond, State: "Sending data",
				Query: fmt.Sprintf(sentStatements[k%len(sentStatements)], k), Examined: model.N(int64(k * 13)), Memory: model.N(81920),
			}
			if k%2 == 1 {
				p.Rows[k].Command, p.Rows[k].Query = "Sleep", ""
			}
		}
	}
	return s
}

var crowds = []struct{ nodes, threads int }{{5, 1000}, {10, 5000}}

// BenchmarkQueries builds the pane from a new snapshot, and draws it.
func BenchmarkQueries(b *testing.B) {
	for _, c := range crowds {
		snap := crowd(c.nodes, c.threads)
		for _, way := range []struct {
			name, filter string
			all, grouped bool
		}{
			{name: "running"},
			{name: "all", all: true},
			{name: "word", filter: "stock"},
			{name: "terms", filter: "user:app3 time>5 db:shop"},
			{name: "expression", filter: "stock.*quantity"},
			{name: "grouped", grouped: true},
		} {
			s := staticShell(b, cluster(3), console.Options{}, 1)
			s.Snap = snap
			q := statements.NewQueries(&s.Env)
			q.ShowIdle, q.ShowSystem = way.all, way.all
			if way.grouped {
				q.Groups = statements.NewGroupTable(&s.Env, &statements.Groupings[0])
			}
			if f, err := table.NewThreadFilter(way.filter); err == nil {
				q.List.Filter = f
			}
			b.Run(fmt.Sprintf("build/%s/%d", way.name, c.nodes*c.threads), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					q.Refresh()
				}
			})
			b.Run(fmt.Sprintf("draw/%s/%d", way.name, c.nodes*c.threads), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					q.View(160, 46)
				}
			})
		}
	}
}
