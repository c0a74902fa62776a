package collector

import (
	"errors"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestASilentTunnelIsBlamedOnlyForSilenceThatIsNew(t *testing.T) {
	for failedFor, want := range map[time.Duration]bool{time.Second: true, time.Hour: false} {
		s := &model.Snapshot{Nodes: modeltest.Healthy(0), At: time.Now()}
		last := s.Nodes[2]
		last.Link, last.Since, last.Failure = model.LinkDown, s.At.Add(-failedFor), &model.Failure{Kind: model.FailTimeout}
		blameTunnel(s, errors.New("it does not answer"))
		if got := s.AllUnreachable(); got != want {
			t.Errorf("one node has failed for %s: all are unreachable: %t", failedFor, got)
		}
	}
}
