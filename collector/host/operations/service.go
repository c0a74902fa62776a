package operations

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// Operation is what is done to the server as a service.
type Operation string

// The operations. Bootstrap starts the first node of a new Primary Component, Kill ends a server that ignores Stop, and
// Upgrade replaces a stopped server's binaries, which requires a configured command.
const (
	Start     Operation = "start"
	Stop      Operation = "stop"
	Restart   Operation = "restart"
	Bootstrap Operation = "bootstrap"
	Status    Operation = "status"
	Kill      Operation = "kill"
	Upgrade   Operation = "upgrade"
)

// Hold keeps everybody from starting the server, until Lift. They cannot be configured.
const (
	Hold Operation = "hold"
	Lift Operation = "lift"
)

// Operations lists the operations every server supports, in display order.
var Operations = []Operation{Status, Start, Stop, Restart, Bootstrap}

// timeouts limits each operation. A start can take as long as a full SST; the service manager has its own timeout,
// which the server extends while it makes progress. A stop flushes dirty pages.
var timeouts = map[Operation]time.Duration{
	Start: 6 * time.Hour, Restart: 6 * time.Hour, Bootstrap: 6 * time.Hour, Stop: time.Hour, Upgrade: time.Hour,
	Kill: time.Minute, Status: transport.DefaultTimeout,
	Hold: changeTimeout, Lift: changeTimeout,
}

// Init is a host's init system.
type Init string

// The init systems.
const (
	Systemd Init = "systemd"
	SysV    Init = "service" // scripts in /etc/init.d
	NoInit  Init = "none"    // a container
)

var bootstrapCommands = map[model.Flavour]map[Init][]string{
	model.FlavourMariaDB: {Systemd: {"galera_new_cluster"}, SysV: {"service", "{unit}", "bootstrap"}},
	model.FlavourPXC: {
		Systemd: {"systemctl", "start", host.BootstrapUnit}, SysV: {"service", "{unit}", "bootstrap-pxc"},
	},
	model.FlavourMySQL: {Systemd: {"mysqld_bootstrap"}, SysV: {"service", "{unit}", "start", "--wsrep-new-cluster"}},
}

var serviceCommands = map[Init]map[Operation][]string{
	Systemd: {
		Start: {"systemctl", "start", "{unit}"}, Stop: {"systemctl", "stop", "{unit}"},
		Restart: {"systemctl", "restart", "{unit}"}, Status: {"systemctl", "is-active", "{unit}"},
		Kill: {"systemctl", "kill", "--signal=KILL", "{unit}"},
	},
	SysV: {
		Start: {"service", "{unit}", "start"}, Stop: {"service", "{unit}", "stop"},
		Restart: {"service", "{unit}", "restart"}, Status: {"service", "{unit}", "status"},
	},
}

// Service starts and stops the server on one host, using configured commands or the defaults for its flavour and init
// system.
type Service struct {
	Flavour model.Flavour
	Init    Init
	Unit    string // "" for the flavour's default
	// Bootstrapped means the server runs under PXC's bootstrap unit.
	Bootstrapped bool
	// Stopping means a shutdown is in progress.
	Stopping bool
	// Custom holds configured commands that replace the defaults. One that contains {host} runs locally, bypassing the
	// transport.
	Custom map[Operation][]string

	scriptOnly   bool // PXC without a bootstrap unit; see scriptArgv
	unitActive   bool
	positionless bool // see Unit
	state        errorlog.Unit
	loaded       []string                    // the units that the host has
	held         string                      // see State.Hold
	engine       *transport.Engine           // set if the server is the command of a container
	paused       bool                        // that container
	check        func(context.Context) error // see Rechecking
}

// Steps returns the commands of an operation, in order.
func (s *Service) Steps(op Operation) ([]Step, error) {
	if op == Hold || op == Lift {
		return s.holdSteps(op)
	}
	if own := s.Custom[op]; len(own) > 0 {
		return []Step{{Command: op.command(own), Local: slices.ContainsFunc(own, transport.NamesHost)}}, nil
	}
	if op == Restart && (len(s.Custom[Stop]) > 0 || len(s.Custom[Start]) > 0 || s.scriptOnly && !s.unitActive) {
		return s.stopAndStart()
	}
	if steps := s.runtimeSteps(op); steps != nil {
		return steps, nil
	}
	words, unit := s.defaultArgv(op), s.unit()
	if words == nil || unit == "" {
		const form = "no command to %s the server%s; set %s under the cluster's service in config.toml"
		return nil, &transport.Error{Kind: transport.NoTransport, Text: fmt.Sprintf(form, op, s.noDefaultReason(), op)}
	}
	if s.state.Masked() && (op == Start || op == Restart || op == Bootstrap) {
		return nil, &transport.Error{Kind: transport.NoTransport, Text: s.whyMasked()}
	}
	return s.withReset(op, s.fill(op, words, unit)), nil
}

// fill expands an operation's default command into steps.
func (s *Service) fill(op Operation, words []string, unit string) []Step {
	if s.Bootstrapped && s.Init == Systemd {
		switch op {
		case Restart:
			return []Step{step(Stop, "systemctl", "stop", host.BootstrapUnit), step(Start, "systemctl", "start", unit)}
		case Stop, Kill, Status:
			unit = host.BootstrapUnit
		}
	}
	argv := make([]string, len(words))
	for i, word := range words {
		argv[i] = strings.ReplaceAll(word, "{unit}", unit)
	}
	if op == Bootstrap && s.Flavour == model.FlavourMariaDB && s.Init == Systemd && unit != host.DefaultUnit(s.Flavour) {
		argv = append(argv, unit)
	}
	steps := []Step{step(op, argv...)}
	if op == Kill {
		// Stop first, or systemd restarts the killed server: a diverged node could then rejoin by IST, and PXC's
		// bootstrap unit would start a new cluster.
		steps = slices.Insert(steps, 0, step(op, "systemctl", "stop", "--no-block", unit))
	}
	return steps
}

// defaultArgv returns an operation's default command, or nil.
func (s *Service) defaultArgv(op Operation) []string {
	if argv, bypasses := s.scriptArgv(op); bypasses {
		return argv
	}
	switch {
	case op == Bootstrap:
		return bootstrapCommands[s.Flavour][s.Init]
	case op == Kill && len(s.Custom[Stop]) > 0:
		return nil // the default would target a different service
	}
	return serviceCommands[s.Init][op]
}

// stopAndStart builds a restart from a custom stop or start, since the default restart would target a different
// service.
func (s *Service) stopAndStart() ([]Step, error) {
	stop, err := s.Steps(Stop)
	if err != nil {
		return nil, err
	}
	start, err := s.Steps(Start)
	return append(stop, start...), err
}

// Step is one command of an operation.
type Step struct {
	transport.Command
	Local bool // it contains {host} and runs locally

	way      *transport.Transport // to the host of a container
	optional bool                 // the next step runs even if the host refuses this one
}

func step(op Operation, argv ...string) Step {
	return Step{Command: op.command(argv)}
}

// command returns a command that carries out the operation.
func (op Operation) command(argv []string) transport.Command {
	return transport.Command{Argv: argv, Timeout: timeouts[op], OnlyReads: op == Status}
}

func (s *Service) unit() string { return cmp.Or(s.Unit, host.DefaultUnit(s.Flavour)) }

func (s *Service) noDefaultReason() string {
	switch {
	case s.Init == NoInit:
		return " in a container"
	case host.UnitNames[s.Flavour] == nil:
		return " (unknown flavour)"
	case s.Init == "":
		return " (unknown init system)"
	}
	return ""
}

// Route returns the transport and command that run the step for a host.
func (s *Step) Route(w transport.Transport, name string) (transport.Transport, transport.Command, error) {
	if s.way != nil {
		return *s.way, s.Command, nil
	}
	if !s.Local {
		return w.WithoutHelper(), s.Command, nil
	}
	if why := transport.CheckName(name); why != "" {
		return transport.Transport{}, s.Command, &transport.Error{Host: name, Kind: transport.BadName, Text: why}
	}
	return transport.Transport{Prefix: []string{}, Through: w.Through, Proxy: w.Proxy}, s.Filled(name), nil
}

// scriptArgv returns the command of an operation that must bypass the unit of PXC 5.7's init script, and whether it
// must. A server that the script has bootstrapped runs outside the unit, whose stop then does nothing; the script hands
// its usual verbs to systemd, and so has others for that server.
func (s *Service) scriptArgv(op Operation) (argv []string, bypasses bool) {
	verbs := map[Operation]string{Bootstrap: "bootstrap-pxc", Stop: "bootstrap-stop", Status: "status-bootstrap"}
	switch {
	case !s.scriptOnly, op == Start, op != Bootstrap && s.unitActive:
		return nil, false
	case verbs[op] == "":
		return nil, true
	}
	return []string{"service", "{unit}", verbs[op]}, true
}

func (s *Service) whyMasked() string {
	return "its unit is masked; find out why, then run systemctl unmask " + s.state.Name + " on its host"
}

// withReset puts reset-failed before the steps that start a failed unit, which may have reached its start limit.
func (s *Service) withReset(op Operation, steps []Step) []Step {
	if !s.state.Failed() || op != Start && op != Bootstrap {
		return steps
	}
	reset := Step{Command: transport.Command{Argv: []string{"systemctl", "reset-failed", s.unit()}}, optional: true}
	return append([]Step{reset}, steps...)
}
