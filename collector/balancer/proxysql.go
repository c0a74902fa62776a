package balancer

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// maxProxyRows bounds every result of ProxySQL's.
const maxProxyRows = 50_000

// proxySQL is reached at its admin port, which speaks MySQL's protocol and SQLite's dialect. It has no prepared statements,
// takes SET for a change to ProxySQL's own variables, and gives nearly every error the number 1045.
type proxySQL struct {
	settings *Settings
	turn     chan struct{} // holds a token while the fields below are in use
	session  *db.Session   // nil until it is needed
	timeouts model.Num     // of clients that waited for a connection; unknown while no pool is full
	setup    *proxySetup   // nil until it is read on this session
}

func newProxySQL(s *Settings) *proxySQL { return &proxySQL{settings: s, turn: make(chan struct{}, 1)} }

func (p *proxySQL) Settings() *Settings { return p.settings }

func (p *proxySQL) Close() {
	p.turn <- struct{}{}
	p.disconnect()
	<-p.turn
}

func (p *proxySQL) disconnect() {
	if p.session != nil {
		p.session.Close()
	}
	p.session, p.setup = nil, nil
}

// withSession runs work on the one connection. If that has broken while it was kept, work runs again on a new one, so it must
// be safe to repeat.
func (p *proxySQL) withSession(ctx context.Context, work func() error) error {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for {
		kept := p.session != nil
		if !kept {
			if err := p.connect(ctx); err != nil {
				return err
			}
		}
		err := work()
		if _, text, refused := db.ServerError(err); refused {
			return statementError(text)
		}
		if _, own := errors.AsType[*Error](err); err == nil || own {
			return err
		}
		p.disconnect()
		if !kept || ctx.Err() != nil || db.KindOf(err) != model.FailLost {
			return cmp.Or(ctx.Err(), err)
		}
	}
}

func (p *proxySQL) connect(ctx context.Context) (err error) {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.DialFunc, cfg.TLS = "tcp", p.settings.Address, p.settings.Dial, p.settings.TLS
	cfg.User, cfg.Passwd = p.settings.User, p.settings.Password()
	cfg.MaxAllowedPacket = 1 << 20 // or the driver would ask for it
	cfg.Logger = &mysql.NopLogger{}
	switch {
	case strings.HasPrefix(cfg.Addr, "/"):
		cfg.Net = "unix"
	case cfg.TLS == nil:
		cfg.TLS, cfg.AllowFallbackToPlaintext = &tls.Config{InsecureSkipVerify: true}, true //nolint:gosec // as ssl-mode PREFERRED
	}
	p.session, err = db.OpenForeign(ctx, cfg)
	if _, text, refused := db.ServerError(err); refused {
		p.settings.refused(ctx)
		return loginError(text)
	}
	return err
}

const addAdminAccount = "add USER:PASSWORD to ProxySQL's admin-admin_credentials, and use that"

func loginError(text string) error {
	switch {
	case strings.Contains(text, "can only connect locally"):
		return &Error{Kind: model.FailAccess, Text: "ProxySQL lets this user in only from its own host: " + addAdminAccount}
	case strings.Contains(text, "Access denied"):
		return &Error{Kind: model.FailAccess, Text: "the login is refused: check user, password and that this is the admin port (6032)"}
	}
	return refusal(text)
}

func statementError(text string) error {
	reason, fromAdmin := strings.CutPrefix(text, "ProxySQL Admin Error: ")
	switch {
	case !fromAdmin:
		return refusal("this is not ProxySQL's admin port (6032): it says " + text)
	case reason == "no such table: runtime_checksums_values": // the first that is read
		return &Error{Kind: model.FailAccess, Text: "a stats account cannot read ProxySQL's hostgroups: " + addAdminAccount}
	case strings.Contains(reason, "readonly database"):
		return &Error{Kind: model.FailAccess, Text: adminReadOnly}
	}
	return refusal("ProxySQL says: " + reason)
}

// each calls row for every row of a query, which has the given number of columns.
func (p *proxySQL) each(ctx context.Context, sql string, columns int, row func(db.Row)) error {
	complete := true
	err := p.session.Rows(ctx, sql, maxProxyRows, func(r db.Row) {
		complete = complete && len(r) == columns
		if complete {
			row(r)
		}
	})
	if err == nil && !complete {
		return refusal("this is not ProxySQL's admin port (6032): its answers have other columns")
	}
	return err
}

// proxyAddress returns the host:port in two columns that begin at the given one.
func proxyAddress(r db.Row, column int) string {
	const longestHost = 255
	return net.JoinHostPort(r.Text(column, longestHost), r.Text(column+1, 5))
}

// addressIs returns the condition that two columns hold an address.
func addressIs(hostField, portField, address string) (condition string, ok bool) {
	host, port, _ := net.SplitHostPort(address)
	number, err := strconv.ParseUint(port, 10, 16)
	return fmt.Sprintf("%s = %s AND %s = %d", hostField, quote.SQLite(host), portField, number), err == nil && model.Printable(host, 0) == host
}

func (p *proxySQL) Read(ctx context.Context) (reading Reading, err error) {
	err = p.withSetup(ctx, func() error {
		state, err := p.readState(ctx)
		if err != nil {
			return err
		}
		reading = Reading{Backends: proxyBackends(p.settings, p.setup, state), ReadOnly: p.setup.readOnly}
		reading.Found.Rules = p.setup.rules
		if p.setup.editsAside { // no checksum tells when they are put back
			aside, err := p.readSetAside(ctx)
			if err != nil {
				return err
			}
			p.setup.editsAside, reading.Found.EditsAside = len(aside) > 0, len(aside) > 0
		}
		reading.Found.Queues, err = p.readQueues(ctx, state)
		return err
	})
	return reading, err
}

// ClientOf tells who uses the connection at this moment: ProxySQL hands it from client to client between transactions.
func (p *proxySQL) ClientOf(ctx context.Context, seenAs string) (client string, err error) {
	condition, ok := addressIs("l_srv_host", "l_srv_port", seenAs)
	if !ok {
		return "", nil
	}
	var clients []string
	err = p.withSession(ctx, func() error {
		clients = nil
		return p.each(ctx, "SELECT cli_host, cli_port FROM stats_mysql_processlist WHERE "+condition, 2, func(r db.Row) {
			if r.Num(1).Known { // a client on the socket has no port
				clients = append(clients, proxyAddress(r, 0))
			}
		})
	})
	if err != nil || len(clients) != 1 { // one port may lead to several servers
		return "", err
	}
	return clients[0], nil
}
