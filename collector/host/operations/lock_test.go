package operations

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/testkit/hosttest"
)

func TestALockHasOneHolderAndLeavesNothing(t *testing.T) {
	here, dir := transport.Transport{Prefix: []string{}}, t.TempDir()
	if _, err := exec.LookPath(host.LockProgram); err != nil {
		t.Skip(err)
	}
	if err := CanLock(t.Context(), here, "", host.Facts{}); err != nil {
		t.Fatal(err)
	}
	take := func(dir string) (*Lock, error) { return TakeLock(t.Context(), here, "", host.Facts{}, dir, "start") }
	first, err := take(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := take(dir); !errors.Is(err, ErrLocked) || !strings.Contains(err.Error(), first.Holder.String()) {
		t.Errorf("the second: %v", err)
	}
	other, err := take(t.TempDir())
	if err != nil {
		t.Fatalf("another directory: %v", err)
	}
	other.Release()
	first.process.EndInput() // all that the death of its holder does
	<-first.process.Ended()
	next, err := take(dir)
	if err != nil || first.Held() {
		t.Fatalf("after its holder: %v, held %t", err, first.Held())
	}
	first.Release()
	next.Release()
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestALockThatIsDeniedIsNotSomebodyElses(t *testing.T) {
	way := fakeHost(t, `echo "sudo: a password is required" >&2; exit 1`)
	_, err := TakeLock(t.Context(), way, "db1", host.Facts{}, "/var/lib/mysql", "start")
	if err == nil || errors.Is(err, ErrLocked) || CanLock(t.Context(), way, "db1", host.Facts{}) == nil {
		t.Errorf("%v", err)
	}
}

func TestABannerDoesNotHideThatSomebodyHoldsTheLock(t *testing.T) {
	prefix, _ := hosttest.LoopbackPrefix(t, hosttest.Noisy, "false") // as flock does
	way := transport.Transport{Prefix: prefix}
	t.Parallel()
	if _, err := TakeLock(t.Context(), way, "db1", host.Facts{}, "/data", "start"); !errors.Is(err, ErrLocked) {
		t.Error(err)
	}
}
