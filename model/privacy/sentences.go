package privacy

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// sentencesKept is the size of one generation of sentences.
const sentencesKept = 2048

// sentences has the marks of recent sentences by their text, since screens hand on nothing but the text. Those that
// were not asked for or seen again for a whole generation are forgotten.
type sentences struct{ young, old map[string][]model.Mark }

// put prefers, of two sentences with the same text, the one that has more to mask.
func (s *sentences) put(text string, marks []model.Mark) {
	if known := s.get(text); known != nil && len(known) >= len(marks) {
		return
	}
	s.keep(text, marks)
}

func (s *sentences) keep(text string, marks []model.Mark) {
	if s.young == nil || len(s.young) >= sentencesKept {
		s.young, s.old = make(map[string][]model.Mark), s.young
	}
	s.young[text] = marks
}

func (s *sentences) get(text string) []model.Mark {
	marks := s.young[text]
	if marks == nil && s.old[text] != nil {
		marks = s.old[text]
		s.keep(text, marks)
	}
	return marks
}

// Remember lets Sentence know texts by their marks. It does nothing if they have none that fit.
func (r *Redactor) Remember(marks []model.Mark, texts ...*string) {
	if !mark.Fit(marks, texts...) {
		return
	}
	for in, text := range texts {
		r.sentences.put(*text, mark.Of(marks, in))
	}
}

// RememberAll calls Remember for the findings and the headline of a snapshot.
func (r *Redactor) RememberAll(s *model.Snapshot) {
	for i := range s.Findings {
		r.Remember(s.Findings[i].Marks, s.Findings[i].Texts()...)
	}
	r.Remember(headlineMarks(s), &s.Headline.Text)
}

// Marks returns the marks of a remembered sentence, or nil.
func (r *Redactor) Marks(text string) []model.Mark { return r.sentences.get(text) }

// Sentence redacts prose. Of a remembered sentence it masks the marked parts; any other is searched for statements and
// for known accounts and hosts.
func (r *Redactor) Sentence(text string) string {
	text, _ = r.Mask(text, r.Marks(text))
	return text
}
