package ddlimpact

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/sqltext"
)

// grammar is what only the server knows about a text. It runs none of it.
type grammar interface {
	syntax(context.Context, catalog.Text) error
	assignment(context.Context, ddl.Setting) error
	builtIn(ctx context.Context, word string) (bool, error)
}

func (n *node) syntax(ctx context.Context, t catalog.Text) error {
	_, err := read(ctx, n, func(ctx context.Context, s *db.Session, t catalog.Text) (bool, error) {
		return true, catalog.Syntax(ctx, s, t)
	}, t)
	return err
}

var bareValue = lazy.Regexp(`(?i)^(\d+(\.\d+)?|true|false|null)$`)

func (n *node) assignment(ctx context.Context, setting ddl.Setting) error {
	value := setting.Value
	if !bareValue().MatchString(value) {
		value = quote.Literal(value)
	}
	_, err := read(ctx, n, func(ctx context.Context, s *db.Session, name string) (bool, error) {
		return true, catalog.Assignment(ctx, s, name, value)
	}, setting.Name)
	return err
}

func (n *node) builtIn(ctx context.Context, word string) (bool, error) {
	return read(ctx, n, catalog.BuiltIn, word)
}

// quoted matches a string, which in a statement on accounts may be a password.
var quoted = lazy.Regexp(`'(?:[^'\\]|\\.|'')*'|"(?:[^"\\]|\\.|"")*"`)

// checkSyntax has the server read each word, also those that our grammar passes over, such as a statement that a missing
// semicolon has joined to this one. It returns false if the server objects.
func (m *migration) checkSyntax(ctx context.Context, r *Result, s *ddl.Statement) bool {
	text := catalog.Text{SQL: strings.ToValidUTF8(r.SQL, "?"), Mode: m.value("sql_mode"), Schema: m.Schema}
	if s.Kind == ddl.Account {
		text.SQL = quoted().ReplaceAllString(r.SQL, "'x'")
	}
	form := sqltext.MaskLiterals(r.SQL) // thousands of INSERTs may differ only in their values
	if s.Kind == ddl.Empty || m.parsed[form] {
		return true
	}
	err := m.grammar.syntax(ctx, text)
	m.parsed[form] = err == nil
	var refusal *catalog.Refusal
	switch {
	case errors.As(err, &refusal):
		r.note(NotUnderstood, Unknown, "the server does not take it: %s", m.words(refusal))
		m.doubts.add(r, true)
	case err != nil && s.Skipped:
		r.note(NotChecked, Unknown, "its syntax is not checked: %v", err)
	}
	return refusal == nil
}

// words returns what the server says, from the place in the statement on.
func (m *migration) words(refusal *catalog.Refusal) string {
	text := refusal.Text
	if _, place, found := strings.Cut(text, " near '"); found {
		place, _, _ = strings.Cut(place, "' at line")
		text = "is a semicolon missing, or a name not quoted? It stops at: " + sqltext.HideSecrets(place)
	}
	if m.Private {
		return sqltext.MaskLiterals(text)
	}
	return text
}

// checkCalls notes code that a statement would run, and that its text does not show.
func (m *migration) checkCalls(ctx context.Context, r *Result, w ddl.Words) {
	for _, f := range m.storedCalls(ctx, r, w) {
		m.need(r, refused, ddl.Name{Schema: f.Schema}, "EXECUTE")
		at := m.find(ctx, r, ddl.AFunction, f)
		if at < 0 || !m.plainCode(ctx, r, m.programs[f.Schema][at].Body, "insert") {
			r.note(RunsCode, Unknown, "it calls the stored function %s, which does not exist or is not judged", f)
			m.doubts.add(r, true)
		}
	}
	if w.Says("outfile", "dumpfile") {
		r.note(RunsCode, Unknown, "it writes a file on one node")
	}
}

// plainCode reports whether a program only computes values, or inserts single rows, and has none of the other words.
func (m *migration) plainCode(ctx context.Context, r *Result, body string, others ...string) bool {
	w, err := ddl.WordsOf(body, m.Schema, m.on(m.defaults))
	more := w.Says("update", "delete", "replace", "call", "signal", "select", "while", "loop", "repeat", "for", "@") || w.Says(others...)
	return err == nil && body != "" && len(body) < sqltext.DigestLimit && !more && w.Sequences == nil && m.storedCalls(ctx, r, w) == nil
}

func (m *migration) storedCalls(ctx context.Context, r *Result, w ddl.Words) (stored []ddl.Name) {
	for _, f := range w.Calls {
		word := strings.ToLower(f.Table)
		if _, asked := m.builtIn[word]; !asked && f.Schema == "" {
			is, err := m.grammar.builtIn(ctx, word)
			if err != nil {
				r.note(NotChecked, Unknown, "it is not known what %s() is: %v", f.Table, err)
				continue
			}
			m.builtIn[word] = is
		}
		if f.Schema == "" && m.builtIn[word] {
			continue
		}
		if f.Schema == "" {
			f.Schema = m.Schema
		}
		stored = append(stored, f)
	}
	return slices.Compact(stored)
}
