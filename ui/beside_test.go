package ui

import (
	"strings"
	"testing"
	"time"
)

func TestReplicasThatWereNeverAskedTakeNoRoomFromMembers(t *testing.T) {
	shoot(t, "", "replicas", 80, 24, func(s *filmed) {
		s.shows("report-db")
		for key, title := range map[string]string{"3": "Receive queues", "7": "settings compared"} {
			s.Press(key)
			if _, text, _ := strings.Cut(s.shows(title, "db3").text(), title); strings.Contains(text, "report-db") {
				t.Errorf("pane %s:\n%s", key, text)
			}
		}
	})
}

func TestAReplicaWithWritesOfItsOwnIsMarkedInItsRow(t *testing.T) {
	shoot(t, "", "errant-write", 80, 24, func(s *filmed) { s.showsWithin(time.Minute, "▲ errant writes") })
}
