package cli

import (
	"cmp"
	"context"
	"io"
	"os"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// progress is one line on standard error that is overwritten, if that is a terminal.
type progress struct {
	out   io.Writer
	shown time.Time
}

func (std *streams) newProgress() *progress {
	if terminalOf(std.err) == nil || os.Getenv("TERM") == "dumb" {
		return &progress{out: io.Discard}
	}
	return &progress{out: std.err, shown: time.Now()}
}

func (p *progress) show(text string) {
	const every, width = 250 * time.Millisecond, 78
	if time.Since(p.shown) >= every {
		p.shown = time.Now()
		_, _ = io.WriteString(p.out, "\r"+model.Printable(text, width)+ansi.EraseLineRight)
	}
}

func (p *progress) clear() { _, _ = io.WriteString(p.out, "\r"+ansi.EraseLineRight) }

// reading returns a reader that shows how far it is, and ends with ctx.
func (p *progress) reading(ctx context.Context, name string, r io.Reader) io.Reader {
	var done int64
	size := ""
	if info, err := os.Stat(name); err == nil && info.Size() > 0 {
		size = " of " + humanize.Bytes(info.Size())
	}
	return readerFunc(func(into []byte) (int, error) {
		n, err := r.Read(into)
		done += int64(n)
		p.show("Read " + humanize.Bytes(done) + size + ": " + name)
		return n, cmp.Or(ctx.Err(), err)
	})
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(into []byte) (int, error) { return f(into) }
