package collector

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/model"
)

func TestTheCheapProcessListStandsInForOneThatWasSlow(t *testing.T) {
	s := &model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB, Release: 101100}}
	s.Status.ThreadsConnected = model.N(5)
	for ago, want := range map[time.Duration]*ask.Statement{
		time.Second: ask.ShowProcesses, 2 * slowListPause: ask.Processes,
	} {
		p := &lister{slowList: time.Now().Add(-ago)}
		if got, _ := p.statement(s, request{wanted: model.SubjectProcesses, rows: 10}); got != want {
			t.Errorf("%s after a slow list: %s", ago, got.Name)
		}
	}
}
