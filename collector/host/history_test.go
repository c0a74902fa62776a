package host

import (
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

const viewLines = "View:\n  id: 11111111-1111-1111-1111-111111111111:%\n  status: primary\n  own_index: 0\n  members(1):\n\t0: 00000001-1111-1111-1111-111111111111, db1\n"

func TestTheHistoryOfANodeIsReadFromItsLogsAndThoseRotatedAway(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "error log.err") // the space must not split the name
	write := func(name, text string, age time.Duration) {
		t.Helper()
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(name, time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
	}
	var packed strings.Builder
	z := gzip.NewWriter(&packed)
	_, _ = z.Write([]byte(strings.ReplaceAll(viewLines, "%", "1")))
	_ = z.Close()
	write(file+".2.gz", packed.String(), 2*time.Hour)
	write(file+".1", strings.ReplaceAll(viewLines, "%", "2"), time.Hour)
	write(file, strings.Repeat("2026-03-01 12:00:00 0 [Note] InnoDB: nothing of interest\n", 9)+strings.ReplaceAll(viewLines, "%", "3"), 0)

	h, err := ReadHistory(t.Context(), transport.Transport{Prefix: []string{"env"}}, "", Facts{LogError: file})
	if err != nil {
		t.Fatal(err)
	}
	var order []string
	for line := range strings.Lines(h.Text) {
		if _, seqno, ok := strings.Cut(line, "111111111111:"); ok {
			order = append(order, strings.TrimSpace(seqno))
		}
	}
	if strings.Join(order, " ") != "1 2 3" || strings.Contains(h.Text, "InnoDB") || h.Zone == nil {
		t.Errorf("in the order %q:\n%s", order, h.Text)
	}
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	if h, err := ReadHistory(t.Context(), transport.Transport{Prefix: []string{"env"}}, "",
		Facts{LogError: file}); err != nil || !strings.Contains(h.Text, "111111111111:2") {
		t.Errorf("after the rotation, before the next start: %+v %v", h, err)
	}
	if _, err := ReadHistory(t.Context(), transport.Transport{Prefix: []string{"env"}}, "",
		Facts{LogError: filepath.Join(dir, "none")}); err == nil {
		t.Error("a log that is not there was read")
	}
}

func TestAViewKeepsItsTimeBehindAFloodOfErrors(t *testing.T) {
	const pxc = " 0 [Note] [MY-000000] [Galera] "
	log := "2026-03-01T09:00:00.000000+02:00" + pxc + "Loading provider /lib/galera.so initial position: " +
		"11111111-1111-1111-1111-111111111111:6\n" +
		"2026-03-01T11:00:00.000000+02:00" + pxc + strings.Repeat("=", 48) + "\n" + strings.ReplaceAll(viewLines, "%", "7") +
		strings.Repeat("2026-03-01T12:00:00.000000+02:00 9 [ERROR] [MY-000000] [Server] the same again\n", 20000) +
		"2026-03-01T12:00:01.000000+02:00 9 [ERROR] [MY-000000] [Server] another\n"
	file := filepath.Join(t.TempDir(), "error.log")
	if err := os.WriteFile(file, []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}
	h, err := ReadHistory(t.Context(), transport.Transport{Prefix: []string{"env"}}, "", Facts{LogError: file})
	if err != nil {
		t.Fatal(err)
	}
	last := map[errorlog.Kind]errorlog.Event{}
	for _, e := range errorlog.Parse(h.Text, h.Zone) {
		last[e.Kind] = e
	}
	if view := last[errorlog.Viewed]; view.Position.Seqno != 7 || view.At.UTC().Hour() != 9 {
		t.Errorf("the view: %+v", view)
	}
	if last[errorlog.Loaded].Position.Seqno != 6 || last[errorlog.Trouble].Text != "another" || h.Truncated {
		t.Errorf("%+v, truncated %v", last, h.Truncated)
	}
}

func TestTheJournalOfTheConfiguredUnitIsRead(t *testing.T) {
	way := fakeHost(t, `case "$*" in
"ps "*) echo 1 S init;;
"date "*) echo +0000;;
"tail "*) ;;
"journalctl "*" -u mariadb@shop") printf '[ERROR] unknown option\n[ERROR] Aborting\n';;
*) exit 1;;
esac`)
	facts := Facts{Flavour: model.FlavourMariaDB, Unit: "mariadb@shop"}
	if h, err := ReadLog(t.Context(), way, "db1", facts); err != nil || h.Text == "" {
		t.Errorf("%+v %v", h, err)
	}
	for _, facts.LogError = range []string{"", "/var/log/db.err"} {
		if s, err := Inspect(t.Context(), way, "db1", facts); err != nil || s.Failed.Value.Cause != model.CauseOptions {
			t.Errorf("log_error %q: %+v %v", facts.LogError, s.Failed, err)
		}
	}
}

func TestTheHostCountsTheWarningsThatItFiltersOut(t *testing.T) {
	const refused = "2026-03-01 12:30:07 9 [Warning] Aborted connection 9 (Too many connections)\n"
	file := filepath.Join(t.TempDir(), "error.log")
	log := "2026-03-01 12:00:00 0 [Note] InnoDB: nothing of interest\n" + strings.Repeat(refused, 5000)
	if err := os.WriteFile(file, []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}
	h, err := ReadHistory(t.Context(), transport.Transport{Prefix: []string{"env"}}, "", Facts{LogError: file})
	if err != nil {
		t.Fatal(err)
	}
	end := time.Date(2026, 3, 1, 12, 31, 0, 0, time.UTC)
	got := errorlog.Count(h.Counts, time.UTC, true).Patterns(time.Time{}, end)
	if len(got) != 1 || got[0].Count != 5000 || !got[0].Unusual || len(h.Text+h.Counts) > 500 {
		t.Errorf("%+v of %q", got, h.Counts)
	}
}
