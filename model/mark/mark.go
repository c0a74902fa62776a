package mark

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/model"
)

// In a draft, a part stands between one of Unicode's noncharacters, which tells its kind, and end. No text of a server
// has them, since model.Printable drops them, and wrap drops them again.
const (
	end   = '\uFDD0'
	first = end + 1
)

var kinds = [...]model.MarkKind{model.MarkStatement, model.MarkLabel, model.MarkUser, model.MarkHost, model.MarkMessage, model.MarkLogLine}

// prefix is what the UTF-8 of all signs begins with.
const prefix = "\xef\xb7"

func isSign(r rune) bool { return r >= end && int(r-first) < len(kinds) }

func wrap(kind model.MarkKind, text string) string {
	if text == "" {
		return ""
	}
	if strings.Contains(text, prefix) {
		text = strings.Map(dropSign, text)
	}
	return string(first+rune(slices.Index(kinds[:], kind))) + text + string(end) //nolint:gosec // there are six kinds
}

func dropSign(r rune) rune {
	if isSign(r) {
		return -1
	}
	return r
}

// Statement marks a client's statement.
func Statement(sql string) string { return wrap(model.MarkStatement, sql) }

// Label marks a text that clients can choose, such as a thread's state or the name of a lock.
func Label(text string) string { return wrap(model.MarkLabel, text) }

// User marks the name of an account.
func User(name string) string { return wrap(model.MarkUser, name) }

// Host marks a client's host, with or without a port. Nodes are not marked: their names and addresses are public.
func Host(address string) string { return wrap(model.MarkHost, address) }

// Client returns user@host of a thread, both marked.
func Client(p *model.Process) string { return User(p.User) + "@" + Host(p.Host) }

// Message marks what a server or a program answered.
func Message(text string) string { return wrap(model.MarkMessage, text) }

// LogLine marks a line of an error log.
func LogLine(text string) string { return wrap(model.MarkLogLine, text) }

// Split turns drafts into plain text, in place, and returns their marks. The result is never nil. A part whose end was
// cut off reaches to the end of its text.
func Split(drafts ...*string) []model.Mark {
	marks := []model.Mark{}
	for in, draft := range drafts {
		if !strings.Contains(*draft, prefix) {
			continue
		}
		var plain strings.Builder
		for rest, open := *draft, model.MarkKind(""); rest != ""; {
			text, sign := rest, end
			if at := strings.IndexFunc(rest, isSign); at >= 0 {
				text = rest[:at]
				sign, _ = utf8.DecodeRuneInString(rest[at:])
			}
			if open != "" && text != "" {
				marks = append(marks, model.Mark{Kind: open, In: in, From: plain.Len(), To: plain.Len() + len(text)})
			}
			plain.WriteString(text)
			rest, open = rest[min(len(rest), len(text)+utf8.RuneLen(end)):], ""
			if sign != end {
				open = kinds[sign-first]
			}
		}
		*draft = plain.String()
	}
	return marks
}

// Plain returns a draft without its marks.
func Plain(draft string) string {
	Split(&draft)
	return draft
}

// Finding returns a finding whose sentences were drafts in plain text, with its marks.
func Finding(f model.Finding) model.Finding {
	f.Do, f.Evidence = slices.Clone(f.Do), slices.Clone(f.Evidence)
	f.Marks = Split(f.Texts()...)
	return f
}

// Of returns the marks of one of several texts. It is nil if marks is.
func Of(marks []model.Mark, in int) []model.Mark {
	from := 0
	for from < len(marks) && marks[from].In < in {
		from++
	}
	to := from
	for to < len(marks) && marks[to].In == in {
		to++
	}
	return marks[from:to:to]
}

// Fit reports whether marks can belong to texts. Those of a damaged file may not, nor those of a text changed since.
func Fit(marks []model.Mark, texts ...*string) bool {
	var last model.Mark
	for _, m := range marks {
		inOrder := m.In > last.In || (m.In == last.In && m.From >= last.To)
		if !inOrder || m.In >= len(texts) || m.From < 0 || m.From >= m.To || m.To > len(*texts[m.In]) {
			return false
		}
		last = m
	}
	return marks != nil
}

// Shift returns the marks of a text for a longer one, in which it begins at the given byte.
func Shift(marks []model.Mark, by int) []model.Mark {
	marks = slices.Clone(marks)
	for i, m := range marks {
		marks[i] = model.Mark{Kind: m.Kind, From: m.From + by, To: m.To + by}
	}
	return marks
}
