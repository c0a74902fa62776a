package privacy

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// part masks one marked part of a sentence.
func (r *Redactor) part(kind model.MarkKind, text string) string {
	switch kind {
	case model.MarkStatement, model.MarkLabel:
		return r.Query(text)
	case model.MarkUser:
		return r.User(text)
	case model.MarkHost:
		return r.Host(text)
	case model.MarkMessage:
		return r.maskStatements(r.Error(text))
	case model.MarkLogLine:
		return r.LogLine(text)
	}
	return "?" // a kind of a newer galeratop
}

// Mask masks the marked parts of a sentence, and returns where they are afterwards. If marks is nil or does not fit,
// it searches the sentence for what may be a client's.
func (r *Redactor) Mask(text string, marks []model.Mark) (string, []model.Mark) {
	marks = mark.Shift(marks, 0)
	if !mark.Fit(marks, &text) {
		return r.unmarked(text), nil
	}
	if len(marks) == 0 {
		return text, marks
	}
	var out strings.Builder
	done := 0
	for i := range marks {
		m := &marks[i]
		out.WriteString(text[done:m.From])
		masked := r.part(m.Kind, text[m.From:m.To])
		done, m.From, m.To = m.To, out.Len(), out.Len()+len(masked)
		out.WriteString(masked)
	}
	return out.String() + text[done:], marks
}

// Finding returns a redacted copy of f.
func (r *Redactor) Finding(f *model.Finding) model.Finding {
	out := *f
	out.Evidence, out.Do, out.Marks = slices.Clone(f.Evidence), slices.Clone(f.Do), nil
	out.Blame.Form, out.Blame.User = "", ""
	// The node goes too, or all of it would be offered in place of one account.
	out.Blame.Subject, out.Blame.Node, out.Blame.Tables = "", "", nil
	texts := out.Texts()
	if !mark.Fit(f.Marks, texts...) {
		for _, text := range texts {
			*text = r.unmarked(*text)
		}
		out.Why = r.maskStatements(f.Why)
		return out
	}
	out.Marks = make([]model.Mark, 0, len(f.Marks))
	for in, text := range texts {
		var marks []model.Mark
		*text, marks = r.Mask(*text, mark.Of(f.Marks, in))
		for _, m := range marks {
			m.In = in
			out.Marks = append(out.Marks, m)
		}
	}
	return out
}

// Event returns a redacted copy of e.
func (r *Redactor) Event(e *model.Event) model.Event {
	out := *e
	out.Text, out.Marks = r.Mask(e.Text, e.Marks)
	return out
}

// headline redacts the headline so that it still has the worst finding's title.
func (r *Redactor) headline(s *model.Snapshot, redacted []model.Finding) model.Headline {
	h := s.Headline
	switch marks := headlineMarks(s); {
	case marks != nil || len(redacted) == 0 || h.Suffix == "":
		h.Text, _ = r.Mask(h.Text, marks)
	default:
		h.Text = redacted[0].Title + r.maskStatements(h.Suffix)
	}
	h.Suffix = r.maskStatements(h.Suffix)
	return h
}

// headlineMarks returns the marks of the title in the headline. The rest of it tells only of nodes.
func headlineMarks(s *model.Snapshot) []model.Mark {
	if !s.Marked {
		return nil
	}
	for i := range s.Findings {
		f := &s.Findings[i]
		if at := strings.LastIndex(s.Headline.Text, f.Title); at >= 0 {
			return mark.Shift(mark.Of(f.Marks, 0), at)
		}
	}
	return []model.Mark{}
}
