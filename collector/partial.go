package collector

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// SHOW STATUS takes locks of InnoDB, so it can hang on a server that answers everything else.
const (
	statusLate = 2 * time.Second
	// statusPatience replaces pollTimeout then: each statement that we gave up would stay on the server.
	statusPatience = time.Minute
)

// withPatience returns the context of a poll. While the poll is late, the process list is read beside it.
func (p *poller) withPatience(ctx context.Context, server string) (_ context.Context, done func()) {
	ctx, cancel := context.WithTimeout(ctx, statusPatience)
	limited, giveUp := context.WithCancelCause(ctx)
	limit := time.AfterFunc(pollTimeout+p.extraTime(), func() { giveUp(context.DeadlineExceeded) })
	ended := make(chan struct{})
	beside := time.AfterFunc(statusLate+p.extraTime(), safe.Guarded(func() {
		defer close(ended)
		p.readBeside(limited, server, limit)
	}))
	return limited, func() {
		limit.Stop()
		cancel()
		if !beside.Stop() {
			<-ended
		}
	}
}

// readBeside reports the threads of a server, and extends the limit, for as long as it is seen to work on our status.
func (p *poller) readBeside(ctx context.Context, server string, limit *time.Timer) {
	s, err := db.Dial(ctx, p.config, p.address, model.Num{})
	if err != nil {
		return
	}
	defer s.Close()
	isStatus := func(t model.Process) bool {
		return strings.HasPrefix(t.Query, "SHOW GLOBAL STATUS") && slices.Contains(db.Own.List(server), t.ID)
	}
	for s.Server.UUID == server {
		sample := &model.Sample{Server: s.Server, At: time.Now()}
		err := s.Ask(ctx, db.Processes, sample, db.ShowRows, db.Own.List(server)...)
		if err != nil || !slices.ContainsFunc(sample.Processes.Rows, isStatus) {
			return
		}
		sample.Processes.Own = db.Own.List(server)
		limit.Reset(pollTimeout)
		const reason = "it answers, but its SHOW STATUS does not return"
		failure := &model.Failure{
			Kind: model.FailTimeout, Since: sample.At, Partial: sample, Reason: reason, Text: p.address + ": " + reason,
		}
		select {
		case p.results <- result{poller: p, failure: failure}:
		case <-ctx.Done():
		}
		select {
		case <-time.After(statusLate):
		case <-ctx.Done():
		}
	}
}

// followPartial looks for the other members in the cluster address of a server whose status is unknown.
func (a *assembler) followPartial(n *node, server *model.Server) {
	const groupPort = 4567
	n.name = cmp.Or(n.name, server.NodeName)
	if a.nodes.anyUp() || a.inKubernetes() || a.c.options.Announced != nil {
		return
	}
	own := []string{model.WithoutPort(n.address), model.WithoutPort(server.Incoming), server.Hostname, server.NodeName}
	for _, peer := range model.Peers(server.Peers, groupPort) {
		address := net.JoinHostPort(peer.Host, server.Port.Text())
		elsewhere := !slices.Contains(own, peer.Host) && !isServerLocal(peer.Host, n.address)
		if elsewhere && a.nodes.byAddress(address) == nil && len(a.nodes) < maxLeads {
			lead := a.add(address)
			lead.setLead(true)
			lead.requestPoll(time.Now(), a.rowLimit())
		}
	}
}
