package errorlog

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// The lines are those of MariaDB 10.11, with rsync and mariadb-backup.
func TestWhatCameFirstEndedATransfer(t *testing.T) {
	const (
		request = "[Note] WSREP: Member 1.0 (db3) requested state transfer from '*any*'. " +
			"Selected 0.0 (db1)(SYNCED) as donor."
		joiner   = "[Note] WSREP: Shifting PRIMARY -> JOINER (TO: 5)"
		signal   = "[ERROR] Cleanup after exit with status: 3"
		orphan   = "[ERROR] Parent mysqld process (PID: 77) terminated unexpectedly."
		aborted  = "[ERROR] WSREP: Process was aborted."
		dies     = "[Note] WSREP: mariadbd: Terminated."
		broke    = "[ERROR] Error while getting data from donor node: exit codes: 1 0"
		refused  = "[ERROR] socat[7] E connect(6, AF=2 192.0.2.3:4444, 16): Connection refused"
		full     = "[ERROR] write failed: No space left on device"
		failed   = "[Warning] WSREP: 0.0 (db1): State transfer to 1.0 (db3) failed: Invalid argument"
		gaveUp   = "[ERROR] WSREP: Will never receive state. Need to abort."
		shutdown = "[Note] mariadbd: Normal shutdown"
	)
	at := logLinesAt
	afterwards := at("11:00:19", refused) + at("11:00:23", failed)
	for name, c := range map[string]struct {
		own, donor, want string
		lived            time.Duration
	}{
		"a signal to all":    {at("11:00:18", signal, aborted, dies), afterwards, model.CauseSSTEnded, 18},
		"and then a kill":    {at("11:00:18", signal), afterwards, model.CauseSSTEnded, 18},
		"a shutdown":         {at("11:00:18", shutdown, broke, dies), afterwards, model.CauseSSTEnded, 18},
		"a kill of all":      {"", afterwards, model.CauseSSTKilled, 19},
		"of the server only": {at("11:00:18", orphan, signal), afterwards, model.CauseSSTKilled, 18},
		"no donor's log":     {"", "", model.CauseSSTKilled, 0},
		"a slow clock": {
			at("11:00:18", signal, dies), at("11:00:05", refused, failed), model.CauseSSTEnded, 18,
		},
		"its own error first": {at("11:00:18", broke, signal, dies), "", model.CauseSSTBroke, 0},
		"another status":      {at("11:00:18", signal+"2", aborted, dies), "", "", 0},
		"the donor first": {
			at("11:00:05", failed, gaveUp, signal), at("11:00:05", refused, failed), "sst-unreachable", 0,
		},
		"it waited in vain":   {at("11:00:18", signal, dies), at("11:00:05", refused), "sst-unreachable", 0},
		"and was then killed": {"", at("11:00:05", refused), "sst-unreachable", 0},
		"it heard the failure": {
			at("11:00:05", failed), at("11:00:05", refused, failed), "sst-unreachable", 0,
		},
		"right after its prepare": {
			at("11:00:18", "[INFO] Preparing the backup at /srv/db/.sst", signal+"2", dies), "", "sst-prepare", 0,
		},
		"a root cause": {at("11:00:18", signal, dies), at("11:00:18", full, failed), model.CauseSpace, 0},
	} {
		h, donor := &Host{Gone: true}, &Host{}
		h.AddLog(startLog("11:00:00", request, joiner)+c.own, time.UTC)
		donor.AddLog(at("11:00:00", request)+c.donor, time.UTC)
		run, _ := h.attempt()
		r := Explain("db3", run, h.eventsWith("db3", map[string]*Host{"db1": donor}))
		if r.Cause != CauseByID(c.want) || r.Lived != c.lived*time.Second {
			t.Errorf("%s: %+v, %+v", name, r, r.Cause)
		}
	}
}

func TestOnlyEndsAfterTheSameTimeShowALimit(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		lived []time.Duration
		want  bool
	}{
		{[]time.Duration{90 * s}, false},
		{[]time.Duration{20 * s, 91 * s, 90 * s}, true},
		{[]time.Duration{90 * s, 90 * s, 20 * s}, false},
		{[]time.Duration{0, 0}, false},
	} {
		if got := SameLimit(c.lived); (got != "") != c.want {
			t.Errorf("%v: %q", c.lived, got)
		}
	}
}
