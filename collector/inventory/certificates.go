package inventory

import (
	"context"
	"crypto/x509"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model"
)

// Presented returns the certificates on a node's group port, asked from its own host.
func (h *Hosts) Presented(ctx context.Context, n *model.Node, endpoint string) ([]*x509.Certificate, error) {
	name, facts := h.Of(n)
	return host.Presented(ctx, h.Transport, name, facts, endpoint)
}
