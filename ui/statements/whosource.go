package statements

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/draw"
)

// whoNote is a sentence around a list of nodes.
type whoNote struct {
	before, after string
	st            draw.Style
}

// sources explains where the numbers come from. Nodes of which the same is said share a sentence.
func (p *who) sources() (out []styledText) {
	var notes lists.Groups[whoNote, string]
	for i := range p.from {
		for _, note := range p.notes(&p.from[i]) {
			notes.Add(note, p.from[i].Name)
		}
	}
	slices.SortStableFunc(notes.Keys, func(a, b whoNote) int { return cmp.Compare(p.urgency(b), p.urgency(a)) })
	for _, note := range notes.Keys {
		out = append(out, styledText{note.before + nodeList(notes.Of[note], len(p.from)) + note.after, note.st})
	}
	return out
}

// urgency orders the notes, since a small screen cuts off the last.
func (p *who) urgency(note whoNote) int {
	return slices.Index([]draw.Style{p.e.St.Notice, p.e.St.Text, p.e.St.Warn}, note.st)
}

func (p *who) notes(s *topsql.GroupSource) []whoNote {
	st, ofRows := p.e.St, p.by == topsql.BySchema || p.by == topsql.ByTable
	if s.Unread != "" {
		return []whoNote{{"No threads from ", ": " + p.e.RedactError(s.Unread) + ".", st.Warn}}
	}
	notes := []whoNote{p.origin(s, ofRows)}
	add := func(applies bool, note whoNote) {
		if applies {
			notes = append(notes, note)
		}
	}
	add(s.Grant != "", whoNote{"On ", " the account needs GRANT " + withScope(s.Grant) + ".", st.Warn})
	add(s.Partial, whoNote{"Not all connections of ", " were read.", st.Notice})
	add(s.Cut, whoNote{"On ", " only the " + p.Of + " that were busiest since the start are counted.", st.Notice})
	add(s.Glance && ofRows, whoNote{"Tables may be missing on ", ": statements were cut at 100 characters.", st.Dim})
	return notes
}

func (p *who) origin(s *topsql.GroupSource, ofRows bool) whoNote {
	note := whoNote{"Sampled (~) on ", ": rows need performance_schema or userstat.", p.e.St.Text}
	switch {
	case s.Counter != "":
		note.before, note.after = "Counted by "+string(s.Counter)+" on ", ""
		if s.Span < topsql.Window*3/4 {
			note.after = " since opening"
		}
		if ofRows {
			note.after += "; time is sampled (~)"
		}
		note.after += "."
	case s.Pending && (p.e.Top.Past || p.e.Behind > 0 || p.e.PastTop != nil):
		note.after = ": the counters of that time were not kept."
	case s.Pending:
		note.after = "; counters follow where there are any."
	case s.Grant != "":
		note.after = "."
	}
	return note
}
