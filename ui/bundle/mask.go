package bundle

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
)

// masked returns a copy of a snapshot without the data of clients, and without the owners of home directories.
func (b *bundle) masked(s *model.Snapshot) *model.Snapshot {
	out := *b.redactor.Snapshot(s)
	out.Findings, out.Events = slices.Clone(out.Findings), slices.Clone(out.Events)
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Evidence, f.Do = slices.Clone(f.Evidence), slices.Clone(f.Do)
		b.maskHomes(&f.Marks, f.Texts()...)
	}
	for i := range out.Events {
		b.maskHomes(&out.Events[i].Marks, &out.Events[i].Text)
	}
	return &out
}

// maskHomes drops the marks of texts that it changes, since they no longer fit.
func (b *bundle) maskHomes(marks *[]model.Mark, texts ...*string) {
	for _, text := range texts {
		if masked := b.redactor.Homes(*text); masked != *text {
			*text, *marks = masked, nil
		}
	}
}

// person names who acted. The machine of user@machine is left out.
func (b *bundle) person(who string) string {
	who, _, _ = strings.Cut(who, "@")
	if b.redactor == nil {
		return who
	}
	return b.redactor.User(who)
}

// isOwnText reports whether galeratop has written all of a run's title and commands. Those of other actions may quote
// statements, accounts and values.
func isOwnText(r *actions.PastRun) bool {
	return service.IsAction(r.Action) || nodes.NameOf(r.Action) != ""
}

// planned masks the title of a run, or one of its commands.
func (b *bundle) planned(r *actions.PastRun, text string) string {
	if b.redactor == nil || isOwnText(r) {
		return text
	}
	return b.redactor.Sentence(text)
}

// outcome masks what came of a run, which may pass on the words of a server.
func (b *bundle) outcome(r *actions.PastRun, text string) string {
	text = secret.Stored(text)
	if b.redactor != nil && isOwnText(r) {
		return b.redactor.Action(text)
	}
	return b.planned(r, text)
}
