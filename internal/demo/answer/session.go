package answer

import (
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/internal/demo/protocol"
)

// Session is a real connection to a simulated server. It implements protocol.Handler, and its commands run in the
// connection's goroutine.
type Session struct {
	Node       *group.Node
	ID         uint64
	Thread     *group.Thread
	cluster    sync.Locker     // guards all simulated state
	done       <-chan struct{} // closed when the simulation ends
	hangUp     func()          // closes the connection from any goroutine
	Quit       bool            // the connection ends after this answer
	stop       chan struct{}   // delivers KILL QUERY to a SLEEP
	dirtyReads bool
	readOnly   bool              // START TRANSACTION READ ONLY is in effect
	note       string            // the last explained statement, for SHOW WARNINGS
	variables  map[string]string // what SET SESSION changed
	listings   map[string]*listing
}

// prepared keeps the memory of parsed tables from a console that watches a real cluster.
var prepared sync.Once

// New returns a session on a node. cluster guards all simulated state; over is closed when the simulation ends.
func New(n *group.Node, cluster sync.Locker, over <-chan struct{}, hangUp func()) *Session {
	prepared.Do(func() { compileCommands(); parseRelations() })
	s := &Session{Node: n, cluster: cluster, done: over, hangUp: hangUp, stop: make(chan struct{}, 1), variables: map[string]string{}}
	s.Thread = &group.Thread{Node: n, Real: s, Opened: group.NoTransaction, Memory: 90 << 10}
	return s
}

// End closes the connection from another goroutine.
func (s *Session) End() { s.hangUp() }

// Interrupt implements KILL QUERY.
func (s *Session) Interrupt() {
	if s.Thread.Running {
		select {
		case s.stop <- struct{}{}:
		default:
		}
	}
}

// Query answers a statement.
func (s *Session) Query(sql string) (*protocol.Result, error) {
	if d, ok := parseSleep(sql); ok {
		return s.sleep(sql, d)
	}
	s.cluster.Lock()
	defer s.cluster.Unlock()
	s.run(sql)
	defer s.idle()
	return s.Answer(sql)
}

// run shows the statement in the process list.
func (s *Session) run(sql string) {
	s.Thread.Run(s.Thread.Schema, sql, "executing")
}

func (s *Session) idle() {
	t := s.Thread
	t.Running, t.Text, t.State, t.Since = false, "", "", s.Node.Engine.Now
}

func (s *Session) sleep(sql string, d time.Duration) (*protocol.Result, error) {
	s.cluster.Lock()
	select {
	case <-s.stop: // a leftover of an earlier statement
	default:
	}
	s.run(strings.Clone(sql))
	s.Thread.State = "User sleep"
	s.cluster.Unlock()
	timer := time.NewTimer(d)
	defer timer.Stop()
	killed := false
	select {
	case <-timer.C:
	case <-s.stop:
		killed = true
	case <-s.done:
	}
	s.cluster.Lock()
	defer s.cluster.Unlock()
	s.idle()
	if killed {
		return nil, protocol.Errorf(protocol.ErrInterrupted, "Query execution was interrupted")
	}
	return &protocol.Result{Columns: [][]byte{protocol.Column("SLEEP")}, Rows: [][]byte{protocol.AppendText(nil, "0")}}, nil
}

var sleepQuery = regexp.MustCompile(`^SELECT SLEEP\(([0-9.]+)\)$`)

// parseSleep returns the duration of SELECT SLEEP(n), the only statement that takes time.
func parseSleep(sql string) (time.Duration, bool) {
	m := sleepQuery.FindStringSubmatch(sql)
	if m == nil {
		return 0, false
	}
	return time.Duration(group.LeadingNumber(m[1]) * float64(time.Second)), true
}

// Use changes the schema.
func (s *Session) Use(name string) error {
	s.cluster.Lock()
	defer s.cluster.Unlock()
	return s.use([]string{name})
}
