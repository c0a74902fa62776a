package collector

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
)

// blameTunnel takes the silence of nodes for that of the tunnel, if it is broken. Their own connections would take
// seconds to fail, and would then blame the servers.
func blameTunnel(s *model.Snapshot, broken error) {
	const lately = 3 * time.Second
	silent := func(n *model.Node) bool {
		if n.Failure == nil || n.Link == model.LinkStale {
			return n.Link == model.LinkStale
		}
		// While others answer, an old failure has a cause of its own.
		return n.Failure.Kind != model.FailRefused && (s.AllUnreachable() || s.At.Sub(n.Since) < lately)
	}
	if broken == nil || !slices.ContainsFunc(s.Nodes, silent) {
		return
	}
	for _, n := range s.Nodes {
		if n.Failure == nil || n.Failure.Kind != model.FailNotAccepted {
			n.Link, n.Rates, n.Failure = model.LinkDown, model.Rates{}, db.Failure(n.Address, broken, n.Since)
		}
	}
}
