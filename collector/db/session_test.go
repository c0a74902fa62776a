package db

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/model"
)

// resultSet encodes a result of short text values.
func resultSet(columns []string, rows ...[]string) []byte {
	const eof = "\xfe\x00\x00\x02\x00"
	texts := func(values ...string) string {
		var b strings.Builder
		for _, v := range values {
			b.WriteString(string(rune(len(v))) + v)
		}
		return b.String()
	}
	var out []byte
	var seq byte
	add := func(body string) {
		seq++
		out = append(out, packet(seq, body)...)
	}
	add(string(rune(len(columns))))
	for _, name := range columns {
		add(texts("def", "", "", "", name, name) + "\x0c\x21\x00\xff\x00\x00\x00\xfd\x00\x00\x00\x00\x00")
	}
	add(eof)
	for _, row := range rows {
		add(texts(row...))
	}
	add(eof)
	return out
}

func TestAServerWithoutAConnectionIDIsRejected(t *testing.T) {
	address := hostile(t, func(c net.Conn, sql string) {
		answer := packet(1, okay)
		for _, form := range []Form{identity.Forms[0], self.Forms[0], access.Forms[0]} {
			if sql == form.SQL {
				answer = resultSet(form.Columns)
			}
		}
		_, _ = c.Write(answer)
	})
	s, err := Open(t.Context(), accountAt(address))
	if !Broken(err) {
		s.Close()
		t.Errorf("got %v", err)
	}
}

func TestAServerThatLacksOneVariableGetsTheOtherSettings(t *testing.T) {
	var accepted atomic.Int64
	address := hostile(t, func(c net.Conn, sql string) {
		if strings.Contains(sql, "system_versioning_asof") {
			_, _ = c.Write(packet(1, "\xff\xa9\x04#HY000Unknown system variable"))
			return
		}
		if strings.HasPrefix(sql, "SET ") {
			accepted.Add(1)
		}
		_, _ = c.Write(packet(1, okay))
	})
	s, _ := Open(t.Context(), accountAt(address))
	s.Close()
	needed, others := EachSetting()
	if want := len(needed) + len(others); accepted.Load() != int64(want) { // less that one, and with NoSyncWait
		t.Errorf("%d statements were accepted, want %d", accepted.Load(), want)
	}
}

func TestASessionThatWouldStayInATransactionIsNotUsed(t *testing.T) {
	var later atomic.Int64
	address := hostile(t, func(c net.Conn, sql string) {
		if strings.Contains(sql, "autocommit = 1") {
			_, _ = c.Write(packet(1, "\xff\xcf\x04#42000Variable 'autocommit' can't be set to the value of '1'"))
			return
		}
		if !strings.HasPrefix(sql, "SET ") {
			later.Add(1)
		}
		_, _ = c.Write(packet(1, okay))
	})
	s, err := Open(t.Context(), accountAt(address))
	s.Close()
	if !IsServerError(err, 1231) || later.Load() > 0 {
		t.Errorf("%v, after %d queries", err, later.Load())
	}
}

func TestSilenceAfterTheLoginIsTheServersAndNotTheNetworks(t *testing.T) {
	address := hostile(t, func(net.Conn, string) {})
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	_, err := Open(ctx, accountAt(address))
	if f := Failure(address, err, time.Now()); f.Kind != model.FailTimeout || !f.Mute {
		t.Errorf("%+v", f)
	}
}

func TestAnErrorWithoutATextIsToldByItsNumber(t *testing.T) {
	if f := Failure("db1:3306", &mysql.MySQLError{Number: 1184}, time.Now()); !strings.Contains(f.Reason, "1184") {
		t.Errorf("%+v", f)
	}
}

func TestARefusalByThisMachineIsNotTheNodes(t *testing.T) {
	for dialled, want := range map[string]bool{"127.0.0.1:13306": true, "10.0.0.1:13306": false, "127.0.1.1:3306": false} {
		err := &net.OpError{Op: "dial", Addr: net.TCPAddrFromAddrPort(netip.MustParseAddrPort(dialled)), Err: syscall.ECONNREFUSED}
		if f := Failure("db1:3306", err, time.Time{}); f.Forwarded != want || f.Answered {
			t.Errorf("%s: %+v", dialled, f)
		}
	}
}
