package host

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

// Ends of real logs.
const (
	wrongOwner = `2026-12-22 18:32:11 0 [Note] Starting MariaDB 10.11.19-MariaDB-0+deb12u1-log source revision 5843d server_uid FClI= as process 3600
2026-12-22 18:32:11 0 [ERROR] InnoDB: The data file './ibdata1' must be writable
2026-12-22 18:32:11 0 [ERROR] Plugin 'InnoDB' registration as a STORAGE ENGINE failed.
2026-12-22 18:32:11 0 [ERROR] Aborting'`
	journal = `2026-12-22T18:32:11+0000 db3 sh[3590]: WSREP: Failed to start mysqld for wsrep recovery: '2026-12-22 18:32:11 0 [Note] Starting MariaDB 10.11.19 as process 3600
                                         2026-12-22 18:32:11 0 [ERROR] InnoDB: The data file './ibdata1' must be writable
                                         2026-12-22 18:32:11 0 [ERROR] Aborting'
2026-12-22T18:32:12+0000 db3 systemd[1]: mariadb.service: Failed with result 'exit-code'.`
	misspelled = `2026-12-22 18:34:35 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'innodb_buffer_pol_size=1G'
2026-12-22 18:34:35 0 [ERROR] Aborting
2026-12-22 18:34:35 3 [ERROR] WSREP: sst_received failed: State wait was interrupted`
	taken = `2026-12-22 18:33:07 0 [ERROR] WSREP: failed to open gcomm backend connection: 98: Failed to listen: bind: Address already in use
2026-12-22 18:33:07 0 [ERROR] WSREP: gcs connect failed: Address already in use
2026-12-22 18:33:07 0 [ERROR] Aborting`
	lonely = `2026-12-22 18:35:36 0 [ERROR] WSREP: failed to open gcomm backend connection: 110: failed to reach primary view
2026-12-22 18:35:37 0 [ERROR] Aborting`
	mysqlSays = `2026-12-22T18:35:36.123456Z 0 [System] [MY-010116] [Server] /usr/sbin/mysqld (mysqld 8.0.42) starting as process 77
2026-12-22T18:35:36.223456Z 1 [ERROR] [MY-012611] [InnoDB] Operating system error number 13 in a file operation.
2026-12-22T18:35:36.323456Z 1 [ERROR] [MY-012271] [InnoDB] The innodb_system data file 'ibdata1' must be writable
2026-12-22T18:35:36.423456Z 0 [ERROR] [MY-010119] [Server] Aborting`
	starts = "\n2026-12-22 18:40:00 0 [Note] Starting MariaDB 10.11.19 as process 3700"
	stops  = "\n2026-12-22 18:41:00 0 [Note] /usr/sbin/mariadbd: Shutdown complete"
)

func TestNewerDataIsNotTakenForDamaged(t *testing.T) {
	const log = "2027-01-10  6:05:01 0 [ERROR] InnoDB: The change buffer is corrupted or has been removed on upgrade " +
		"to MariaDB 11.0 or later\n2027-01-10  6:05:01 0 [ERROR] InnoDB: Plugin initialization aborted with error " +
		"Data structure corruption\n2027-01-10  6:05:01 0 [ERROR] Aborting\n"
	if why, cause := corruptionError(log), failureIn(log).Cause; why != "" || cause != "data-version" {
		t.Errorf("damaged by %q; the cause is %q", why, cause)
	}
}

func TestTheErrorThatKeptAServerFromStartingIsFound(t *testing.T) {
	const (
		unknown = "/usr/sbin/mariadbd: unknown variable 'innodb_buffer_pol_size=1G'"
		gcomm   = "WSREP: failed to open gcomm backend connection: "
	)
	alone := Failure{"2026-12-22 18:35:37", gcomm + "110: failed to reach primary view", model.CauseAlone}
	for log, want := range map[string]Failure{
		wrongOwner: {"2026-12-22 18:32:11", "InnoDB: The data file './ibdata1' must be writable", model.CauseOwner},
		misspelled: {"2026-12-22 18:34:35", unknown, model.CauseOptions},
		taken:      {"2026-12-22 18:33:07", gcomm + "98: Failed to listen: bind: Address already in use", model.CausePort},
		mysqlSays:  {"2026-12-22 18:35:36", "The innodb_system data file 'ibdata1' must be writable", model.CauseOwner},

		lonely:                            alone,
		wrongOwner + starts:               {},
		misspelled + starts + stops:       {},
		wrongOwner + "\n" + lonely:        alone,
		"no stamps, [ERROR] nothing else": {},
		"":                                {},
	} {
		if got := failureIn(log); got != want {
			t.Errorf("%s\n got %+v\nwant %+v", log, got, want)
		}
	}
}
