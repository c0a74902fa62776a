package protocol

import (
	"bytes"
	"crypto/rand"
	"crypto/sha1" //nolint:gosec // what the protocol uses
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"net"
	"sync/atomic"
)

// Server authenticates clients against two accounts with one password.
type Server struct {
	Version        string // in the greeting
	User, Password string
	OtherUser      string        // "" if there is none
	last           atomic.Uint32 // counter for connection IDs
}

// Handler answers a client.
type Handler interface {
	Query(sql string) (*Result, error)
	Use(schema string) error
}

// Conn is an authenticated client connection.
type Conn struct {
	ID   uint32
	User string

	conn    net.Conn
	handler Handler
	seq     byte
}

// Capability flags.
const (
	withSchema   = 1 << 3
	pluginAuth   = 1 << 19
	capabilities = 1 | 1<<1 | 1<<2 | withSchema | 1<<9 | 1<<13 | 1<<15 | pluginAuth // passwords, found rows, long flags, 4.1, transactions, scrambles
)

const nativePassword = "mysql_native_password"

// firstID keeps connection IDs clear of the simulated threads' IDs.
const firstID = 10_000

// Handshake greets and authenticates a client.
func (s *Server) Handshake(conn net.Conn, h Handler) (*Conn, error) {
	c := &Conn{ID: firstID + s.last.Add(1), conn: conn, handler: h}
	salt := []byte(rand.Text()[:20]) // contains no NUL
	hello := append([]byte{10}, s.Version+"\x00"...)
	hello = binary.LittleEndian.AppendUint32(hello, c.ID)
	hello = append(append(hello, salt[:8]...), 0, byte(capabilities&0xff), byte(capabilities>>8&0xff), 45, autocommit, 0, byte(capabilities>>16&0xff), byte(capabilities>>24&0xff), 21)
	hello = append(append(append(hello, make([]byte, 10)...), salt[8:]...), 0)
	if err := c.write(append(hello, nativePassword+"\x00"...)); err != nil {
		return nil, err
	}
	body, err := c.read()
	if err != nil {
		return nil, err
	}
	l, err := parseLogin(body)
	if err != nil {
		return nil, err
	}
	if l.plugin != nativePassword {
		if err := c.write(append(append([]byte{0xfe}, nativePassword+"\x00"...), append(salt, 0)...)); err != nil {
			return nil, err
		}
		if l.scramble, err = c.read(); err != nil {
			return nil, err
		}
	}
	known := l.user == s.User || (l.user != "" && l.user == s.OtherUser)
	if !known || !checkScramble(l.scramble, salt, s.Password) {
		using := map[bool]string{true: "YES", false: "NO"}[len(l.scramble) > 0]
		err = &Error{1045, "28000", "Access denied for user '" + l.user + "'@'localhost' (using password: " + using + ")"}
	} else if l.schema != "" {
		err = h.Use(l.schema)
	}
	if c.User = l.user; err != nil {
		_ = c.writeError(err)
		return nil, err
	}
	return c, c.writeResult(nil, nil)
}

// login is the client's handshake response.
type login struct {
	user, schema, plugin string
	scramble             []byte
}

var errMalformed = errors.New("malformed packet from the client")

func parseLogin(b []byte) (l login, err error) {
	if len(b) < 33 {
		return l, errMalformed // an SSL request, or not a MySQL client
	}
	wants, rest := binary.LittleEndian.Uint32(b), b[32:]
	text := func() string {
		before, after, _ := bytes.Cut(rest, []byte{0})
		rest = after
		return string(before)
	}
	l.user = text()
	if len(rest) == 0 || len(rest) < 1+int(rest[0]) {
		return l, errMalformed
	}
	l.scramble, rest = rest[1:1+int(rest[0])], rest[1+int(rest[0]):]
	if wants&withSchema != 0 {
		l.schema = text()
	}
	if l.plugin = nativePassword; wants&pluginAuth != 0 {
		l.plugin = text()
	}
	return l, nil
}

// checkScramble reports whether the scramble matches the password and salt.
func checkScramble(scramble, salt []byte, password string) bool {
	if len(scramble) != sha1.Size {
		return false
	}
	once := sha1.Sum([]byte(password))                       //nolint:gosec // as above
	twice := sha1.Sum(once[:])                               //nolint:gosec // as above
	mask := sha1.Sum(append(bytes.Clone(salt), twice[:]...)) //nolint:gosec // as above
	subtle.XORBytes(mask[:], mask[:], scramble)
	return subtle.ConstantTimeCompare(mask[:], once[:]) == 1
}

// Command bytes.
const (
	comQuit      = 1
	comUse       = 2
	comQuery     = 3
	comFieldList = 4
	comPing      = 14
	comPrepare   = 22
)

// ErrQuit is returned when the client sends COM_QUIT.
var ErrQuit = errors.New("the client has left")

// Answer waits for the next command and answers it. An error ends the connection.
func (c *Conn) Answer() error {
	body, err := c.read()
	if err != nil {
		return err
	}
	if len(body) == 0 {
		return errMalformed
	}
	switch text := string(body[1:]); body[0] {
	case comQuit:
		return ErrQuit
	case comUse:
		return c.writeResult(nil, c.handler.Use(text))
	case comQuery:
		return c.writeResult(c.handler.Query(text))
	case comFieldList:
		return c.writeEOF() // there are no columns to complete
	case comPing:
		return c.writeResult(nil, nil)
	case comPrepare:
		return c.writeError(&Error{1295, "HY000", "This command is not supported in the prepared statement protocol yet"})
	}
	return c.writeError(&Error{1047, "08S01", "Unknown command"})
}
