package transport

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var local = Transport{Prefix: []string{}}

func fakeSSH(t *testing.T, script string) Transport {
	return Transport{Prefix: hosttest.SSHPrefix(t, script)}
}

func TestACommandGivesWhatItPrintedAndItsLinesAsTheyCome(t *testing.T) {
	var lines []string
	out, err := local.Run(t.Context(), "localhost", Command{
		Argv:   []string{"printf", `one\ntwo\033[31m\nthree`},
		OnLine: func(s string) { lines = append(lines, s) },
	})
	if err != nil || !strings.HasSuffix(string(out.Stdout), "three") {
		t.Fatalf("%v %v", out, err)
	}
	if len(lines) != 3 || lines[0] != "one" || strings.Contains(lines[1], "\x1b") || lines[2] != "three" {
		t.Errorf("%q", lines)
	}
}

func TestEachFailureIsOneLineThatSaysWhatAndWhere(t *testing.T) {
	for name, c := range map[string]struct {
		way  Transport
		argv []string
		kind Kind
		says []string
	}{
		"a failure":           {local, []string{"sh", "-c", "echo it is broken >&2; exit 3"}, Failed, []string{"this host", "exit code 3", "it is broken"}},
		"a missing program":   {local, []string{"galeratop-no-such-program"}, Missing, []string{"galeratop-no-such-program does not exist on this host"}},
		"a missing ssh":       {Transport{Prefix: []string{"/no/such/ssh", "{host}"}}, []string{"true"}, Missing, []string{"/no/such/ssh does not exist on this host"}},
		"a host out of reach": {fakeSSH(t, "echo 'ssh: connect to host db9 port 22: Connection refused' >&2; exit 255"), []string{"true"}, Unreachable, []string{"db9 cannot be reached", "Connection refused"}},
		"a refused login":     {fakeSSH(t, "echo 'ops@db9: Permission denied (publickey,password).' >&2; exit 255"), []string{"true"}, Unreachable, []string{"db9", "Permission denied (publickey"}},
		"a refused sudo":      {fakeSSH(t, "echo 'sudo: a password is required' >&2; exit 1"), []string{"systemctl", "stop", "mariadb"}, Denied, []string{"db9 refuses to run systemctl stop mariadb", "a password is required"}},
		"nothing there":       {fakeSSH(t, "echo 'sh: 1: galera_recovery: not found' >&2; exit 127"), []string{"galera_recovery"}, Missing, []string{"galera_recovery does not exist on db9"}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := c.way.Run(t.Context(), map[bool]string{true: "db9"}[c.way.PerHost()], Command{Argv: c.argv})
			var e *Error
			if !errors.As(err, &e) || e.Kind != c.kind {
				t.Fatalf("%v", err)
			}
			for _, part := range c.says {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("%q lacks %q", err, part)
				}
			}
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("%q is more than one line", err)
			}
		})
	}
}

// timeOut runs a script that prints "ready" and then hangs. On a slow machine it retries with a longer timeout until
// the script gets that far.
func timeOut(t *testing.T, script string) (*Output, *Error) {
	t.Helper()
	for limit := 50 * time.Millisecond; limit < time.Minute; limit *= 2 {
		out, err := local.Run(t.Context(), "", Command{Argv: []string{"sh", "-c", script}, Timeout: limit})
		e, ok := errors.AsType[*Error](err)
		if !ok || e.Kind != TimeOut || e.Limit != limit || e.MayStillRun || !e.Begun {
			t.Fatalf("%#v", err)
		}
		if string(out.Stdout) == "ready\n" {
			return out, e
		}
	}
	t.Fatal("the script never got ready")
	return nil, nil
}

func TestACommandThatHangsIsKilledWithWhatItStarted(t *testing.T) {
	// Every descendant inherits the write end of the FIFO, so EOF proves that all have exited.
	fifo := filepath.Join(t.TempDir(), "fifo")
	hosttest.Must(t, syscall.Mkfifo(fifo, 0o600))
	fd, err := syscall.Open(fifo, syscall.O_RDONLY|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	hosttest.Must(t, err)
	defer func() { _ = syscall.Close(fd) }()

	_, e := timeOut(t, "exec 3>"+quote.Shell(fifo)+"; sh -c 'echo ready; sleep 60; echo alive >&3' 2>/dev/null & wait")
	if !strings.Contains(e.Error(), "did not finish within "+e.Limit.String()+" and was killed: ready") {
		t.Error(e)
	}
	hosttest.Must(t, syscall.SetNonblock(fd, false))
	if n, err := syscall.Read(fd, make([]byte, 1)); n != 0 {
		t.Errorf("its child kept running: %d, %v", n, err)
	}
}

func TestACommandEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(100*time.Millisecond, cancel)
	if _, err := local.Run(ctx, "", Command{Argv: []string{"sleep", "60"}}); !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}

func TestACommandHasNoTerminalAndNoInputToAskForAPassword(t *testing.T) {
	out, err := local.Run(t.Context(), "", Command{Argv: []string{"sh", "-c", "read x; echo \"read $? $x\"; (: </dev/tty) 2>/dev/null && echo terminal; true"}})
	if err != nil || strings.TrimSpace(string(out.Stdout)) != "read 1" {
		t.Errorf("%q %v", out.Stdout, err)
	}
}

func TestEndlessOutputIsCutButRead(t *testing.T) {
	out, err := local.Run(t.Context(), "", Command{Argv: []string{"sh", "-c", "head -c 3000000 /dev/zero"}})
	if err != nil || len(out.Stdout) != outputLimit {
		t.Errorf("%d %v", len(out.Stdout), err)
	}
}

func TestAScriptThatIsInterruptedCleansUp(t *testing.T) {
	mark := filepath.Join(t.TempDir(), "new-cluster")
	// Like galera_new_cluster: create a marker, and remove it on exit.
	_, _ = timeOut(t, "m="+quote.Shell(mark)+
		`; trap 'rm -f "$m"' EXIT; trap 'exit 1' HUP INT TERM; : >"$m"; sleep 60 & echo ready; wait`)
	if _, err := os.Stat(mark); err == nil {
		t.Error("the mark stays: the next start would bootstrap a cluster")
	}
}

func TestACommandThatIgnoresSIGTERMIsKilled(t *testing.T) {
	hosttest.Shorten(t, &graceful.grace, 100*time.Millisecond)
	out, _ := timeOut(t, "trap '' TERM; sleep 86413 & echo ready; wait; sleep 86413")
	if out.Took < graceful.grace {
		t.Errorf("killed after %v, within the grace period", out.Took)
	}
	if !gone(t, "86413") {
		t.Error("it goes on")
	}
}

// This happens when galeratop is unprivileged and runs a command through sudo.
func TestACommandThatCannotBeKilledIsGivenUp(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	unprivileged := terminator{func(int, syscall.Signal) error { return syscall.EPERM }, time.Millisecond, time.Millisecond}
	cmd := exec.Command("sleep", "86415")
	killed, err := unprivileged.await(ctx, cmd)
	if killed || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v %v", killed, err)
	}
	f := failure{transport: local, command: Command{Argv: []string{"sudo", "x"}, Timeout: time.Second}, out: &Output{}, err: err, timedOut: true, killed: killed}
	if got := f.explain().Error(); got != "sudo x on this host did not finish within 1s and may still be running there" {
		t.Error(got)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Error(err)
	}
	if !gone(t, "86415") {
		t.Error("the test leaves a process behind")
	}
}

// ssh with ControlPersist leaves a process behind that holds the standard error.
func TestWhatACommandLeavesBehindDoesNotHoldItUp(t *testing.T) {
	ssh := fakeSSH(t, "sleep 86414 & echo $! >&2; echo done")
	t.Parallel() // only now: writing a script while other tests fork can cause ETXTBSY
	out, err := ssh.Run(t.Context(), "db1", Command{Argv: []string{"true"}})
	if err != nil || string(out.Stdout) != "done\n" {
		t.Errorf("%v %v", out, err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(out.Stderr)))
	hosttest.Must(t, err)
	hosttest.Must(t, syscall.Kill(pid, syscall.SIGKILL))
}

func TestBothStreamsHaveOneWatcherAtATime(t *testing.T) {
	inside, lines := 0, 0
	_, err := local.Run(t.Context(), "", Command{
		Argv: []string{"sh", "-c", "for i in 1 2 3 4 5 6 7 8 9; do echo a; echo b >&2; done"},
		OnLine: func(string) {
			inside++
			if lines++; inside != 1 {
				t.Error("two at once")
			}
			inside--
		},
	})
	if err != nil || lines != 18 {
		t.Errorf("%d lines, %v", lines, err)
	}
}

// Without {host} a command that is meant for another node would hit this one.
func TestALocalTransportRefusesOtherHosts(t *testing.T) {
	for _, name := range []string{"192.0.2.1", "db9.invalid", "2001:db8::1"} {
		_, err := local.Run(t.Context(), name, Command{Argv: []string{"true"}})
		var e *Error
		if !errors.As(err, &e) || e.Kind != BadName || !reflect.DeepEqual(err, notThisHost(name)) {
			t.Errorf("%s: %v", name, err)
		}
	}
	own, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"", "localhost", "127.0.0.3", "::1", own} {
		if _, err := local.Run(t.Context(), name, Command{Argv: []string{"true"}}); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestErrorsReportWhetherACommandMayHaveStarted(t *testing.T) {
	docker := func(script string) Transport {
		way := fakeSSH(t, script)
		path := filepath.Join(filepath.Dir(way.Prefix[0]), "docker")
		if err := os.Rename(way.Prefix[0], path); err != nil {
			t.Fatal(err)
		}
		return Transport{Prefix: []string{path, "exec", "{host}"}}
	}
	for name, c := range map[string]struct {
		way   Transport
		kind  Kind
		begun bool
	}{
		"no such host":           {fakeSSH(t, "echo 'ssh: Could not resolve hostname db9: Name or service not known' >&2; exit 255"), Unreachable, false},
		"cut in the middle":      {fakeSSH(t, "echo 'client_loop: send disconnect: Broken pipe' >&2; exit 255"), Unreachable, true},
		"closed by the host":     {fakeSSH(t, "echo 'Connection to db9 closed by remote host.' >&2; exit 255"), Unreachable, true},
		"refused by sudo":        {fakeSSH(t, "echo 'Sorry, user ops is not allowed to execute /bin/x as root on db9.' >&2; exit 1"), Denied, false},
		"refused by polkit":      {fakeSSH(t, "echo 'Failed to start mariadb.service: Interactive authentication required.' >&2; exit 4"), Denied, false},
		"a file it may not read": {fakeSSH(t, "echo 'cat: /x: Permission denied' >&2; exit 1"), Denied, true},
		"a failed unit":          {fakeSSH(t, "echo 'Job for mariadb.service failed because the control process exited with error code.' >&2; exit 1"), Failed, true},
		"no container":           {docker("echo 'Error response from daemon: No such container: db9' >&2; exit 1"), Unreachable, false},
		"a stopped container":    {docker("echo 'Error response from daemon: container 1f is not running' >&2; exit 1"), ContainerStopped, false},
		"no daemon":              {docker("echo 'Cannot connect to the Docker daemon at unix:///var/run/docker.sock.' >&2; exit 1"), Unreachable, false},
		"no program in there":    {docker("echo 'OCI runtime exec failed: exec failed: exec: \"ps\": executable file not found in $PATH: unknown' >&2; exit 127"), Missing, false},
	} {
		_, err := c.way.Run(t.Context(), "db9", Command{Argv: []string{"systemctl", "start", "mariadb"}})
		var e *Error
		if !errors.As(err, &e) || e.Kind != c.kind || e.Begun != c.begun {
			t.Errorf("%s: %+v", name, err)
		}
	}
}
