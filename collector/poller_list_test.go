package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

func TestTheCheapProcessListStandsInForOneThatWasSlow(t *testing.T) {
	s := &model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB, Release: 101100}}
	s.Status.ThreadsConnected = model.N(5)
	for ago, want := range map[time.Duration]*db.Statement{
		time.Second: db.ShowProcesses, 2 * slowListPause: db.Processes,
	} {
		p := &lister{slowList: time.Now().Add(-ago)}
		if got, _ := p.statement(s, request{wanted: model.SubjectProcesses, rows: 10}); got != want {
			t.Errorf("%s after a slow list: %s", ago, got.Name)
		}
	}
}
