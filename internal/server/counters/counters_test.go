package counters

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestRatesComeFromTwoReadingsOfOneServer(t *testing.T) {
	var s Series
	add := func(second int64, uptime, questions string) {
		s.Add(Reading{At: time.Unix(second, 0), Values: map[string]string{"Uptime": uptime, "Questions": questions, "Ready": "ON"}})
	}
	add(0, "10", "100")
	add(1, "11", "100")
	add(3, "13", "160")
	if got := s.Points("Questions", true, 4); !slices.Equal(got, []model.Real{{}, {}, model.R(0), model.R(30)}) {
		t.Error(got)
	}
	if !s.Changing("Questions") || s.Changing("Ready") || s.Points("Ready", false, 1)[0].Known {
		t.Errorf("%+v", s)
	}
	add(9, "2", "900")
	if got := s.Points("Questions", true, 1)[0]; got.Known {
		t.Errorf("after a restart: %v", got)
	}
	for i := range int64(2 * keptPoints) {
		add(10+i, "3", "901")
	}
	if len(s.times) != keptPoints || len(s.points["Questions"]) != keptPoints || s.Changing("Questions") {
		t.Errorf("%d points are kept", len(s.times))
	}
}

func TestInnoDBStatusKeepsSecretsAndPrivacy(t *testing.T) {
	const clients = "SEMAPHORES\n------------\nTRANSACTIONS\n------------\n" +
		"---TRANSACTION 1\nCREATE USER u IDENTIFIED\nBY 'hunter2'\n" +
		"---TRANSACTION 2\nINSERT INTO t VALUES ('" + afterClients + "alice')"
	for _, private := range []bool{false, true} {
		got := strings.Join(Lines(clients+afterClients+"Pending flushes", private), "\n")
		if strings.Contains(got, "hunter2") || strings.Contains(got, "alice") == private || !strings.Contains(got, "Pending flushes") {
			t.Errorf("private %t:\n%s", private, got)
		}
	}
}

func TestLevelsAreToldFromCounters(t *testing.T) {
	for name, want := range map[string]bool{
		"Threads_running": true, "wsrep_local_state": true, "Open_tables": true, "wsrep_local_recv_queue": true,
		"Threads_created": false, "Opened_tables": false, "wsrep_flow_control_paused_ns": false, "wsrep_local_cert_failures": false,
	} {
		if IsLevel(name) != want {
			t.Errorf("%s: not %t", name, want)
		}
	}
}
