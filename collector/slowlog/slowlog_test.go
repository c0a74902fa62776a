package slowlog

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
)

const sample = `of a statement that was cut';
mariadbd, Version: 10.11.19-MariaDB (Debian). started with:
Tcp port: 3306  Unix socket: /run/mysqld/mysqld.sock
Time		    Id Command	Argument
# Time: 260312  3:00:00
# User@Host: app[app] @  [10.0.0.1]
# Thread_id: 13  Schema: shop  QC_hit: No
# Query_time: 2.500000  Lock_time: 0.000059  Rows_sent: 1  Rows_examined: 70
#
# explain: id	Rows_sent: 9
SET insert_id=4,timestamp=1773284400;
# a comment
select 1;
mysqld, Version: 8.0.36 (Source). started with:
Time		    Id Command	Argument
# Time: 2026-03-12T04:00:10.000000+01:00
# User@Host: app[app] @  [10.0.0.1]  Id:     8
# Query_time: 4.000000  Lock_time: 0.000000 Rows_sent: 2  Rows_examined: 3
use crm;
SET timestamp=1773284410;
# administrator command: Quit;
# Schema:   Last_errno: 0  Killed: 0
# Query_time: 18446744073709.550781  Lock_time: 0.000000  Rows_sent: 0  Rows_examined: 0
update t set a = 'hal`

func entries(text string) (all []string, err error) {
	err = Read(strings.NewReader(text), time.UTC, "", func(e *Entry) {
		all = append(all, fmt.Sprintf("%s %v %d/%d %s %.40q %t",
			e.Start.UTC().Format(time.TimeOnly), e.Took, e.Sent, e.Examined, e.Schema, e.Text, e.Cut))
	})
	return all, err
}

func TestALogReadsTheSameHoweverItWasSaved(t *testing.T) {
	want := []string{
		`03:00:00 2.5s 1/70 shop "# a comment\nselect 1" false`,
		`03:00:06 4s 2/3 crm "administrator command: Quit" false`,
		`03:00:10 0s 0/0  "update t set a = 'hal" true`,
	}
	var packed strings.Builder
	packer := gzip.NewWriter(&packed)
	_, _ = io.WriteString(packer, sample)
	_ = packer.Close()
	for name, text := range map[string]string{
		"plain": sample, "gzip": packed.String(), "CRLF": strings.ReplaceAll(sample, "\n", "\r\n"),
		"spaces": strings.ReplaceAll(sample, "with:\n", "with: \n"),
		"CR":     strings.ReplaceAll(sample, "\n", "\r"), "holes": strings.Repeat("\x00", 3*textLimit) + sample,
	} {
		if got, err := entries(text); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %v: %q", name, err, got)
		}
	}
	if got, err := entries(packed.String()[:packed.Len()-12]); !errors.Is(err, io.ErrUnexpectedEOF) || len(got) < 2 {
		t.Errorf("cut off: %v: %q", err, got)
	}
	if _, err := entries("[Note] WSREP: ready\n"); !errors.Is(err, ErrNoLog) {
		t.Error(err)
	}
}

func TestAHugeStatementIsCutAndTheNextIsRead(t *testing.T) {
	got, err := entries(strings.Replace(sample, "select 1", "select "+strings.Repeat("1,", 2*textLimit), 1))
	if err != nil || len(got) != 3 || !strings.HasSuffix(got[0], "true") {
		t.Errorf("%v: %q", err, got)
	}
}

func entryOf(second int, text string) string {
	return fmt.Sprintf("# User@Host: a[a] @ b []\n# Query_time: 60  Lock_time: 0\nSET timestamp=%d;\n%s;\n",
		1773284400+second, text)
}

func texts(t *testing.T, log string) (all []string) {
	t.Helper()
	if err := Read(strings.NewReader(log), time.UTC, "", func(e *Entry) {
		all = append(all, e.Container+e.Text)
	}); err != nil {
		t.Error(err)
	}
	return all
}

func TestOnlyAHeaderOutsideOfValuesBeginsAnEntry(t *testing.T) {
	pasted := entryOf(-900, "select 1")
	for _, text := range []string{
		"insert into t values ('see\n" + pasted + "thanks')",
		"insert into t values (\"it's;\n" + pasted + pasted + "\")",
		"insert into t values ('it\\'s\n" + entryOf(900, "do 1") + "')",
		"select /* it's\n" + pasted + "*/ 1",
		"select 'x\nmysqld, Version: 5.7.1 started with:\n2026-03-12  3:00:00 0 [Note] x\n'",
		"select 1 -- it's\nfrom t", `select 'C:\'`, "select 1'", "select 'a",
	} {
		want := []string{text, "select 2", text, "select 'b'"}
		log := entryOf(0, want[0]) + entryOf(1, want[1]) + entryOf(2, want[2]) + entryOf(3, want[3])
		if got := texts(t, log); !slices.Equal(got, want) {
			t.Errorf("%q", got)
		}
	}
}

func TestTheLogsOfContainersAreUnwrappedAndKeptApart(t *testing.T) {
	const text, stamp = "select a\nb | c\n|| d from t", "2026-03-12T03:00:00.123456789Z "
	log := "2026-03-12  3:00:00 0 [Note] ready\n" + entryOf(0, text) + "2026-03-12  3:00:01 0 [Note] View:\n  id: 1\n"
	for _, c := range []struct {
		forms, names []string
	}{
		{[]string{"%s"}, []string{""}},
		{[]string{stamp + "%s"}, []string{""}},
		{[]string{stamp + "stdout F %s"}, []string{""}},
		{[]string{`{"log":%q,"stream":"stdout"}` + "\n"}, []string{""}},
		{[]string{"db-1  | %s", "\x1b[36mdb-2  | \x1b[0m%s"}, []string{"db-1", "db-2"}},
		{[]string{"[pod/db-0/db] " + stamp + "%s", "[pod/db-1/db] %s"}, []string{"db-0", "db-1"}},
	} {
		var wrapped strings.Builder
		for line := range strings.Lines(log) {
			for _, form := range c.forms {
				fmt.Fprintf(&wrapped, form, line)
			}
		}
		same := func(got, name string) bool { return got == name+text }
		if got := texts(t, wrapped.String()); !slices.EqualFunc(got, c.names, same) {
			t.Errorf("%q: %q", c.forms, got)
		}
	}
}

func TestOlderServersStampTheEnd(t *testing.T) {
	for version, want := range map[string]string{
		"10.5.23-MariaDB-log": "02:59", "10.5.24-MariaDB": "03:00", "10.3.39-MariaDB": "02:59",
		"10.9.8-MariaDB":  "02:59",
		"10.11.6-MariaDB": "02:59", "10.11.7-MariaDB": "03:00", "11.4.2-MariaDB": "03:00", "5.6.51": "02:59",
	} {
		got, _ := entries("mysqld, Version: " + version + " (x). started with:\n" + entryOf(0, "do 1"))
		if len(got) != 1 || !strings.HasPrefix(got[0], want) {
			t.Errorf("%s: %q", version, got)
		}
	}
}

func TestAShortCallBeginsInTheSecondOfItsEnd(t *testing.T) {
	short := strings.Replace(entryOf(0, "do 1"), "Query_time: 60", "Query_time: 0.0002", 1)
	got, _ := entries("mysqld, Version: 10.5.23-MariaDB (x). started with:\n" + short)
	if len(got) != 1 || !strings.HasPrefix(got[0], "03:00:00") {
		t.Errorf("%q", got)
	}
}

func TestTheFileOfTheTableIsALog(t *testing.T) {
	got, err := entries(`"2026-03-12 03:00:00.754497","a[a] @ b []","00:01:02.500000","00:00:00.000000",1,70,"shop",` +
		`0,0,1,"select \"a\",\n'\\\\'",14,0` + "\n")
	want := `03:00:00 1m2.5s 1/70 shop "select \"a\",\n'\\\\'" false`
	if err != nil || !slices.Equal(got, []string{want}) {
		t.Errorf("%v: %q", err, got)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(sample)
	f.Fuzz(func(t *testing.T, text string) {
		_ = Read(strings.NewReader(text), time.UTC, "", func(e *Entry) {
			if e.Took < 0 || e.Text == "" {
				t.Errorf("%+v", e)
			}
		})
	})
}

// endless is a line without an end.
type endless struct{}

func (endless) Read(into []byte) (int, error) { return copy(into, filler), nil }

var filler = strings.Repeat("x", 64<<10)

func TestAnEndlessLineIsRefusedAndTheEntriesBeforeItCount(t *testing.T) {
	count := 0
	err := Read(io.MultiReader(strings.NewReader(sample), endless{}), time.UTC, "", func(*Entry) { count++ })
	if !errors.Is(err, ErrLongLine) || count != 3 {
		t.Errorf("%d entries, %v", count, err)
	}
}

func TestAHugeSchemaIsCut(t *testing.T) {
	log, length := "# Query_time: 1\nuse "+filler+";\nselect 1;\n", 0
	err := Read(strings.NewReader(log), time.UTC, "", func(e *Entry) { length = len(e.Schema) })
	if err != nil || length != schemaLimit {
		t.Errorf("%d bytes, %v", length, err)
	}
}

func TestABareLogIsNotUnwrappedBecauseOfItsBanner(t *testing.T) {
	const statement = "select a\nb | c"
	log := "mariadbd, Version: 10.11.19-MariaDB. started with:\n# Query_time: 1\n" + statement + ";\n"
	var got string
	err := Read(strings.NewReader(log), time.UTC, "", func(e *Entry) { got = e.Text })
	if err != nil || got != statement {
		t.Errorf("%q, %v", got, err)
	}
}
