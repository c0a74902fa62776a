package host

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// The properties of a unit's state. The short list is the one that sudoers names.
const (
	shortState = "--property=Id,LoadState,ActiveState"
	fullState  = shortState + ",SubState,Result,NRestarts,ExecStartPre,ExecStartPost"
)

// showState asks systemd for the state of a flavour's units, and of a configured one. Any user may do that, so it needs
// no rule in sudoers. Without D-Bus only root may, and gets the short list.
func showState(
	ctx context.Context, w transport.Transport, name string, flavour model.Flavour, own string,
) (*transport.Output, error) {
	show := func(properties string) transport.Command {
		argv := []string{"systemctl", "show", "--no-pager", properties, BootstrapUnit}
		return transport.Reading(slices.Concat(argv, UnitNames[flavour])...)
	}
	full := show(fullState)
	if IsUnitName(own) {
		full.Argv = append(full.Argv, own)
	}
	out, err := w.WithoutSudo().Run(ctx, name, full)
	if err == nil || transport.IsSilent(err) || !w.MakesRoot() && transport.KindOf(err) != transport.Denied {
		return out, err
	}
	return w.Run(ctx, name, show(shortState))
}

// UnitState is what systemd says of the units that may run the server.
type UnitState struct {
	Name         string        // of the usual unit that the host has; "" if there is none
	Active       bool          // that unit is neither inactive nor failed
	Bootstrapped bool          // the server runs under PXC's bootstrap unit
	Stopping     bool          // a shutdown is in progress
	ScriptOnly   bool          // it is PXC without a bootstrap unit
	Loaded       []string      // the units that the host has
	Server       errorlog.Unit // the one that runs the server; zero if none is known to
}

// UnitState finds the server's unit and its state. customStart says that a start is configured, whose unit, if it names
// one, is Facts.Unit.
func (r *Reader) UnitState(customStart bool) (s UnitState, _ error) {
	own := r.facts.Unit
	out, err := showState(r.ctx, r.transport, r.host, r.facts.Flavour, own)
	if err != nil {
		return s, err
	}
	found := s.takeUnits(out, r.facts.Flavour)
	switch {
	case s.Bootstrapped:
		s.Server = found.bootstrap
	case IsUnitName(own) && found.last.Sub != "":
		s.Server = found.last
	case customStart: // no unit is known to run this server
	case s.Name != "":
		s.Server = found.usual
	default:
		s.Server = found.masked
	}
	return s, nil
}

// shownUnits are the units that may run the server. A configured one is shown last.
type shownUnits struct{ usual, masked, bootstrap, last errorlog.Unit }

func (s *UnitState) takeUnits(out *transport.Output, flavour model.Flavour) (found shownUnits) {
	for block := range strings.SplitSeq(string(out.Stdout), "\n\n") { // one for each unit, with aliases resolved
		u := parseUnit(properties(block))
		active, ours := u.Active != "inactive" && u.Active != "failed", slices.Contains(UnitNames[flavour], u.Name)
		switch {
		case u.Name+".service" == BootstrapUnit:
			found.bootstrap, s.Bootstrapped = u, flavour == model.FlavourPXC && active
			s.ScriptOnly = flavour == model.FlavourPXC && u.Load == "not-found"
		case ours && u.Load == "loaded" && (s.Name == "" || (active && !s.Active)):
			found.usual, s.Name, s.Active = u, u.Name, active
		case ours && u.Masked() && found.masked.Name == "":
			found.masked = u
		}
		if u.Load == "loaded" {
			s.Loaded = append(s.Loaded, u.Name)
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
		Name: strings.TrimSuffix(word("Id"), ".service"), Load: word("LoadState"), Active: word("ActiveState"),
		Sub:    word("SubState"),
		Result: word("Result"), Restarts: restarts, Pre: unitCommands(is["ExecStartPre"]),
		Post: unitCommands(is["ExecStartPost"]),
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
func (r *Reader) addUnitState(h *errorlog.Host) {
	if r.fatalErr() != nil {
		return
	}
	s, err := r.UnitState(false)
	if err != nil {
		return
	}
	journal := ""
	if s.Server.Failed() {
		unit := cmp.Or(r.facts.Unit, s.Name, DefaultUnit(r.facts.Flavour))
		journal, _ = r.run("journalctl", "--no-pager", "-o", "cat", "-n", "1000", "-u", unit)
	}
	h.AddUnit(s.Server, journal)
}

// UnitNames lists each flavour's unit names, the most common first.
var UnitNames = map[model.Flavour][]string{
	model.FlavourMariaDB: {"mariadb", "mysql", "mysqld"},
	model.FlavourPXC:     {"mysql", "mysqld"},
	model.FlavourMySQL:   {"mysqld", "mysql"},
}

// BootstrapUnit runs the first node of a PXC cluster until that server stops. Restarting it bootstraps again, and
// stopping the normal unit does nothing.
const BootstrapUnit = "mysql@bootstrap.service"

// DefaultUnit returns the most common unit name, or "" for an unknown flavour.
func DefaultUnit(f model.Flavour) string {
	if known := UnitNames[f]; known != nil {
		return known[0]
	}
	return ""
}
