package db

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
)

func TestLinksAreNotListedWhileWeStopThem(t *testing.T) {
	const stop, list = "STOP ALL SLAVES", "SHOW ALL SLAVES STATUS"
	var listings atomic.Int64
	var stopped atomic.Bool
	arrived := make(chan struct{})
	address := hostile(t, func(c net.Conn, sql string) {
		answer := resultSet([]string{"a"})
		switch {
		case sql == stop:
			close(arrived)
			return
		case sql == list:
			listings.Add(1)
		case sql == showList && !stopped.Load():
			answer = resultSet(make([]string, 8), []string{"7", "mon", "", "", "Query", "20", "", stop})
		}
		_, _ = c.Write(answer)
	})
	open := func() *Session {
		w, err := connect(t.Context(), accountAt(address))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(w.close)
		return &Session{Wire: w, Server: model.Server{UUID: address}}
	}
	action, poller := open(), open()
	read := func(ctx context.Context) error { return poller.Each(ctx, list, 0, func(Row) {}) }
	patient, giveUp := context.WithCancel(t.Context())
	answered := make(chan error, 1)
	go func() { answered <- action.Exec(patient, stop) }()
	<-arrived

	brief, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := read(brief); err == nil || listings.Load() != 0 {
		t.Errorf("%d listings during the STOP, want none: %v", listings.Load(), err)
	}
	giveUp()
	if <-answered == nil {
		t.Error("the STOP that was given up has succeeded")
	}
	if err := read(t.Context()); !errors.Is(err, cost.ErrRefused) || listings.Load() != 0 {
		t.Errorf("%d listings while the server goes on with the STOP, want none: %v", listings.Load(), err)
	}
	stopped.Store(true)
	if err := read(t.Context()); err != nil || listings.Load() != 1 {
		t.Errorf("%d listings after the STOP, want one: %v", listings.Load(), err)
	}
}
