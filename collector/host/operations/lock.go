package operations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/statefile"
)

const lockTimeout = 24 * time.Hour // for a prefix with {limit}; longer than any operation

// ErrLocked means that somebody else holds the lock of a data directory.
var ErrLocked = errors.New("somebody else is working on its data")

func newHolder(what string) host.Holder {
	return host.Holder{Who: statefile.Who(), What: what, Since: time.Now().UTC().Truncate(time.Millisecond)}
}

// CanLock returns why TakeLock would not work on a host, or nil. It locks nothing that anybody needs.
func CanLock(ctx context.Context, w transport.Transport, name string, facts host.Facts) error {
	if err := w.AllowsResidents(); err != nil {
		return err
	}
	_, err := w.Run(ctx, name, transport.ReadingAs(facts.Account(), host.LockProgram, "-s", "/dev/null", "true"))
	return err
}

// Lock keeps other consoles from a data directory until it is released, or this process or its connection ends.
// Over ssh, it ends within a minute even if the host is not told, but not before the commands that then run there.
type Lock struct {
	Holder  host.Holder
	process *transport.Resident
}

// TakeLock locks a data directory, which must exist, without waiting. what names the operation. The error is ErrLocked
// with the holder if somebody else has it; any other means that no lock can be taken.
func TakeLock(
	ctx context.Context, w transport.Transport, name string, facts host.Facts, dir, what string,
) (*Lock, error) {
	holder := newHolder(what)
	c := transport.Command{Argv: holder.LockArgv(dir), As: facts.Account(), Timeout: lockTimeout}
	process, err := w.StartResident(ctx, name, c)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, transport.DefaultTimeout)
	defer cancel()
	err = process.Echo(ctx, "locked") // only the child of a flock that has the lock echoes it
	if err == nil {
		return &Lock{Holder: holder, process: process}, nil
	}
	process.Close()
	if e, ok := errors.AsType[*transport.Error](err); !ok || e.Kind != transport.Failed || e.Exit != 1 || !e.Quiet() {
		return nil, err
	}
	if other := host.NewReader(ctx, w, name, facts).Holder(dir); other != (host.Holder{}) {
		return nil, fmt.Errorf("%w: %s", ErrLocked, other)
	}
	return nil, fmt.Errorf("%w: %s is locked", ErrLocked, dir)
}

// Lead shows on a host that this console leads a procedure for the node with a data directory, until it is released. It
// locks nothing, so it needs no sudo, and keeps no step from locking. Each console looks for the others after it has
// shown itself, so two never both succeed. The errors are those of TakeLock.
func Lead(ctx context.Context, w transport.Transport, name, dir, what string) (*Lock, error) {
	holder := newHolder(what)
	c := transport.Command{Argv: holder.LeadArgv(dir), Timeout: lockTimeout}
	process, err := w.WithoutSudo().StartResident(ctx, name, c)
	if err != nil {
		return nil, err
	}
	err = process.Echo(ctx, "shown")
	leaders, listErr := host.NewReader(ctx, w, name, host.Facts{}).Leaders(dir)
	for _, other := range leaders {
		if other != holder {
			err = fmt.Errorf("%w: %s", ErrLocked, other)
		}
	}
	if err := cmp.Or(err, listErr); err != nil {
		process.Close()
		return nil, err
	}
	return &Lock{Holder: holder, process: process}, nil
}

// Held reports whether the lock has not been lost with its connection.
func (l *Lock) Held() bool {
	select {
	case <-l.process.Ended():
		return false
	default:
		return true
	}
}

// Release frees the lock, and waits until the host has done so.
func (l *Lock) Release() { l.process.Close() }
