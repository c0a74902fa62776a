package db

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"

	"github.com/galeratop/galeratop/collector/db/cost"
)

func TestAnAbandonedStatementIsNotSentAgainWhileItRuns(t *testing.T) {
	const list = "SELECT 1 FROM information_schema.INNODB_TRX"
	var sent atomic.Int64
	var runs atomic.Bool
	patient, giveUp := context.WithCancel(t.Context())
	address := hostile(t, func(c net.Conn, sql string) {
		answer := resultSet([]string{"a", "b"})
		switch {
		case sql == list && sent.Add(1) == 1:
			runs.Store(true)
			giveUp()
			return
		case sql == "SHOW PROCESSLIST" && runs.Load():
			answer = resultSet(make([]string, 8), []string{"7", "mon", "", "", "Query", "10", "", list})
		}
		_, _ = c.Write(answer)
	})
	read := func(ctx context.Context) error {
		w, err := connect(ctx, accountAt(address))
		if err != nil {
			t.Fatal(err)
		}
		defer w.close()
		return (&Session{Wire: w}).Each(ctx, list, 0, func(Row) {})
	}
	if err := read(patient); !Broken(err) {
		t.Fatal(err)
	}
	if err := read(t.Context()); !errors.Is(err, cost.ErrRefused) || Broken(err) || sent.Load() != 1 {
		t.Errorf("sent %d times: %v", sent.Load(), err)
	}
	runs.Store(false)
	if err := read(t.Context()); err != nil || sent.Load() != 2 {
		t.Errorf("sent %d times: %v", sent.Load(), err)
	}
}
