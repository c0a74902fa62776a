package host

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// loopbackSSH joins its arguments for a local shell, as ssh would, and counts logins. The script more runs at each
// login.
func loopbackSSH(t *testing.T, more string, behind ...string) (w Transport, logins func() int) {
	t.Helper()
	dir := t.TempDir()
	program := filepath.Join(dir, "bin", "ssh")
	if err := os.Mkdir(filepath.Dir(program), 0o700); err != nil {
		t.Fatal(err)
	}
	script := "#!/bin/sh\necho login >>" + dir + "/logins\nshift\n" + more + "\nexec sh -c \"$*\"\n"
	if err := os.WriteFile(program, []byte(script), 0o700); err != nil { //nolint:gosec // it is a program
		t.Fatal(err)
	}
	return Transport{Prefix: append([]string{program, "{host}"}, behind...)}, func() int {
		text, _ := os.ReadFile(filepath.Join(dir, "logins"))
		return strings.Count(string(text), "login")
	}
}

// together runs the commands concurrently.
func together(t *testing.T, w Transport, commands ...[]string) (texts []string) {
	t.Helper()
	texts = make([]string, len(commands))
	var all sync.WaitGroup
	for i, argv := range commands {
		all.Go(func() {
			out, err := w.Run(t.Context(), "db1", reading(argv...))
			switch {
			case err != nil:
				texts[i] = string(kindOf(err)) + ": " + err.Error()
			default:
				texts[i] = string(out.Stdout) + "|" + string(out.Stderr)
			}
		})
	}
	all.Wait()
	return texts
}

// atOnce is like together, but holds the first login until all commands are queued.
func atOnce(t *testing.T, w Transport, commands ...[]string) []string {
	t.Helper()
	b := w.bundle
	b.logins = bundleLogins // as if others were under way
	go func() {
		for waiting := 0; waiting < len(commands) && t.Context().Err() == nil; time.Sleep(time.Millisecond) {
			b.mutex.Lock()
			waiting = len(b.waiting)
			b.mutex.Unlock()
		}
		b.mutex.Lock()
		b.logins = 0
		b.mutex.Unlock()
		b.login(t.Context(), w, "db1", []string{w.Prefix[0], "db1"})
	}()
	return together(t, w, commands...)
}

func TestACommandThatDoesNotSayItOnlyReadsRunsOnItsOwn(t *testing.T) {
	w, logins := loopbackSSH(t, "")
	w = w.Bundled()
	w.bundle.logins = bundleLogins // whatever joins the bundle would wait for ever
	ctx, cancel := context.WithTimeout(t.Context(), DefaultTimeout)
	defer cancel()
	if _, err := w.Run(ctx, "db1", Command{Argv: []string{"true"}}); err != nil || logins() != 1 {
		t.Errorf("%d logins, %v", logins(), err)
	}
}

func TestBundledCommandsShareALogin(t *testing.T) {
	questions := [][]string{
		{"echo", "it's $HOME; `id`"},
		{"printf", `no end of line`},
		{"sh", "-c", "echo out; echo err >&2"},
		{"true"},
		{"sh", "-c", "echo broken >&2; exit 3"},
		{"galeratop-no-such-program"},
	}
	for name, before := range map[string]string{
		"a plain host":                       "",
		"one that greets":                    "echo welcome; echo motd >&2",
		"one that runs single commands only": `case "$*" in sh\ -c\ *"m()"*) echo no >&2; exit 1;; esac`,
	} {
		w, logins := loopbackSSH(t, before)
		if before != "" && strings.HasPrefix(before, "echo") {
			questions = questions[:3] // the greeting would change the error texts
		}
		alone := make([]string, len(questions))
		for i, q := range questions {
			alone[i] = strings.TrimPrefix(together(t, w, q)[0], "welcome\n")
			alone[i] = strings.Replace(alone[i], "|motd\n", "|", 1)
		}
		before := logins()
		if got := atOnce(t, w.Bundled(), questions...); !slices.Equal(got, alone) {
			t.Errorf("%s:\n%q\n%q", name, got, alone)
		}
		if n := logins() - before; strings.HasPrefix(name, "one that runs") == (n < len(questions)) {
			t.Errorf("%s: %d logins", name, n)
		}
	}
}

func TestACommandIsNotBlamedForTheTimeOfAnother(t *testing.T) {
	w, _ := loopbackSSH(t, "")
	w = w.Bundled()
	w.bundle.limit = 50 * time.Millisecond
	if got := together(t, w, []string{"echo", "1"}, []string{"sleep", "0.15"}, []string{"echo", "2"}); !slices.Equal(got, []string{"1\n|", "|", "2\n|"}) {
		t.Errorf("%q", got)
	}
}
