package source

import (
	"context"
	"crypto/x509"
	"errors"
	"path/filepath"
	"time"

	"github.com/galeratop/galeratop/collector/grouptls"
	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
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
	found *model.Certificate
	due   time.Time
}

// Presenter returns the certificates on a node's group port, asked from its host.
type Presenter = func(ctx context.Context, n *model.Node, endpoint string) ([]*x509.Certificate, error)

// Certificates reads what the members present to each other. Both arguments may be nil.
func Certificates(through *tunnel.Tunnel, onHost Presenter) Source {
	return &Of[certificateState]{
		ID: "certificates", What: "the group's certificates", Timeout: certificateTimeout, Decides: true,
		Applies: func(j Job) bool { return j.Node.InGroup() && galera.UsesTLS(j.Node) },
		Key:     func(j Job) string { return j.Node.Sample.Server.Connected.String() }, // a restart ends the connection
		Due:     func(j Job, c *certificateState) bool { return !j.At.Before(c.due) },
		Read: func(ctx context.Context, j Job, c *certificateState) error {
			c.due = j.At.Add(certificateRetry) // in case of a panic
			found := certificateOf(ctx, through, onHost, j.Node)
			c.record(found, time.Now())
			if found.Unknown {
				return errors.New("the group port cannot be reached")
			}
			return nil
		},
		Put: func(j Job, c certificateState) { j.Node.Certificate = c.found },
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
func certificateOf(ctx context.Context, through *tunnel.Tunnel, onHost Presenter, n *model.Node) *model.Certificate {
	var chain []*x509.Certificate
	endpoints := galera.GroupEndpoints(n)
	local := galera.IsLoopback(n.Address) || filepath.IsAbs(n.Address)
	for _, endpoint := range endpoints {
		if chain == nil && n.Pod == nil && (local || !galera.IsLoopback(endpoint)) {
			chain, _ = grouptls.PresentedThrough(ctx, through, endpoint)
		}
	}
	if chain == nil && endpoints != nil && onHost != nil {
		chain, _ = onHost(ctx, n, endpoints[0])
	}
	if chain == nil {
		return &model.Certificate{Unknown: true}
	}
	return grouptls.Validity(chain)
}
