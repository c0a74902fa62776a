package errorlog

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/klauspost/compress/zstd"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

const stateID = "11111111-2222-3333-4444-555555555555"

// aJoin is a start of MariaDB that joins by IST.
const aJoin = `2026-03-01  9:00:00 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 58 server_uid abc= as process 36
2026-03-01  9:00:00 0 [Note] WSREP: Loading provider /usr/lib/galera/libgalera_smm.so initial position: ` +
	stateID + `:40
2026-03-01  9:00:00 0 [Note] WSREP: wsrep_load(): loading provider library '/usr/lib/galera/libgalera_smm.so'
2026-03-01  9:00:01 0 [Note] WSREP: Member 1.0 (db2) requested state transfer from '*any*'. Selected 0.0 (db1)(SYNCED) as donor.
2026-03-01  9:00:01 0 [Note] WSREP: Shifting PRIMARY -> JOINER (TO: 42)
2026-03-01  9:00:02 0 [Note] InnoDB: Buffer pool(s) load completed
2026-03-01  9:00:02 0 [Note] /usr/sbin/mariadbd: ready for connections.
2026-03-01  9:00:03 2 [Note] WSREP: Receiving IST: 2 writesets, seqnos 41-42
2026-03-01  9:00:04 2 [Note] WSREP: ================================================
View:
  id: ` + stateID + `:42
  status: primary
  protocol_version: 4
  capabilities: MULTI-MASTER, CERTIFICATION
  final: no
  own_index: 1
  members(2):
	0: aaaaaaa1-2222-3333-4444-555555555555, db1
	1: aaaaaaa2-2222-3333-4444-555555555555, db2
=================================================
2026-03-01  9:00:05 0 [Note] WSREP: Shifting JOINED -> SYNCED (TO: 42)
`

// facts returns the events without what depends on the form of the file.
func facts(t *testing.T, log []byte) (out []Event) {
	t.Helper()
	for e, err := range Read(bytes.NewReader(log), time.UTC) {
		if err != nil {
			t.Fatal(err)
		}
		e.Number, e.Stamped = 0, false
		if e.Run != nil {
			e.Run.Start.Number = 0
		}
		out = append(out, e)
	}
	return out
}

func TestAJoinIsRead(t *testing.T) {
	events := facts(t, []byte(aJoin))
	var kinds []Kind
	for _, e := range events {
		kinds = append(kinds, e.Kind)
	}
	if want := []Kind{Started, Loaded, Requested, Shifted, Ready, ReceivingIST, Viewed, Shifted, Summary}; !slices.Equal(kinds, want) {
		t.Fatalf("got %v, want %v", kinds, want)
	}
	view, run := events[6], events[8].Run
	if v := view.View; v.Position != (history.Position{UUID: stateID, Seqno: 42}) || !v.Primary || v.Size != 2 ||
		v.Own != 1 || view.At.Second() != 4 {
		t.Errorf("the view: %+v at %v", v, view.At)
	}
	if *events[0].Server != (Server{"10.11.19-MariaDB", "abc="}) || events[5].Position.Seqno != 40 {
		t.Errorf("%+v, IST after %v", events[0].Server, events[5].Position)
	}
	if !run.Joined || !run.Whole || run.Name != "db2" || run.Donor != "db1" || run.End != Unended {
		t.Errorf("the run: %+v", run)
	}
}

// eachLine rewrites aJoin; wrap gets the time of the line's message.
func eachLine(wrap func(at time.Time, line string) string) []byte {
	var out bytes.Buffer
	var last time.Time
	for line := range strings.Lines(aJoin) {
		if at, _, ok := CutTime(line, time.UTC); ok {
			last = at
		}
		out.WriteString(wrap(last, strings.TrimSuffix(line, "\n")) + "\n")
	}
	return out.Bytes()
}

func prefixed(layout, sender string) []byte {
	return eachLine(func(at time.Time, line string) string { return at.Format(layout) + sender + line })
}

func asJSON(fields map[string]string) string {
	text, _ := json.Marshal(fields)
	return string(text)
}

func TestALogReadsTheSameHoweverItWasKept(t *testing.T) {
	var gz, zst, wide bytes.Buffer
	z, _ := zstd.NewWriter(&zst)
	for _, w := range []io.WriteCloser{gzip.NewWriter(&gz), z} {
		_, _ = io.WriteString(w, aJoin)
		_ = w.Close()
	}
	for _, unit := range utf16.Encode([]rune("\ufeff" + aJoin)) {
		wide.Write([]byte{byte(unit), byte(unit >> 8)})
	}
	want := facts(t, []byte(aJoin))
	for name, log := range map[string][]byte{
		"gzip": gz.Bytes(), "zstd": zst.Bytes(), "UTF-16": wide.Bytes(),
		"BOM":          []byte("\ufeff" + aJoin),
		"CRLF":         []byte(strings.ReplaceAll(aJoin, "\n", "\r\n")),
		"CR":           []byte(strings.ReplaceAll(aJoin, "\n", "\r")),
		"no last LF":   []byte(strings.TrimSuffix(aJoin, "\n")),
		"copytruncate": []byte(strings.Repeat("\x00", 300000) + aJoin),
		"overlong":     []byte(strings.Replace(aJoin, "load completed", strings.Repeat("x", 1<<20), 1)),
		"journal":      prefixed("2006-01-02T15:04:05-0700", " db2 mariadbd[36]: "),
		"syslog":       prefixed(time.Stamp, " db2.shop mariadbd[36]: "),
		"docker -t":    prefixed("2006-01-02T15:04:05.000000000Z", " "),
		"CRI":          prefixed(time.RFC3339, " stderr F "),
		"compose":      prefixed("", "\x1b[36mgalera-2  |\x1b[0m "),
		"kubectl":      prefixed(time.RFC3339, " [pod/galera-2/mariadb] "),
		"collector":    []byte(asJSON(map[string]string{"log": aJoin, "file": "/var/lib/mysql/mysqld-error.log"})),
		"docker file": eachLine(func(at time.Time, line string) string {
			return asJSON(map[string]string{"log": line + "\n", "stream": "stderr", "time": at.Format(time.RFC3339)})
		}),
	} {
		if got := facts(t, log); !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, want)
		}
	}
}

func TestWhatCameBeforeABrokenEndIsKept(t *testing.T) {
	var gz bytes.Buffer
	w := gzip.NewWriter(&gz)
	_, _ = io.WriteString(w, aJoin)
	_ = w.Flush()
	for log, want := range map[string]error{gz.String(): io.ErrUnexpectedEOF, "\xfd7zXZ\x00": ErrPacked} {
		var last error
		views := 0
		for e, err := range Read(strings.NewReader(log), nil) {
			last = err
			if e.Kind == Viewed {
				views++
			}
		}
		if !errors.Is(last, want) || (views == 1) == errors.Is(want, ErrPacked) {
			t.Errorf("got %v after %d views, want %v", last, views, want)
		}
	}
}

func TestTimesAreReadWithTheirOffset(t *testing.T) {
	want := time.Date(2026, 3, 1, 7, 0, 0, 0, time.UTC)
	for _, line := range []string{
		"2026-03-01T07:00:00.000000Z 0 [Note] x", "2026-03-01T09:00:00.000000+02:00 0 [Note] x", "2026-03-01T01:30:00-0530 x",
		"2026-03-01  8:00:00 0 [Note] x", "260301  8:00:00 [ERROR] x", "2026/03/01 08:00:00 socat[1] E x",
		"[00] 2026-03-01 08:00:00 x", "WSREP_SST: [ERROR] x (20260301 08:00:00.000)",
		"2026-03-01T16:00:00+0900 db1 mariadbd[1]: 2026-03-01 16:00:00 0 [Note] x",
	} {
		for l, err := range Lines(strings.NewReader(line), time.FixedZone("", 3600)) {
			if err != nil || !l.At.Equal(want) {
				t.Errorf("%s: %v", line, l.At)
			}
		}
	}
}

func TestAViewOfGalera3HasTheMembersOfTheLinesBeforeIt(t *testing.T) {
	const at = "2026-03-01T09:00:00.000000Z 0 [Note] WSREP: "
	view := at + "New cluster view: global state: " + stateID +
		":42, view# 3: Primary, number of nodes: 2, my index: 1, protocol version 3\n"
	before := at + "Current view of cluster as seen by this node\nview (view_id(PRIM,a0bdff1f,3)\nmemb {\n\ta0bdff1f,0\n\td0682e09-9989,0\n" +
		"\t}\njoined {\n\t}\nleft {\n\t}\npartitioned {\n\te0682e09,0\n\t}\n)\n" +
		at + "New COMPONENT: primary = yes, bootstrap = no, my_idx = 1, memb_num = 2\n" +
		at + "STATE EXCHANGE: got state msg: " + stateID + " from 0 (db1)\n" +
		at + "STATE EXCHANGE: got state msg: " + stateID + " from 1 (db2)\n"
	both := []history.Member{{UUID: "a0bdff1f", Name: "db1"}, {UUID: "d0682e09", Name: "db2"}}
	for log, members := range map[string][]history.Member{view: nil, before + view: both} {
		want := history.Membership{
			Position: history.Position{UUID: stateID, Seqno: 42}, Primary: true, Members: members,
			Size: 2, Own: 1, Number: 3,
		}
		for _, text := range []string{log, filtered(t, log)} {
			if got := Parse(text, nil)[0].View; !reflect.DeepEqual(*got, want) {
				t.Errorf("got %+v, want %+v", got, want)
			}
		}
	}
}

// Pieces of logs, in the form of PXC 8.
const (
	begins8 = "[System] [MY-010116] [Server] /usr/sbin/mysqld (mysqld 8.0.36-28.1) starting as process 100"
	loads8  = "[Note] [MY-000000] [Galera] Loading provider /usr/lib64/libgalera_smm.so initial position: " +
		stateID + ":-1"
	synced8  = "[Note] [MY-000000] [Galera] Shifting JOINED -> SYNCED (TO: 1)"
	ready8   = "[System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections. Version: '8.0.36-28.1'"
	odd8     = "[ERROR] [MY-000067] [Server] something odd"
	aborts8  = "[ERROR] [MY-010119] [Server] Aborting"
	told8    = "[System] [MY-013172] [Server] Received SHUTDOWN from user <via user signal>. Shutting down mysqld"
	ends8    = "[System] [MY-010910] [Server] /usr/sbin/mysqld: Shutdown complete (mysqld 8.0.36-28.1)"
	follows8 = "[ERROR] [MY-000000] [WSREP] SST script aborted with error 32 (Broken pipe)"
	dies8    = "[Note] [MY-000000] [Galera] /usr/sbin/mysqld: Terminated."
	finds8   = "[System] [MY-000000] [WSREP] Recovered position: " + stateID + ":7"
	signal8  = "[ERROR] mysqld got signal 11 ;"
	anHour   = ""
)

func logOf(messages ...string) string {
	var log strings.Builder
	at := time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)
	for _, m := range messages {
		if m == anHour {
			at = at.Add(time.Hour)
			continue
		}
		log.WriteString(at.Format("2006-01-02T15:04:05.000000Z") + " 0 " + m + "\n")
	}
	return log.String()
}

func TestEachRunIsSummedUp(t *testing.T) {
	type outcome struct {
		failed bool
		end    Ending
		odd    bool // its first clue is the odd error
	}
	aborted, stopped := outcome{true, EndAborted, true}, outcome{false, EndStopped, false}
	for name, c := range map[string]struct {
		log  []string
		want []outcome
	}{
		"shutdown after aborting":  {[]string{begins8, odd8, aborts8, ends8}, []outcome{aborted}},
		"a failed SST":             {[]string{begins8, loads8, follows8, odd8, dies8, signal8}, []outcome{aborted}},
		"the reason comes late":    {[]string{begins8, loads8, dies8, odd8}, []outcome{aborted}},
		"Synced, and then aborted": {[]string{begins8, loads8, synced8, odd8, aborts8}, []outcome{aborted}},
		"a clean life":             {[]string{begins8, loads8, odd8, ready8, synced8, told8, ends8}, []outcome{stopped}},
		"stopped while it joins":   {[]string{begins8, loads8, told8, ends8}, []outcome{stopped}},
		"a recovery is no start":   {[]string{begins8, finds8, ends8, begins8, loads8}, []outcome{{}}},
		"a recovery that fails":    {[]string{begins8, odd8, aborts8, begins8, odd8, aborts8}, []outcome{aborted, aborted}},
		"no line about the start":  {[]string{loads8, odd8, aborts8, loads8, odd8, aborts8}, []outcome{aborted, aborted}},
		"only errors":              {[]string{odd8, aborts8, odd8, aborts8}, []outcome{aborted, aborted}},
		"an error before the start": {
			[]string{told8, ends8, anHour, odd8, begins8, aborts8}, []outcome{stopped, aborted},
		},
		"killed, and then only errors": {
			[]string{begins8, ready8, anHour, odd8, aborts8}, []outcome{{false, EndVanished, false}, aborted},
		},
		"an old error is no clue": {
			[]string{begins8, ready8, odd8, anHour, signal8}, []outcome{{false, EndCrashed, false}},
		},
		"killed while it joins": {[]string{begins8, loads8, begins8}, []outcome{{true, EndVanished, false}, {}}},
	} {
		log := logOf(c.log...)
		for _, text := range []string{log, filtered(t, log)} {
			var got []outcome
			for _, e := range Parse(text, nil) {
				if r := e.Run; r != nil {
					got = append(got, outcome{r.Failed(), r.End, len(r.Clues) > 0 && r.Clues[0].Text == "something odd"})
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: got %+v, want %+v", name, got, c.want)
			}
		}
	}
}

func TestLinesOfOtherFilesAreOnlyTrouble(t *testing.T) {
	const frame = "[ERROR] [MY-000000] [WSREP-SST] ------------ innobackup.backup.log (%s) ------------"
	other := logOf(begins8, odd8, aborts8)
	for _, log := range []string{
		logOf(fmt.Sprintf(frame, "START")) + other + logOf(fmt.Sprintf(frame, "END")),
		asJSON(map[string]string{"log": other, "file": "/var/lib/mysql/innobackup.backup.log"}),
	} {
		events := Parse(log, nil)
		for _, e := range events {
			if e.Kind != Summary && (e.Kind != Trouble || e.File != "innobackup.backup.log") {
				t.Errorf("%+v", e)
			}
		}
		if len(events) < 2 {
			t.Errorf("%d events", len(events))
		}
	}
}

func TestSecretsStayOutOfEvents(t *testing.T) {
	log := logOf(
		"[ERROR] WSREP: Process completed with error: wsrep_sst_xtrabackup-v2 --role 'donor' --auth 'sst:hunter2' --socket 'x'",
		"[ERROR] Slave SQL: Error 'failed' on query. Query: 'CREATE USER a IDENTIFIED BY 'hunter2''",
		"[ERROR] unknown variable 'wsrep_sst_auth=sst:hunter2'",
	)
	for _, e := range Parse(log, nil) {
		if strings.Contains(e.Text, "hunter2") {
			t.Error(e.Text)
		}
	}
}

// filtered returns what grep lets through on a host.
func filtered(t *testing.T, log string) string {
	t.Helper()
	grep := exec.Command("grep", "-aE", Filter())
	grep.Stdin = strings.NewReader(log)
	out, err := grep.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return log
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestTheFilterKeepsWhatTheReaderNeeds(t *testing.T) {
	kept := filtered(t, aJoin)
	if got, want := facts(t, []byte(kept)), facts(t, []byte(aJoin)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(aJoin)
	f.Add(logOf(begins8, loads8, odd8, aborts8, ends8, finds8, signal8))
	f.Add(string(prefixed(time.Stamp, " db2 mariadbd[36]: ")))
	f.Add(asJSON(map[string]string{"log": aJoin}))
	f.Add("view_id(PRIM,\n\ta0bdff1f,0\nNew COMPONENT: my_idx = 0, memb_num = 1\ngot state msg: x from 0 (a)\nNew cluster view: my index: 0")
	f.Fuzz(func(t *testing.T, log string) {
		for _, e := range Parse(log, nil) {
			if e.Text != model.Printable(e.Text, 0) || len(e.Text) > 4*maxText {
				t.Errorf("not fit to show: %q", e.Text)
			}
			if v := e.View; v != nil && (v.Own >= v.Size || len(v.Members) > v.Size) {
				t.Errorf("%+v", v)
			}
		}
	})
}

// BenchmarkRead reads a log in which every tenth line or so is an event.
func BenchmarkRead(b *testing.B) { benchmarkRead(b, false) }

func BenchmarkReadPasted(b *testing.B) { benchmarkRead(b, true) }

func benchmarkRead(b *testing.B, pasted bool) {
	b.Helper()
	noise := logOf("[Note] [MY-000000] [Galera] (75b291cc-baf9, 'tcp://0.0.0.0:4567') turning message relay requesting on, nonlive peers: ")
	log := strings.Repeat(aJoin+strings.Repeat(noise, 70), 1000)
	b.SetBytes(int64(len(log)))
	for b.Loop() {
		for _, err := range readEach(unwrapLines(strings.NewReader(log), nil, pasted), nil, pasted) {
			if err != nil {
				b.Fatal(err)
			}
		}
	}
}
