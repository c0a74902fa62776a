package db

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/go-sql-driver/mysql"
)

func TestFailuresAreClassified(t *testing.T) {
	server := func(code uint16, text string) error { return &mysql.MySQLError{Number: code, Message: text} }
	for _, c := range []struct {
		err  error
		kind model.FailureKind
		says string
	}{
		{server(1045, "Access denied for user 'x'@'h' (using password: YES)"), model.FailAccess, "db1:3306: Access denied for user 'x'@'h' (using password: YES) (check user, password and the account's host part)"},
		{server(1040, "Too many connections"), model.FailFull, "max_connections"},
		{server(1129, "Host 'h' is blocked because of many connection errors"), model.FailBlocked, "is blocked"},
		{server(1130, "Host 'h' is not allowed to connect"), model.FailAccess, "not allowed"},
		{server(3159, "Connections using insecure transport are prohibited"), model.FailTLS, "--ssl-mode=REQUIRED"},
		{server(1047, "WSREP has not yet prepared node for application use"), model.FailNotReady, "not yet prepared"},
		{server(1969, "Query execution was interrupted (max_statement_time exceeded)"), model.FailTimeout, "interrupted"},
		{server(1064, "You have an error"), model.FailOther, "You have an error"},
		{&net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}, model.FailRefused, "connection refused"},
		{&net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ENOENT)}, model.FailRefused, "no such socket"},
		{&net.DNSError{Err: "no such host", Name: "db1", IsNotFound: true}, model.FailHost, "unknown host name"},
		{&net.OpError{Op: "dial", Err: &net.DNSError{Err: "i/o timeout", Name: "db1", IsTimeout: true}}, model.FailLookup, "DNS"},
		{&net.DNSError{Err: "server misbehaving", Name: "db1", IsTemporary: true}, model.FailLookup, "DNS"},
		{markPlain(&mysql.Config{Net: "tcp"}, server(1045, "Access denied")), model.FailAccess, "require_secure_transport"},
		{x509.HostnameError{Certificate: &x509.Certificate{DNSNames: []string{"db1.shop"}}, Host: "db1"}, model.FailTLS, "db1.shop"},
		{fmt.Errorf("dial: %w", context.DeadlineExceeded), model.FailTimeout, "no answer in time"},
		{os.ErrDeadlineExceeded, model.FailTimeout, "no answer in time"},
		{io.ErrUnexpectedEOF, model.FailLost, "connection lost"},
		{mysql.ErrInvalidConn, model.FailLost, "connection lost"},
		{driver.ErrBadConn, model.FailLost, "connection lost"},
		{server(1158, "Got an error reading communication packets"), model.FailLost, "packets"},
		{mysql.ErrCleartextPassword, model.FailAccess, "would reveal it"},
		{mysql.ErrNoTLS, model.FailTLS, "offers no TLS"},
		{x509.UnknownAuthorityError{}, model.FailTLS, "--ssl-ca"},
		{x509.HostnameError{Certificate: &x509.Certificate{}, Host: "db1"}, model.FailTLS, "subjectAltName"},
		{tls.RecordHeaderError{Msg: "first record does not look like a TLS handshake"}, model.FailTLS, "TLS"},
		{errors.New("something\x1b[31m else\nhappened"), model.FailOther, "something [31m else happened"},
	} {
		now := time.Unix(5, 0)
		f := Failure("db1:3306", c.err, now)
		if f.Kind != c.kind || !strings.Contains(f.Text, c.says) || !strings.HasPrefix(f.Text, "db1:3306: ") {
			t.Errorf("%v is %s: %s", c.err, f.Kind, f.Text)
		}
		if strings.ContainsAny(f.Text, "\n\x1b") || f.Since != now {
			t.Errorf("%q is not one harmless line", f.Text)
		}
	}
}

func TestTheSparePortIsTriedOnlyWhenTheOrdinaryOneIsFull(t *testing.T) {
	for _, c := range []struct {
		p    SparePort
		want string
	}{
		{SparePort{}, "db1:3306"},
		{SparePort{Number: 33062}, "db1:3306"},
		{SparePort{Number: 33062, Use: true}, "db1:33062"},
		{SparePort{Number: 0, Use: true}, "db1:3306"},
	} {
		if got := c.p.Address("db1:3306"); got != c.want {
			t.Errorf("%+v dials %s, not %s", c.p, got, c.want)
		}
	}
	if got := (&SparePort{Number: 1, Use: true}).Address("/run/mysqld/mysqld.sock"); got != "/run/mysqld/mysqld.sock" {
		t.Errorf("a socket becomes %s", got)
	}
}

func TestAServerThatTakesConnectionsAndSaysNothingHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, _ := net.Pipe()
		cfg := accountAt("db1:3306")
		cfg.DialFunc = func(context.Context, string, string) (net.Conn, error) { return client, nil }
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		_, err := Open(ctx, cfg)
		if f := Failure(cfg.Addr, err, time.Now()); f.Kind != model.FailTimeout || !f.Mute {
			t.Errorf("%v: %+v", err, f)
		}
		if f := Failure(cfg.Addr, context.DeadlineExceeded, time.Now()); f.Mute {
			t.Error("so does one that was never reached")
		}
	})
}

// A joiner closes all client connections when its SST ends, however far their login has got.
func TestAConnectionKilledDuringLoginIsLost(t *testing.T) {
	hello, killed := packet(0, greeting), packet(1, "\xff\x87\x07#70100Connection was killed")
	for name, serve := range map[string]func(net.Conn){
		"before the greeting": func(net.Conn) {},
		"with the greeting": func(c net.Conn) {
			_, _ = c.Write(slices.Concat(hello, killed))
			_, _ = readPacket(c)
		},
		"after the greeting": func(c net.Conn) {
			_, _ = c.Write(hello)
			_, _ = readPacket(c)
			_, _ = c.Write(killed)
			_, _ = io.Copy(io.Discard, c)
		},
		"by a reset": func(c net.Conn) {
			_, _ = c.Write(hello)
			if tcp, ok := c.(*net.TCPConn); ok {
				_ = tcp.SetLinger(0)
			}
		},
	} {
		for way, encryption := range map[string]*tls.Config{"plain": nil, "TLS": inProcessTLS} {
			t.Run(name+"/"+way, func(t *testing.T) {
				cfg := accountAt(listen(t, func(c net.Conn) {
					serve(c)
					_ = c.Close()
				}))
				cfg.TLS = encryption
				if _, err := Open(t.Context(), cfg); err == nil || KindOf(err) != model.FailLost {
					t.Errorf("not a lost connection: %v", err)
				}
			})
		}
	}
}

func TestAServerThatSaysGoodbyeLeavesTheConnectionBroken(t *testing.T) {
	for code, want := range map[uint16]bool{1053: true, 1927: true, 1040: false, 1142: false, 1317: false} {
		if got := Broken(&mysql.MySQLError{Number: code}); got != want {
			t.Errorf("error %d: broken is %t, want %t", code, got, want)
		}
	}
}
