package operations

import (
	"context"
	"errors"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
)

// StepResult is an executed command with its output.
type StepResult struct {
	Line   string // the command line, including the prefix
	Output *transport.Output
}

// Do runs an operation to completion, streaming output to line. Bootstrap fails unless the server is proven stopped,
// because galera_new_cluster would restart a running one out of its cluster. After an *Error with Begun the service
// manager may still be working, so the caller must check the result.
func (s *Service) Do(
	ctx context.Context, w transport.Transport, name string, op Operation, facts host.Facts, line func(string),
) ([]StepResult, error) {
	steps, err := s.Steps(op)
	if err != nil {
		return nil, err
	}
	if op == Bootstrap {
		if _, err := provenStopped(ctx, w, name, facts); err != nil {
			return nil, err
		}
	}
	if err := s.prepare(ctx, w, name, op, facts, line); err != nil {
		return nil, err
	}
	var done []StepResult
	for _, step := range steps {
		way, c, err := step.Route(w, name)
		if err != nil {
			return done, err
		}
		if err := s.recheck(ctx); err != nil {
			return done, err
		}
		c.OnLine = line
		d := StepResult{Line: quote.ShellLine(c.Argv)}
		if argv, err := way.Argv(name, c); err == nil {
			d.Line = quote.ShellLine(argv)
		}
		// A step that names the host runs locally.
		at := name
		if step.Local {
			at = ""
			if err := w.AdmitsChange(ctx, name); err != nil {
				return done, err
			}
		}
		d.Output, err = way.Run(ctx, at, c)
		done = append(done, d)
		if err := step.judge(op, err); err != nil {
			return done, err
		}
	}
	if op == Hold {
		facts.Flavour, facts.Unit = s.Flavour, StartedUnit(s.Custom)
		return done, confirmHold(ctx, w, name, facts)
	}
	return done, s.awaitServer(ctx, w, name, op, facts)
}

// judge returns the error with which a step ends its operation, or nil if that goes on.
func (s *Step) judge(op Operation, err error) error {
	if kind := transport.KindOf(err); s.optional && (kind == transport.Denied || kind == transport.Failed) {
		return nil
	}
	if op == Hold {
		return withDoctorHint(err)
	}
	return err
}

// withDoctorHint says where to get the rule for a command that sudo has refused. Other errors stay as they are.
func withDoctorHint(err error) error {
	if e, ok := errors.AsType[*transport.Error](err); ok && transport.RefusedToRun(e) {
		e.Text += "; galeratop doctor --details prints the rules"
	}
	return err
}

// Rechecking returns a copy of the service that calls check just before each command, and stops at its error.
func (s *Service) Rechecking(check func(context.Context) error) *Service {
	checked := *s
	checked.check = check
	return &checked
}

func (s *Service) recheck(ctx context.Context) error {
	if s.check == nil {
		return nil
	}
	return s.check(ctx)
}
