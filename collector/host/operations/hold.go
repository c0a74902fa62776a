package operations

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
)

// holdNotice replaces the unit's description, so systemctl status and the journal show it at each refused start.
const holdNotice = "Database server held by galeratop. A start could mix or overwrite its data. " +
	"Run galeratop recover or remove " + host.HoldName + ".conf"

// holdFiles returns a file for each of those units that the host has.
func (s *Service) holdFiles() (files []string) {
	if s == nil || s.Init != Systemd || s.state.Name == "" {
		return nil
	}
	all := host.HoldUnits(s.Flavour, StartedUnit(s.Custom))
	for _, unit := range all {
		if len(all) == 1 || unit == s.state.Name || slices.Contains(s.loaded, unit) {
			files = append(files, host.HoldFile(unit))
		}
	}
	return files
}

// HoldFile returns the files of the server's hold, with spaces between them, or "" if no unit of systemd is known to
// start it.
func (s *Service) HoldFile() string { return strings.Join(s.holdFiles(), " ") }

// holdSteps returns the commands of Hold or Lift.
func (s *Service) holdSteps(op Operation) (steps []Step, _ error) {
	files, reload := s.holdFiles(), step(op, "systemctl", "daemon-reload")
	if files == nil {
		return nil, &transport.Error{Kind: transport.NoTransport, Text: "no unit of systemd is known to start it"}
	}
	if op == Lift {
		for file := range strings.FieldsSeq(cmp.Or(s.held, s.HoldFile())) {
			steps = append(steps, step(op, "rm", "-f", "--", file))
		}
		return append(steps, reload), nil
	}
	for _, file := range files {
		// The text is an argument, so that sudoers can fix it: whoever may write any drop-in is root. The file asserts
		// its own absence, so removing it is enough.
		text := `[Unit]\nDescription=` + holdNotice + `\nAssertPathExists=!` + file + `\n`
		folder := step(op, "install", "-d", "-m", "755", path.Dir(file))
		write := step(op, "find", "/dev/null", "-fprintf", file, text)
		steps = append(steps, folder, write)
	}
	flush := Step{Command: transport.Command{Argv: append([]string{"sync"}, files...), AnyUser: true}, optional: true}
	return append(steps, reload, flush), nil
}

// holdCommands returns those of a hold that need a rule in sudoers.
func (s *Service) holdCommands() (all []transport.Command) {
	for _, op := range []Operation{Hold, Lift} {
		steps, _ := s.Steps(op) // there are none without systemd
		for _, step := range steps {
			if !step.AnyUser {
				all = append(all, step.Command)
			}
		}
	}
	if onlyRootMayAsk := s.state.Sub == ""; onlyRootMayAsk && all != nil {
		all = append(all, host.ShowDropIns(host.HoldUnits(s.Flavour, StartedUnit(s.Custom))))
	}
	return all
}

// CanHold returns why Hold would not work, or nil. Its command changes nothing, and is among the rules of a hold.
func (s *Service) CanHold(ctx context.Context, w transport.Transport, name string) error {
	steps, err := s.Steps(Hold)
	for i := 0; err == nil && i < len(steps); i++ {
		_, err = w.Argv(name, steps[i].Command)
	}
	if err == nil {
		_, err = w.Run(ctx, name, transport.Reading("test", "-n", host.HoldName))
	}
	if transport.KindOf(err) == transport.Denied {
		return errors.New("sudo does not allow it; galeratop doctor --details prints the rules")
	}
	return err
}

// confirmHold fails unless systemd would refuse to start the server.
func confirmHold(ctx context.Context, w transport.Transport, name string, facts host.Facts) error {
	held, gap := host.NewReader(ctx, w, name, facts).Hold()
	if held == "" {
		gap = "its file cannot be found"
	}
	if gap == "" {
		return nil
	}
	return &transport.Error{
		Host: name, Kind: transport.Failed, Code: "not-held", Command: "the hold", Begun: true, Text: gap,
	}
}
