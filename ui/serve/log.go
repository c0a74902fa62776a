package serve

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	logBacklog = 256
	// maxUnknownNames bounds what clients can make the log say and remember.
	maxUnknownNames = 32
)

// logger never waits: if nobody reads its output, lines are lost rather than answers.
type logger struct {
	lines   chan string
	mutex   sync.Mutex
	said    map[string]bool
	unknown int
}

func newLogger() *logger {
	return &logger{lines: make(chan string, logBacklog), said: map[string]bool{}}
}

func (l *logger) run(ctx context.Context, w io.Writer) {
	for {
		select {
		case <-ctx.Done():
			return
		case line := <-l.lines:
			_, _ = fmt.Fprintln(w, line)
		}
	}
}

func (l *logger) print(text string) {
	select {
	case l.lines <- time.Now().Format(time.DateTime) + " " + model.Printable(text, 500):
	default:
	}
}

func (l *logger) once(key, text string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !l.said[key] {
		l.said[key] = true
		l.print(text)
	}
}

func (l *logger) unknownName(name string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	key := "/" + name
	if !l.said[key] && l.unknown < maxUnknownNames {
		l.said[key] = true
		l.unknown++
		l.print(fmt.Sprintf("asked for %q, but no single node has this name or address", model.Printable(name, 100)))
	}
}

// changes prints a line for each answer that differs from the one before, which may be nil.
func (l *logger) changes(nodes []*node, before, after *table) {
	if before == nil {
		before = &table{sighted: true}
	}
	for _, n := range nodes {
		if old, a := before.nodes[n.ID], after.nodes[n.ID]; old == nil || old.reason != a.reason {
			l.print(fmt.Sprintf("/node/%s %d %s", n.Name, a.status, a.reason))
		}
	}
	for _, n := range nodes {
		if a := after.writers[n.ID]; before.writers[n.ID].passes() != a.passes() {
			l.print(fmt.Sprintf("/writer/%s %d %s", n.Name, a.status, a.reason))
		}
	}
	if before.sighted != after.sighted {
		a, _ := after.find("/health")
		l.print(fmt.Sprintf("/health %d %s", a.status, a.reason))
	}
}
