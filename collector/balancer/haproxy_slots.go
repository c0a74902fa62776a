package balancer

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// EndClosed frees the slots of those of some HAProxy sessions whose server has just closed the connection. It returns
// the commands that took effect. Without a socket of level admin, it does nothing.
func EndClosed(ctx context.Context, c Client, sessions []model.ClientOrigin) (sent []string, err error) {
	const (
		// A client that notices the close ends its session itself. It must be gone before we look, since the next
		// session gets its ID.
		settles = 300 * time.Millisecond
		looks   = 3
		atOnce  = 50 // few, so that a look is fresh when it is acted on
	)
	socket, is := c.(*runtimeSocket)
	if !is || len(sessions) == 0 {
		return nil, nil
	}
	// An ID means something in one process only. So one connection serves for all, and nothing is sent again.
	s, err := socket.open(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = s.conn.Close() }()
	answers, err := s.ask(ctx, "prompt", "show cli level")
	if err != nil || strings.TrimSpace(answers[1]) != "admin" {
		return nil, err
	}
	for look := 0; look < looks && len(sessions) > 0; look++ {
		time.Sleep(settles)
		var stillOpen []model.ClientOrigin
		for some := range slices.Chunk(sessions, atOnce) {
			ended, open, err := s.endClosed(ctx, some)
			sent, stillOpen = append(sent, ended...), append(stillOpen, open...)
			if err != nil {
				return sent, err
			}
		}
		sessions = stillOpen
	}
	return sent, nil
}

// endClosed also returns the sessions whose server side is still open.
func (s *session) endClosed(
	ctx context.Context, some []model.ClientOrigin,
) (sent []string, open []model.ClientOrigin, err error) {
	var shutdowns []string
	shows := make([]string, len(some))
	for i, o := range some {
		shows[i] = "show sess " + o.Stream
	}
	dumps, err := s.ask(ctx, shows...)
	for i, dump := range dumps {
		switch o := some[i]; {
		case valueIn(dump, " source=") != o.Address: // it has ended, and its ID may be another's
		case serverHasClosed(dump):
			shutdowns = append(shutdowns, "shutdown session "+o.Stream)
		default:
			open = append(open, o)
		}
	}
	if len(shutdowns) == 0 {
		return nil, open, err
	}
	answers, err := s.ask(ctx, shutdowns...)
	for i, answer := range answers {
		if strings.TrimSpace(answer) == "" {
			sent = append(sent, shutdowns[i])
		}
	}
	return sent, open, err
}

// serverHasClosed reads the answer to "show sess ID". The state of the server's side stays EST, and only a flag tells.
func serverHasClosed(dump string) bool {
	const (
		readShut    = 0x20    // CF_SHUTR of the response channel, up to 2.7
		endOfStream = 0x40000 // SC_FL_EOS of the server's side, since 2.8
	)
	hasFlag := func(line, key string, flag uint64) bool {
		_, rest, _ := strings.Cut(dump, "\n  "+line)
		rest, _, _ = strings.Cut(rest, "\n")
		flags, err := strconv.ParseUint(valueIn(rest, key), 0, 64)
		return err == nil && flags&flag != 0
	}
	return hasFlag("res=", " (f=", readShut) || hasFlag("scb=", " flags=", endOfStream)
}
