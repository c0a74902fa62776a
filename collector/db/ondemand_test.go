package db

import (
	"net"
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model/gtid"
)

func TestLogStartFindsTheFirstGTIDOfEachDomain(t *testing.T) {
	events := resultSet([]string{"Event_type", "Info"},
		[]string{"Gtid", "BEGIN GTID 0-1-7 cid=12"},
		[]string{"Gtid", "BEGIN GTID 0-1-8"},
		[]string{"Gtid", "GTID 1-1-3 START ALTER"},
		[]string{"Gtid", "XA START X'61',X'',1 GTID 2-1-5"},
	)
	w, err := connect(t.Context(), accountAt(hostile(t, func(c net.Conn, _ string) { _, _ = c.Write(events) })))
	if err != nil {
		t.Fatal(err)
	}
	defer w.close()
	got, err := (&Session{Wire: w}).LogStart(t.Context())
	if err != nil || !slices.Equal(got.First, gtid.Parse("0-1-7,1-1-3,2-1-5")) {
		t.Errorf("got %v, %v", got.First, err)
	}
}
