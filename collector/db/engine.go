package db

import (
	"context"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/innodb"
	"github.com/galeratop/galeratop/model"
)

// engineReading lets the transactions and the locks, which are read one after the other, share InnoDB's status.
type engineReading struct {
	innodb.Status
	at time.Time
}

func (s *Session) readEngine(ctx context.Context) error {
	if time.Since(s.engine.at) < time.Second {
		return nil
	}
	// Row locks wait while InnoDB prints. Consoles notice a pile-up in the same second, and their waits would add up.
	const spread = 200 * time.Millisecond
	select {
	case <-time.After(rand.N(spread)): //nolint:gosec // it keeps no secret
	case <-ctx.Done():
	}
	return s.Each(ctx, "SHOW ENGINE INNODB STATUS", 3, func(r Row) {
		s.engine = engineReading{innodb.Parse(r.Raw(2)), time.Now()}
	})
}

func (s *Session) transactionsFromEngine(ctx context.Context, sample *model.Sample) error {
	if err := s.readEngine(ctx); err != nil {
		return err
	}
	list, waiting := &model.Transactions{}, 0
	for i := range s.engine.Transactions {
		t := &s.engine.Transactions[i]
		list.Rows = append(list.Rows, t.Transaction)
		if t.Wait != nil {
			waiting++
		} else if !t.HasView && t.Thread != 0 {
			list.Viewless = append(list.Viewless, t.Thread)
		}
	}
	list.Left = s.engine.left(sample, waiting)
	sample.Slow.Transactions = list
	return nil
}

func (s *Session) waitsFromEngine(ctx context.Context, sample *model.Sample) error {
	if err := s.readEngine(ctx); err != nil {
		return err
	}
	locks := sample.Slow.Locks
	locks.Waits = s.engine.Waits(sample)
	locks.Left = s.engine.left(sample, len(locks.Waits))
	return nil
}

// nameWaitedLocks adds the table, the index and the mode to the pairs of rowWaits. Without InnoDB's status, the pairs
// still tell who blocks whom.
func (s *Session) nameWaitedLocks(ctx context.Context, sample *model.Sample) error {
	waits := sample.Slow.Locks.Waits
	if len(waits) == 0 || waits[0].Object != "" {
		return nil
	}
	switch err := s.readEngine(ctx); {
	case Broken(err):
		return err
	case err != nil:
		return nil //nolint:nilerr // the pairs stand without the names
	}
	requests := map[uint64]*innodb.Wait{}
	for i := range s.engine.Transactions {
		requests[s.engine.Transactions[i].Thread] = s.engine.Transactions[i].Wait
	}
	for i := range waits {
		if request := requests[waits[i].Waiter]; request != nil {
			waits[i].Object = request.Object()
			waits[i].Mode, _, _ = strings.Cut(request.Mode, " ")
		}
	}
	return nil
}

// left returns how many transactions the text lacks at least, by the server's count of those that wait.
func (e *engineReading) left(sample *model.Sample, waiting int) int {
	if !e.Partial {
		return 0
	}
	return max(int(sample.Status.RowLockWaits.V)-waiting, 1)
}
