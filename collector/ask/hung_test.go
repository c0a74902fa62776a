package ask

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestAServerThatTakesConnectionsAndSaysNothingHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, _ := net.Pipe()
		cfg := accountAt("db1:3306")
		cfg.DialFunc = func(context.Context, string, string) (net.Conn, error) { return client, nil }
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		_, err := Open(ctx, cfg)
		if f := Failure(cfg.Addr, err, time.Now()); f.Kind != model.FailTimeout || !f.Mute {
			t.Errorf("%v: %+v", err, f)
		}
		if f := Failure(cfg.Addr, context.DeadlineExceeded, time.Now()); f.Mute {
			t.Error("so does one that was never reached")
		}
	})
}
