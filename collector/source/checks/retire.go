package checks

import (
	"context"

	"github.com/galeratop/galeratop/collector/source"
	"github.com/galeratop/galeratop/model"
)

func (c *Site) retireLeft() source.Source {
	return &source.Of[bool]{
		ID: "retire-left", Timeout: timeout, Wait: source.UsualWait,
		Applies: func(j source.Job) bool {
			return c.RetireLeft != nil && c.Hosts.Known() && j.Node.Link == model.LinkDown
		},
		Due: func(j source.Job, _ *bool) bool { return j.Age() >= timeout },
		Read: func(_ context.Context, j source.Job, left *bool) error {
			*left = c.RetireLeft(j.Snapshot, j.Node)
			return nil
		},
		Put: func(j source.Job, left bool) { j.Node.Found.RetireLeft = left },
	}
}
