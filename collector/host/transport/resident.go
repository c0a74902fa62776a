package transport

import (
	"context"
	"errors"
	"time"

	"github.com/galeratop/galeratop/internal/lazy"
)

// AllowsResidents fails if the transport cannot keep a process beside a server.
func (w Transport) AllowsResidents() error {
	switch {
	case w.Through != nil:
		return errors.New("the host is simulated")
	case w.InContainer():
		return errors.New("no process outlasts the stop of a container")
	}
	return nil
}

// Resident is a command that stays on a host until its input ends, and so ends with this process or its connection.
// Over ssh, it ends within a minute even if the host is not told, but not before the commands that then run there.
type Resident struct{ session Session }

// StartResident starts a command that copies its input to its output. A failure shows in Echo. Close it when done.
func (w Transport) StartResident(ctx context.Context, name string, c Command) (*Resident, error) {
	if err := w.AllowsResidents(); err != nil {
		return nil, err
	}
	r := &Resident{session: Session{transport: w, name: name, linger: awaitSteps}}
	return r, r.session.start(ctx, c)
}

// Echo sends a word, and waits until it comes back, which proves that the command runs.
func (r *Resident) Echo(ctx context.Context, word string) error {
	r.session.mark = word
	_, err := r.session.exchange(ctx, word+"\n")
	return err
}

// EndInput asks the command to end, as the death of this process would.
func (r *Resident) EndInput() { _ = r.session.in.Close() }

// Ended is closed when the command or its connection has ended.
func (r *Resident) Ended() <-chan struct{} { return r.session.ended }

// Close ends the command, and waits until the host has done so.
func (r *Resident) Close() {
	r.EndInput()
	select {
	case <-r.Ended():
	case <-time.After(grace):
	}
	r.session.Close()
}

var complaint = lazy.Regexp(`^[a-z/._-]+: `)

// Quiet reports whether no program has complained. A login may print a farewell after a stream.
func (e *Error) Quiet() bool {
	return !complaint().MatchString(e.Text) || sudoWarns.MatchString(e.Text)
}
