package timeline

import (
	"fmt"
	"html"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/harm"
	"github.com/galeratop/galeratop/model"
)

func TestAnExcerptGivesItsCauseOrItsFirstError(t *testing.T) {
	const (
		dictionary = "[ERROR] Data Dictionary initialization failed.\n"
		neverState = "[ERROR] WSREP: Will never receive state. Need to abort.\n"
		upgrade    = "[ERROR] InnoDB: Upgrade after a crash is not supported.\n"
		novel      = "[ERROR] InnoDB: something that nobody has seen\n"
	)
	for _, c := range []struct{ cause, first, rest string }{
		{"table-name-case", "[ERROR] Different lower_case_table_names settings for server ('1')\n", dictionary},
		{"initialize", "[ERROR] --initialize specified but the data directory has files in it. Aborting.\n", ""},
		{"alone", "[ERROR] WSREP: gcs connect failed: Connection timed out\n", ""},
		{"certificates", "[ERROR] WSREP: handshake with remote endpoint failed: certificate verify failed\n", ""},
		{"sst-denied", "[ERROR] WSREP: posix_spawnp(wsrep_sst_rsync) failed: 13 (Permission denied)\n", ""},
		{"port-denied", "[ERROR] Can't start server: Bind on TCP/IP port: Permission denied\n", ""},
		{"donor-failed", neverState, "rm: cannot remove '/tmp/x': Permission denied\n" + novel},
		{"ist-listener", "[Warning] WSREP: Failed to open IST listener\n", neverState},
		{"loopback-address", "[Note] WSREP: IST receiver addr using tcp://127.0.0.1:4568\n", neverState},
		{"no-donor", "[ERROR] WSREP: Requesting state transfer failed: -113(No route to host)\n", ""},
		{"saved-view", "[ERROR] WSREP: failed to open gcomm backend connection: 131: invalid UUID: 00000000\n", ""},
		{"sst-script-error", "/usr/bin/wsrep_sst_rsync: line 9: PORT: unbound variable\n", ""},
		{"write-set-size", "[ERROR] Slave SQL: it required more than 'max_binlog_cache_size' bytes\n", ""},
		{"applier-stopped", "[Note] WSREP: applier has been aborted, skipping apply_rbr: 7\n", novel},
		{"data-version", upgrade, ""},
		{"sst-port-taken", "WSREP_SST: [ERROR] rsync daemon port '4445' has been taken\n", ""},
		{"sst-program", "WSREP_SST: [ERROR] innobackupex not in path: /bin\n", ""},
		{"space", "InnoDB: Operating system error number 28.\n", ""},
		{"crashed", "05:00:00 UTC - mysqld got signal 6 ;\n", "InnoDB: corruption in the tablespace\n" + novel},
		{"", novel, "[ERROR] InnoDB: Plugin initialization aborted with error Data structure corruption\n"},
		{"", "[ERROR] [MY-012345] [Server] A new error. Aborting.\n", dictionary},
		{"", "[ERROR] WSREP: Process completed with error: wsrep_sst_rsync: 12 (Cannot allocate memory)\n", ""},
	} {
		for _, end := range []string{"", "[ERROR] Aborting\n"} {
			a := read(t, Options{}, text("x.log", c.first+c.rest+end))
			got := a.Conclusions[0]
			quoted := len(got.Evidence) == 1 && got.Evidence[0].Line == 1
			if got.Cause != c.cause || !quoted || !got.At.IsZero() || !a.Nodes[0].Excerpt {
				t.Errorf("want %q:\n%s", c.cause, a.Text(160, false))
			}
		}
	}
	joiner := logOf("db3").start(5).request("db3", "db2").String()
	if c := only(t, read(t, Options{}, text("x.log", joiner+upgrade)), TopicNotJoined); c.Cause != "sst-version" {
		t.Errorf("after an SST: %+v", c)
	}
}

func TestWhatATicketAddsChangesNothing(t *testing.T) {
	db2 := logOf("db2").start(5).view(6, "db1", "db2").request("db2", "db1")
	db2.printf("WSREP_SST: [ERROR] 'socat' not found in path\n")
	clean := db2.say("ERROR", "Aborting").String()
	pastes := []string{
		html.EscapeString(clean), "```" + strings.TrimSpace(clean) + "```", "{code:java}" + clean + "{code}",
		strings.NewReplacer("'", "’", " ", "\u00a0", "->", "→", "[ERROR]", "**[ERROR]**").Replace(clean),
	}
	for _, form := range []string{
		"> %s", ">> > %s", "    %s", "**%s**", "`%s`", "- %s", `<span class="x">%s</span><br/>`, "&gt; %s",
		"17:%s", "log/db2.err:%s", "/var/log/mysqld.log.1:2026:%s", "db2.err-17-%s", "> db-1  | \x1b[31m%s\x1b[m",
	} {
		var paste strings.Builder
		for line := range strings.Lines(clean) {
			fmt.Fprintf(&paste, form+"\n", strings.TrimSuffix(line, "\n"))
		}
		pastes = append(pastes, paste.String())
	}
	want := read(t, Options{All: true}, text("x.log", clean)).Markdown()
	for _, paste := range pastes {
		if got := read(t, Options{All: true}, text("x.log", paste)).Markdown(); got != want {
			t.Errorf("%s\n%s", paste, got)
		}
	}
}

func TestAnOlderLogBehindANewerOneDoesNotEndIt(t *testing.T) {
	crash := logOf("db1").say("ERROR", "mysqld got signal 11 ;")
	for _, older := range []*log{logOf("db1").refusedBootstrap(), crash} {
		newer := logOf("db1").at(60).start(5).view(6, "db1").synced()
		a := read(t, Options{}, text("pod.log", newer.String()+older.String()))
		down := slices.ContainsFunc(a.Conclusions, func(c Conclusion) bool { return c.Level == model.LevelCritical })
		ordered := slices.IsSortedFunc(a.Entries, func(a, b Entry) int { return a.At.Compare(b.At) })
		if down || !ordered || len(a.on(TopicKilled)) > 0 {
			t.Error(a.Text(160, false))
		}
	}
}

func TestAnExcerptGetsNoAdviceToBootstrap(t *testing.T) {
	for _, l := range []*log{
		logOf("db1").view(5, "db1"), logOf("db1").view(5, "db1").stop(6), logOf("db1").refusedBootstrap(),
	} {
		for _, c := range readLogs(t, l).Conclusions {
			if slices.Contains(harm.In(c.Advice), harm.Bootstrap) {
				t.Errorf("%+v", c)
			}
		}
	}
}

func TestAStopThatDidNotFinishIsToldFromAKill(t *testing.T) {
	db1 := logOf("db1").start(5).synced().say("Note", "mariadbd: Normal shutdown").at(90).start(5)
	if c := only(t, readLogs(t, db1), TopicKilled); c.Cause != "stop-cut-short" {
		t.Errorf("%+v", c)
	}
}

func TestAnExcerptMayEndOutsideThePrimaryComponent(t *testing.T) {
	db1 := logOf("db1").say("Note", "WSREP: New COMPONENT: primary = no, bootstrap = no, my_idx = 0, memb_num = 1")
	if c := only(t, readLogs(t, db1), TopicNotJoined); c.Cause != "alone" {
		t.Errorf("%+v", c)
	}
}

func TestLinesThatWereRunTogetherAreParted(t *testing.T) {
	db1 := logOf("db1").say("Note", "InnoDB: Using liburing").say("ERROR", "InnoDB: Unable to lock ./ibdata1")
	a := read(t, Options{}, text("x.log", strings.ReplaceAll(db1.String(), "\n", " ")))
	if c := a.Conclusions[0]; c.Cause != "locked" {
		t.Errorf("%+v", c)
	}
}
