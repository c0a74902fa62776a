package ui

import (
	"context"
	"iter"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// recordedPast yields some minutes of snapshots ending at noon+until, with an event in the last.
func before(w *world, minutes int, until time.Duration) func(context.Context) iter.Seq[*model.Snapshot] {
	return func(context.Context) iter.Seq[*model.Snapshot] {
		return func(yield func(*model.Snapshot) bool) {
			w.at = noon.Add(until - time.Duration(minutes)*time.Minute)
			for i := range minutes * 60 {
				s := w.Next()
				if s.Events = nil; i == minutes*60-1 {
					s.Events = []model.Event{{Number: 900, At: s.At, Level: model.LevelWarning, Text: "a recorded event"}}
				}
				if !yield(s) {
					return
				}
			}
		}
	}
}

func TestTheConsoleGoesBackToWhatWasRecordedBeforeItsStart(t *testing.T) {
	watch(t, splitBrain(), console.Options{Past: before(bare(), 10, -30*time.Second)}, 120, 30, func(s *screen) {
		s.Tick(5).Press("@", "11:55", "Enter").Has("PAST").Row(0).Has("11:55:00")
		s.Press("z", "8").Has("a recorded event").Lacks("PAST")
		s.Press("@", "11:59:40", "Enter").Has("a recorded event").Row(0).Has("11:59:30")
		s.Press("]").Row(0).Has("12:00:0").Press("z").Tick(3).Lacks("PAST")
	})
}
