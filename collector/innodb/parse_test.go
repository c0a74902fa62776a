package innodb

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

var now = time.Date(2026, 2, 3, 9, 0, 0, 0, time.UTC)

// deadlockSample returns what a real server printed.
func deadlockSample(t testing.TB, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// deadlockStatus puts a deadlock of 90 seconds ago into a status text.
func deadlockStatus(deadlock string) string {
	return "\n=====\n2026-02-03 18:01:30 0x7f INNODB MONITOR OUTPUT\n=====" + sectionHead + "2026-02-03 18:00:00 0x7f" + deadlock + nextHead
}

// party returns a transaction in the form of MariaDB up to 10.5 and of MySQL 5.7.
func party(number int, client, sql, lock string) string {
	return fmt.Sprintf("\n*** (%d) TRANSACTION:\nTRANSACTION 7%[1]d, ACTIVE 1 sec\nMySQL thread id %[1]d, OS thread handle 1, query id 9 %s\n"+
		"%s\n*** (%[1]d) WAITING FOR THIS LOCK TO BE GRANTED:\n%[4]s", number, client, sql, fmt.Sprintf(lock, 70+number))
}

const (
	rowLock   = "RECORD LOCKS space id 9 page no 3 n bits 72 index `by v` of table `a`.`t` trx id %d lock_mode X waiting"
	tableLock = "TABLE LOCK table `a`.`t` /* Partition `p`, Subpartition `s` */ trx id %d lock mode AUTO-INC waiting"
	local     = "localhost app updating"
)

func victim(number int) string { return fmt.Sprintf("\n*** WE ROLL BACK TRANSACTION (%d)", number) }

// facts has a line for each party; a star marks the victim.
func facts(d model.Deadlock) string {
	var lines []string
	for _, p := range d.Parties {
		verb, _, _ := strings.Cut(strings.ToUpper(p.Normal), " ")
		line := strings.Join(strings.Fields(fmt.Sprint(verb, " ", p.User, "@", p.Host, " ", p.Object(), " ", p.Partition)), " ")
		if p.Victim {
			line += " *"
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

func TestDeadlocksOfRealServersAreRead(t *testing.T) {
	const onT, onP = " app@localhost app.t (PRIMARY)", " app@localhost app.p (PRIMARY)"
	for name, want := range map[string]string{
		"mariadb-10.11-two":       "DELETE" + onT + " *; UPDATE" + onT,
		"mariadb-10.11-partition": "UPDATE" + onP + " p1 *; UPDATE" + onP + " p0",
		"mariadb-10.11-reader":    "SELECT" + onT + " *; UPDATE" + onT,
		"mariadb-11.8-three":      "DELETE" + onT + "; SELECT" + onT + "; UPDATE" + onT + " *",
		"mysql-9.7-three":         "DELETE" + onT + "; SELECT" + onT + "; UPDATE" + onT + " *",
		"mysql-9.7-reader":        "SELECT" + onT + " *; UPDATE" + onT,
	} {
		d, ok := ParseDeadlock(deadlockSample(t, name), now)
		if got := facts(d); !ok || got != want {
			t.Errorf("%s: %t\n got %s\nwant %s", name, ok, got, want)
		}
		if kept, _ := json.Marshal(d); strings.Contains(string(kept), "secret-row") || strings.Contains(string(kept), "hex ") {
			t.Errorf("%s: row data in %s", name, kept)
		}
	}
}

func TestTheFormsOfOtherReleasesAreRead(t *testing.T) {
	deep := strings.ReplaceAll(party(1, local, "DELETE FROM t", rowLock), "(1) ", "")
	var cycle strings.Builder
	for i := 1; i <= 6; i++ {
		cycle.WriteString(party(i, fmt.Sprintf("localhost u%d updating", i), "DO 1", rowLock))
	}
	for text, want := range map[string]string{
		party(1, "web1.shop 10.0.0.7 app update", "INSERT INTO t SELECT 1", tableLock) +
			party(2, "fd00::7 job updating", "-- tag\nDELETE FROM t", rowLock) + victim(2): "DELETE job@fd00::7 a.t (by v) *; " +
			"INSERT app@web1.shop a.t p/s",
		party(1, "Update_rows_log_event::find_row(18) on table `t`", "", rowLock) +
			party(2, local, "DO 1", rowLock) + victim(0): "@ a.t (by v); DO app@localhost a.t (by v)",
		tooDeep + " IN THE LOCK TABLE WAITS-FOR GRAPH, WE WILL ROLL BACK FOLLOWING TRANSACTION \n" + deep: "DELETE app@localhost a.t (by v) *",
		cycle.String() + victim(6): "DO u1@localhost a.t (by v); DO u2@localhost a.t (by v); " +
			"DO u3@localhost a.t (by v); DO u6@localhost a.t (by v) *",
	} {
		d, ok := ParseDeadlock(deadlockStatus(text), now)
		if got := facts(d); !ok || got != want || now.Sub(d.At) != 90*time.Second {
			t.Errorf("%t at %s\n got %s\nwant %s", ok, d.At, got, want)
		}
	}
}

func TestAnAmbiguousOrCutTextBlamesNobody(t *testing.T) {
	first, whole := party(1, local, "DO 1", rowLock), deadlockSample(t, "mariadb-10.11-two")
	forged := "SELECT '\n*** (2) WAITING FOR THIS LOCK TO BE GRANTED:\n" + fmt.Sprintf(rowLock, 72) +
		"\n*** (3) TRANSACTION:\nTRANSACTION %d, ACTIVE\nMySQL thread id 1, query id 1 localhost root x\nDROP TABLE t'"
	for name, text := range map[string]string{
		"markers on MariaDB":        deadlockSample(t, "mariadb-10.11-forged"),
		"markers on MySQL":          deadlockSample(t, "mysql-9.7-forged"),
		"a third party":             deadlockStatus(first + party(2, local, fmt.Sprintf(forged, 73), rowLock) + victim(1)),
		"a third party of one ID":   deadlockStatus(first + party(2, local, fmt.Sprintf(forged, 72), rowLock) + victim(1)),
		"in a foreign key error":    deadlockStatus(first+party(2, local, "DO 2", rowLock)+victim(1)) + whole,
		"in a running statement":    "\n=====\n2026-02-03 18:01:30" + nextHead + whole,
		"cut before its end":        strings.Split(whole, "*** WE ROLL")[0],
		"one party":                 deadlockStatus(first + victim(1)),
		"a server without deadlock": "\n=====\n2026-02-03 18:01:30" + nextHead,
	} {
		if d, ok := ParseDeadlock(text, now); ok {
			t.Errorf("%s: %s", name, facts(d))
		}
	}
}

func TestStatementsLoseSecretsAndEscapes(t *testing.T) {
	secret := party(1, local, "UPDATE t SET p =\nAES_ENCRYPT('x', 'hunter2')", rowLock)
	d, ok := ParseDeadlock(deadlockStatus(secret+party(2, "localhost \x1b[2Japp x", "DO '\x1b]0;\xff"+strings.Repeat("x", 5000), rowLock)+victim(1)), now)
	if !ok {
		t.Fatal("not read")
	}
	checkSafe(t, d)
	if kept, _ := json.Marshal(d); strings.Contains(string(kept), "hunter2") {
		t.Errorf("a key in %s", kept)
	}
}

func checkSafe(t *testing.T, d model.Deadlock) {
	t.Helper()
	if len(d.Parties) == 0 || len(d.Parties) > maxParties || d.At.After(now) {
		t.Errorf("%+v", d)
	}
	for _, p := range d.Parties {
		for _, text := range []string{p.User, p.Host, p.Query, p.Normal, p.Table, p.Partition, p.Index, p.Mode} {
			if text != model.Printable(text, 0) || len(text) > 4*maxQuery { // a broken byte becomes three
				t.Errorf("%q", text)
			}
		}
	}
}

func FuzzParseDeadlock(f *testing.F) {
	f.Add(deadlockSample(f, "mariadb-10.11-forged"))
	f.Add(deadlockSample(f, "mysql-9.7-three"))
	f.Add(deadlockStatus(party(1, local, "DO 1", rowLock) + party(2, "h 10.0.0.1 u s", "DO 2", tableLock) + victim(1)))
	f.Fuzz(func(t *testing.T, text string) {
		if d, ok := ParseDeadlock(text, now); ok {
			checkSafe(t, d)
		}
	})
}
