package timeline

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
)

var noon = time.Date(2026, 3, 12, 12, 0, 0, 0, time.UTC)

// log writes an error log as a server would, with Galera 4 unless old is set.
type log struct {
	strings.Builder
	name    string
	now     time.Time
	old     bool
	stateID string
	views   int
}

func logOf(name string) *log { return &log{name: name, now: noon, stateID: stateID} }

func (l *log) at(second int) *log {
	l.now = noon.Add(time.Duration(second) * time.Second)
	return l
}

func (l *log) printf(format string, args ...any) { fmt.Fprintf(&l.Builder, format, args...) }

func (l *log) say(level, format string, args ...any) *log {
	l.printf("%s 0 [%s] %s\n", l.now.Format("2006-01-02T15:04:05.000000Z"), level, fmt.Sprintf(format, args...))
	return l
}

func (l *log) start(seqno int) *log {
	l.say("Note", "Starting MariaDB 10.11.9-MariaDB source revision abc as process 7")
	l.say("Note", "WSREP: wsrep_load(): loading provider library '/usr/lib/galera/libgalera_smm.so'")
	return l.say("Note", "WSREP: Setting GCS initial position to %s:%d", l.stateID, seqno)
}

func (l *log) synced() *log {
	return l.say("Note", "WSREP: Shifting JOINED -> SYNCED (TO: 0)").say("Note", "mariadbd: ready for connections.")
}

func (l *log) block(status string, seqno int, members ...string) *log {
	own := slices.Index(members, l.name)
	if l.old {
		l.views++
		number, word := l.views, "Primary"
		if status != "primary" {
			number, word = -1, "non-Primary"
		}
		return l.say("Note", "WSREP: New cluster view: global state: %s:%d, view# %d: %s, number of nodes: %d, my index: %d, protocol version 3",
			l.stateID, seqno, number, word, len(members), own)
	}
	l.say("Note", "WSREP: ================================================")
	l.printf("View:\n  id: %s:%d\n  status: %s\n  own_index: %d\n  members(%d):\n", l.stateID, seqno, status, own,
		len(members))
	for i, name := range members {
		l.printf("\t%d: %08x-0000-11ee-8000-000000000000, %s\n", i, name[len(name)-1], name)
	}
	l.WriteString("=================================================\n")
	return l
}

func (l *log) view(seqno int, members ...string) *log { return l.block("primary", seqno, members...) }

func (l *log) cutOff(seqno int) *log { return l.block("non-primary", seqno, l.name) }

func (l *log) stop(seqno int) *log {
	l.say("Note", "mariadbd (initiated by: unknown): Normal shutdown")
	return l.block("non-primary", seqno).say("Note", "mariadbd: Shutdown complete")
}

func (l *log) request(joiner, donor string) *log {
	l.say("Note", "WSREP: Member 1.0 (%s) requested state transfer from '*any*'. Selected 0.0 (%s)(SYNCED) as donor.", joiner, donor)
	if joiner == l.name {
		l.say("Note", "WSREP: Shifting PRIMARY -> JOINER (TO: 1)")
	}
	return l
}

func (l *log) behind(seqno int) *log {
	l.say("Note", "WSREP: State transfer required: ")
	l.printf("\tLocal state: %s:%d\n", l.stateID, seqno)
	return l
}

func (l *log) refusedBootstrap() *log {
	return l.start(5).say("ERROR", "WSREP: It may not be safe to bootstrap the cluster from this node.").say("ERROR", "Aborting")
}

func (l *log) source() Source { return text(l.name+".log", l.String()) }

func text(name, content string) Source {
	return Source{Name: name, Zone: time.UTC, Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(content)), nil }}
}

// trio returns the logs of three members that are in one view at seqno 10.
func trio(old bool) (db1, db2, db3 *log) {
	member := func(name string) *log {
		l := logOf(name)
		l.old = old
		return l.start(9).view(10, "db1", "db2", "db3").synced()
	}
	return member("db1"), member("db2"), member("db3")
}

func read(t *testing.T, o Options, sources ...Source) *Account {
	t.Helper()
	a, err := Read(t.Context(), sources, o)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func readLogs(t *testing.T, logs ...*log) *Account {
	t.Helper()
	var sources []Source
	for _, l := range logs {
		sources = append(sources, l.source())
	}
	return read(t, Options{}, sources...)
}

func (a *Account) on(topics ...Topic) []Conclusion {
	return slices.DeleteFunc(slices.Clone(a.Conclusions), func(c Conclusion) bool { return !slices.Contains(topics, c.Topic) })
}

// only returns the one conclusion on any of the topics, which must be on the first.
func only(t *testing.T, a *Account, topics ...Topic) Conclusion {
	t.Helper()
	found := a.on(topics...)
	if len(found) != 1 || found[0].Topic != topics[0] {
		t.Fatalf("want one %s:\n%s", topics[0], a.Text(160, false))
	}
	return found[0]
}

func parting(t *testing.T, a *Account, want Topic) Conclusion {
	t.Helper()
	return only(t, a, want, TopicParted, TopicTwoGroups, TopicNewHistory, TopicNoParting, TopicUndecided)
}
