package errorlog

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestOnlyTheNewestRecordsAreKeptAndOnlyTheirOwnerReadsThem(t *testing.T) {
	dir, first := EvidenceDir(t.TempDir()+"/audit.jsonl"), time.Date(2026, 1, 5, 3, 0, 0, 0, time.UTC)
	for i := range mostFiles + 2 {
		path, err := SaveEvidence(dir,
			&Evidence{Cluster: "shop", Node: "../db1", At: first.Add(time.Duration(i) * time.Minute)})
		if err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
			t.Fatal(info, err)
		}
	}
	all, err := ReadEvidence(dir, "shop")
	if err != nil || len(all) != mostFiles || !all[0].At.Equal(first.Add(2*time.Minute)) {
		t.Errorf("%d records, %v", len(all), err)
	}
	if others, _ := ReadEvidence(dir, "bank"); others != nil {
		t.Errorf("%+v", others)
	}
}

func TestTextsAreBoundedAndHaveNoSecrets(t *testing.T) {
	const secret = "CREATE USER a IDENTIFIED BY\n'hunter2'\n"
	text := "first\n" + secret + strings.Repeat("---TRANSACTION 5\n", mostBytes/8) + "last\n"
	kept := strings.Join(EvidenceLines(text), "\n")
	bothEnds := strings.HasPrefix(kept, "first") && strings.HasSuffix(kept, "last")
	if len(kept) > mostBytes+100 || !bothEnds || strings.Contains(kept, "hunter2") {
		t.Errorf("%d bytes: %.100s", len(kept), kept)
	}
	log := EvidenceLogLines(strings.Repeat("2026-01-05 10:00:00 0 [Note] x\n", 2*mostLogLines)+"2026-01-05 10:00:01 0 [ERROR] "+secret, time.UTC)
	if len(log) != mostLogLines || strings.Contains(strings.Join(log, ""), "hunter2") {
		t.Errorf("%d lines, ending in %q", len(log), log[len(log)-2:])
	}
}
