package rule

import (
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// writerGap finds the stalls of a writer that is frozen itself. It measures no latency meanwhile, and its waiting
// clients cannot be read. But the others see a steady stream of write-sets break off, and go on when it answers again.
type writerGap struct {
	flowed time.Time // when the stream was last seen; zero if it was too thin to miss
	writer string    // the ID of the writer that has fallen silent since
}

// update returns the stall that has just ended, if any.
func (g *writerGap) update(s *model.Snapshot) (ended []model.Trouble) {
	const steady, lately = 10, 15 * time.Second // write-sets a second
	interval := max(s.Interval, time.Second)
	isSilent := func(n *model.Node) bool { return n.Sample != nil && n.Age-interval >= stallTime }
	witness := lists.Find(s.Nodes, func(n *model.Node) bool {
		isCurrent := n.Age < interval && n.Rates.Interval < interval*3/2
		return isCurrent && n.Synced() && n.Rates.Committed.Known
	})
	if witness == nil {
		*g = writerGap{}
		return nil
	}
	rate := witness.Rates.Committed.V
	if rate == 0 {
		silent := model.NodesWhere(s.Nodes, func(n *model.Node) bool { return judge.IsMember(n) && isSilent(n) })
		if len(silent) == 1 && !g.flowed.IsZero() && g.flowed.Sub(silent[0].LastWrite) < lately {
			g.writer = silent[0].ID
		}
		return nil
	}
	if rate >= steady && g.writer != "" {
		lasted := s.At.Sub(g.flowed) - interval
		ended = []model.Trouble{{Node: g.writer, Kind: model.TroubleStall, At: s.At, Lasted: lasted}}
	}
	*g = writerGap{}
	if rate >= steady {
		g.flowed = s.At
	}
	return ended
}
