package db

import (
	"context"
	"errors"
	"net"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/go-sql-driver/mysql"
)

// Dial connects to an address. If the server is out of connections, it tries the reserve port, if there is one.
func Dial(ctx context.Context, driver func(address string) (*mysql.Config, error), address string, reserve model.Num) (*Session, error) {
	way := SparePort{Number: reserve.Or(0)}
	for {
		cfg, err := driver(way.Address(address))
		if err != nil {
			return nil, err
		}
		s, err := Open(ctx, cfg)
		if err == nil {
			return s, nil
		}
		err = way.Explain(address, err)
		if way.Use || way.Number <= 0 || KindOf(err) != model.FailFull {
			return nil, err
		}
		way.Use = true
	}
}

// Own returns the thread IDs of this process's connections to the server, including this one.
func (s *Session) Own() []uint64 { return Own.List(s.Server.UUID) }

// Uptime returns the server's uptime in seconds. Thread and query IDs are reused after a restart.
func (s *Session) Uptime(ctx context.Context) (model.Num, error) {
	var sample model.Sample
	sample.Server = s.Server
	err := s.Ask(ctx, Status, &sample, 0)
	return sample.Status.Uptime, err
}

// Threads reads the process list rows of the threads that still exist. Without PROCESS, only the account's own are
// visible.
func (s *Session) Threads(ctx context.Context, ids []uint64) ([]model.Process, error) {
	sample := model.Sample{Server: s.Server}
	err := s.Ask(ctx, ThreadsOf(ids), &sample, len(ids))
	return sample.Processes.Rows, err
}

// Transactions reads the open InnoDB transactions of the threads.
func (s *Session) Transactions(ctx context.Context, ids []uint64) ([]model.Transaction, error) {
	sample := model.Sample{Server: s.Server}
	if err := s.Ask(ctx, TransactionsOf(ids), &sample, len(ids)); err != nil {
		return nil, err
	}
	return sample.Slow.Transactions.Rows, nil
}

// ThreadsOf returns Processes restricted to some threads.
func ThreadsOf(ids []uint64) *Statement {
	return narrowed(Processes, processOrder, " WHERE ID IN "+idList(ids)+" ORDER BY ")
}

// TransactionsOf returns Transactions restricted to some threads.
func TransactionsOf(ids []uint64) *Statement {
	return narrowed(Transactions, " ORDER BY ", " WHERE trx_mysql_thread_id IN "+idList(ids)+" ORDER BY ")
}

// narrowed returns a copy of a statement with a substring replaced in every form.
func narrowed(st *Statement, old, by string) *Statement {
	out := *st
	out.Forms = make([]Form, len(st.Forms))
	for i, f := range st.Forms {
		f.SQL = strings.Replace(f.SQL, old, by, 1)
		out.Forms[i] = f
	}
	return &out
}

func idList(ids []uint64) string {
	var b strings.Builder
	b.WriteByte('(')
	for i, id := range ids {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(strconv.FormatUint(id, 10))
	}
	b.WriteByte(')')
	return b.String()
}

// ServerError returns the code and message of an error sent by the server. For other errors, which leave the connection
// unusable, ok is false.
func ServerError(err error) (code uint16, text string, ok bool) {
	if e, found := errors.AsType[*mysql.MySQLError](err); found {
		return e.Number, model.Printable(e.Message, 300), true
	}
	return 0, "", false
}

// SparePort is MariaDB's extra_port or MySQL's admin_port. It is learned from an earlier connection and tried only
// after the regular port has run out of connections.
type SparePort struct {
	Number int64
	Use    bool
	full   error // what the regular port said last
}

// Explain returns the error to report for a failed connection. MySQL has an admin_port even if it does not listen there,
// or only on another address; a refusal there must not make a full server look dead.
func (p *SparePort) Explain(address string, err error) error {
	switch {
	case p.Address(address) == address:
		p.full = err
	case KindOf(p.full) == model.FailFull && KindOf(err) == model.FailRefused:
		return p.full
	}
	return err
}

// Address returns the address to dial.
func (p *SparePort) Address(address string) string {
	host, _, err := net.SplitHostPort(address)
	if !p.Use || p.Number <= 0 || err != nil {
		return address
	}
	return net.JoinHostPort(host, strconv.FormatInt(p.Number, 10))
}
