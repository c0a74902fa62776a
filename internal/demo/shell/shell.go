package shell

import (
	"bytes"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

// Shell is one command on one host. Its programs run under the cluster's lock.
type Shell struct {
	Node     *group.Node
	Out, Err bytes.Buffer
	Local    bool // runs on the host itself, without ssh
}

// Pending continues a long-running command. It is called after each step until more is nil.
type Pending func() (exit int, more Pending)

// program implements a command.
type program func(sh *Shell, args []string) (exit int, more Pending)

// The exit codes of shells and of ssh.
const (
	exitFailure     = 1
	exitUsage       = 2
	exitNotFound    = 127
	exitUnreachable = 255
)

// Run runs a command as ssh would. It returns the exit code, or a Pending if the command takes time.
func (sh *Shell) Run(name string, argv []string) (int, Pending) {
	n := sh.Node
	switch {
	case n == nil:
		return sh.fail(exitUnreachable, "ssh: Could not resolve hostname "+name+": Name or service not known"), nil
	case n.HostUnreachable && !sh.Local:
		return sh.fail(exitUnreachable, "ssh: connect to host "+name+" port 22: No route to host"), nil
	case len(argv) > 1 && argv[0] == "sudo" && argv[1] == "-n":
		return sh.Run(name, argv[2:])
	case len(argv) == 0:
		return 0, nil
	}
	p, ok := hostPrograms[strings.TrimPrefix(strings.TrimPrefix(argv[0], "/usr/sbin/"), "/usr/bin/")]
	if !ok || !n.Engine.Profile.Is(p.flavour) {
		return sh.fail(exitNotFound, "sh: 1: "+argv[0]+": not found"), nil
	}
	return p.run(sh, argv[1:])
}

// fail prints an error and returns exit.
func (sh *Shell) fail(exit int, text string) int {
	sh.Err.WriteString(text + "\n")
	return exit
}

func (sh *Shell) print(text string) int {
	sh.Out.WriteString(text)
	return 0
}

// after returns a Pending that calls do after d of simulated time.
func (sh *Shell) after(d time.Duration, do func() int) Pending {
	e := sh.Node.Engine
	due := e.Now + d
	var wait Pending
	wait = func() (int, Pending) {
		if e.Now < due {
			return 0, wait
		}
		return do(), nil
	}
	return wait
}

func splitOptions(args []string) (options, rest []string) {
	for i, a := range args {
		switch {
		case a == "--":
			return options, append(rest, args[i+1:]...)
		case strings.HasPrefix(a, "-") && a != "-":
			options = append(options, a)
		default:
			rest = append(rest, a)
		}
	}
	return options, rest
}
