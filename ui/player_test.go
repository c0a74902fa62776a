package ui

import (
	"context"
	"iter"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/record"
	"github.com/galeratop/galeratop/ui/console"
)

func TestAReplayGoesToAnyTimeOfItsRecording(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.gtr")
	w, err := record.Append(path)
	if err != nil {
		t.Fatal(err)
	}
	for shop := bare(); shop.tick < 1800; {
		s := shop.Next()
		s.Version, s.Events = model.SnapshotVersion, nil
		if shop.tick == 1200 {
			s.Events = []model.Event{{Number: 1, At: s.At, Text: "db2 left"}}
		}
		if err := w.Add(s); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		r, err := record.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		p := record.Play(r, noon.Add(10*time.Minute))
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go p.Run(ctx)
		opt := console.Options{Past: func(context.Context) iter.Seq[*model.Snapshot] { return p.Before(5 * time.Minute) }}
		s := startOn(t, p, opt, 120, 30)
		s.Row(0).Has("12:10:0")
		s.Press("@", "12:06", "Enter").Has("PAST").Row(0).Has("12:06:00") // recalled
		s.Press("z", "@", "12:25", "Enter").settle().Lacks("PAST").Row(0).Has("12:25:0")
		s.Press("@", "12:22", "Enter").Has("PAST").Row(0).Has("12:22:00") // recalled again
		s.Press("@", "12:01", "Enter").settle().Lacks("PAST").Row(0).Has("12:01:0")
		s.Press("@", "12:29:58", "Enter")
		time.Sleep(5 * time.Second)
		s.settle().Row(0).Has("12:30:00")
		s.Has("END").Press("@", "12:10", "Enter")
		time.Sleep(2 * time.Second)
		s.settle().Lacks("END").Row(0).Has("12:10:0")
		s.Press("@", "Home").settle().Lacks("PAST").Row(0).Has("12:00:0")
		s.Press("}").settle().Has("db2 left").Row(0).Has("12:20:0") // which has not been played
		s.Press("}").Row(-1).Has("no later event")
		s.Press("@", "End")
		time.Sleep(2 * time.Second)
		s.settle().Has("END").Row(0).Has("12:30:00")
		stop()
		s.Close()
	})
}
