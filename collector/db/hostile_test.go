package db

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/testkit"
	"github.com/galeratop/galeratop/model"
)

// hostile starts a fake server that offers TLS, accepts any login and passes each statement to answer.
func hostile(t *testing.T, answer func(c net.Conn, sql string)) string {
	t.Helper()
	own, err := ownCertificate()
	if err != nil {
		t.Fatal(err)
	}
	return listen(t, func(c net.Conn) { serveHostile(c, own, answer) })
}

// listen passes each connection to serve, and returns the address.
func listen(t *testing.T, serve func(net.Conn)) string {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go serve(c)
		}
	}()
	return l.Addr().String()
}

func serveHostile(c net.Conn, own tls.Certificate, answer func(c net.Conn, sql string)) {
	defer func() { _ = c.Close() }()
	_, _ = c.Write(packet(0, greeting))
	login, err := readPacket(c)
	if err != nil {
		return
	}
	done := byte(2)
	if len(login) == requestTLS {
		c, done = tls.Server(c, &tls.Config{Certificates: []tls.Certificate{own}, MinVersion: tls.VersionTLS12}), 3
		if _, err := readPacket(c); err != nil {
			return
		}
	}
	_, _ = c.Write(packet(done, okay))
	for {
		sql, err := readPacket(c)
		if err != nil || sql == "" || sql[0] == 1 {
			return
		}
		answer(c, sql[1:])
	}
}

var greeting = "\x0a5.5.5-10.11.6-MariaDB\x00\x01\x00\x00\x0012345678\x00\xff\xff\x21\x02\x00\xff\x00\x15" + strings.Repeat("\x00", 10) + "123456789012\x00mysql_native_password\x00"

const okay = "\x00\x00\x00\x02\x00\x00\x00"

func packet(seq byte, body string) []byte {
	head := binary.LittleEndian.AppendUint32(nil, uint32(len(body))) //nolint:gosec // a few bytes
	head[3] = seq
	return append(head, body...)
}

func readPacket(c net.Conn) (string, error) {
	head := make([]byte, 4)
	if _, err := io.ReadFull(c, head); err != nil {
		return "", err
	}
	head[3] = 0
	body := make([]byte, binary.LittleEndian.Uint32(head))
	_, err := io.ReadFull(c, body)
	return string(body), err
}

// column returns the definition of a column "a", followed by an EOF packet.
func column() []byte {
	text := func(s string) string { return string(rune(len(s))) + s }
	def := text("def") + text("") + text("") + text("") + text("a") + text("a") + "\x0c\x21\x00\xff\x00\x00\x00\xfd\x00\x00\x00\x00\x00"
	return append(packet(2, def), packet(3, "\xfe\x00\x00\x02\x00")...)
}

func accountAt(address string) *mysql.Config {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.Logger = "tcp", address, "dba", "secret", &mysql.NopLogger{}
	return cfg
}

func TestHostileResponsesEndOnlyTheirConnection(t *testing.T) {
	anything := errors.New("whatever it is")
	for name, c := range map[string]struct {
		answer func(net.Conn)
		is     error
	}{
		"more columns than there is memory": {func(c net.Conn) { _, _ = c.Write(packet(1, "\xfe\x00\x00\x00\x00\x00\x00\x00\x40")) }, errTooLarge},
		"columns that just fit into memory": {func(c net.Conn) { _, _ = c.Write(packet(1, "\xfe\x00\x00\x00\x00\x10\x00\x00\x00")) }, errTooLarge},
		"columns that come byte by byte": {func(c net.Conn) {
			for _, b := range packet(1, "\xfd\xff\xff\xff") {
				_, _ = c.Write([]byte{b})
			}
		}, errTooLarge},
		"rows without end": {func(c net.Conn) {
			_, _ = c.Write(append(packet(1, "\x01"), column()...))
			var rows []byte
			for i := range 256 * 40 {
				rows = append(rows, packet(byte(4+i), "\x05hello")...)
			}
			for err := error(nil); err == nil; {
				_, err = c.Write(rows)
			}
		}, errTooLarge},
		"one row without end": {func(c net.Conn) {
			_, _ = c.Write(append(packet(1, "\x01"), column()...))
			part := append([]byte{0xff, 0xff, 0xff, 4}, make([]byte, 1<<24-1)...)
			for err := error(nil); err == nil; part[3]++ {
				_, err = c.Write(part)
			}
		}, errTooLarge},
		"a row that is cut off": {func(c net.Conn) {
			_, _ = c.Write(append(append(packet(1, "\x01"), column()...), packet(4, "\xfd\xff\xff\xffx")...))
		}, anything},
		"a packet out of order":  {func(c net.Conn) { _, _ = c.Write(packet(77, "\x01")) }, anything},
		"a file that it wants":   {func(c net.Conn) { _, _ = c.Write(packet(1, "\xfb/etc/passwd")) }, anything},
		"an error without words": {func(c net.Conn) { _, _ = c.Write(packet(1, "\xff")) }, anything},
	} {
		for way, encryption := range map[string]*tls.Config{"plain": nil, "TLS": inProcessTLS} {
			t.Run(name+"/"+way, func(t *testing.T) {
				cfg := accountAt(hostile(t, func(conn net.Conn, _ string) { c.answer(conn) }))
				cfg.TLS = encryption
				grown, err := measureQueries(t, cfg, 1)
				if err == nil || errors.Is(c.is, errTooLarge) && !errors.Is(err, errTooLarge) {
					t.Fatalf("%v", err)
				}
				if grown > 600<<20 {
					t.Errorf("it took %d MiB", grown>>20)
				}
				if f := Failure(cfg.Addr, err, time.Now()); strings.Contains(f.Text, "\n") || f.Kind == model.FailRefused {
					t.Errorf("%+v", f)
				}
			})
		}
	}
}

func TestALoginPluginThatIsNotSupportedIsNamed(t *testing.T) {
	cfg := accountAt(listen(t, func(c net.Conn) {
		defer func() { _ = c.Close() }()
		_, _ = c.Write(packet(0, greeting))
		_, _ = readPacket(c)
		_, _ = c.Write(packet(2, "\xfeauth_gssapi_client\x00"))
		_, _ = readPacket(c)
	}))
	w, err := connect(t.Context(), cfg)
	w.close()
	f := Failure(cfg.Addr, err, time.Now())
	if f.Kind != model.FailAccess || !strings.Contains(f.Reason, "auth_gssapi_client") {
		t.Errorf("%+v", f)
	}
}

// measureQueries runs a query several times and returns the memory growth and the last error.
func measureQueries(t *testing.T, cfg *mysql.Config, times int) (grown uint64, err error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	w, err := connect(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer w.close()
	w.drainFor = 10 * time.Millisecond
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range times {
		err = w.query(ctx, "SELECT 1", maxRows, func([]string) error { return nil }, func(Row) {})
	}
	runtime.ReadMemStats(&after)
	return max(after.Sys, before.Sys) - before.Sys, err
}

// Bytes that trail one response are read as the start of the next.
func TestColumnsAnnouncedAheadOfTheQuestionAreCountedToo(t *testing.T) {
	whole := append(append(packet(1, "\x01"), column()...), packet(4, "\xfe\x00\x00\x02\x00")...)
	address := hostile(t, func(c net.Conn, _ string) {
		_, _ = c.Write(append(whole, packet(1, "\xfe\x00\x00\x00\x00\x10\x00\x00\x00")...))
	})
	if grown, err := measureQueries(t, accountAt(address), 2); err == nil || grown > 600<<20 {
		t.Errorf("%v, and it took %d MiB", err, grown>>20)
	}
}

func TestARefusedCertificateIsTheReasonThatIsGiven(t *testing.T) {
	cfg := accountAt(hostile(t, func(net.Conn, string) {}))
	cfg.TLS = &tls.Config{ServerName: "db1", MinVersion: tls.VersionTLS12}
	w, err := connect(t.Context(), cfg)
	w.close()
	if f := Failure(cfg.Addr, err, time.Now()); f.Kind != model.FailTLS {
		t.Errorf("%+v", f)
	}
}

func TestRandomAnswersEndOnlyTheirConnection(t *testing.T) {
	r := rand.New(rand.NewPCG(14, 5)) //nolint:gosec // answers to try, no secrets
	for range testkit.ShortCount(2000) {
		text := append(packet(1, "\x01"), column()...)
		for range 1 + r.IntN(8) {
			text[r.IntN(len(text))] = byte(r.IntN(256))
		}
		if r.IntN(2) == 0 {
			text = text[:r.IntN(len(text))]
		}
		ctx, cfg := t.Context(), accountAt("db1:3306")
		cfg.DialFunc = func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			go serveHostile(server, tls.Certificate{}, func(c net.Conn, _ string) { _, _ = c.Write(text); _ = c.Close() })
			return client, nil
		}
		w, err := connect(ctx, cfg)
		if err != nil {
			t.Fatal(err)
		}
		_ = w.query(ctx, "SELECT 1", maxRows, func([]string) error { return nil }, func(Row) {})
		w.close()
	}
}
