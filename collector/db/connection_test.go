package db

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestASessionDoesNotMoveToARestartedOrAnotherServer(t *testing.T) {
	login := func(server string, thread uint64, second int64) *connection {
		at := time.Unix(second, 0)
		return &connection{Session: &Session{Server: model.Server{UUID: server, Connected: at}, Thread: thread}, dialled: at}
	}
	last := login("a", 500, 10)
	for next, want := range map[*connection]bool{
		login("a", 501, 11): true, login("a", 7, 1): true, login("a", 7, 11): false, login("b", 501, 11): false,
	} {
		if next.continues(last) != want {
			t.Errorf("thread %d of %s at %v: want %v", next.Thread, next.Server.UUID, next.dialled, want)
		}
	}
}
