package cli

import (
	"context"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"
)

func TestASlowOrHungServerDoesNotHideThatAPasswordIsNeeded(t *testing.T) {
	denied := &mysql.MySQLError{Number: 1045}
	servers := map[string]struct {
		after time.Duration
		err   error
	}{
		"open": {}, "denies": {0, denied}, "slow": {4 * time.Second, denied},
		"down": {0, syscall.ECONNREFUSED}, "hung": {time.Hour, nil},
	}
	login := func(ctx context.Context, name string) error {
		select {
		case <-time.After(servers[name].after):
			return servers[name].err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	for _, c := range []struct {
		names             []string
		refused, answered bool
		takes             time.Duration
	}{
		{[]string{"open", "denies"}, false, true, 0},
		{[]string{"down", "denies", "open"}, true, true, 0},
		{[]string{"slow", "slow", "slow"}, true, true, 4 * time.Second},
		{[]string{"hung", "denies"}, true, true, nextLoginAfter},
		{[]string{"down", "down"}, false, false, 0},
		{[]string{"hung", "down"}, false, false, startTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			begin := time.Now()
			refused, answered := firstLogin(t.Context(), c.names, login)
			if refused != c.refused || answered != c.answered {
				t.Errorf("%v: refused %t, answered %t", c.names, refused, answered)
			}
			if took := time.Since(begin); took != c.takes {
				t.Errorf("%v: it took %v", c.names, took)
			}
		})
	}
}
