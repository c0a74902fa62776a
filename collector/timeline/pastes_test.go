package timeline

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestShortPastesGetTheRightConclusion(t *testing.T) {
	const at, script = "2026-03-12 10:00:01 0 ", " (20260312 10:00:01.100)\n"
	const vote = at + "[Note] WSREP: Member 0(db1) initiates vote on 11111111-2222-11f1-8333-444444444444:70,"
	for paste, cause := range map[string]string{
		at + "[ERROR] Binlog file './binlog.000012' not found in binlog index, needed for recovery.\n": "binlog-index",
		"WSREP_SST: [ERROR] FATAL: The innobackupex version is 2.2.12." + script:                       "sst-version",
		"WSREP_SST: [ERROR] something new" + script:                                                    "",
		"WSREP_SST: [ERROR] innobackupex finished with error: 1." + script +
			"rm: cannot remove '/run/fifo': Permission denied\n": "sst-backup",
		vote + "a1a1:  Unbekannte Tabelle\n" + vote + "b2b2:  Unknown table\n": "",
	} {
		open := func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(paste)), nil }
		account, err := Read(t.Context(), []Source{{Name: "db1.err", Open: open}}, Options{Zone: time.UTC})
		if err != nil {
			t.Fatalf("%q: %v", paste, err)
		}
		right := func(c Conclusion) bool { return c.Level >= model.LevelWarning && c.Cause == cause }
		if !slices.ContainsFunc(account.Conclusions, right) {
			t.Errorf("%q: %+v", paste, account.Conclusions)
		}
	}
}
