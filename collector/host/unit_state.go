package host

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// The properties of a unit's state. The short list is the one that sudoers names.
const (
	shortState = "--property=Id,LoadState,ActiveState"
	fullState  = shortState + ",SubState,Result,NRestarts,ExecStartPre,ExecStartPost"
)

// showState asks systemd for the state of a flavour's units, and of a configured one. Any user may do that, so it needs no
// rule in sudoers. Without D-Bus only root may, and gets the short list.
func showState(ctx context.Context, w Transport, name string, flavour model.Flavour, own string) (*Output, error) {
	show := func(properties string) Command {
		return reading(slices.Concat([]string{"systemctl", "show", "--no-pager", properties, bootstrapUnit}, units[flavour])...)
	}
	full := show(fullState)
	if unitForm().MatchString(own) {
		full.Argv = append(full.Argv, own)
	}
	out, err := w.withoutSudo().Run(ctx, name, full)
	if err == nil || isSilent(err) || !w.makesRoot() && kindOf(err) != Denied {
		return out, err
	}
	return w.Run(ctx, name, show(shortState))
}

// readUnits finds the server's unit and its state. own is the unit that a configured start names, or "".
func (s *Service) readUnits(ctx context.Context, w Transport, name, own string) error {
	out, err := showState(ctx, w, name, s.Flavour, own)
	if err != nil {
		return err
	}
	found := s.takeUnits(out)
	switch {
	case s.Bootstrapped:
		s.state = found.bootstrap
	case unitForm().MatchString(own) && found.last.Sub != "":
		s.state = found.last
	case len(s.Custom[Start]) > 0: // no unit is known to run this server
	case s.Unit != "":
		s.state = found.usual
	default:
		s.state = found.masked
	}
	return nil
}

// shownUnits are the units that may run the server. A configured one is shown last.
type shownUnits struct{ usual, masked, bootstrap, last errorlog.Unit }

func (s *Service) takeUnits(out *Output) (found shownUnits) {
	for block := range strings.SplitSeq(string(out.Stdout), "\n\n") { // one for each unit, with aliases resolved
		u := parseUnit(properties(block))
		active, ours := u.Active != "inactive" && u.Active != "failed", slices.Contains(units[s.Flavour], u.Name)
		switch {
		case u.Name+".service" == bootstrapUnit:
			found.bootstrap, s.Bootstrapped = u, s.Flavour == model.FlavourPXC && active
			s.scriptOnly = s.Flavour == model.FlavourPXC && u.Load == "not-found"
		case ours && u.Load == "loaded" && (s.Unit == "" || (active && !s.unitActive)):
			found.usual, s.Unit, s.unitActive = u, u.Name, active
		case ours && u.Masked() && found.masked.Name == "":
			found.masked = u
		}
		if u.Load == "loaded" {
			s.loaded = append(s.loaded, u.Name)
		}
		found.last = u
		s.Stopping = s.Stopping || u.Active == "deactivating"
	}
	return found
}

func parseUnit(is map[string][]string) errorlog.Unit {
	word := func(key string) string { return model.Printable(strings.TrimSpace(first(is[key])), lineLimit) }
	restarts, _ := strconv.Atoi(word("NRestarts")) // systemd 235 and later
	return errorlog.Unit{
		Name: strings.TrimSuffix(word("Id"), ".service"), Load: word("LoadState"), Active: word("ActiveState"), Sub: word("SubState"),
		Result: word("Result"), Restarts: restarts, Pre: unitCommands(is["ExecStartPre"]), Post: unitCommands(is["ExecStartPost"]),
	}
}

var execForm = regexp.MustCompile(`argv\[\]=(.*) ; ignore_errors=(\w+) .* code=(\S+) ; status=(\S+) }`)

func unitCommands(lines []string) (all []errorlog.UnitCommand) {
	const longest = 200
	for _, line := range lines {
		m := execForm.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		c, ignored, code, status := errorlog.UnitCommand{Line: model.Printable(m[1], longest)}, m[2] == "yes", m[3], m[4]
		switch {
		case ignored:
		case code == "exited" && status != "0":
			c.Failure = "ended with exit code " + status
		case code == "killed", code == "dumped":
			c.Failure = "was ended by signal " + status
		}
		all = append(all, c)
	}
	return all
}

// addUnitState adds the state of the unit to the evidence about a server that has no process.
func (r *reader) addUnitState(h *errorlog.Host) {
	s := Service{Flavour: r.facts.Flavour}
	if r.fatalErr() != nil || s.readUnits(r.ctx, r.transport, r.host, r.facts.Unit) != nil {
		return
	}
	journal := ""
	if s.state.Failed() {
		journal, _ = r.run("journalctl", "--no-pager", "-o", "cat", "-n", "1000", "-u", cmp.Or(r.facts.Unit, s.unit()))
	}
	h.AddUnit(s.state, journal)
}

// Complete adds to an inspection what only the unit tells: a server that systemd is about to start is not a stopped one.
// Inspect cannot do that, since it also serves the unit's own ExecStartPre.
func (s *Service) Complete(state *State) {
	byUnit := len(s.Custom[Start]) == 0 || StartedUnit(s.Custom) != ""
	s.positionless = byUnit && state.Unit.Value.positionless && s.Flavour == model.FlavourMariaDB
	s.held = state.Hold
	if s.state.Masked() && !state.Bootstraps.Known() {
		state.Bootstraps.Unknown = s.whyMasked()
	}
	if !s.state.Starting() || !state.Server.Known() {
		return
	}
	server := &state.Server.Value
	server.Starting = true
	if !server.Running {
		server.Running, server.Awaited, server.PID = true, true, "1 (systemd, about to start it)"
	}
}

func (s *Service) whyMasked() string {
	return "its unit is masked; find out why, then run systemctl unmask " + s.state.Name + " on its host"
}

// withReset puts reset-failed before the steps that start a failed unit, which may have reached its start limit.
func (s *Service) withReset(op Operation, steps []Step) []Step {
	if !s.state.Failed() || op != Start && op != Bootstrap {
		return steps
	}
	reset := Step{Command: Command{Argv: []string{"systemctl", "reset-failed", s.unit()}}, optional: true}
	return append([]Step{reset}, steps...)
}
