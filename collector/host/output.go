package host

import "context"

// ReadOutput returns the end of what a node's container has printed, whatever its server logs to; nil if it cannot be read.
func ReadOutput(ctx context.Context, w Transport, name string) *History {
	r := reader{ctx: ctx, transport: w, host: name}
	return r.containerLog()
}
