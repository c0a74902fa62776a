package threads

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestMonitorsAreNoClients(t *testing.T) {
	var s model.Sample
	if clients, _ := Connections(&s); clients.Known {
		t.Errorf("%v clients without a status", clients)
	}
	s.Server.User, s.Status.ThreadsConnected = "mon", model.N(8)
	s.Processes.Own = []uint64{1, 2} // the list omits the thread that reads it
	s.Processes.Rows = []model.Process{
		{ID: 2, User: "mon", Command: "Sleep"},
		{ID: 3, User: "mon", Command: "Sleep", Time: time.Second},
		{ID: 4, User: "mon", Command: "Query", Query: "SHOW GLOBAL STATUS"},
		{ID: 5, User: "mon", Command: "Sleep", DB: "shop"},
		{ID: 6, User: "mon", Command: "Sleep", Time: time.Hour},
		{ID: 7, User: "mon", Command: "Query", Query: "INSERT INTO shop.t VALUES (1)"},
		{ID: 8, User: "shop", Command: "Sleep"},
	}
	if clients, monitors := Connections(&s); clients != model.N(4) || monitors != 2 {
		t.Errorf("%v clients, %d monitors", clients, monitors)
	}
}
