package serve

import (
	"bufio"
	"container/list"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/safe"
)

// net/http is of no use here: it cannot put the reason into the status line, answer before a request, or speak the agent's
// protocol. Every connection gets one answer.
const (
	maxConnections = 512
	leastStay      = 250 * time.Millisecond
	maxLine        = 1 << 10
	maxRequest     = 16 << 10
	requestTimeout = 2 * time.Second
	answerTimeout  = 5 * time.Second
	lingerTimeout  = time.Second
	acceptPause    = 20 * time.Millisecond
)

// crowd holds the open connections, oldest first. When it is full the oldest has to go, not the newest: a check takes a
// millisecond, so clients that linger cannot keep it out.
type crowd struct {
	mutex sync.Mutex
	conns list.List
}

type guest struct {
	net.Conn
	came time.Time
}

func (c *crowd) enter(conn net.Conn) (leave func()) {
	place := c.admit(conn)
	for ; place == nil; place = c.admit(conn) {
		time.Sleep(time.Millisecond)
	}
	return func() {
		_ = conn.Close()
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.conns.Remove(place)
	}
}

// admit returns nil while all places are held by newcomers: on a busy host, a burst may not have had its turn yet.
func (c *crowd) admit(conn net.Conn) *list.Element {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.conns.Len() >= maxConnections {
		if time.Since(c.conns.Front().Value.(guest).came) < leastStay {
			return nil
		}
		c.dropOldest()
	}
	return c.conns.PushBack(guest{conn, time.Now()})
}

func (c *crowd) dropOldest() { _ = c.conns.Remove(c.conns.Front()).(guest).Close() }

func (c *crowd) dropAll() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for c.conns.Len() > 0 {
		c.dropOldest()
	}
}

// accept serves a port until it is closed.
func (s *Server) accept(p Port, handlers *safe.Workers) {
	for {
		conn, err := p.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // out of file descriptors, or the client has left
			time.Sleep(acceptPause)
			continue
		}
		leave := s.crowd.enter(conn)
		handlers.Go(func() {
			defer leave()
			if err := safe.Try("a request", func() { s.handle(p, conn) }); err != nil {
				s.log.print(err.Error())
				_ = conn.Close()
			}
		})
	}
}

func (s *Server) handle(p Port, conn net.Conn) {
	if p.Node != "" {
		send(conn, s.find("/node/"+p.Node).http) // like clustercheck, whatever is asked, if anything
		return
	}
	send(conn, s.reply(conn))
}

// reply reads the first line: an HTTP request, whose headers do not matter, or a bare path from an agent check.
func (s *Server) reply(conn net.Conn) []byte {
	_ = conn.SetReadDeadline(time.Now().Add(requestTimeout))
	line, err := bufio.NewReaderSize(conn, maxLine).ReadSlice('\n')
	words := strings.Fields(string(line))
	switch {
	case errors.Is(err, bufio.ErrBufferFull):
		return answerOf(http.StatusRequestURITooLong, "the request is too long").http
	case len(words) == 1:
		return s.find(words[0]).agent
	case err != nil || len(words) == 0:
		return []byte(noOpinion)
	case len(words) != 3 || !strings.HasPrefix(words[2], "HTTP/1."):
		return answerOf(http.StatusBadRequest, "not an HTTP/1 request").http
	}
	return s.replyHTTP(words[0], words[1])
}

func (s *Server) replyHTTP(method, target string) []byte {
	address, err := url.ParseRequestURI(target)
	if err != nil {
		return answerOf(http.StatusBadRequest, "not a path").http
	}
	switch method {
	case http.MethodGet, http.MethodOptions:
		return s.find(address.Path).http
	case http.MethodHead:
		a := s.find(address.Path)
		return a.http[:a.head]
	}
	return answerOf(http.StatusNotImplemented, "only GET, HEAD and OPTIONS: nothing can be changed here").http
}

// send writes the reply and waits for the client to close. Closing with unread input would reset the connection, which can
// destroy the reply on its way.
func send(conn net.Conn, reply []byte) {
	_ = conn.SetWriteDeadline(time.Now().Add(answerTimeout))
	if _, err := conn.Write(reply); err != nil {
		return
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.CloseWrite()
	}
	_ = conn.SetReadDeadline(time.Now().Add(lingerTimeout))
	_, _ = io.CopyN(io.Discard, conn, maxRequest)
}
