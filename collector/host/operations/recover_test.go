package operations

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// Broken data may be removed later, so no other startup failure may be mistaken for it.
func TestOnlyDataThatAServerHasReadIsCalledBroken(t *testing.T) {
	const future = "[ERROR] InnoDB: Page [page id: space=0, page number=2] log sequence number 571891 is in the future! " +
		"Current system log sequence number 358506.\n"
	for text, broken := range map[string]bool{
		future: true,
		"[Note] InnoDB: log sequence number 42; transaction id 7\n[ERROR] Can't init tc log\n":                  false,
		"[ERROR] InnoDB: Database page corruption on disk or a failed file read of page 3\n":                    true,
		"[ERROR] /usr/sbin/mariadbd: unknown variable 'innodb_bufer_pool_size=1G'\n":                            false,
		"[ERROR] InnoDB: Operating system error number 13 in a file operation.\n" + future:                      false,
		"[ERROR] InnoDB: Unable to lock ./ibdata1 error: 11\n":                                                  false,
		"[ERROR] InnoDB: preallocating 12582912 bytes for file ./ibtmp1 failed with error 28\n":                 false,
		"[ERROR] mariadbd: Can't create/write to file '/run/mysqld/mysqld.pid' (Errcode: 2 \"No such file\")\n": false,
	} {
		way := fakeHost(t, `case "$*" in galera_recovery) cat >&2 <<'X'`+"\n"+text+"[ERROR] Aborting\nX\n"+
			`exit 1;; "ps "*) echo 1 S init;; "my_print"*) exit 1;; esac`)
		_, err := Recover(t.Context(), way, "db1", host.Facts{Flavour: model.FlavourMariaDB}, nil)
		e, ok := errors.AsType[*transport.Error](err)
		if !ok || (e.Kind == transport.Broken) != broken || e.Text == "" {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestAFullDiskExplainsARecoveryThatFailsWithoutACause(t *testing.T) {
	for free, want := range map[string]transport.Error{
		"0": {Kind: transport.StartBlocked, Cause: model.CauseSpace}, "900000": {Kind: transport.Failed},
	} {
		way := fakeHost(t, `case "$*" in galera_recovery) echo "WSREP: Failed to recover position: ''" >&2; exit 1;;
"ps "*) echo 1 S init;; "df -Pk /tmp") echo tmpfs 1000000 1 `+free+` 9% /tmp;; esac`)
		_, err := Recover(t.Context(), way, "db1", host.Facts{Flavour: model.FlavourMariaDB}, nil)
		if e, ok := errors.AsType[*transport.Error](err); !ok || e.Kind != want.Kind || e.Cause != want.Cause {
			t.Errorf("%s KiB free: %#v", free, err)
		}
	}
}

func TestAServerIsNotStartedIfSudoRefusesToWriteItsPosition(t *testing.T) {
	d := newDisk(t)
	way := d.way()
	through := way.Through
	way.Through = func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (int, error) {
		switch argv[0] {
		case "galera_recovery":
			_, err := io.WriteString(stdout, "--wsrep_start_position=4a9c1f6e-0000-11f0-9b1e-8e0d5e3c1a77:9")
			return 0, err
		case "sed":
			_, err := io.WriteString(stderr, "sudo: a password is required")
			return 1, err
		}
		return through(ctx, name, argv, stdout, stderr)
	}
	s := Service{Flavour: model.FlavourMariaDB, Init: Systemd, positionless: true}
	done, err := s.Do(t.Context(), way, "localhost", Start, d.facts(), nil)
	if len(done) > 0 || transport.KindOf(err) != transport.Denied || !strings.Contains(err.Error(), "galeratop doctor") {
		t.Errorf("want no start, and a refusal that names galeratop doctor; got %v, %v", done, err)
	}
}

func TestAPositionIsRecoveredByTheFirstProgramThatExists(t *testing.T) {
	const uuid = "6d0a2a1e-e792-11f1-a0f5-824a4f6df442"
	const none = `"ps "*) echo 1 S init;; "my_print"*) exit 1;; `
	const onlyScript = `mysqld*) echo "sudo: a password is required" >&2; exit 1;; ` +
		`"mysql-systemd galera-recovery") echo --wsrep_start_position=` + uuid + `:7;;`
	maria := host.Facts{Flavour: model.FlavourMariaDB}
	for name, c := range map[string]struct {
		facts  host.Facts
		script string
		seqno  int64
		says   string
	}{
		"the script": {maria, none + `"galera_recovery") echo --wsrep_start_position=` + uuid + `:9;;`, 9, ""},
		"the server": {
			host.Facts{Flavour: model.FlavourMariaDB, User: "my"},
			none + `galera_recovery*) exit 127;; "mariadbd --user=my --wsrep-recover --disable-log-error") ` +
				`echo "WSREP: Recovered position: ` + uuid + `:8" >&2;;`,
			8, "",
		},
		"PXC, sudo": {host.Facts{Flavour: model.FlavourPXC}, none + onlyScript, 7, ""},
		"PXC, its own file": {
			host.Facts{Flavour: model.FlavourPXC, DefaultsFile: "/x.cnf"},
			none + `"mysqld --defaults-file=/x.cnf --user=mysql --wsrep-recover ` +
				`--log-error-verbosity=3 --disable-log-error") ` +
				`echo "[WSREP] Recovered position: ` + uuid + `:6";;`,
			6, "",
		},
		"never to eval": {
			host.Facts{Flavour: model.FlavourMariaDB, DefaultsFile: "/x;reboot"},
			none + `galera_recovery*) exit 9;; "mariadbd --defaults-file=/x;reboot"*) ` +
				`echo "Recovered position: ` + uuid + `:5";;`,
			5, "",
		},
		"without wsrep_on": {maria, none + `galera_recovery) echo;;`, -1, "without wsrep_on"},
		"it fails":         {maria, none + `galera_recovery) echo corrupt >&2; exit 1;;`, -1, "corrupt"},
		"nobody can":       {maria, none + `galera_recovery|mariadbd*) exit 127;;`, -1, "mariadbd"},
		"which server":     {host.Facts{}, none, -1, "not known"},
		"it runs": {
			host.Facts{Flavour: model.FlavourMariaDB, DataDir: "/d"},
			`"ps "*) echo 1 S init; echo 7 S mysqld;; "readlink /proc/7/cwd") echo /d;; "my_print"*) ;;`,
			-1, "is running, as process 7",
		},
	} {
		p, err := Recover(t.Context(), fakeHost(t, `case "$*" in `+c.script+` *) echo "unexpected $*" >&2; exit 5;; esac`),
			"db1", c.facts, nil)
		if p.Seqno != c.seqno || (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v %v", name, p, err)
		}
	}
}
