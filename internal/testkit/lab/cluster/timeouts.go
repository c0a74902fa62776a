package cluster

import "context"

// Timeouts say how long the group waits for a silent member. Galera checks each option against the other as it is set,
// so their order matters.
type Timeouts string

const (
	// Long is the default: no busy machine passes for a partition, and a hung member stays.
	Long Timeouts = "evs.inactive_timeout=PT80S;evs.suspect_timeout=PT60S"
	// Short is for a test that cuts or crashes, and the least that Galera accepts. A loss is noticed in 3 to 6 seconds.
	Short Timeouts = "evs.suspect_timeout=PT3S;evs.inactive_timeout=PT6S"
)

// WithTimeouts sets those of every node.
func WithTimeouts(t Timeouts) Option { return func(s *settings) { s.timeouts = t } }

// SetTimeouts changes those of the running nodes, until their next start.
func (c *Cluster) SetTimeouts(ctx context.Context, t Timeouts) error {
	for _, n := range c.Nodes() {
		if err := n.Exec(ctx, "SET GLOBAL wsrep_provider_options = '"+string(t)+"'"); err != nil {
			return err
		}
	}
	return nil
}
