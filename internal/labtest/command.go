package labtest

import (
	"bytes"
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/ui/cli"
)

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Command runs a command line without a terminal, in a temporary home directory.
func Command(t *testing.T, args ...string) program.Outcome { return CommandWithDialer(t, nil, args...) }

// CommandWithDialer is Command with dial in place of the network.
func CommandWithDialer(t *testing.T, dial dialFunc, args ...string) program.Outcome {
	return runWith(t, cli.Setup{Dial: dial, Env: program.NewEnv(t)}, args)
}

// CommandAt is CommandWithDialer in a home directory that may have files; see program.SetHome.
func CommandAt(t *testing.T, home string, dial dialFunc, args ...string) program.Outcome {
	program.SetHome(t, home)
	return runWith(t, cli.Setup{Dial: dial}, args)
}

func runWith(t *testing.T, s cli.Setup, args []string) program.Outcome {
	var out, err bytes.Buffer
	s.In, s.Out, s.Err = strings.NewReader(""), &out, &err
	code := cli.New(s).Run(t.Context(), args)
	return program.Outcome{Out: out.String(), Err: err.String(), Code: code}
}

// Shown is program.Shown on the network.
func Shown(t *testing.T, config string, lines []string) string {
	return program.Shown(t, config, lines, func(args []string) program.Outcome { return runWith(t, cli.Setup{}, args) })
}

// ExitCode returns the exit code that a command has given to its error, if any.
func ExitCode(err error) (code int, has bool) {
	if e, ok := errors.AsType[interface {
		error
		ExitCode() int
	}](err); ok {
		return e.ExitCode(), true
	}
	return 0, false
}
