package balancer

import (
	"bufio"
	"context"
	"io"
	"net"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// runtimeSocket is an HAProxy that is reached through its stats socket. A connection is kept only where opening one takes a
// login: the socket serves ten by default, and others need them too.
type runtimeSocket struct {
	settings *Settings
	turn     chan struct{} // held while kept is used
	kept     *session
	known    chan map[sessionKey]clientSession // holds the clients that were looked up, unless a call has taken them
}

func (r *runtimeSocket) Settings() *Settings { return r.settings }

func (r *runtimeSocket) Close() {
	r.turn <- struct{}{}
	r.dropKept()
	<-r.turn
}

func (r *runtimeSocket) dropKept() {
	if r.kept != nil {
		_ = r.kept.conn.Close()
		r.kept = nil
	}
}

func (r *runtimeSocket) Read(ctx context.Context) (Reading, error) {
	answers, err := r.poll(ctx, "show stat", "show servers state", "show table", "show cli level", "show info")
	if err != nil {
		return Reading{}, err
	}
	pools, err := parseStats(answers[0], r.settings)
	if err != nil {
		return Reading{}, err
	}
	addServerStates(pools, answers[1])
	if err := r.addStickiness(ctx, pools, smallTables(answers[2])); err != nil {
		return Reading{}, err
	}
	queues := append(queuesOf(pools), globalQueue(answers[4])...)
	reading := Reading{Backends: backendsOf(pools), Found: model.AtBalancer{Queues: queues}}
	level := strings.TrimSpace(answers[3])
	reading.Found.ListsSessions = level != "user"
	if level == "user" || level == "operator" {
		reading.ReadOnly = "its stats socket has level " + level + ", and changes need level admin"
	}
	return reading, nil
}

func (r *runtimeSocket) addStickiness(ctx context.Context, pools []*haproxyPool, tables map[string]bool) error {
	for _, p := range pools {
		if !tables[p.name] {
			continue
		}
		answers, err := r.poll(ctx, "show table "+p.name)
		if err != nil {
			return err
		}
		p.stuckTo = soleServerOf(answers[0])
	}
	return nil
}

func (r *runtimeSocket) Apply(ctx context.Context, change Change, backends []model.Backend) error {
	if err := checkHAProxyNames(backends); err != nil {
		return err
	}
	commands := haproxyCommands(change, backends)
	answers, err := r.once(ctx, commands...)
	for i, answer := range answers {
		switch answer = strings.TrimSpace(answer); {
		case strings.HasPrefix(answer, "Permission denied"):
			return &Error{Kind: model.FailAccess, Text: "permission denied: changes need a stats socket of level admin"}
		case answer != "":
			return refusal(commands[i] + ": " + answer)
		}
	}
	return err
}

// once sends commands on a connection of their own, which reaches the newest process after a reload.
func (r *runtimeSocket) once(ctx context.Context, commands ...string) ([]string, error) {
	s, err := r.open(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = s.conn.Close() }()
	return s.ask(ctx, commands...)
}

// poll is once for commands that are repeated.
func (r *runtimeSocket) poll(ctx context.Context, commands ...string) ([]string, error) {
	if r.settings.Host == "" {
		return r.once(ctx, commands...)
	}
	select {
	case r.turn <- struct{}{}:
		defer func() { <-r.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if r.kept != nil {
		// After a reload the connection stays with the old process, which checks nothing any more.
		answers, err := r.kept.ask(ctx, append(commands, "show info")...)
		if err == nil && !strings.Contains(answers[len(commands)], "\nStopping: 1") {
			return answers, nil
		}
		r.dropKept()
	}
	s, err := r.open(ctx)
	if err != nil {
		return nil, err
	}
	r.kept = s
	const stay = 2 // commands that keep the connection open
	answers, err := s.ask(ctx, append([]string{"prompt", "set timeout cli 1h"}, commands...)...)
	if err != nil {
		r.dropKept()
		return nil, err
	}
	return answers[stay:], nil
}

func (r *runtimeSocket) open(ctx context.Context) (*session, error) {
	network := "tcp"
	if strings.HasPrefix(r.settings.Address, "/") {
		network = "unix"
	}
	conn, err := r.settings.Dial(ctx, network, r.settings.Address)
	if err != nil {
		return nil, err
	}
	s := &session{conn: conn, budget: io.LimitedReader{R: conn}}
	s.lines = bufio.NewReader(&s.budget)
	return s, nil
}

// session is one connection to a runtime socket.
type session struct {
	conn   net.Conn
	budget io.LimitedReader
	lines  *bufio.Reader
}

// ask sends commands in one line, and returns an answer for each. After an error the session is useless.
func (s *session) ask(ctx context.Context, commands ...string) ([]string, error) {
	defer context.AfterFunc(ctx, func() { _ = s.conn.Close() })()
	s.budget.N = maxAnswer
	_, err := io.WriteString(s.conn, strings.Join(commands, ";")+"\n")
	answers := make([]string, len(commands))
	for i := 0; err == nil && i < len(answers); i++ {
		answers[i], err = s.answer()
	}
	switch {
	case err == nil:
		return answers, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case s.budget.N <= 0:
		return nil, errTooLong
	case s.budget.N < maxAnswer && !strings.HasPrefix(answers[0], statsHeader) && strings.HasPrefix(commands[0], "show stat"):
		return nil, notStats(answers[0])
	}
	return nil, err
}

// answer reads up to the empty line that ends an answer.
func (s *session) answer() (string, error) {
	var text strings.Builder
	for {
		line, err := s.lines.ReadString('\n')
		if text.Len() == 0 {
			line = strings.TrimPrefix(line, "> ")
		}
		if line == "\n" {
			return text.String(), nil
		}
		text.WriteString(line)
		if err != nil {
			return text.String(), err
		}
	}
}

// valueIn returns what follows a key in a line, up to the next blank or comma.
func valueIn(line, key string) string {
	_, rest, _ := strings.Cut(line, key)
	if end := strings.IndexAny(rest, " ,\n"); end >= 0 {
		return rest[:end]
	}
	return rest
}

// smallTables returns the stick tables with so few entries that they are keyed by the balancer's own addresses, as with
// "stick on dst".
func smallTables(list string) map[string]bool {
	const few = 4
	names := map[string]bool{}
	for line := range strings.Lines(list) {
		if used := model.ParseNum(valueIn(line, "used:")); used.V > 0 && used.V <= few {
			names[valueIn(line, "# table: ")] = true
		}
	}
	return names
}

// soleServerOf returns the ID of the server that all entries of a stick table lead to, or "".
func soleServerOf(table string) (id string) {
	for line := range strings.Lines(table) {
		switch here := valueIn(line, " server_id="); {
		case here == "":
		case id != "" && here != id:
			return ""
		default:
			id = here
		}
	}
	return id
}
