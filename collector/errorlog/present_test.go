package errorlog

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestACauseHoldsUntilItsHostRefutesIt(t *testing.T) {
	room := Present{DataDir: "/d", Room: true}
	accepted := Present{OptionsAccepted: true, ProviderOptions: "gcache.sise=1G; a=b"}
	const (
		full   = "[ERROR] /usr/sbin/mariadbd: Can't write '/d/ibtmp1' (errno: 28 \"No space left on device\")"
		denied = "[ERROR] InnoDB: The data file './ibdata1' must be writable"
		taken  = "[ERROR] Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use"
	)
	for _, c := range []struct {
		line string
		now  Present
		want string
	}{
		{full, Present{DataDir: "/d"}, model.CauseSpace},
		{full, room, model.CauseGone},
		{"[ERROR] Can't write '/data/bin.1' (errno: 28)", room, model.CauseSpace},
		{"[ERROR] File preallocation failed: 122 (Disk quota exceeded)", room, model.CauseSpace},
		{denied, room, model.CauseOwner},
		{denied, Present{DataDir: "/d", OwnerCorrected: true}, model.CauseGone},
		{taken, room, model.CausePort},
		{taken, Present{PortsFree: true}, model.CauseGone},
		{"[ERROR] mariadbd: unknown variable 'x=1'", accepted, model.CauseGone},
		{"[ERROR] WSREP: Unrecognized parameter 'gcache.sise'", accepted, model.CauseOptions},
		{"[ERROR] WSREP: Unrecognized parameter 'gcache.sis'", accepted, model.CauseGone},
		{"[ERROR] WSREP: invalid URI 'gcom://'", accepted, model.CauseOptions},
	} {
		h := &Host{Gone: true, Present: c.now}
		h.AddLog(startLog("10:00:00", c.line, "[ERROR] Aborting"), time.UTC)
		if got := h.OwnOutage().Cause; got != c.want {
			t.Errorf("%s, with %+v: got the cause %q, want %q", c.line, c.now, got, c.want)
		}
	}
}

func TestARunningServerThatNeedsAnSSTWasAwayTooLong(t *testing.T) {
	const running = "[Note] WSREP: You have configured 'mariabackup' state snapshot transfer method which " +
		"cannot be performed on a running server."
	for _, c := range []struct{ before, failure, want string }{
		{running, "Operation canceled", model.CauseAwayTooLong},
		{running, "-125 (Operation canceled)", model.CauseAwayTooLong},
		{running, "Connection refused", causeDonorFailed},
		{"[Note] WSREP: State transfer required", "Operation canceled", causeDonorFailed},
	} {
		o := outageAfter(memberLog(c.before,
			"[Warning] WSREP: 0.0 (db1): State transfer to 2.0 (db3) failed: "+c.failure,
			"[ERROR] WSREP: gcs_group_handle_join_msg():1225: Will never receive state. Need to abort."), false)
		if o.Cause != c.want {
			t.Errorf("%s, then %s: got the cause %q, want %q", c.before, c.failure, o.Cause, c.want)
		}
	}
}
