package actions

import (
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// Split turns the drafts in a plan's descriptions, and in more, into plain text and notes their marks in Marks. A planner
// calls it last, if those texts quote clients and servers only in marked parts; see package mark. The evidence of checks
// is left out, because it passes on errors from anywhere.
func (p *Plan) Split(more ...*string) {
	drafts := append([]*string{&p.Title, &p.Verify, &p.Undo}, more...)
	for i := range p.Predictions {
		drafts = append(drafts, &p.Predictions[i].Text)
	}
	for i := range p.Checks {
		drafts = append(drafts, &p.Checks[i].Text)
	}
	for i := range p.Steps {
		drafts = append(drafts, &p.Steps[i].About)
	}
	for i := range p.Excluded {
		drafts = append(drafts, &p.Excluded[i].What, &p.Excluded[i].Reason)
	}
	p.Marks = make(map[string][]model.Mark, len(drafts))
	for _, draft := range drafts {
		marks := mark.Split(draft)
		p.Marks[*draft] = marks
	}
}
