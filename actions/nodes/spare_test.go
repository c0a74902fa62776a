package nodes

import (
	"context"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/model"
)

// writerElsewhere is a balancer whose agent keeps db1 down as the writer, and which has it as a spare too.
type writerElsewhere struct{ balancer.Client }

func (w writerElsewhere) Read(ctx context.Context) (balancer.Reading, error) {
	reading, err := w.Client.Read(ctx)
	if err != nil {
		return reading, err
	}
	for i, b := range reading.Backends {
		if b.Pool == "writes" && b.Name == "db1" && !b.State.Held() {
			reading.Backends[i].State = model.BackendDown
			// The spare keeps the name, so that it is known to be the same node.
			b.Backup, b.State, b.Check, b.Connections = true, model.BackendStandby, model.CheckScript, model.N(0)
			reading.Backends = append(reading.Backends, b)
			break
		}
	}
	return reading, nil
}

func TestAnUndrainIsDoneThoughAnAgentKeepsTheWriterElsewhere(t *testing.T) {
	behindSimulated(t, func(_ *testing.T, c balancedConsole) {
		p := mustRun(c.Console, "db1", "drain", "", "")
		time.Sleep(5 * time.Second)
		c.Options.Balancers[0] = writerElsewhere{c.Options.Balancers[0]}
		mustUndo(c.Console, p)
	})
}
