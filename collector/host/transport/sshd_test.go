package transport

import (
	"context"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func loginTo(s *hosttest.SSHD, more ...string) Transport {
	return Transport{Prefix: s.Prefix("id", "known_hosts", more...)}
}

func TestARealSSHServer(t *testing.T) {
	tier.Nightly(t)
	s := hosttest.StartSSHD(t)
	for _, part := range []struct {
		name string
		run  func(*testing.T, *hosttest.SSHD)
	}{
		{"a command runs and says what it printed", sshRuns},
		{"each refusal is one line that says what to do", sshRefusals},
		{"words get through its shell as they are", sshWords},
		{"a hanging command is ended there by {limit}", sshLimit},
		{"a hanging command without {limit} may go on, and is said to", sshNoLimit},
		{"big output arrives", sshBig},
		{"a lost connection is no failure of the command", sshLost},
		{"one connection for all commands holds nobody up", sshMaster},
	} {
		t.Run(part.name, func(t *testing.T) { s.T = t; part.run(t, s) })
	}
}

func sshRuns(t *testing.T, s *hosttest.SSHD) {
	var lines []string
	out, err := loginTo(s).Run(t.Context(), hosttest.Loopback,
		Command{Argv: []string{"printf", `one\ntwo\n`}, OnLine: func(l string) { lines = append(lines, l) }})
	if err != nil || string(out.Stdout) != "one\ntwo\n" || strings.Join(lines, "|") != "one|two" {
		t.Errorf("%v %q %v", out, lines, err)
	}
	_, err = loginTo(s).Run(t.Context(), hosttest.Loopback, Command{Argv: []string{"sh", "-c", "echo broken >&2; exit 3"}})
	var e *Error
	if !errors.As(err, &e) || e.Kind != Failed || e.Exit != 3 || e.Text != "broken" || !e.Begun {
		t.Errorf("%+v", err)
	}
	_, err = loginTo(s).Run(t.Context(), hosttest.Loopback, Command{Argv: []string{"galeratop-no-such-program"}})
	if !errors.As(err, &e) || e.Kind != Missing || e.Begun {
		t.Errorf("%+v", err)
	}
}

func sshRefusals(t *testing.T, s *hosttest.SSHD) {
	changed := strings.Fields(s.Read("stranger.pub"))
	s.Write("changed", fmt.Sprintf("[127.0.0.1]:%s %s %s", s.Port, changed[0], changed[1]))
	silent := &hosttest.SSHD{T: t, Dir: s.Dir, Port: hosttest.FreePort(t)}
	for name, c := range map[string]struct {
		way  Transport
		says []string
	}{
		"a key that is refused": {
			Transport{Prefix: s.Prefix("stranger", "known_hosts")},
			[]string{"127.0.0.1 cannot be reached to run true", "Permission denied (publickey)", "ssh-add"},
		},
		"an unknown host key": {
			Transport{Prefix: s.Prefix("id", "nobody_known")},
			[]string{"Host key verification failed", "log in once by hand"},
		},
		"a host key that changed": {
			Transport{Prefix: s.Prefix("id", "changed")},
			[]string{"Host key verification failed", "find out why"},
		},
		"nobody listens": {loginTo(silent), []string{"Connection refused"}},
		"an option that is no one": {
			Transport{Prefix: []string{"ssh", "-o", "NoSuchOption=1", "{host}"}}, []string{"Bad configuration option"},
		},
	} {
		begin := time.Now()
		_, err := c.way.Run(t.Context(), hosttest.Loopback, Command{Argv: []string{"true"}})
		var e *Error
		if !errors.As(err, &e) || e.Kind != Unreachable || e.Begun || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %+v", name, err)
			continue
		}
		for _, part := range c.says {
			if !strings.Contains(err.Error(), part) {
				t.Errorf("%s: %q lacks %q", name, err, part)
			}
		}
		t.Logf("%s, after %v: %v", name, time.Since(begin).Round(time.Millisecond), err)
	}
}

// sshWords checks that awkward and random arguments survive the remote shell.
func sshWords(t *testing.T, s *hosttest.SSHD) {
	const special = "'\"\\$`!#&;|<>(){}[]*?~ \n\t=%^-"
	words := awkward
	random := mathrand.New(mathrand.NewPCG(1, 2)) //nolint:gosec // the same words in every run
	for range 600 {
		word := make([]byte, random.IntN(12))
		for i := range word {
			if word[i] = byte(random.IntN(256)); random.IntN(2) == 0 {
				word[i] = special[random.IntN(len(special))]
			}
			word[i] = max(word[i], 1)
		}
		words = append(words, string(word))
	}
	for len(words) > 0 {
		some := words[:min(150, len(words))]
		words = words[len(some):]
		out, err := loginTo(s).Run(t.Context(), hosttest.Loopback, Command{Argv: append([]string{"printf", `%s\0`}, some...)})
		if err != nil {
			t.Fatal(err)
		}
		if want := strings.Join(some, "\x00") + "\x00"; string(out.Stdout) != want {
			t.Errorf("%q came back as %q", want, out.Stdout)
		}
	}
}

// alive reports whether "sleep mark" is running.
func alive(t *testing.T, mark string) bool {
	t.Helper()
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, f := range files {
		if text, err := os.ReadFile(f); err == nil && strings.HasPrefix(string(text), "sleep\x00"+mark+"\x00") {
			return true
		}
	}
	return false
}

func gone(t *testing.T, mark string) bool {
	t.Helper()
	for range 100 {
		if !alive(t, mark) {
			return true
		}
		time.Sleep(20 * time.Millisecond)
	}
	return false
}

func sshLimit(t *testing.T, s *hosttest.SSHD) {
	const mark = "86411.25"
	_, err := loginTo(s, "timeout", "-k", "2", "{limit}").Run(t.Context(), hosttest.Loopback,
		Command{Argv: []string{"sleep", mark}, Timeout: time.Second})
	if e, ok := errors.AsType[*Error](err); !ok || e.Kind != TimeOut || e.Command != "sleep "+mark ||
		e.Limit != time.Second || e.MayStillRun {
		t.Errorf("%v", err)
	}
	if !gone(t, mark) {
		t.Error("it goes on there")
	}
}

func sshNoLimit(t *testing.T, s *hosttest.SSHD) {
	const mark = "86412.5"
	_, err := loginTo(s).Run(t.Context(), hosttest.Loopback, Command{Argv: []string{"sleep", mark}, Timeout: time.Second})
	if e, ok := errors.AsType[*Error](err); !ok || e.Kind != TimeOut || e.Command != "sleep "+mark ||
		e.Limit != time.Second || !e.MayStillRun {
		t.Errorf("%v", err)
	}
	if alive(t, mark) {
		t.Log("as the message says, it goes on there")
	}
	_, _ = loginTo(s).Run(context.WithoutCancel(t.Context()), hosttest.Loopback,
		Command{Argv: []string{"pkill", "-x", "-f", "sleep " + mark}})
	if !gone(t, mark) {
		t.Error("the test leaves a process behind")
	}
}

func sshBig(t *testing.T, s *hosttest.SSHD) {
	out, err := loginTo(s).Run(t.Context(), hosttest.Loopback,
		Command{Argv: []string{"head", "-c", "1000000", "/dev/zero"}})
	if err != nil || len(out.Stdout) != 1000000 || out.Truncated {
		t.Errorf("%d %v", len(out.Stdout), err)
	}
	out, err = loginTo(s).Run(t.Context(), hosttest.Loopback,
		Command{Argv: []string{"head", "-c", "9000000", "/dev/zero"}})
	if err != nil || len(out.Stdout) != outputLimit || !out.Truncated {
		t.Errorf("%d %v", len(out.Stdout), err)
	}
}

func sshLost(t *testing.T, s *hosttest.SSHD) {
	// The nearest sshd above is the one that serves the connection.
	const suicide = `p=$PPID; while :; do case $(cat /proc/$p/comm) in sshd*) kill -9 $p; exit;; esac; ` +
		`p=$(ps -o ppid= -p $p | tr -d " "); done`
	_, err := loginTo(s).Run(t.Context(), hosttest.Loopback, Command{Argv: []string{"sh", "-c", suicide}})
	var e *Error
	if !errors.As(err, &e) || e.Kind != Unreachable || !e.Begun ||
		!strings.Contains(err.Error(), "was lost while running") {
		t.Errorf("%v", err)
	}
}

func sshMaster(t *testing.T, s *hosttest.SSHD) {
	way := loginTo(s)
	master := []string{"ssh", "-o", "ControlMaster=auto", "-o", "ControlPersist=20"}
	master = append(master, "-o", "ControlPath="+s.Dir+"/master")
	way.Prefix = slices.Concat(master, way.Prefix[1:])
	for range 3 {
		out, err := way.Run(t.Context(), hosttest.Loopback, Command{Argv: []string{"echo", "here"}})
		if err != nil || string(out.Stdout) != "here\n" || out.Took > 10*time.Second {
			t.Errorf("%v %v", out, err)
		}
	}
	_ = exec.CommandContext(t.Context(), "ssh", "-o", "ControlPath="+s.Dir+"/master", "-O", "exit",
		hosttest.Loopback).Run()
}
