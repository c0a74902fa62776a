package collector

import (
	"context"
	"crypto/x509"
	"maps"
	"path/filepath"
	"time"

	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/internal/server/grouptls"
	"github.com/galeratop/galeratop/model"
)

// Each look at a certificate leaves a note in the member's error log, so it is repeated often only while somebody may
// be waiting to see a renewal.
const (
	certificateInterval = time.Hour
	certificateUrgent   = 30 * time.Second
	certificateRetry    = 5 * time.Minute
	certificateTimeout  = 8 * time.Second
)

// certificateState is what is known of one run of a server.
type certificateState struct {
	connected time.Time // of the connection on which the server was seen: a restart ends it
	found     *model.Certificate
	errand
}

// fillCertificates adds the members' certificates to a snapshot, and starts the looks that are due.
func (a *assembler) fillCertificates(s *model.Snapshot) {
	maps.DeleteFunc(a.certificates, func(id string, _ *certificateState) bool { return s.Node(id) == nil })
	for _, n := range s.Nodes {
		if !n.InGroup() || !galera.UsesTLS(n) {
			continue
		}
		c := a.certificates[n.ID]
		if c == nil || !c.connected.Equal(n.Sample.Server.Connected) {
			c = &certificateState{connected: n.Sample.Server.Connected}
			a.certificates[n.ID] = c
		}
		n.Certificate = c.found
		s.Looking = s.Looking || c.found == nil
		if !c.isDue(s.At) {
			continue
		}
		a.send("certificates", &c.errand, s.At, certificateTimeout, func(ctx context.Context) func() {
			found := a.c.certificateOf(ctx, n)
			return func() { c.record(found, time.Now()) }
		})
	}
}

func (c *certificateState) record(found *model.Certificate, now time.Time) {
	if !found.Unknown || c.found == nil { // a failed look does not make an expired certificate good
		c.found = found
	}
	switch {
	case c.found.ExpiredAt(now):
		c.due = now.Add(certificateUrgent)
	case found.Unknown:
		c.due = now.Add(certificateRetry)
	default:
		c.due = now.Add(min(certificateInterval, max(found.NotAfter.Sub(now)/2, certificateUrgent), found.NotAfter.Sub(now)))
	}
}

// certificateOf asks a member's group port from here and, as a firewall often admits only the members, from its host.
func (c *Collector) certificateOf(ctx context.Context, n *model.Node) *model.Certificate {
	var chain []*x509.Certificate
	endpoints := galera.GroupEndpoints(n)
	local := galera.IsLoopback(n.Address) || filepath.IsAbs(n.Address)
	for _, endpoint := range endpoints {
		if chain == nil && n.Pod == nil && (local || !galera.IsLoopback(endpoint)) {
			chain, _ = grouptls.PresentedThrough(ctx, c.options.Tunnel, endpoint)
		}
	}
	if chain == nil && endpoints != nil && c.options.Presented != nil {
		chain, _ = c.options.Presented(ctx, n, endpoints[0])
	}
	if chain == nil {
		return &model.Certificate{Unknown: true}
	}
	return grouptls.Validity(chain)
}
