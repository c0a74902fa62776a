package transport

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

// beatEvery makes hosts give up after a second. With a longer interval, every owner seems to have vanished.
func beatEvery(t *testing.T, interval time.Duration) {
	t.Helper()
	for _, program := range []string{"bash", "flock"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	usualInterval, usualLimit := heartbeatInterval, heartbeatLimit
	heartbeatInterval, heartbeatLimit = interval, time.Second
	t.Cleanup(func() { heartbeatInterval, heartbeatLimit = usualInterval, usualLimit })
}

// lockDir keeps a lock on a directory, as package operations does.
func lockDir(t *testing.T, way Transport, dir string) (*Resident, error) {
	t.Helper()
	lock, err := way.StartResident(t.Context(), "db1", Command{Argv: []string{"flock", "-n", dir, "cat"}})
	hosttest.Must(t, err)
	t.Cleanup(lock.Close)
	return lock, lock.Echo(t.Context(), "locked")
}

func endsWithin(s *Session, limit time.Duration) bool {
	select {
	case <-s.ended:
		return true
	case <-time.After(limit):
		return false
	}
}

// runStep starts a command that runs until end is called.
func runStep(t *testing.T, way Transport) (end func()) {
	t.Helper()
	dir, begun := t.TempDir(), make(chan struct{})
	step := Command{
		Argv:   []string{"sh", "-c", `echo begun; while [ -d "$0" ]; do sleep 0.1; done`, dir},
		OnLine: func(string) { close(begun) }, Timeout: time.Minute,
	}
	go func() { _, _ = way.Run(t.Context(), "db1", step) }()
	<-begun
	return func() { _ = os.Remove(dir) }
}

func TestWhatAVanishedOwnerLeavesEndsButALockOutlastsItsStep(t *testing.T) {
	beatEvery(t, time.Hour)
	defer func(usual string) { awaitSteps = usual }(awaitSteps)
	awaitSteps = strings.Replace(awaitSteps, ".*", ".*echo begun.*", 1) // not for the commands of other tests
	way, _ := loopbackSSH(t, "")
	end, dir := runStep(t, way), t.TempDir()
	lock, err := lockDir(t, way, dir)
	if err != nil {
		t.Fatal(err)
	}
	shell, err := way.Open(t.Context(), "db1")
	if err != nil {
		t.Fatal(err)
	}
	defer shell.Close()
	if !endsWithin(shell, 10*time.Second) {
		t.Error("the shell stays")
	}
	if endsWithin(&lock.session, time.Second) {
		t.Error("the lock has ended before the step")
	}
	_, err = lockDir(t, way, dir)
	if e, ok := errors.AsType[*Error](err); !ok || e.Kind != Failed || e.Exit != 1 || !e.Quiet() {
		t.Errorf("a second lock: %v", err)
	}
	end()
	if !endsWithin(&lock.session, 10*time.Second) {
		t.Error("the lock stays")
	}
}

func TestAnIdleOwnerKeepsItsLockUntilItReleasesIt(t *testing.T) {
	beatEvery(t, 50*time.Millisecond)
	way, _ := loopbackSSH(t, "")
	dir := t.TempDir()
	lock, err := lockDir(t, way, dir)
	if err != nil {
		t.Fatal(err)
	}
	if endsWithin(&lock.session, 2*time.Second) {
		t.Error("the lock is lost")
	}
	defer runStep(t, way)()
	lock.Close()
	if !errors.Is(lock.session.failure, ErrNoInput) {
		t.Errorf("it had to be killed: %v", lock.session.failure)
	}
}

func TestARelayPassesEveryByteAndEndsWithItsProgram(t *testing.T) {
	beatEvery(t, 10*time.Millisecond)
	heartbeatLimit = time.Minute
	withoutBash, sent := t.TempDir(), []byte(`\q`+"\n"+`\c \0101 %s`)
	for _, program := range []string{"sh", "head"} {
		file, _ := exec.LookPath(program)
		if err := os.Symlink(file, filepath.Join(withoutBash, program)); err != nil {
			t.Fatal(err)
		}
	}
	for i := 0; len(sent) < 20000; i++ {
		sent = append(sent, byte(i), '7')
	}
	for _, login := range []string{"", "PATH=" + withoutBash} {
		way, _ := loopbackSSH(t, login)
		relay := &relayedConn{session: Session{transport: way, name: "db1"}}
		if err := relay.session.start(t.Context(), Command{Argv: []string{"head", "-c", "20000"}}); err != nil {
			t.Fatal(err)
		}
		_ = relay.SetDeadline(time.Now().Add(10 * time.Second))
		_, _ = relay.Write(sent[:100])
		time.Sleep(50 * time.Millisecond)
		_, _ = relay.Write(sent[100:])
		if got, err := io.ReadAll(relay); err != nil || !bytes.Equal(got, sent[:20000]) {
			t.Errorf("%q: %d bytes, %v", login, len(got), err)
		}
		_ = relay.Close()
	}
}
