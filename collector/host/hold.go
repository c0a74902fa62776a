package host

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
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

// holdUnits returns the units that may start a server. own is the configured one, or "". One with a name of its own is
// for one of several servers on the host.
func holdUnits(flavour model.Flavour, own string) []string {
	own, usual := strings.TrimSuffix(own, ".service"), units[flavour]
	switch {
	case own != "" && !slices.Contains(usual, own):
		return []string{own}
	case usual == nil:
		return nil
	}
	return append(slices.Clone(usual), strings.TrimSuffix(bootstrapUnit, ".service"))
}

// holdFiles returns a file for each of those units that the host has.
func (s *Service) holdFiles() (files []string) {
	if s == nil || s.Init != Systemd || s.state.Name == "" {
		return nil
	}
	all := holdUnits(s.Flavour, StartedUnit(s.Custom))
	for _, unit := range all {
		if len(all) == 1 || unit == s.state.Name || slices.Contains(s.loaded, unit) {
			files = append(files, holdFile(unit))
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
		return nil, &Error{Kind: NoTransport, Text: "no unit of systemd is known to start it"}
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
	flush := Step{Command: Command{Argv: append([]string{"sync"}, files...), AnyUser: true}, optional: true}
	return append(steps, reload, flush), nil
}

// holdCommands returns those of a hold that need a rule in sudoers.
func (s *Service) holdCommands() (all []Command) {
	for _, op := range []Operation{Hold, Lift} {
		steps, _ := s.Steps(op) // there are none without systemd
		for _, step := range steps {
			if !step.AnyUser {
				all = append(all, step.Command)
			}
		}
	}
	if onlyRootMayAsk := s.state.Sub == ""; onlyRootMayAsk && all != nil {
		all = append(all, showDropIns(holdUnits(s.Flavour, StartedUnit(s.Custom))))
	}
	return all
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

// hold returns the files that hold the server, or "" if none was seen, and why they may not be enough.
func (r *reader) hold() (held, gap string) {
	all := holdUnits(r.facts.Flavour, r.facts.Unit)
	if all == nil || r.transport.InContainer() || r.fatalErr() != nil {
		return "", ""
	}
	files := make([]string, len(all))
	for i, unit := range all {
		files[i] = holdFile(unit)
	}
	list := Command{Argv: append([]string{"ls"}, files...), OnlyReads: true, AnyUser: true}
	found, _ := r.transport.Run(r.ctx, r.host, list)
	files = slices.DeleteFunc(files, func(file string) bool {
		return found == nil || !slices.Contains(strings.Fields(string(found.Stdout)), file)
	})
	if len(files) == 0 {
		return "", ""
	}
	return strings.Join(files, " "), r.holdGap(all, files)
}

func showDropIns(units []string) Command {
	return reading(append([]string{"systemctl", "show", "--no-pager", "--property=Id,LoadState,DropInPaths"}, units...)...)
}

// holdGap asks systemd which of some units it would start in spite of these files. It returns "" for none.
func (r *reader) holdGap(units, files []string) string {
	out, err := r.transport.withoutSudo().Run(r.ctx, r.host, showDropIns(units))
	if err != nil { // without D-Bus, only root may ask
		out, err = r.transport.Run(r.ctx, r.host, showDropIns(units))
	}
	if err != nil {
		return "systemd cannot be asked about the hold: " + err.Error()
	}
	gap := "systemd has no unit for the server"
	for block := range strings.SplitSeq(string(out.Stdout), "\n\n") {
		is := properties(block)
		u, dropIns := parseUnit(is), strings.Fields(first(is["DropInPaths"]))
		shown := slices.ContainsFunc(files, func(file string) bool { return slices.Contains(dropIns, file) })
		switch {
		case u.Load == "loaded" && !shown:
			return "systemd does not show the hold on " + u.Name + ".service"
		case shown, u.Masked():
			gap = ""
		}
	}
	return gap
}

// confirmHold fails unless systemd would refuse to start the server.
func confirmHold(ctx context.Context, w Transport, name string, facts Facts) error {
	held, gap := (&reader{ctx: ctx, transport: w, host: name, facts: facts}).hold()
	if held == "" {
		gap = "its file cannot be found"
	}
	if gap == "" {
		return nil
	}
	return &Error{Host: name, Kind: Failed, Code: "not-held", Command: "the hold", Begun: true, Text: gap}
}

// Held reports whether nobody can start the server through systemd.
func (s *State) Held() bool { return s.Hold != "" && s.HoldGap == "" }

// isRefusedStart reports whether a line of the journal tells of a start that a hold has refused. No server has run.
func isRefusedStart(line string) bool {
	return strings.Contains(line, holdName) || strings.Contains(line, "Starting requested but asserts failed")
}
