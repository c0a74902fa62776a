package group

import (
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
)

// Kinds of locked objects.
const (
	LockOnRow    = "row"
	lockOnTable  = "table"
	LockOnBackup = "backup"
	lockOnGlobal = "global"
)

// RowHolder returns the holder and the table of the row lock that t waits for; holder is nil if t is not waiting.
func (t *Thread) RowHolder() (holder *Thread, schema, table string) {
	switch l := &t.Node.Threads; {
	case t.Role == roleMiddle:
		return l.withRole(roleEnd), "shop", "orders"
	case t.WaitsForRow() && len(l.lockers) > 0:
		return l.lockers[0], "inventory", "stock"
	}
	return nil, "", ""
}

// withRole returns the first client with this role, or nil.
func (l *threadList) withRole(role string) *Thread {
	return lists.Find(l.Clients, func(t *Thread) bool { return t.Role == role })
}

// RowLocks returns the contended row locks, both granted and waiting.
func (l *threadList) RowLocks() []Lock {
	var out []Lock
	has := make(map[*Thread]bool)
	for _, t := range l.Clients {
		holder, schema, table := t.RowHolder()
		if holder == nil {
			continue
		}
		out = append(out, Lock{T: t, On: LockOnRow, Schema: schema, Table: table, Since: t.Since, Waiting: true, Holder: holder})
		if !has[holder] {
			has[holder] = true
			out = append(out, Lock{T: holder, On: LockOnRow, Schema: schema, Table: table, Since: holder.Opened})
		}
	}
	return out
}

// MetadataLocks returns the granted metadata locks and, if requests is set, the pending ones.
func (l *threadList) MetadataLocks(requests bool) []Lock {
	var out []Lock
	for _, list := range [][]*Thread{l.System, l.Clients} {
		for _, t := range list {
			out = t.metadata(out, requests)
		}
	}
	return out
}

// metadata appends the metadata locks of one thread.
func (t *Thread) metadata(out []Lock, requests bool) []Lock {
	add := func(on, schema, table, mode string, since time.Duration) {
		out = append(out, Lock{T: t, On: on, Schema: schema, Table: table, Mode: mode, Since: since})
	}
	switch t.Role {
	case RoleFreezer:
		if t.Node.Engine.Profile.Flavour == MariaDB {
			add(LockOnBackup, "", "", "BACKUP_FTWRL2", t.Since)
		} else {
			add(lockOnGlobal, "", "", "SHARED", t.Since)
		}
	case RoleTables:
		add(lockOnTable, "shop", "orders", "SHARED_READ_ONLY", t.Since)
	case roleReader:
		add(lockOnTable, "shop", "orders", "SHARED_READ", t.Opened)
	case RoleLocker:
		add(lockOnTable, "inventory", "stock", "SHARED_WRITE", t.Opened)
	case roleEnd:
		add(lockOnTable, "shop", "orders", "SHARED_WRITE", t.Opened)
	}
	schema, table := t.table()
	switch {
	case !t.Running || table == "":
	case t.State == StateMetadata:
		if t.alters() {
			add(lockOnTable, schema, table, "SHARED_UPGRADABLE", t.Since)
		}
		if requests {
			out = append(out, Lock{T: t, On: lockOnTable, Schema: schema, Table: table, Mode: t.lockMode(), Since: t.Since, Waiting: true})
		}
	default:
		add(lockOnTable, schema, table, t.lockMode(), t.Since)
	}
	return out
}

func (t *Thread) alters() bool { return strings.HasPrefix(t.Text, "ALTER ") }

// lockMode returns the metadata lock mode that the statement needs.
func (t *Thread) lockMode() string {
	switch {
	case t.alters():
		return "EXCLUSIVE"
	case strings.HasPrefix(t.Text, "SELECT"):
		return "SHARED_READ"
	}
	return "SHARED_WRITE"
}

var tableOf = regexp.MustCompile(`(?:FROM|INTO|UPDATE|TABLE) (?:(\w+)\.)?` + "`?" + `(\w+)`)

// table returns the first table of the running statement.
func (t *Thread) table() (schema, table string) {
	m := tableOf.FindStringSubmatch(t.Text)
	switch {
	case m == nil:
		return "", ""
	case m[1] != "":
		return m[1], m[2]
	}
	return t.Schema, m[2]
}

// Lock is a granted or requested lock, as the lock tables list it.
type Lock struct {
	T             *Thread
	On            string // kind of object: row, table, backup or global
	Schema, Table string
	Mode          string
	Since         time.Duration // negative: unknown
	Waiting       bool
	Holder        *Thread // blocker of a requested row lock
}
