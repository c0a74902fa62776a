// Package cost says what the server's work for each of our statements grows with, and decides whether one may be sent.
// The cost belongs to the source that a statement reads: servers build these lists in full before they apply WHERE
// and LIMIT. Every query of collector/db passes here, and a test fails for a source that is not listed.
package cost

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Growth is what the cost of a statement grows with.
type Growth int

// The kinds of growth, the most harmful last.
const (
	Fixed       Growth = iota // nothing that a site or an incident changes much
	Tables                    // tables, columns or indexes
	Connections               // connections, their transactions or their metadata locks
	Texts                     // the whole text of all running statements
	LockPairs                 // the square of the queue for a row. Meanwhile nobody gets a row lock, in any table
)

// sources has the beginnings of the names, as our statements spell them.
var sources = [...][]string{
	LockPairs: {".INNODB_TRX", ".INNODB_LOCK", ".data_lock"},
	Texts:     {"SHOW FULL PROCESSLIST"},
	Connections: {
		"SHOW ENGINE INNODB", "SHOW PROCESSLIST", ".PROCESSLIST", ".processlist", ".threads", ".METADATA_LOCK_INFO",
		".metadata_locks", ".session_connect_attrs", ".events_", ".memory_summary",
	},
	Tables: {
		"SHOW OPEN TABLES", "SHOW TABLES", "SHOW DATABASES", ".TABLE", ".table_", ".COLUMNS", ".STATISTICS", ".PARTITIONS",
		".KEY_COLUMN_USAGE", ".REFERENTIAL_CONSTRAINTS", ".INNODB_SYS_", ".INNODB_TABLE", ".SCHEMATA", ".VIEWS",
		".ROUTINES", ".TRIGGERS", ".EVENTS",
	},
	Fixed: {
		".COLLATIONS", ".DISKS", ".GLOBAL_STATUS", ".INNODB_CMP", ".INNODB_METRICS", ".PLUGINS", ".SLAVE_STATUS",
		".SYSTEM_VARIABLES", ".USER_", ".file_summary", ".host_cache", ".replication_", ".setup_", ".persisted_variables",
		".variables_info",
	},
}

// Of returns the worst growth among the sources of a statement. listed is false if it reads none of them.
func Of(sql string) (worst Growth, listed bool) {
	for part := range strings.SplitSeq(sql, "_schema") {
		for growth, names := range sources {
			for _, name := range names {
				if strings.HasPrefix(part, name) {
					worst, listed = max(worst, Growth(growth)), true
				}
			}
		}
	}
	return worst, listed
}

const (
	// maxRowWaits keeps a reading of InnoDB's lists below 10 ms. With 800 waiters it takes a second.
	maxRowWaits = 100
	// maxRunning is the number of running statements above which a server has a pile-up.
	maxRunning = 150
)

// LoadSQL reads the counters that Admit needs.
const LoadSQL = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Innodb_row_lock_current_waits','Threads_running')"

// Load is a server's cheap counters at one time.
type Load struct {
	At                time.Time
	rowWaits, running int64
}

// LoadOf takes the counters from a status. MySQL's count of waits can drift, but no more wait than run.
func LoadOf(s *model.Status, at time.Time) Load {
	running := s.ThreadsRunning.V
	if waits := s.RowLockWaits; waits.Known && waits.V >= 0 {
		return Load{at, min(waits.V, running), running}
	}
	return Load{at, running, running}
}

// PiledUp reports whether so many statements run that only the start of each may be listed.
func (l Load) PiledUp() bool { return l.running > maxRunning || l.LongQueue() }

// LongQueue reports whether so many statements wait for rows that InnoDB's lists must not be read.
func (l Load) LongQueue() bool { return l.rowWaits > maxRowWaits }

// Decides reports whether the counters are new enough for Admit. A queue can grow by thousands in a second.
func (l Load) Decides(g Growth, now time.Time) bool {
	switch g {
	case LockPairs:
		return now.Sub(l.At) < 50*time.Millisecond
	case Texts:
		return now.Sub(l.At) < 3*time.Second
	}
	return true
}

// ErrRefused means that a statement was not sent. The connection stays usable.
var ErrRefused = errors.New("not read, to spare the server")

// Admit returns ErrRefused if a statement would make things worse for the server's clients.
func (l Load) Admit(g Growth) error {
	switch {
	case g == LockPairs && l.LongQueue():
		return fmt.Errorf("%w: %d statements wait for row locks", ErrRefused, l.rowWaits)
	case g == Texts && l.PiledUp():
		return fmt.Errorf("%w: %d statements are running", ErrRefused, l.running)
	}
	return nil
}

// BytesPerSecond is what one reader of statement texts may pull from a server, on average.
const BytesPerSecond = 256 << 10

// Budget keeps a reader within BytesPerSecond. Its zero value allows the first second's bytes at once.
type Budget struct{ paidUntil time.Time }

// Spend records an answer that has just arrived.
func (b *Budget) Spend(bytes int, now time.Time) {
	if earliest := now.Add(-time.Second); b.paidUntil.Before(earliest) {
		b.paidUntil = earliest
	}
	b.paidUntil = b.paidUntil.Add(time.Duration(bytes) * time.Second / BytesPerSecond)
}

// Wait returns how long the next reading has to wait.
func (b *Budget) Wait(now time.Time) time.Duration { return max(b.paidUntil.Sub(now), 0) }

// Walks keeps the statements that visit all tables, and that no symptom calls for, within a share of a server's time.
type Walks struct{ paidUntil time.Time }

// TableCountsSQL reads what Walks.Admit needs. performance_schema remembers a table that has left the server's cache.
const TableCountsSQL = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Open_tables','Opened_table_definitions')"

// Admit reports whether such a statement may be sent now. For each known table, it searches all open ones.
func (w *Walks) Admit(known, open int64, now time.Time) bool {
	const (
		perTable, perPair = 5 * time.Microsecond, 25 * time.Nanosecond
		free              = 10 * time.Millisecond
		share             = 1000
	)
	price := time.Duration(known) * (perTable + time.Duration(open)*perPair)
	if w.paidUntil.IsZero() {
		w.paidUntil = now
	}
	if price > free && now.Sub(w.paidUntil)/share < price {
		return false
	}
	w.paidUntil = now
	return true
}

var ownSelects sync.Map

// OwnSelects counts what this process has added to Com_select of the server with a fingerprint.
func OwnSelects(server string) *atomic.Int64 {
	count, _ := ownSelects.LoadOrStore(server, new(atomic.Int64))
	return count.(*atomic.Int64) //nolint:forcetypeassert // nothing else is stored
}
