package host

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// bootDelay is for how long after a boot the unit of PXC 8 refuses to start a server whose grastate.dat has no seqno
// (mysql-systemd check-grastate). The bootstrap unit does not check.
const bootDelay = 5 * time.Minute

// startDelay returns for how long a stopped server's unit will go on refusing a start without a seqno.
func (r *Reader) startDelay(s *State) Part[time.Duration] {
	if r.facts.Flavour != model.FlavourPXC || s.Unit.Value.Name == "" || s.Server.Value.Running {
		return Part[time.Duration]{}
	}
	text, err := r.run("cat", "/proc/uptime")
	if err != nil {
		return unknownErr[time.Duration](err)
	}
	seconds, _, _ := strings.Cut(text, " ")
	up, err := time.ParseDuration(seconds + "s")
	switch {
	case err != nil || up < 0:
		return unknown[time.Duration]("/proc/uptime does not say when the host was booted")
	case up >= bootDelay:
		return Part[time.Duration]{}
	case !IsUnitName(s.Unit.Value.Name):
		return unknown[time.Duration](quote.Shell(s.Unit.Value.Name) + " is not the name of a unit")
	}
	before, err := r.run("systemctl", "show", "--no-pager", "--property=ExecStartPre", s.Unit.Value.Name)
	switch {
	case err != nil:
		return unknownErr[time.Duration](err)
	case !strings.Contains(before, "check-grastate"):
		return Part[time.Duration]{}
	}
	return known((bootDelay - up + time.Second - 1).Truncate(time.Second))
}

// StartRefused returns for how long the unit is known to refuse a start of the server as it is; 0 if it would start it.
func (s *State) StartRefused() time.Duration {
	if g := s.Grastate.Value; !s.Grastate.Known() || g != nil && g.Seqno != -1 {
		return 0
	}
	return s.StartDelay.Value
}

// pxcInitScript is all that Debian's packages of PXC 5.7 have; systemd makes a unit of it. It passes no options on a
// start.
const pxcInitScript = "/etc/init.d/mysql"

// noProvider keeps PXC from loading Galera, which it does even for --help and --validate-config: it would open the
// gcache and grastate.dat, and join or bootstrap.
const noProvider = "--wsrep-provider=none"

// printedOptions reads the table of --help, and takes what noProvider has hidden from the option files and the unit.
func (r *Reader) printedOptions(help string) map[string][]string {
	printed := parseEffective(help)
	if r.facts.Flavour == model.FlavourMariaDB || len(printed) == 0 {
		return printed
	}
	if r.facts.Flavour == model.FlavourPXC {
		delete(printed, "wsrep_on") // loading a provider turns it on
	}
	delete(printed, "wsrep_provider")
	if text, _, err := r.printOptions(); err == nil {
		all := slices.Concat([]string{noProvider, text}, r.facts.Arguments)
		printed["wsrep_provider"] = []string{ParseFileOptions(strings.Join(all, "\n"))["wsrep_provider"]}
	}
	return printed
}
