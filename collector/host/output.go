package host

import (
	"context"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
)

// ReadOutput returns the end of what a node's container has printed, whatever its server logs to; nil if it cannot be
// read.
func ReadOutput(ctx context.Context, w transport.Transport, name string) *History {
	r := Reader{ctx: ctx, transport: w, host: name}
	return r.containerLog()
}

// containerLog returns the tail of the container's output, or nil if unavailable.
func (r *Reader) containerLog(options ...string) *History {
	if !r.transport.InContainer() {
		return nil
	}
	for lines := tailLines; lines > 100; lines /= 4 {
		out, err := r.transport.ContainerEnd(r.ctx, r.host, lines, options...)
		if err != nil {
			return nil
		}
		if out.Truncated {
			continue // the newest lines are missing
		}
		h := &History{Text: string(out.Stdout) + string(out.Stderr), Zone: time.UTC} // the default in common images
		h.Truncated = strings.Count(h.Text, "\n") >= lines
		if zone, err := r.run("date", "+%z"); err == nil {
			if told, err := historyOf("", zone); err == nil {
				h.Zone = told.Zone
			}
		}
		return h
	}
	return nil
}
