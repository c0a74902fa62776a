package host

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"
)

// A hold is a drop-in that makes every start of the unit fail, whoever asks for it. It is not a mask, which Puppet and
// Ansible undo, and not under /etc, where they purge what they do not know.

const (
	holdName = "galeratop-hold"
	// holdNotice replaces the unit's description, so systemctl status and the journal show it at each refused start.
	holdNotice = "Database server held by galeratop. A start could mix or overwrite its data. " +
		"Run galeratop recover or remove " + holdName + ".conf"
)

func holdFile(unit string) string {
	return "/usr/local/lib/systemd/system/" + strings.TrimSuffix(unit, ".service") + ".service.d/" + holdName + ".conf"
}

// HoldFile returns the file of the server's hold, or "" if no unit of systemd is known to start it.
func (s *Service) HoldFile() string {
	if s == nil || s.Init != Systemd {
		return ""
	}
	// A hold is looked for under this name, also where the unit is not read.
	if unit := (&Facts{Flavour: s.Flavour, Unit: StartedUnit(s.Custom)}).journalUnit(); unit != "" && s.state.Name != "" {
		return holdFile(unit)
	}
	return ""
}

// holdSteps returns the commands of Hold or Lift.
func (s *Service) holdSteps(op Operation) ([]Step, error) {
	file, reload := s.HoldFile(), step(op, "systemctl", "daemon-reload")
	switch {
	case file == "":
		return nil, &Error{Kind: NoTransport, Text: "no unit of systemd is known to start it"}
	case op == Lift:
		return []Step{step(op, "rm", "-f", "--", file), reload}, nil
	}
	// The text is an argument, so that sudoers can fix it: whoever may write any drop-in is root. The file asserts its
	// own absence, so removing it is enough.
	text := `[Unit]\nDescription=` + holdNotice + `\nAssertPathExists=!` + file + `\n`
	flush := Step{Command: Command{Argv: []string{"sync", file}, AnyUser: true}, optional: true}
	return []Step{
		step(op, "install", "-d", "-m", "755", path.Dir(file)), step(op, "find", "/dev/null", "-fprintf", file, text),
		reload, flush,
	}, nil
}

// CanHold returns why Hold would not work, or nil. Its command changes nothing, and is among the rules of a hold.
func (s *Service) CanHold(ctx context.Context, w Transport, name string) error {
	steps, err := s.Steps(Hold)
	for i := 0; err == nil && i < len(steps); i++ {
		_, err = w.Argv(name, steps[i].Command)
	}
	if err == nil {
		_, err = w.Run(ctx, name, reading("test", "-n", holdName))
	}
	if kindOf(err) == Denied {
		return errors.New("sudo does not allow it; galeratop doctor prints the rules")
	}
	return err
}

// hold returns the file that holds the server, or "" if none was seen.
func (r *reader) hold() string {
	unit := r.facts.journalUnit()
	if unit == "" || r.transport.InContainer() || r.fatalErr() != nil {
		return ""
	}
	file := holdFile(unit)
	found, _ := r.transport.Run(r.ctx, r.host, Command{Argv: []string{"ls", file}, OnlyReads: true, AnyUser: true})
	if found == nil || !slices.Contains(strings.Fields(string(found.Stdout)), file) {
		return ""
	}
	return file
}

// isRefusedStart reports whether a line of the journal tells of a start that a hold has refused. No server has run.
func isRefusedStart(line string) bool {
	return strings.Contains(line, holdName) || strings.Contains(line, "Starting requested but asserts failed")
}
