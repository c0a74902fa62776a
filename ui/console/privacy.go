package console

import (
	"slices"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/table"
)

// Sensitive text (statement literals, client users and hosts) passes through these methods on its way to the screen, a
// filter or the clipboard. Panes keep the raw values, because kills and inspections need a thread's real identity.
// Toggling privacy therefore takes effect at once, even when paused or rewound.

// Query returns a statement, with literals masked in privacy mode.
func (e *Env) Query(text string) string {
	if !e.Privacy {
		return text
	}
	return e.redactor().Query(text)
}

// User returns an account name, or its pseudonym in privacy mode.
func (e *Env) User(name string) string {
	if !e.Privacy || e.Snap.Private {
		return name
	}
	return e.redactor().User(name)
}

// Host returns a client address, or its pseudonym in privacy mode.
func (e *Env) Host(address string) string {
	if !e.Privacy || e.Snap.Private {
		return address
	}
	return e.redactor().Host(address)
}

// Redact masks statements and clients in the text of a finding or event, in privacy mode.
func (e *Env) Redact(text string) string {
	if !e.Privacy || e.Snap.Private {
		return text
	}
	text, marks := e.redactor().Mask(text, e.marksOf(text))
	e.private.Remember(marks, &text) // for Spans
	return text
}

// marksOf returns the marks of a sentence of a recent finding, an event or a health check, or nil.
func (e *Env) marksOf(text string) []model.Mark {
	r := e.redactor()
	if marks := r.Marks(text); marks != nil {
		return marks
	}
	if marks := marksIn(e.Snap.Findings, text); marks != nil {
		return marks
	}
	for i := len(e.Log.All) - 1; i >= 0; i-- {
		if v := &e.Log.All[i]; v.Text == text {
			r.Remember(v.Marks, &v.Text)
			return v.Marks
		}
	}
	for _, check := range e.Health {
		if found := check.Last.Found; found != nil {
			if marks := marksIn(found.Findings, text); marks != nil {
				r.Remember(marks, &text)
				return marks
			}
		}
	}
	return nil
}

func marksIn(findings []model.Finding, text string) []model.Mark {
	for i := range findings {
		f := &findings[i]
		if in := slices.IndexFunc(f.Texts(), func(own *string) bool { return *own == text }); in >= 0 && mark.Fit(f.Marks, f.Texts()...) {
			return mark.Shift(mark.Of(f.Marks, in), 0)
		}
	}
	return nil
}

// RedactEvent is Redact for the text of any event.
func (e *Env) RedactEvent(v *model.Event) string { return e.event(v).Text }

func (e *Env) event(v *model.Event) model.Event {
	if !e.Privacy || e.Snap.Private {
		return *v
	}
	return e.redactor().Event(v)
}

// LearnPlan lets RedactPlan know the marks of a plan's sentences. Without them it masks whatever they have in quotes.
func (e *Env) LearnPlan(p *actions.Plan) {
	for text, marks := range p.Marks {
		e.redactor().Remember(marks, &text)
	}
}

// RedactPlan is Redact for the text of an action, which may contain accounts and server messages but no client
// statements. Numbers are kept.
func (e *Env) RedactPlan(text string) string {
	if !e.Privacy || e.Snap.Private {
		return text
	}
	return e.redactor().Action(text)
}

// RedactError is Redact for a server message, which may quote an account.
func (e *Env) RedactError(text string) string {
	if !e.Privacy || e.Snap.Private {
		return text
	}
	return e.redactor().Error(text)
}

// RedactLogLine is Redact for a line of an error log.
func (e *Env) RedactLogLine(text string) string {
	if !e.Privacy {
		return text
	}
	return e.redactor().LogLine(text)
}

// Setting returns a variable's value, masked as needed in privacy mode.
func (e *Env) Setting(name, value string) string {
	if !e.Privacy {
		return value
	}
	return privacy.MaskSetting(name, value)
}

// RedactRow masks a row of settings in place, in privacy mode.
func (e *Env) RedactRow(r *configuration.Row) {
	if !e.Privacy {
		return
	}
	for i := range r.Cells {
		a := &r.Cells[i].Assignment
		a.Value, a.Default, a.By = e.Setting(r.Name, a.Value), e.Setting(r.Name, a.Default), e.User(a.By)
	}
}

// State masks a thread state like a query: stored procedures can put arbitrary text there.
func (e *Env) State(text string) string { return e.Query(text) }

// Object masks a lock name like a query: clients choose the names of user locks.
func (e *Env) Object(name string) string { return e.Query(name) }

// FilterText returns a filter's text. Privacy mode hides it, since it may name people.
func (e *Env) FilterText(f *table.Filter) string {
	if e.Privacy {
		return e.G.Ellipsis
	}
	return f.String()
}

// LearnClients registers a snapshot's clients and sentences with the redactor. It runs even with privacy off: text about clients that
// are long gone may be on screen when P is pressed.
func (e *Env) LearnClients(s *model.Snapshot) {
	if e.private == nil {
		e.private = privacy.NewRedactor()
	}
	if e.learned == s || s == nil {
		return
	}
	e.learned = s
	e.private.RememberAll(s)
	if !s.Private {
		e.private.Learn(s)
	}
}

// redactor returns a redactor that knows all clients seen so far.
func (e *Env) redactor() *privacy.Redactor {
	e.LearnClients(e.Snap)
	return e.private
}
