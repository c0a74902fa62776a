package spool

import (
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// disk takes as many bytes as it has room for.
type disk struct {
	room atomic.Int64
	text strings.Builder
}

func (d *disk) Write(text []byte) (int, error) {
	n := min(len(text), int(d.room.Load()))
	d.room.Add(int64(-n))
	d.text.Write(text[:n])
	if n < len(text) {
		return n, syscall.ENOSPC
	}
	return n, nil
}

func TestAFullDiskCostsTheOldestLinesAndTheyAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d disk
		d.room.Store(2)
		var told []string
		w := New(&d, "the log", func(text string) { told = append(told, text) })
		_, _ = fmt.Fprintln(w, "first")
		synctest.Wait()
		for i := range backlog + 7 {
			_, _ = fmt.Fprintln(w, i)
		}
		d.room.Store(1 << 20)
		time.Sleep(2 * patience)
		w.Close()
		got := d.text.String()
		if !strings.HasPrefix(got, "first\n7\n") || !strings.HasSuffix(got, fmt.Sprintln(backlog+6)) {
			t.Errorf("want the torn line completed, and then the newest; got %.20q", got)
		}
		if len(told) != 2 || !strings.HasSuffix(told[1], " 7") {
			t.Errorf("want one failure, and a count of 7; got %q", told)
		}
	})
}

func TestAPipeThatNobodyReadsStopsNeitherWriteNorClose(t *testing.T) {
	synctest.Test(t, func(*testing.T) {
		in, out := io.Pipe()
		w := New(out, "the pipe", func(string) {})
		for i := range 3 * backlog {
			_, _ = fmt.Fprintln(w, i)
		}
		w.Close()
		_ = in.Close()
	})
}
