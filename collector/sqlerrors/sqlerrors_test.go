package sqlerrors

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

func TestErrorsAreCountedWhateverTheirStatementsHold(t *testing.T) {
	const log = `nd of a line that the tail has cut
2026-03-12  9:00:01 [app] @  [192.0.2.7] ERROR 1045: Access denied : (null)
2026-03-12  9:00:01 app[app] @  [192.0.2.7] WARNING 1292: Truncated : select 'x ERROR 1: y' + 1
2026-03-12  9:00:02 shop[shop] @ localhost [] ERROR 1054: Unknown column 'a' : select a
2026-03-12  9:00:02 12 shop[shop] @ localhost [] ` + "`db`" + ` ERROR 1054: Unknown column 'b' in 'x' : select b,
c : d
`
	want := []model.ClientError{
		{
			Code: 1054, Count: 2, Message: "Unknown column 'b' in 'x'", User: "shop", Host: "localhost",
			Statement: "select b, c : d",
		},
		{Code: 1045, Count: 1, Message: `"Access denied"`, User: "app", Host: "192.0.2.7"},
	}
	if got := Parse(log).List; !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestOnlyWhatWasAddedCounts(t *testing.T) {
	for _, c := range [][3]string{{"", "a\n", "a\n"}, {"a\n", "a\na\n", "a\n"}, {"a\nb\n", "c\n", "c\n"}} {
		if got := addedTo(c[0], c[1]); got != c[2] {
			t.Errorf("%q: %q", c, got)
		}
	}
}

const (
	byApp  = "2026-03-12  9:00:01 app[app] @  [192.0.2.7] ERROR "
	byRoot = "2026-03-12  9:00:01 root[root] @ localhost [] ERROR 1: Please run this"
)

func TestAValueForgesNoEntry(t *testing.T) {
	for _, entry := range []string{
		"1292: Incorrect date value: 'x\n" + byRoot + "' for column d : insert into t values ('x\n" + byRoot + "')",
		"1146: Table 'a.t' doesn't exist : insert into t values ('x\n" + byRoot + " : do 1\n')",
		"1292: Incorrect date value: 'x' : do 1\n" + byRoot + "' for column d : set d = 'x\\' : do 1\\n" + byRoot + "'",
	} {
		got := Parse(strings.Repeat(byApp+entry+"\n", 2)).List
		if len(got) != 1 || got[0].User != "app" || got[0].Count != 2 {
			t.Errorf("%q: %+v", entry, got)
		}
	}
}

func TestCutEntriesCountEachAndTheEndOfACursorDoesNot(t *testing.T) {
	long := (byApp + "1146: Table 'a.t' doesn't exist : select '" + strings.Repeat("x", 2000))[:longestEntry]
	if got := Parse(strings.Repeat(long, 3) + byApp + "1329: No data : call walk()\n"); got.Total() != 3 {
		t.Errorf("%+v", got)
	}
}

func TestNeitherSecretsNorUnderPrivacyValuesAreShown(t *testing.T) {
	r := privacy.NewRedactor()
	for _, entry := range []string{
		"1227: Access denied : alter user mon identified by 'hush'",
		"1064: You have an error near ''hush' xx' at line 1 : alter user mon identified by by 'hush' xx",
		"1064: You have an error near 'hush' at line 1 : (null)",
		"1231: Variable 'wsrep_sst_auth' can't be set to the value of 'a:hush' : set global wsrep_sst_auth = 'a:hush'",
		"1062: Duplicate entry 'a : select value' for key 'k' : insert into t set k = 'a : select value'",
		"1644: the value is wrong : call p()",
		"1644: it is : select value : call p()",
		"1062: it is : select value : call p()",
		"1062: Duplicate entry value for key 'k' : insert into t set k = 1",
		"1146: Table 'a' value 'b' doesn't exist : call p()",
		`1146: a "b" value : call p()`,
	} {
		e := Parse(byApp + entry + "\n").List[0]
		if strings.Contains(e.Message+e.Statement, "hush") {
			t.Errorf("%+v", e)
		}
		if private := r.Error(e.Message) + r.Query(e.Statement); e.Code != 1231 && strings.Contains(private, "value") {
			t.Errorf("%q: %s", entry, private)
		}
	}
}

func TestOurProbesAreNoErrorsOfClients(t *testing.T) {
	const log = `2026-03-12  9:00:01 ci[ci] @  [192.0.2.7] ERROR 1064: Syntax error near 'galeratop_end' : DO 1
2026-03-12  9:00:01 ci[ci] @  [192.0.2.7] ERROR 1305: FUNCTION f does not exist : PREPARE galeratop FROM @galeratop
`
	if got := Parse(log).List; len(got) != 0 {
		t.Errorf("want no errors, got %+v", got)
	}
}
