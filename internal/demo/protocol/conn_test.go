package protocol

import (
	"database/sql"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
)

// echo answers a statement with its own text, in two columns, the second one NULL.
type echo struct{ schema string }

func (e *echo) Query(text string) (*Result, error) {
	if text == "fail" {
		return nil, &Error{1317, "70100", "Query execution was interrupted"}
	}
	return &Result{Columns: [][]byte{Column("said"), Column("none")}, Rows: [][]byte{append(AppendText(nil, text), Null)}}, nil
}

func (e *echo) Use(schema string) error {
	if schema == "nowhere" {
		return &Error{1049, "42000", "Unknown database 'nowhere'"}
	}
	e.schema = schema
	return nil
}

func startServer(t *testing.T) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	s := &Server{Version: "5.5.5-10.11.6-MariaDB", User: "me", Password: "secret"}
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = conn.Close() }()
				for c, err := s.Handshake(conn, &echo{}); err == nil; {
					err = c.Answer()
				}
			}()
		}
	}()
	return l.Addr().String()
}

func TestClientsAuthenticateAndGetResults(t *testing.T) {
	address := startServer(t)
	ask := func(login, text string) (string, error) {
		db, err := sql.Open("mysql", login+"@tcp("+address+")/shop")
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = db.Close() }()
		var said string
		var none sql.NullString
		err = db.QueryRowContext(t.Context(), text).Scan(&said, &none)
		if none.Valid {
			t.Errorf("NULL is %q", none.String)
		}
		return said, err
	}
	for _, text := range []string{"hello", strings.Repeat("x", 300), strings.Repeat("y", 70_000), strings.Repeat("z", 1<<24+5)} {
		if got, err := ask("me:secret", text); err != nil || got != text {
			t.Errorf("%d bytes: %d, %v", len(text), len(got), err)
		}
	}
	for login, code := range map[string]uint16{"me:wrong": 1045, "you:secret": 1045, "me": 1045} {
		var e *mysql.MySQLError
		if _, err := ask(login, "hello"); !errors.As(err, &e) || e.Number != code {
			t.Errorf("%s: %v", login, err)
		}
	}
	var e *mysql.MySQLError
	if _, err := ask("me:secret", "fail"); !errors.As(err, &e) || e.Number != 1317 || e.SQLState != [5]byte([]byte("70100")) {
		t.Errorf("a refused statement: %v", err)
	}
}
