package draw

// TooEarly is the message for a key that was typed ahead.
const TooEarly = "key ignored: it came before you could read this"

// Question is the form of a question that has no plan behind it. Its texts are redacted already.
type Question struct {
	Word, Title, Risk string
	Effects           []string
	Prompt            string
	Early             bool // a key came too early to be the answer
}

// Over draws the question over a pane.
func (q *Question) Over(k Kit, pane []string, width, height int) []string {
	b := BoxIn(width, height)
	b.Word, b.Style = q.Word, k.St.Title
	var lines []string
	add := func(st Style, mark, text string) {
		for _, part := range Wrap(text, b.Width-Cells(mark)-2, 0) {
			lines = append(lines, k.Line(b.Width).To(1).Put(st, mark+part).String())
			mark = k.Line(Cells(mark)).String()
		}
	}
	add(k.St.Title, "", q.Title)
	if q.Risk != "" {
		add(k.St.Warn, k.G.Level[2]+" ", q.Risk)
	}
	for _, text := range q.Effects {
		add(k.St.Text, k.G.Dot+" ", text)
	}
	lines = lines[:max(0, min(len(lines), b.Height-2))]
	note := k.Line(b.Width).To(1)
	if q.Early {
		note.Put(k.St.Notice, TooEarly)
	}
	lines = append(lines, note.String(), k.Line(b.Width).Put(k.St.Alert, " "+q.Prompt+" ").String())
	return b.Over(k, pane, lines, width, height)
}

// YesOrNo words a question that y answers, as in "Run this?  y runs it, n cancels".
func YesOrNo(question, yes string) string { return question + "  y " + yes + ", n cancels" }
