package transport

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
	"github.com/galeratop/galeratop/internal/testkit/tier"
)

func TestASessionNeedsNoSudoAndGetsInput(t *testing.T) {
	for prefix, want := range map[string]string{
		"ssh {host} sudo -n":                      "ssh {host}",
		"ssh {host} sudo -n timeout -k 5 {limit}": "ssh {host}",
		"sudo -n":                                     "",
		"ssh {host} sudo -n docker exec db":           "ssh {host} sudo -n docker exec -i db",
		"docker exec {host} timeout -k 5 {limit}":     "docker exec -i {host}",
		"kubectl -n shop exec {host} -c mariadb --":   "kubectl -n shop exec -i {host} -c mariadb --",
		"lxc exec {host} --":                          "lxc exec {host} --",
		"timeout {limit} ssh {host} sudo -n -u mysql": "timeout {limit} ssh {host} sudo -n -u mysql",
	} {
		way := Transport{Prefix: strings.Fields(prefix)}
		got := way.forSession()
		if strings.Join(got.Prefix, " ") != want || !got.Known() || strings.Join(way.Prefix, " ") != prefix {
			t.Errorf("%s: %q", prefix, got.Prefix)
		}
	}
}

func openSession(t *testing.T, way Transport, name string) *Session {
	t.Helper()
	s, err := way.Open(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

// sessionAnswersAndEnds asks a real shell, under names that a shell would like to interpret.
func sessionAnswersAndEnds(t *testing.T, way Transport, name string) {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, `a\x2d 'b' $(exit) *`)
	if err := os.WriteFile(file, []byte("one\ntwo\n"+strings.Repeat("t", 3*answerLineLimit)+"\nthree"), 0o600); err != nil {
		t.Fatal(err)
	}
	s := openSession(t, way, name)
	if err := s.AskSpace(t.Context(), file); err != nil {
		t.Fatal(err)
	}
	var space []string
	for round := 0; round < 3 || len(space) == 0; round++ {
		got, err := s.Grep(t.Context(), Search{Pattern: "^t", Files: []string{dir + "/missing", file}})
		if want := file + ":two\n" + file + ":three\n"; err != nil || got != want || round > 10000 {
			t.Fatalf("round %d: %q, %v", round, got, err)
		}
		space = append(space, s.Space()...)
	}
	if !slices.ContainsFunc(space, func(word string) bool { return strings.HasSuffix(word, "%") }) {
		t.Errorf("df: %q", space)
	}
	parent, _ := s.Grep(t.Context(), Search{Pattern: "^PPid", Files: []string{"/proc/self/status"}})
	if parent == "" {
		return // not Linux
	}
	pid, _ := strconv.Atoi(strings.Fields(parent)[1])
	s.Close()
	testkit.Await(t, "the end of the shell", func() bool { return syscall.Kill(pid, 0) != nil })
}

func TestASessionAnswersAndEnds(t *testing.T) {
	if _, err := exec.LookPath("timeout"); err != nil {
		t.Skip("this needs timeout, as hosts have it")
	}
	sessionAnswersAndEnds(t, Transport{Prefix: []string{}}, "localhost")
}

func TestDfMaySpeakInTheMiddleOfALine(t *testing.T) {
	s := &Session{mark: "END", lines: bufio.NewReader(strings.NewReader("a:1\nb:12END" + spaceTag + " 7 9%\n34\nEND\n"))}
	got, err := s.answer()
	if space := s.Space(); got != "a:1\nb:1234\n" || err != nil || !slices.Equal(space, []string{"7", "9%"}) {
		t.Errorf("%q, %q, %v", got, space, err)
	}
}

func TestADfThatHangsDelaysNoAnswer(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/df", []byte("#!/bin/sh\nexec sleep 60\n"), 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	s := openSession(t, Transport{Prefix: []string{"env", "PATH=" + dir + ":" + os.Getenv("PATH")}}, "localhost")
	if err := s.AskSpace(t.Context(), "/"); err != nil {
		t.Fatal(err)
	}
	got, err := s.Grep(t.Context(), Search{Pattern: "sleep", Files: []string{dir + "/df"}})
	if got == "" || err != nil || len(s.Space()) > 0 {
		t.Errorf("%q, %v", got, err)
	}
}

func TestASessionSaysWhyItFails(t *testing.T) {
	for script, is := range map[string]func(error) bool{
		"exec sh </dev/null": func(err error) bool { return errors.Is(err, ErrNoInput) },
		"exec yes":           func(err error) bool { return errors.Is(err, errLongAnswer) },
		"exec cat /dev/zero": func(err error) bool { return errors.Is(err, errLongAnswer) },
		"echo 'ssh: connect to host db1 port 22: No route to host' >&2; exit 255": IsUnreachable,
	} {
		way := Transport{Prefix: hosttest.HostPrefix(t, script)}
		if _, err := openSession(t, way, "db1").Link(t.Context(), "/"); !is(err) {
			t.Errorf("%s: %v", script, err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	way := Transport{Prefix: hosttest.HostPrefix(t, "trap '' TERM; sleep 60")}
	if _, err := openSession(t, way, "db1").Link(ctx, "/"); !errors.Is(err, ErrSilent) {
		t.Errorf("a host that hangs: %v", err)
	}
}

func TestASessionThroughARealSSHServer(t *testing.T) {
	tier.Nightly(t)
	sessionAnswersAndEnds(t, loginTo(hosttest.StartSSHD(t), "sudo", "-n"), "127.0.0.1")
}
