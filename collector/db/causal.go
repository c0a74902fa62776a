package db

import (
	"context"
	"errors"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// CausalRead times a read that waits until the node has applied all that the cluster had committed. That sends one message
// to the group, and no write-set. It leaves wsrep_sync_wait on and may hang, so it needs a connection of its own.
var CausalRead = &Statement{
	Name: "causal read", Subject: model.SubjectCausalRead,
	Cadence: Cadence{
		Visible: 1800 * time.Millisecond, // every other tick
		Unless:  func(s *model.Sample) bool { return s.Status.State() != model.StateSynced },
	},
	Start: func(s *model.Sample) { s.Slow.CausalRead = &model.CausalRead{} },
	Then:  (*Session).timeCausalRead,
}

// causalStatusAge is how long a node counts as Synced. One that was frozen for longer may have been evicted meanwhile.
// A causal read that is in flight when it learns that never ends, and neither does the server's shutdown.
const causalStatusAge = 3 * time.Second

var errStatusTooOld = errors.New("the node has stalled, and may no longer be a member")

func (s *Session) timeCausalRead(ctx context.Context, sample *model.Sample) error {
	begin := time.Now()
	if err := s.Exec(ctx, "SET SESSION wsrep_sync_wait = 1"); err != nil {
		return err
	}
	if !sample.At.IsZero() && time.Since(sample.At) > causalStatusAge {
		return errStatusTooOld
	}
	roundTrip := time.Since(begin)
	err := s.Rows(ctx, threads.CausalRead, 1, func(Row) {})
	sample.Slow.CausalRead.Waited = max(time.Since(begin)-2*roundTrip, 0)
	return err
}
