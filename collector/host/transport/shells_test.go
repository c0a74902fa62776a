package transport

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

func loopbackSSH(t *testing.T, more string, behind ...string) (_ Transport, logins func() int) {
	t.Helper()
	prefix, logins := hosttest.LoopbackPrefix(t, more, behind...)
	return Transport{Prefix: prefix}, logins
}

// together runs the commands concurrently.
func together(t *testing.T, w Transport, commands ...[]string) (texts []string) {
	t.Helper()
	texts = make([]string, len(commands))
	var all sync.WaitGroup
	for i, argv := range commands {
		all.Go(func() {
			out, err := w.Run(t.Context(), "db1", Reading(argv...))
			switch {
			case err != nil:
				texts[i] = string(KindOf(err)) + ": " + err.Error()
			default:
				texts[i] = string(out.Stdout) + "|" + strings.TrimSpace(string(out.Stderr))
			}
		})
	}
	all.Wait()
	return texts
}

func TestACommandGivesTheSameWhateverTheLoginDoes(t *testing.T) {
	questions := [][]string{
		{"echo", "it's $HOME; `id`"},
		{"printf", `no end of line`},
		{"sh", "-c", "echo $LC_ALL; echo err >&2"},
		{"false"},
		{"sh", "-c", "echo broken >&2; exit 3"},
	}
	plain, _ := loopbackSSH(t, hosttest.RefuseFrames)
	want := together(t, plain, questions...)
	for _, login := range []string{"", hosttest.Noisy, hosttest.Noisy + "; exec </dev/null", hosttest.RefuseFrames} {
		w, _ := loopbackSSH(t, login)
		jump, _ := loopbackSSH(t, login, w.Prefix...)
		for _, way := range []Transport{w, pooled(t, w), jump, pooled(t, jump)} {
			if login == hosttest.RefuseFrames && way.shells() > 1 {
				continue
			}
			if got := together(t, way, questions...); !slices.Equal(got, want) {
				t.Errorf("%s:\n%q\n%q", login, got, want)
			}
		}
	}
}

func TestOnlyCommandsThatReadShareLogins(t *testing.T) {
	w, logins := loopbackSSH(t, "")
	w = pooled(t, w)
	for range 20 {
		together(t, w, []string{"true"})
	}
	if logins() != shellsPerHost {
		t.Errorf("%d logins", logins())
	}
	out, err := w.Run(t.Context(), "db1", Command{Argv: []string{"cat"}, Input: "text"})
	if err != nil || logins() != shellsPerHost+1 || string(out.Stdout) != "text" {
		t.Errorf("%d logins, %q, %v", logins(), out.Stdout, err)
	}
}

func TestACommandThatHangsLeavesNoAnswerToTheNext(t *testing.T) {
	w, _ := loopbackSSH(t, "")
	w = pooled(t, w)
	slow := Command{Argv: []string{"sleep", "5"}, Timeout: 50 * time.Millisecond, OnlyReads: true}
	if _, err := w.Run(t.Context(), "db1", slow); KindOf(err) != TimeOut {
		t.Error(err)
	}
	for range shellsPerHost {
		if got := together(t, w, []string{"echo", "1"}); got[0] != "1\n|" {
			t.Errorf("%q", got)
		}
	}
}

func TestExitCode255OfACommandIsNoLostConnection(t *testing.T) {
	w, _ := loopbackSSH(t, "")
	if _, err := w.Run(t.Context(), "db1", Command{Argv: []string{"sh", "-c", "exit 255"}}); KindOf(err) != Failed {
		t.Error(err)
	}
}

func TestAFrameIsFoundHoweverTheStreamIsCut(t *testing.T) {
	stream := []byte("hello\nMAMARK\none\nMAR twoMARK\nbye")
	for size := 1; size <= len(stream); size++ {
		u, got := unframer{mark: []byte("MARK\n")}, []byte(nil)
		for part := range slices.Chunk(stream, size) {
			got = append(got, u.take(part)...)
		}
		if string(got) != "one\nMAR two" || !u.ended {
			t.Errorf("in parts of %d: %q", size, got)
		}
	}
}

// pooled returns the transport with shells that end with the test.
func pooled(t *testing.T, w Transport) Transport {
	t.Helper()
	w = w.Bundled()
	t.Cleanup(w.pool.of("db1").closeIdle)
	return w
}
