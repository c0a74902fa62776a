package cli

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
)

func TestTheWatcherOutlastsAnOutputThatFailsOrBlocks(t *testing.T) {
	for _, fails := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			t.Setenv("XDG_STATE_HOME", t.TempDir())
			sim := simulate(t, demo.Options{Threads: 1, Seed: 1})
			in, out := io.Pipe()
			errIn, errOut := io.Pipe() // writers of one pipe would wait for a mutex, which stops the fake clock
			closeBoth := func() { _, _ = in.Close(), errIn.Close() }
			defer closeBoth()
			if fails {
				closeBoth()
			}
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			a := New(Setup{In: strings.NewReader(""), Out: out, Err: errOut, Dial: sim.Dial})
			code := a.Run(ctx, []string{
				"check", "--watch", "-u", sim.User(), "--password=" + sim.Password(), sim.Addresses()[0],
			})
			if code != exitOK || ctx.Err() == nil {
				t.Errorf("fails=%t: exit %d, want it to run until it is stopped", fails, code)
			}
		})
	}
}

func TestACheckReportsADamagedStateFileOnceAndGivesItsVerdict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		home := t.TempDir()
		t.Setenv("XDG_STATE_HOME", home)
		actiontest.Must(t, os.Mkdir(filepath.Join(home, "galeratop"), 0o700))
		actiontest.Must(t, os.WriteFile(filepath.Join(home, "galeratop", "apart.json"), nil, 0o600))
		sim := simulate(t, demo.Options{Threads: 1, Seed: 1})
		for _, want := range []int{1, 0} {
			var said strings.Builder
			a := New(Setup{In: strings.NewReader(""), Out: io.Discard, Err: &said, Dial: sim.Dial})
			code := a.Run(t.Context(), []string{
				"check", "-u", sim.User(), "--password=" + sim.Password(), sim.Addresses()[0],
			})
			if code != exitOK || strings.Count(said.String(), "apart.json.damaged-") != want {
				t.Errorf("exit %d and %q, want 0 and %d reports", code, &said, want)
			}
		}
	})
}
