package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// A pause that began a known time ago must begin at the place that the axis gives to that time.
func TestTheTimeAxisOfFlowControlIsTrueToItsGraph(t *testing.T) {
	t.Parallel()
	const pausedFor = 10
	for _, ticks := range []int{22, 100, 400} {
		w := bare().with(func(tick uint64, n *model.Node) {
			if int(tick) > ticks-pausedFor { //nolint:gosec // a few hundred
				n.Rates.Paused = model.R(1)
			}
		})
		watch(t, w, console.Options{}, 160, 50, func(s *screen) {
			lines := s.Past(ticks - 1).Tick(1).Press("3").Text()
			for _, axis := range lines {
				label, _, found := strings.Cut(axis, " ago")
				if !found {
					continue
				}
				span, err := time.ParseDuration(strings.TrimSpace(label))
				if err != nil || cellOf(axis, strings.TrimSpace(label)) != 1 {
					t.Fatalf("the axis is %q: %v", axis, err)
				}
				room := cellOf(axis, "now") + len("now") - 1
				if got, want := strings.Count(lines[header+1], "█"), room*pausedFor/int(span.Seconds()); got < want-2 || got > want+2 {
					t.Errorf("after %d ticks the pause is %d cells wide; by %q it should be %d", ticks, got, label, want)
				}
				return
			}
			t.Error("there is no axis")
		})
	}
}

func TestFlowControlShowsTheAppliersOfTheCulprit(t *testing.T) {
	w := cluster(3).with(func(tick uint64, n *model.Node) {
		if n.Name != "db2" || tick < 3 {
			return
		}
		applier := func(id uint64, state, query string) model.Process {
			return model.Process{ID: id, User: model.SystemUser, Command: "Sleep", State: state, Query: query, Time: 7 * time.Second}
		}
		n.Sample.Processes.Rows = []model.Process{
			applier(1, "wsrep aborter idle", ""), applier(2, "wsrep applier idle", ""),
			applier(3, "Update_rows_log_event::find_row(77)", "UPDATE t SET name = 'Meier'"),
		}
		if tick < 6 {
			n.Sample.Status.FCRequested, n.Sample.Status.RecvQueue = model.On, model.N(200)
		}
	})
	w.on("db3", 0, func(n *model.Node) { n.Sample.Processes = model.Processes{OwnOnly: true, Grant: "PROCESS"} })
	watch(t, w, console.Options{}, 160, 50, func(s *screen) {
		s.Tick(1).Press("3").Has("Appliers of db1")
		s.Tick(3).Line("Appliers of db2").Has("1 of 2").Line("7s  applying").Has("'Meier'")
		s.Tick(5).Has("Appliers of db2").Press("P").Lacks("Meier")
		s.Press("End").Has("Appliers of db3", "needs PROCESS")
	})
}
