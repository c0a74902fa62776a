package errorlog

import (
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
)

// Cleaner makes the lines of one log fit to be shown: printable, and without secrets. It must be given all of them in order,
// since a statement may name a password in one line and give it in the next. The zero value is ready for use.
type Cleaner struct {
	before string // the end of the message so far
	hiding bool   // the rest of the message
}

// Clean returns the line with at most limit bytes of its text.
func (c *Cleaner) Clean(l Line, limit int) Line {
	const enough = 100 // for the words that announce a secret
	if l.Stamped || l.Level != Plain {
		*c = Cleaner{}
	}
	text := model.Printable(strings.ReplaceAll(l.Text, "\t", "  "), limit)
	l.Text = hideSecrets(text)
	if joined := c.before + " " + text; c.hiding || c.before != "" && !strings.HasSuffix(hideSecrets(joined), " "+l.Text) {
		l.Text = secret.Hidden
	}
	c.hiding = l.Text != text
	c.before = strings.TrimSpace(c.before + " " + text)
	c.before = c.before[max(0, len(c.before)-enough):]
	l.Text, l.File = strings.Clone(l.Text), strings.Clone(l.File)
	return l
}
