package db

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestRatesComeFromTwoReadingsOfOneServer(t *testing.T) {
	var s CounterSeries
	add := func(second int64, uptime, questions string) {
		s.Add(CounterReading{At: time.Unix(second, 0), Values: map[string]string{"Uptime": uptime, "Questions": questions, "Ready": "ON"}})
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
		got := strings.Join(EngineStatusLines(clients+afterClients+"Pending flushes", private), "\n")
		if strings.Contains(got, "hunter2") || strings.Contains(got, "alice") == private || !strings.Contains(got, "Pending flushes") {
			t.Errorf("private %t:\n%s", private, got)
		}
	}
}

// kinds reads the numeric status variables of MariaDB 10.5, 10.11 and 11.8 and of MySQL 8.0, each judged by hand.
func kinds(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile("testdata/status.txt")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, kind, _ := strings.Cut(strings.TrimSpace(line), " ")
		all[name] = kind
	}
	return all
}

func kindOf(name string) string {
	kind := "counter"
	if IsLevel(name) {
		kind = "level"
	}
	if InBytes(name) {
		kind += " bytes"
	}
	return kind
}

func TestEveryStatusVariableHasItsKind(t *testing.T) {
	for name, want := range kinds(t) {
		if got := kindOf(name); got != want {
			t.Errorf("%s is a %s, not a %s", name, want, got)
		}
	}
}
