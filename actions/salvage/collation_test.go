package salvage

import (
	"testing"

	"github.com/galeratop/galeratop/collector/writeset"
)

func TestKeysCollideAsTheirCollationSays(t *testing.T) {
	for _, c := range []struct{ collation, lost, kept, want string }{
		{"utf8mb4_uca1400_ai_ci", "Émile", "emile", "conflict"},
		{"utf8mb4_uca1400_ai_ci", "strasse", "Straße", "conflict"},
		{"utf8mb4_general_ci", "Müller", "muller", "conflict"},
		{"utf8mb4_uca1400_ai_ci", "はな٣", "ハナ3", "conflict"},
		{"utf8mb4_general_ci", "Işık", "Isik", "conflict"},
		{"", "Émile", "emile", "conflict"},
		{"latin1_swedish_ci", "\xc9mile", "emile", "conflict"},
		{"utf8mb4_uca1400_ai_ci", "Émile", "émilie", "ok"},
		{"utf8mb4_uca1400_as_ci", "Émile", "emile", "ok"},
		{"utf8mb4_bin", "Émile", "emile", "ok"},
	} {
		s := newStory("people id name$!")
		name := s.Tables[0].Columns[1]
		if name.Collation = c.collation; c.collation == "latin1_swedish_ci" {
			name.Charset = "latin1"
		}
		s.lost(1, "+people 5001,"+c.lost)
		s.kept(1, "+people 6001,"+c.kept)
		if got := reasons(s.plan(t, "")); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestEachEventOfATriggerHoldsARowBack(t *testing.T) {
	for events, want := range map[writeset.Operation]string{
		"insert": "trigger", "insert,update": "trigger", "update,delete": "ok", "upsert": "trigger",
	} {
		s := newStory("orders id who$")
		s.Tables[0].Triggers = []writeset.Operation{events}
		s.lost(1, "+orders 5001,ann")
		if got := reasons(s.plan(t, "")); got != want {
			t.Errorf("%s: got %s, want %s", events, got, want)
		}
	}
}
