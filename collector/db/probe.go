package db

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
)

// Probe is a declarative query about one thread. In its forms %d stands for the ID from About. If the server lacks a
// form's table or column, the next form is tried.
type Probe struct {
	Name  string
	Grant string
	Forms []Form
	// About returns the ID to query; if it is unknown the probe is skipped.
	About func(*model.Inspection) model.Num
	Part  func(*model.Inspection) *model.Part
	Row   func(*model.Inspection, Row)
	// Absent is the message for a server that supports no form.
	Absent string
}

// noSuchTable lists the error codes for a missing table, as when a plugin is not installed.
var noSuchTable = []uint16{1109, 1146}

// Run fills in the probe's part of the inspection. It returns an error only if the connection is unusable; other errors
// are recorded in the part.
func (p *Probe) Run(ctx context.Context, s *Session, into *model.Inspection) error {
	about := p.About(into)
	if !about.Known {
		return nil
	}
	err := ErrNoForm
	for i := range p.Forms {
		f := &p.Forms[i]
		if !f.Supports(&s.Server) {
			continue
		}
		err = s.Each(ctx, fmt.Sprintf(f.SQL, about.V), len(f.Columns), func(r Row) { p.Row(into, r) })
		if !IsServerError(err, NoSuchObject...) {
			break
		}
	}
	if Broken(err) {
		return err
	}
	*p.Part(into) = p.outcome(err)
	return nil
}

func (p *Probe) outcome(err error) model.Part {
	switch {
	case err == nil:
		return model.Part{}
	case IsServerError(err, Denied...):
		return model.Part{Grant: p.Grant, Error: "the account lacks " + p.Grant}
	case errors.Is(err, ErrNoForm), IsServerError(err, noSuchTable...):
		return model.Part{Error: p.Absent}
	case IsServerError(err, errNotReady):
		return model.Part{Error: "the node refuses it: not in a Primary Component, or not ready"}
	}
	return model.Part{Error: model.Printable(err.Error(), 300)}
}

// Each calls row for every result row; columns is the required column count, or 0 for any.
func (s *Session) Each(ctx context.Context, sql string, columns int, row func(Row)) error {
	_, err := s.EachNamed(ctx, sql, columns, row)
	return err
}

// EachNamed is like Each but also returns the column names.
func (s *Session) EachNamed(ctx context.Context, sql string, columns int, row func(Row)) ([]string, error) {
	var names []string
	err := s.query(ctx, sql, maxRows, func(all []string) error {
		if names = slices.Clone(all); columns > 0 && len(names) != columns {
			return fmt.Errorf("the answer has %d columns (%v), not %d", len(names), names, columns)
		}
		return nil
	}, row)
	return names, err
}
