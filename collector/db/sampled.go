package db

import (
	"context"
	"fmt"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/model"
)

// This file connects to the very server that a node's sample is from, as anything must that names its threads.

// ConnectSampled fails if another server answers, or if the server has restarted since, because a restart reuses thread
// IDs.
func ConnectSampled(
	ctx context.Context, driver func(address string) (*mysql.Config, error), n *model.Node,
) (*Session, error) {
	session, err := Dial(ctx, driver, n.Address, n.Sample.Server.SparePort)
	if err != nil {
		return nil, err
	}
	if err := checkSameServer(ctx, session, n); err != nil {
		session.Close()
		return nil, err
	}
	return session, nil
}

func checkSameServer(ctx context.Context, s *Session, n *model.Node) error {
	if s.Server.UUID != n.Sample.Server.UUID {
		return fmt.Errorf("the server that answers at %s is not the one on screen: is it a load balancer?", n.Address)
	}
	uptime, err := s.Uptime(ctx)
	if err != nil {
		return err
	}
	if seen := n.Status().Uptime; uptime.Known && seen.Known && uptime.V < seen.V {
		return fmt.Errorf("the server was restarted %d s ago: its thread IDs have changed", uptime.V)
	}
	return nil
}
