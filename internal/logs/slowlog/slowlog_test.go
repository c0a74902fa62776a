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
	err = Read(strings.NewReader(text), time.UTC, func(e *Entry) {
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
		"CR": strings.ReplaceAll(sample, "\n", "\r"), "holes": strings.Repeat("\x00", 3*textLimit) + sample,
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

func FuzzRead(f *testing.F) {
	f.Add(sample)
	f.Fuzz(func(t *testing.T, text string) {
		_ = Read(strings.NewReader(text), time.UTC, func(e *Entry) {
			if e.Took < 0 || len(e.Text) == 0 {
				t.Errorf("%+v", e)
			}
		})
	})
}
