package errorlog

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// startLog is a start at a time of 5 January, with what follows it in the same second.
func startLog(at string, lines ...string) string {
	return logLinesAt(at, append([]string{
		"[Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 77",
		"[Note] WSREP: wsrep_load(): loading provider library '/usr/lib/galera/libgalera_smm.so'",
	}, lines...)...)
}

func logLinesAt(at string, lines ...string) string {
	stamp := "2026-01-05 " + at + " 0 "
	return stamp + strings.Join(lines, "\n"+stamp) + "\n"
}

func TestAnOutageIsExplainedByTheLastAttemptOnly(t *testing.T) {
	const (
		request = "[Note] WSREP: Member 1.0 (db3) requested state transfer from '*any*'. Selected 0.0 (db1)(SYNCED) as donor."
		joiner  = "[Note] WSREP: Shifting PRIMARY -> JOINER (TO: 5)"
		abort   = "[ERROR] Aborting"
		unit    = "2026-01-05T11:00:00+0000 db3 systemd[1]: "
		starts  = unit + "Starting mariadb.service - MariaDB database server...\n"
		fails   = unit + "mariadb.service: Failed with result 'exit-code'.\n"
		oom     = "Out of memory: Killed process 77 (mariadbd) total-vm:9kB\n"
	)
	typo := startLog("10:00:00", "[ERROR] mariadbd: unknown variable 'x=1'", abort)
	member := startLog("10:30:00", "[Note] WSREP: Shifting JOINED -> SYNCED (TO: 5)", "[Note] mariadbd: ready for connections.")
	stopped := member + logLinesAt("10:40:00", "[Note] mariadbd: Normal shutdown", "[Note] mariadbd: Shutdown complete")
	sst := startLog("11:00:00", request, joiner)
	broken := sst + logLinesAt("11:00:05", "[ERROR] Error while getting data from donor node", abort)
	denied := "[00] 2026-01-05 11:00:02 Failed to connect to MariaDB server: Access denied for user 'sst'@'localhost'\n"
	for name, c := range map[string]struct {
		log, journal, kernel, backup string
		running, donorFull           bool
		member                       time.Duration // after midnight
		state                        model.OutageState
		cause, witness               string
	}{
		"a failed start":     {log: typo, state: model.OutageFailed, cause: model.CauseOptions, witness: "db3"},
		"a member since":     {log: typo, member: 11 * time.Hour, state: model.OutageFailed},
		"a stop after that":  {log: typo + stopped, state: model.OutageEnded, cause: model.CauseStopped, witness: "db3"},
		"a kill after that":  {log: typo + member, state: model.OutageEnded, cause: model.CauseKilled, witness: "db3"},
		"it runs after that": {log: typo + member, running: true, state: model.OutageRunning},
		"the kernel":         {log: member, kernel: "2026-01-05T10:50:00+0000 db3 kernel: " + oom, state: model.OutageEnded, cause: model.CauseOOM},
		"dmesg":              {log: member, kernel: "2026-01-05T10:50:00,123456+00:00 " + oom, state: model.OutageEnded, cause: model.CauseOOM},
		"an old kill":        {log: member, kernel: "2026-01-05T09:50:00,1+00:00 " + oom, state: model.OutageEnded, cause: model.CauseKilled},
		"only in the journal": {
			log: stopped, journal: starts + unit + "Wrong group definition\n" + fails, state: model.OutageFailed, cause: model.CauseOptions,
		},
		"last words":      {log: stopped, journal: starts + unit + "something new\n" + fails, state: model.OutageFailed, witness: "db3"},
		"the backup tool": {log: broken, backup: denied, state: model.OutageFailed, cause: "sst-password", witness: "db1"},
		"the donor's disk": {
			log: broken, donorFull: true, state: model.OutageFailed, cause: model.CauseSpace,
			witness: "db1",
		},
		"it waits in vain":      {log: sst, backup: denied, running: true, state: model.OutageStuck, cause: "sst-password", witness: "db1"},
		"a transfer under way":  {log: typo + sst, running: true, state: model.OutageRunning},
		"a loop":                {log: broken + startLog("11:00:50"), running: true, state: model.OutageRetrying, cause: "sst-stream"},
		"further than the last": {log: broken + startLog("11:00:10"), running: true, state: model.OutageRunning},
	} {
		h, donor := &Host{Running: c.running, Gone: !c.running}, &Host{}
		h.AddLog(c.log, time.UTC)
		h.AddJournal("journal", c.journal, time.UTC)
		h.AddKernelLog("kernel", c.kernel, time.UTC)
		donor.AddLog(logLinesAt("11:00:00", request), time.UTC)
		donor.AddBackupLog("backup.log", c.backup, time.UTC)
		if c.donorFull {
			donor.Total = 1 << 30
		}
		midnight := secondOfTheDay(0)
		o := h.Outage("db3", map[string]*Host{"db1": donor}, midnight.Add(c.member), midnight.Add(11*time.Hour+time.Minute))
		if o.State != c.state || o.Cause != c.cause || c.witness != "" && o.Witness != c.witness {
			t.Errorf("%s: %+v", name, o)
		}
	}
}

// memberLog is the log of a server that has served since 10:30, with what it logs at 11:00.
func memberLog(lines ...string) string {
	joined := startLog("10:30:00",
		"[Note] WSREP: Shifting JOINED -> SYNCED (TO: 5)", "[Note] mariadbd: ready for connections.")
	return joined + logLinesAt("11:00:00", lines...)
}

func outageAfter(log string, running bool) model.Outage {
	h := &Host{Running: running, Gone: !running}
	h.AddLog(log, time.UTC)
	return h.Outage("db3", nil, time.Time{}, secondOfTheDay(11*3600+2))
}

func TestAWriteSetThatFindsNoRoomIsExplainedByTheErrorOfTheGcache(t *testing.T) {
	for reason, want := range map[string]string{
		"Requested size 134217728 for '/d/gcache.page.000000' exceeds available storage space 31145984": model.CauseSpace,
		"File preallocation failed: 122 (Disk quota exceeded)":                                          model.CauseSpace,
		"mmap() on '/d/gcache.page.000000' failed: 12 (Cannot allocate memory)":                         model.CauseMemory,
		"something new": "",
	} {
		o := outageAfter(memberLog(
			"[ERROR] WSREP: Cannot create new cache page: "+reason,
			"[ERROR] WSREP: Could not allocate memory for new action of size: 50000304",
			"[ERROR] WSREP: Failed to handle action fragment: -12 (Cannot allocate memory)",
			"[Note] WSREP: mariadbd: Terminated.",
		), false)
		if o.Cause != want || !strings.HasSuffix(o.Line, reason) {
			t.Errorf("%s: %+v", reason, o)
		}
	}
}

func TestAServerIsReadyOnlyBetweenItsStartAndItsStop(t *testing.T) {
	for name, c := range map[string]struct {
		log            string
		running, ready bool
	}{
		"a member":      {memberLog("[Note] nothing"), true, true},
		"killed":        {memberLog("[Note] nothing"), false, false},
		"dumping core":  {memberLog("[ERROR] mysqld got signal 11 ;"), true, false},
		"shutting down": {memberLog("[Note] mariadbd: Normal shutdown"), true, false},
		"starting":      {memberLog("[Note] nothing") + startLog("11:00:01"), true, false},
	} {
		if o := outageAfter(c.log, c.running); o.Ready != c.ready {
			t.Errorf("%s: %+v", name, o)
		}
	}
}

func TestAnOutageSaysWhenTheServerOpenedItsPort(t *testing.T) {
	if o := outageAfter(memberLog("[Note] nothing"), true); !o.Opened.Equal(secondOfTheDay(10*3600 + 1800)) {
		t.Errorf("%+v", o)
	}
}

func TestTheErrorThatHasLedToAVoteIsQuoted(t *testing.T) {
	const (
		vote   = "WSREP: Inconsistency detected: Inconsistent by consensus on 2e3fc497-04bf-11f2-9a87-fbd4237cda41:14"
		column = "Slave SQL: Column 2 of table 'app.orders' cannot be converted from type 'varchar(40)' to type 'int', "
		table  = "Slave SQL: Error executing row event: 'Table 'app.orders' doesn't exist', "
		code   = "Internal MariaDB error code: 1677"
	)
	for line, c := range map[string]struct {
		cause  string
		quoted bool
	}{
		column + code:                  {"table-differs", true},
		table + code:                   {"table-missing", true},
		proofs[model.CauseRows]:        {model.CauseRows, true},
		"something new":                {"", true},
		column + "Gtid 0-1-5, " + code: {"", false}, // of asynchronous replication
	} {
		want := ""
		if c.cause != "" {
			want = CauseByID(c.cause).Meaning
		}
		o := outageAfter(memberLog("[ERROR] "+line, "[ERROR] "+vote, "[ERROR] WSREP: Failed to apply write set"), true)
		if o.Cause != model.CauseOutvoted || o.Difference != want || (o.Line == line) != c.quoted {
			t.Errorf("%s: %+v", line, o)
		}
	}
}

func TestAnErrorThatEndsAServerIsNoTroubleThatItLivesOnWith(t *testing.T) {
	for last, want := range map[string]int{"[Note] nothing": 1, "[Note] WSREP: mariadbd: Terminated.": 0} {
		h := &Host{}
		h.AddLog(memberLog("[ERROR] write failed: No space left on device", last), time.UTC)
		if got := h.Troubles("db3", time.Time{}); len(got) != want {
			t.Errorf("%s: %+v", last, got)
		}
	}
}
