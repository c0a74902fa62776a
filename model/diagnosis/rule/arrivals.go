package rule

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// arrival is a link's received position and when it last changed.
type arrival struct {
	place string
	at    time.Time
}

func (p *NodePast) updateArrivals(n *model.Node) {
	links := n.Links()
	if len(links) == 0 {
		p.arrivals = nil
		return
	}
	now := make(map[string]arrival, len(links))
	for i := range links {
		l := &links[i]
		a, known := p.arrivals[l.Address()]
		if place := l.Received.String(); place != a.place {
			if a.place = place; known {
				a.at = n.Sample.Slow.Replication.At
			}
		}
		now[l.Address()] = a
	}
	p.arrivals = now
}

// LastReceived returns when the link from address was last seen receiving, or zero.
func (p *NodePast) LastReceived(address string) time.Time { return p.arrivals[address].at }
