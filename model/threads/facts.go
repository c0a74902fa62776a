package threads

import (
	"maps"
	"sync"

	"github.com/galeratop/galeratop/model"
)

// facts is what follows from one sample. Each part is worked out when it is first needed, and must not be changed.
type facts struct {
	sample    *model.Sample
	lockWaits func() []model.LockWait // in no order
	waits     func() []model.LockWait
	threads   func() *threadFacts
	trx       func() map[uint64]*model.Transaction
	tables    *tableMemory
}

// manyThreads is the length of a process list from which its facts are kept. Dozens of rules and panes ask for them.
const manyThreads = 150

// latest has the facts of each node's last long list, by node ID. A published sample never changes.
var latest = struct {
	sync.Mutex
	of map[string]*facts
}{of: map[string]*facts{}}

func factsOf(n *model.Node) *facts {
	latest.Lock()
	defer latest.Unlock()
	before := latest.of[n.ID]
	switch {
	case len(n.Sample.Processes.Rows) < manyThreads:
		delete(latest.of, n.ID)
		return newFacts(n, nil)
	case before == nil:
		latest.of[n.ID] = newFacts(n, &tableMemory{byThread: map[uint64]namedTables{}})
	case before.sample != n.Sample:
		latest.of[n.ID] = newFacts(n, before.tables)
	}
	return latest.of[n.ID]
}

func newFacts(n *model.Node, tables *tableMemory) *facts {
	f := &facts{sample: n.Sample, tables: tables}
	f.lockWaits = sync.OnceValue(func() []model.LockWait { return lockWaits(n, tables) })
	f.waits = sync.OnceValue(func() []model.LockWait { return withStalls(n, f.lockWaits()) })
	f.trx = sync.OnceValue(func() map[uint64]*model.Transaction { return transactionsOf(n.Sample) })
	f.threads = sync.OnceValue(func() *threadFacts { return newThreadFacts(f.trx(), f.waits()) })
	return f
}

// tableMemory spares parsing the statement of each waiter at each tick. A nil one remembers nothing.
type tableMemory struct {
	mutex    sync.Mutex
	byThread map[uint64]namedTables
}

type namedTables struct {
	db, statement string
	tables        []string
	mode          string // of the metadata lock that it asks for
}

func parseTables(p *model.Process) namedTables {
	return namedTables{p.DB, p.Statement(), Tables(p), modeOf(p.Statement())}
}

func (m *tableMemory) of(p *model.Process) []string { return m.entry(p).tables }

func (m *tableMemory) entry(p *model.Process) namedTables {
	if m == nil {
		return parseTables(p)
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if known, found := m.byThread[p.ID]; !found || known.db != p.DB || known.statement != p.Statement() {
		m.byThread[p.ID] = parseTables(p)
	}
	return m.byThread[p.ID]
}

// keep forgets all threads but these.
func (m *tableMemory) keep(threads map[uint64]*model.Process) {
	if m == nil {
		return
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	maps.DeleteFunc(m.byThread, func(id uint64, _ namedTables) bool { return threads[id] == nil })
}
