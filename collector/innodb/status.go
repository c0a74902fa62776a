package innodb

import (
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Status is the open transactions of a server. It shares no memory with the text, and has none of its statements or
// rows.
type Status struct {
	Transactions []Transaction
	// Partial is set if the list proves nothing about those that it lacks. The server cuts the text at 1 MiB, and drops
	// the newest connections first.
	Partial bool
}

// Transaction is one entry of the list. Its Thread is 0 if it has no client, as after XA PREPARE.
type Transaction struct {
	model.Transaction
	HasView bool
	QueryID int64 // of the thread's last statement
	Wait    *Wait // nil if it waits for no lock

	id      uint64 // 0 until it writes
	structs int64  // one for each table, and one for each page and mode that it has locks in
}

// Wait is the request for a lock.
type Wait struct {
	Lock
	Age time.Duration

	record string
	writer uint64 // the transaction that last changed the row; 0 if the record does not tell
}

const (
	listHead  = "\n------------\nTRANSACTIONS\n------------\n"
	listEnd   = "\n--------\nFILE I/O\n--------\n"
	entryHead = "\n---TRANSACTION "
	waitHead  = "\n------- TRX HAS BEEN WAITING "
)

// Parse reads the list. InnoDB prints statements as they are, so a literal can add entries, but it cannot take the real
// ones away: a thread or a transaction that is listed twice is left out.
func Parse(text string) Status {
	_, list, _ := strings.Cut(text, listHead)
	entries := strings.Split(list, entryHead)
	s := Status{Partial: strings.Contains(list, "\n... truncated...\n") || !strings.Contains(list, listEnd)}
	var all []Transaction
	threads, ids := map[uint64]int{}, map[uint64]int{}
	for _, entry := range entries[1:] {
		if t, open := parseEntry(entry); open {
			all = append(all, t)
			threads[t.Thread]++
			ids[t.id]++
		}
	}
	threads[0], ids[0] = 0, 0
	for _, t := range all {
		// An entry inside a waiting statement parts that statement from its lock.
		torn := t.State == lockWait && t.Wait == nil
		if max(threads[t.Thread], ids[t.id]) > 1 || torn {
			s.Partial = true
			continue
		}
		s.Transactions = append(s.Transactions, t)
	}
	return s
}

const lockWait = "LOCK WAIT"

func parseEntry(entry string) (t Transaction, open bool) {
	first, rest, _ := strings.Cut(entry, "\n")
	if !strings.Contains(first, ", ACTIVE ") {
		return t, false
	}
	counts, client, _ := strings.Cut(rest, " thread id ")
	t.id, t.Thread = uint64(leadingNumber(first)), uint64(leadingNumber(client))
	t.Age = time.Duration(numberBefore(first, " sec")) * time.Second
	t.structs, t.Locked = numberBefore(counts, " lock struct(s)"), numberBefore(counts, " row lock(s)")
	t.Modified = leadingNumber(after(counts, "undo log entries "))
	t.QueryID = leadingNumber(after(client, " query id "))
	t.HasView = strings.Contains(client, "\nTrx read view will not see")
	t.State = "RUNNING"
	for _, state := range []string{lockWait, "ROLLING BACK", "COMMITTING"} {
		if strings.Contains(counts, state) {
			t.State = state
		}
	}
	if _, wait, ok := strings.CutLast(rest, waitHead); ok && t.State == lockWait {
		t.Wait = parseWait(wait)
	}
	return t, true
}

func parseWait(text string) *Wait {
	text, _, _ = strings.Cut(text, "\n------------------") // innodb_status_output_locks adds other locks after it
	first, rest, _ := strings.Cut(text, "\n")
	line, dump, _ := strings.Cut(rest, "\n")
	unit := time.Microsecond // also where MariaDB 10.6 says ns
	if strings.Contains(first, " SEC ") {
		unit = time.Second
	}
	page, _, _ := strings.Cut(after(line, "space id "), " n bits")
	w := &Wait{Lock: ParseLock(line), Age: time.Duration(leadingNumber(first)) * unit}
	w.record = w.Table + " " + page + " " + strconv.FormatInt(leadingNumber(after(dump, "heap no ")), 10)
	if !strings.Contains(w.Mode, "insert intention") { // the row's writer need not hold the gap before it
		w.writer = lastWriter(dump)
	}
	return w
}

// lastWriter returns DB_TRX_ID from the dump of a row: six bytes, followed by the seven of DB_ROLL_PTR.
func lastWriter(dump string) uint64 {
	before := ""
	for line := range strings.Lines(dump) {
		field := after(line, ": ")
		if digits, six := strings.CutPrefix(before, "len 6; hex "); six && strings.HasPrefix(field, "len 7;") {
			id, _ := strconv.ParseUint(digits[:min(len(digits), 12)], 16, 64)
			return id
		}
		before = field
	}
	return 0
}

// Lock is what the first line of a lock says. The lines after it dump rows.
type Lock struct{ Transaction, Table, Partition, Index, Mode string }

// ParseLock reads that line. The Table is "" if it is none.
func ParseLock(line string) (l Lock) {
	object, holder, ok := strings.CutLast(line, " trx id ")
	if !ok {
		return l
	}
	id, mode, _ := strings.Cut(holder, " ")
	table, onTable := strings.CutPrefix(object, "TABLE LOCK table ")
	if !onTable {
		l.Index, table, _ = strings.Cut(after(object, " index "), " of table ")
	}
	table, partition, _ := strings.Cut(table, " /* Partition ")
	partition = strings.Replace(strings.TrimSuffix(partition, " */"), ", Subpartition ", "/", 1)
	mode = strings.TrimPrefix(strings.TrimPrefix(mode, "lock_mode "), "lock mode ")
	return Lock{name(id), name(table), name(partition), name(l.Index), name(strings.TrimSuffix(mode, " waiting"))}
}

// The quotes follow the sql_mode of a session.
var unquote = strings.NewReplacer("`", "", `"`, "")

func name(text string) string { return strings.Clone(model.Printable(unquote.Replace(text), 200)) }

func after(text, word string) string {
	_, rest, _ := strings.Cut(text, word)
	return rest
}

const digits = "0123456789"

func leadingNumber(text string) int64 {
	return model.ParseNum(text[:len(text)-len(strings.TrimLeft(text, digits))]).V
}

func numberBefore(text, word string) int64 {
	before, _, found := strings.Cut(text, word)
	if !found {
		return 0
	}
	return leadingNumber(before[len(strings.TrimRight(before, digits)):])
}
