package timeline

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

// excerpt gives a time to those lines that begin with a level, as the server would.
func excerpt(t *testing.T, lines ...string) *Account {
	t.Helper()
	var all strings.Builder
	for _, line := range lines {
		if strings.HasPrefix(line, "[") {
			all.WriteString("2023-07-11 04:30:10 0 ")
		}
		all.WriteString(line + "\n")
	}
	return read(t, Options{}, text("x.log", all.String()))
}

// told is a case: the cause of its lines, and the number of one that has to be quoted.
type told struct {
	cause string
	quote int
	lines []string
}

func expectTold(t *testing.T, cases map[string]told) {
	t.Helper()
	for title, c := range cases {
		for _, end := range []string{"", "[ERROR] Aborting"} {
			a := excerpt(t, append(slices.Clone(c.lines), end)...)
			got := a.Conclusions[0]
			quoted := slices.ContainsFunc(got.Evidence, func(q Quote) bool { return q.Line == c.quote })
			if got.Cause != c.cause || !quoted {
				t.Errorf("%s: want %q and line %d, got %q:\n%s", title, c.cause, c.quote, got.Cause, a.Text(160, false))
			}
		}
	}
}

func TestARefusalIsAboutWhatItsLineNames(t *testing.T) {
	const (
		bare   = "[ERROR] WSREP: Permission denied"
		listen = "[ERROR] WSREP: error while trying to listen 'tcp://0.0.0.0:5567', asio error 'bind: Permission denied'"
		passed = "[ERROR] WSREP: ./gcs/src/gcs_core.cpp:gcs_core_open():221: Failed to open backend connection: -13 (Permission denied)"
		audit  = `audit: avc:  denied  { name_connect } for  pid=9 comm="socat" dest=4444 scontext=system_u:system_r:mysqld_t:s0 `
	)
	expectTold(t, map[string]told{
		"the group's port": {"port-denied", 2, []string{bare, listen, passed}},
		"socat connects":   {"port-denied", 1, []string{"2023/07/11 04:30:10 socat[8] E connect(5, AF=2 db2:4444, 16): Permission denied"}},
		"rsync connects":   {"port-denied", 1, []string{"rsync: [sender] failed to connect to db2 (192.0.2.7): Permission denied (13)"}},
		"rsync listens":    {"port-denied", 1, []string{"rsyncd[8]: bind() failed: Permission denied (address-family 2)"}},
		"an IST is sent":   {"port-denied", 1, []string{"[ERROR] WSREP: IST sender, failed to connect 'tcp://db2:4568': Permission denied"}},
		"an IST is awaited": {
			"port-denied", 1, []string{"[Warning] WSREP: Failed to open IST listener at tcp://db2:4568', asio error 'Permission denied'"},
		},
		"SELinux":         {"port-denied", 1, []string{audit + "permissive=0"}},
		"it only watches": {"", 2, []string{audit + "permissive=1", "[ERROR] InnoDB: a new error"}},
		"nothing named":   {"denied", 1, []string{bare, passed}},
		"a program":       {"denied", 1, []string{"[ERROR] /usr/sbin/mariadbd: setrlimit: Permission denied"}},
		"a path":          {"owner", 2, []string{bare, "[ERROR] WSREP: cannot open '/srv/db/gvwstate.dat.tmp': Permission denied"}},
		"a socket's file": {"owner", 1, []string{"[ERROR] Can't start server : Bind on unix socket: Permission denied"}},
	})
	if c := excerpt(t, bare).Conclusions[0]; c.Grade != model.GradePossible {
		t.Errorf("%+v", c)
	}
}

func TestTheParticularErrorBeatsTheGeneralOneAfterIt(t *testing.T) {
	const (
		noRow = "[ERROR] Slave SQL: Could not execute Update_rows_v1 event on table crm.notes; Can't find record in 'notes', " +
			"Error_code: 1032; handler error HA_ERR_KEY_NOT_FOUND; the event's master log "
		noTable  = "[ERROR] Slave SQL: Error executing row event: 'Table 'crm.notes' doesn't exist', Internal MariaDB error code: 1146"
		notApply = "[ERROR] WSREP: receiving IST failed, node restart required: Failed to apply trx 88 4 times"
		broken   = "[ERROR] WSREP: Receiving IST failed, node restart required: end of file"
		crash    = "[ERROR] mysqld got signal 6 ;"
	)
	expectTold(t, map[string]told{
		"a row in an IST":  {"rows-differ", 1, []string{noRow + "FIRST, end_log_pos 9", notApply}},
		"a row, a crash":   {"rows-differ", 1, []string{noRow + "FIRST, end_log_pos 9", crash}},
		"a replica's row":  {"ist-broken", 2, []string{noRow + "bin.000007, end_log_pos 9", broken}},
		"a table":          {"table-missing", 1, []string{noTable, notApply}},
		"an applier's":     {"", 1, []string{"[ERROR] Slave SQL: a new error; the event's master log FIRST", broken}},
		"the vote decides": {"outvoted", 1, []string{noRow + "FIRST", "[ERROR] WSREP: Inconsistency detected: Inconsistent by consensus"}},
		"no name resolves": {"unresolved", 1, []string{"[ERROR] WSREP: failed to open gcomm backend connection: 131: No address to connect"}},
		"no room": {
			"gcache-size", 1, []string{"[ERROR] WSREP: File preallocation failed: 2 (No such file or directory)", "[ERROR] wsrep::init() failed"},
		},
		"only rsync's lines": {
			"sst-rsync", 1, []string{`rsync: mkstemp "/crm/.notes.ibd" (in rsync_sst) failed: Is a directory (21)`, "rsync error: (code 23)"},
		},
	})
}

const (
	notRemoved  = "rm: cannot remove '/tmp/crm/pipe': Permission denied"
	scriptEnded = "[ERROR] WSREP: Process completed with error: wsrep_sst_rsync --role 'joiner': 1 (Operation not permitted)"
	sstComplete = "[Note] WSREP: SST complete, seqno: 70"
	sstReceived = "[Note] WSREP: SST received: " + stateID
)

func TestWhatAnSSTHasSurvivedIsNoFailure(t *testing.T) {
	for _, lines := range [][]string{
		{notRemoved, scriptEnded, sstComplete},
		{sstComplete, notRemoved, scriptEnded},
		{"2023/07/11 04:30:09 socat[8] E connect(5, AF=2 192.0.2.7:4444, 16): Connection refused", sstReceived + ":70"},
	} {
		a := excerpt(t, lines...)
		if c := only(t, a, TopicError); c.Level != model.LevelNotice || c.Cause != "" || c.Advice != "" || len(c.Evidence) != 2 {
			t.Error(a.Text(160, false))
		}
	}
	const damage = "[ERROR] InnoDB: Database page corruption on disk"
	expectTold(t, map[string]told{
		"a later error":      {"", 3, []string{notRemoved, sstComplete, "[ERROR] InnoDB: a new error"}},
		"a later clean-up":   {"corrupt", 3, []string{sstComplete, notRemoved, damage}},
		"the server's error": {"corrupt", 1, []string{damage, sstReceived + ":70"}},
		"an SST that failed": {"owner", 1, []string{notRemoved, sstReceived + ":-1"}},
	})
}

func TestANodeMayWaitForAnEarlierSST(t *testing.T) {
	const (
		waits   = "WSREP_SST: [INFO] Previous SST is not completed, waiting for it to exit (20230711 04:30:09.100)"
		request = "[Note] WSREP: Member 1.0 (db2) requested state transfer from '*any*'. Selected 0.0 (db1)(SYNCED) as donor."
	)
	expectTold(t, map[string]told{
		"it waits":        {"sst-earlier", 1, []string{waits, waits}},
		"for rsync":       {"sst-earlier", 1, []string{"WSREP_SST: [INFO] Lingering rsync daemon found at startup, waiting for it to exit"}},
		"it gives up":     {"sst-earlier", 1, []string{"WSREP_SST: [ERROR] previous SST script still running...", scriptEnded}},
		"the wait ended":  {"sst-timeout", 3, []string{waits, request, "WSREP_SST: [ERROR] Possible timeout in receiving first data"}},
		"another's start": {"sst-earlier", 3, []string{waits, request, waits}},
	})
}

func TestACommandOfTheUnitMayStopTheServer(t *testing.T) {
	const (
		said     = "Dec 31 23:59:59 db1 grants.sh[31]: ERROR 1047 (08S01) at line 4: WSREP has not yet prepared node for application use"
		failed   = "Dec 31 23:59:59 db1 systemd[1]: mysql.service: Control process exited, code=exited, status=2"
		shutdown = "Jan 01 00:00:00 db1 mysqld[27]: 2022-01-01  0:00:00 0 [Note] mysqld (initiated by: unknown): Normal shutdown"
	)
	c := excerpt(t, said, failed, shutdown).Conclusions[0]
	if c.Cause != "start-post" || len(c.Evidence) != 2 || c.Evidence[0].Line != 1 || c.At.Year() != 2021 {
		t.Errorf("%+v", c)
	}
	for title, lines := range map[string][]string{
		"another unit's": {strings.Replace(failed, "mysql.", "nginx.", 1), shutdown},
		"long before":    {strings.Replace(failed, "23:59", "23:50", 1), shutdown},
		"of its stop":    {"Dec 31 23:59:58 db1 systemd[1]: Stopping Percona XtraDB Cluster...", failed, shutdown},
	} {
		if c := excerpt(t, lines...).Conclusions[0]; c.Cause != "" {
			t.Errorf("%s: %+v", title, c)
		}
	}
	before := read(t, Options{}, text("x.log", failed+"\n"+logOf("db1").start(5).synced().stop(6).String()))
	if len(before.on(TopicKilled, TopicError, TopicFailedStart)) > 0 {
		t.Errorf("a command before the server:\n%s", before.Text(160, false))
	}
}
