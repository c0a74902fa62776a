package errorlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyLinesThatAreNewOrMuchMoreFrequentAreUnusual(t *testing.T) {
	const (
		aborted = "[Warning] Aborted connection %[1]d to db: 'shop' user: 'u%[1]d' host: '192.0.2.7' "
		refused = aborted + "(Too many connections)"
		idle    = aborted + "(Got timeout reading communication packets)"
		probe   = "[Warning] Aborted connection %d to db: 'unconnected' user: 'unauthenticated' host: '192.0.2.9' " +
			"(This connection closed normally without authentication)"
		unnamed = "[Warning] IP address '192.0.2.%d' could not be resolved"
		verbose = "[Warning] Could not read packet: fd: %d  state: 1  read_length: 4  errno: 0  vio_errno: 1158"
		synced  = "[Note] WSREP: Shifting JOINED -> SYNCED (TO: %d)"
	)
	type series struct {
		line            string
		from, to, every int // seconds
	}
	for name, c := range map[string]struct {
		seconds int
		log     []series
		want    int
	}{
		"new":              {3600, []series{{refused, 3500, 3543, 1}}, 43},
		"new, young log":   {60, []series{{refused, 20, 50, 1}}, 30},
		"steady":           {3600, []series{{idle, 1, 3600, 2}}, 0},
		"steady, rotated":  {100, []series{{idle, 1, 100, 1}}, 0},
		"more frequent":    {3600, []series{{idle, 1, 2900, 100}, {idle, 3300, 3600, 1}}, 300},
		"new among noise":  {3600, []series{{idle, 1, 3600, 2}, {refused, 3500, 3515, 1}}, 15},
		"over":             {3600, []series{{refused, 2000, 2100, 1}}, 0},
		"two aborts":       {3600, []series{{refused, 3500, 3502, 1}}, 0},
		"one warning":      {3600, []series{{"[Warning] Threadpool has %d threads", 3500, 3501, 1}}, 1},
		"told by a cause":  {3600, []series{{"[ERROR] %d: Too many open files", 3500, 3510, 1}}, 0},
		"a new balancer":   {3600, []series{{probe, 3300, 3600, 1}}, 0},
		"log_warnings=4":   {3600, []series{{probe, 3300, 3600, 1}, {verbose, 3300, 3600, 1}}, 0},
		"no reverse DNS":   {3600, []series{{unnamed, 3500, 3600, 1}}, 0},
		"part of a rejoin": {3600, []series{{refused, 3500, 3512, 1}, {synced, 3506, 3507, 1}}, 0},
	} {
		start := time.Date(2026, 3, 12, 10, 0, 0, 0, time.UTC)
		var log strings.Builder
		log.WriteString("2026-03-12 10:00:00 0 [Note] InnoDB: Buffer pool(s) load completed\n")
		for second := range c.seconds {
			for _, s := range c.log {
				if second >= s.from && second < s.to && (second-s.from)%s.every == 0 {
					at := start.Add(time.Duration(second) * time.Second)
					fmt.Fprintf(&log, "%s 0 %s\n", at.Format(time.DateTime), fmt.Sprintf(s.line, second))
				}
			}
		}
		h := Host{Tally: Count(log.String(), time.UTC, false)}
		h.AddLog(log.String(), time.UTC)
		got := 0
		for _, trouble := range h.Troubles("db1", start.Add(time.Duration(c.seconds)*time.Second-model.TroubleSpan)) {
			got += trouble.Count
		}
		if got != c.want {
			t.Errorf("%s: %d lines, want %d", name, got, c.want)
		}
	}
}

func TestATallyIsBounded(t *testing.T) {
	var tally Tally
	for i := range 3 * maxTallyRows {
		tally.add(&Line{At: time.Unix(int64(60*i), 0), Stamped: true, Level: Warning, Text: "again"}, 1)
	}
	if len(tally.rows) > maxTallyRows {
		t.Errorf("%d rows", len(tally.rows))
	}
}

func TestOnlyATimeoutWhileReadingGetsAHint(t *testing.T) {
	const aborted = "Aborted connection 7 to db: 'shop' user: 'app' host: '192.0.2.7' "
	for reason, hinted := range map[string]bool{
		"(Got timeout reading communication packets)":  true,
		"(Got timeout writing communication packets)":  false,
		"(Got an error reading communication packets)": false,
	} {
		p := Pattern{Line: Line{Text: aborted + reason}}
		if got := strings.Contains(p.Hint(), "wait_timeout"); got != hinted {
			t.Errorf("%s: the hint is %q", reason, p.Hint())
		}
	}
}

func TestALineOfEveryMinuteDoesNotPushOutARareOne(t *testing.T) {
	began := time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC)
	var log strings.Builder
	log.WriteString(began.Format(time.DateTime) + " 0 [Warning] " + noConnection + "\n")
	for minute := range 2 * maxTallyRows {
		log.WriteString(began.Add(time.Duration(minute)*time.Minute).Format(time.DateTime) + " 0 [Warning] probe\n")
	}
	tally := Count(log.String(), time.UTC, false)
	kept := slices.ContainsFunc(tally.Patterns(began, began.Add(time.Hour)), func(p Pattern) bool {
		return p.Text == noConnection
	})
	if !kept || len(tally.rows) > maxTallyRows {
		t.Errorf("kept: %v, in %d rows", kept, len(tally.rows))
	}
}

func TestAPeriodCountsItsLinesToTheSecond(t *testing.T) {
	start := time.Date(2026, 5, 4, 10, 0, 0, 0, time.UTC)
	var log strings.Builder
	for second := range 90 {
		log.WriteString(start.Add(time.Duration(second)*time.Second).Format(time.DateTime) + " 0 [Warning] Slow disk\n")
	}
	got := Count(log.String(), time.UTC, false).Patterns(start.Add(50*time.Second), start.Add(69*time.Second))
	if len(got) != 1 || got[0].Count != 20 {
		t.Errorf("want 20 lines, got %+v", got)
	}
}
