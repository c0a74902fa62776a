package collector

import (
	"context"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
)

// Data grows slowly, and the statement visits every tablespace.
const (
	sizeInterval = time.Hour
	sizeRetry    = 5 * time.Minute
	sizeTimeout  = 5 * time.Second
)

// dataSize is what one member has said of the size of its data.
type dataSize struct {
	bytes model.Num
	errand
}

// fillDataSize adds the size of the data if a probe limits how long an SST may take.
func (a *assembler) fillDataSize(s *model.Snapshot) {
	d := &a.dataSize
	i := slices.IndexFunc(s.Nodes, func(n *model.Node) bool { return n.Synced() && n.Pod != nil && n.Pod.ProbeLimit > 0 })
	if i >= 0 && d.isDue(s.At) {
		address, sparePort := s.Nodes[i].Address, s.Nodes[i].Sample.Server.SparePort
		a.send("the size of the data", &d.errand, s.At, sizeTimeout, func(ctx context.Context) func() {
			var bytes model.Num
			if session, err := ask.Dial(ctx, a.c.options.Driver, address, sparePort); err == nil {
				bytes, _ = session.DataSize(ctx) // it stays unknown
				session.Close()
			}
			return func() { d.take(bytes) }
		})
	}
	s.DataSize, s.Looking = d.bytes, s.Looking || d.awaited()
}

func (d *dataSize) take(bytes model.Num) {
	d.due = time.Now().Add(sizeRetry)
	if bytes.Known {
		d.bytes, d.due = bytes, time.Now().Add(sizeInterval)
	}
}
