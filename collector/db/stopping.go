package db

import (
	"context"
	"strings"
	"sync"
	"time"
)

// MariaDB can crash if its links are listed while one is being stopped (MDEV-40298). So among the sessions of this
// process, a listing waits for a STOP, and a STOP for the listings that are under way.

// linkLocks has a *sync.RWMutex for each server's fingerprint.
var linkLocks sync.Map

// stopVerb begins the statements that stop replication.
const stopVerb = "STOP "

// listsLinks recognises MariaDB's listings.
func listsLinks(sql string) bool {
	return sql == "SHOW ALL SLAVES STATUS" || strings.Contains(sql, "information_schema.SLAVE_STATUS")
}

func (s *Session) linkLock() *sync.RWMutex {
	lock, _ := linkLocks.LoadOrStore(s.Server.UUID, new(sync.RWMutex))
	return lock.(*sync.RWMutex) //nolint:forcetypeassert // nothing else is stored
}

// acquire takes a lock unless the context ends first, which a mutex cannot do by itself.
func acquire(ctx context.Context, try func() bool) error {
	for !try() {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (s *Session) stopLinks(ctx context.Context, send func(*wire) error) error {
	lock := s.linkLock()
	if err := acquire(ctx, lock.TryLock); err != nil {
		return err
	}
	defer lock.Unlock()
	err := s.use(ctx, send)
	if Broken(err) { // the server may go on with it
		abandoned.Store(sentTo{s.Server.UUID, stopVerb}, true)
	}
	return err
}

func (s *Session) listLinks(ctx context.Context, send func() error) error {
	lock := s.linkLock()
	if err := acquire(ctx, lock.TryRLock); err != nil {
		return err
	}
	defer lock.RUnlock()
	if err := s.refuseIfRunning(ctx, sentTo{s.Server.UUID, stopVerb}); err != nil {
		return err
	}
	return send()
}
