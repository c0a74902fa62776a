package inspect

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/galeratop/galeratop/collector/balancer"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Balancers finds the clients behind load balancers.
type Balancers []balancer.Client

// TrueClient asks all balancers at once whose connection a server sees as coming from seenAs, a host:port. The first that
// knows ends the search, so one that hangs delays only the answer that none does. The client is "" then, and the error says
// in one line which of them could not be asked.
func (all Balancers) TrueClient(ctx context.Context, seenAs string) (client, via string, err error) {
	if _, _, notTCP := net.SplitHostPort(seenAs); notTCP != nil {
		return "", "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	type answer struct {
		client, via string
		err         error
	}
	answers := make(chan answer, len(all))
	for _, b := range all {
		safe.Go(func() {
			client, err := b.ClientOf(ctx, seenAs)
			answers <- answer{client, b.Settings().Name, err}
		})
	}
	for range all {
		switch a := <-answers; {
		case errors.Is(a.err, context.DeadlineExceeded):
			err = fmt.Errorf("%s does not answer", a.via)
		case a.err != nil:
			err = fmt.Errorf("%s: %s", a.via, model.Printable(a.err.Error(), longestReason))
		case a.client != "":
			return a.client, a.via, nil
		}
	}
	return "", "", err
}

const longestReason = 200
