package threadfilter

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// session returns a thread with a value in every column.
func session() *threads.Thread {
	n := &model.Node{ID: "a", Name: "db2", Sample: &model.Sample{}}
	n.Sample.Slow.Transactions = &model.Transactions{}
	n.Sample.Slow.Locks = &model.Locks{}
	return &threads.Thread{
		Node: n,
		Process: &model.Process{
			ID: 42, User: "shop_app", Host: "10.0.3.7:51234", DB: "shop", Command: "Query", Time: 90 * time.Second,
			State: "Sending data", Query: "SELECT * FROM Orders WHERE name = 'two words'", Examined: model.N(1_000_001), Memory: model.N(64 << 20),
		},
		Trx:    &model.Transaction{Age: 31 * time.Second, Modified: 1000, Locked: 7},
		Wait:   &model.LockWait{Blocker: 17},
		Blocks: 2,
	}
}

func TestAFilterSelectsByEveryColumn(t *testing.T) {
	thread := session()
	for text, want := range map[string]bool{
		"": true, "  ": true, "orders": true, "Orders": true, "ORDERS": false, "!orders": false, "!nothing": true,
		"user:app": true, "user:APP": false, "user:^app": false, "user=shop_app": true, "user=app": false, "user!=app": true,
		"!user=app": true, "db:shop": true, "host:10.0": true, "node:db2": true, "node:db[13]": false, "state:data": true,
		"command:sleep": false, "query:orders": true, "USER:app": true, `query:\Sorders`: false, `query:\sorders`: true,
		"time>5": true, "time>=1m30s": true, "time>1m30s": false, "time<2m": true, "time<=90": true, "time=1.5m": true, "time<1d": true,
		"trx>30": true, "trx>31": false, "rows>999": true, "rows>1k": false, "rows>=1e3": true, "locked=7": true, "locked:7": true,
		"examined>1e6": true, "examined>1M": true, "examined>2M": false, "memory>=64M": true, "memory>64M": false, "memory>=64MB": true,
		"blocks>0": true, "blocker=17": true, "id=42": true, "id!=42": false, "!id=42": false,
		"user:app time>5 node:db2": true, "user:app time>5 node:db1": false,
		`"two words"`: true, `"words two"`: false, `query:"two words"`: true, `query:"name = 'two"`: true, `!query:"two words"`: false,
		"db2.*sending": true, `"user:app"`: false, `db=""`: false, `wsrep=""`: true,
		"table=Orders": true, "table:^Orders$": true, "table:words": false, "!table=carts": true,
		`shape:"name = \?$"`: true, "shape:words": false,
		// An unknown value matches neither a condition nor its negation.
		"sent>0": false, "!sent>0": false, "sent<=0": false,
	} {
		f, err := Parse(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got := f.Match(thread); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}

func TestAThreadWithoutATransactionChangedNoRowsOnlyWhenThatIsKnown(t *testing.T) {
	thread := session()
	thread.Trx = nil
	young, err := Parse("!trx>30 rows<1")
	if err != nil {
		t.Fatal(err)
	}
	if !young.Match(thread) {
		t.Error("the complete list has no transaction of it")
	}
	thread.Node.Sample.Slow.Transactions.Left = 1
	if young.Match(thread) {
		t.Error("the list left some out")
	}
	thread.Node.Sample.Slow.Transactions = nil
	if young.Match(thread) {
		t.Error("there is no list")
	}
}

func TestParseErrorsGiveCauseAndPosition(t *testing.T) {
	for text, want := range map[string]string{
		"user:shop time>abc": `column 16: time needs a duration such as 5, 90s or 2m; got "abc"`,
		"time>":              "column 6: time needs a duration such as 5, 90s or 2m",
		"rows>-1":            `column 6: rows needs a number such as 5, 2k or 1e6; got "-1"`,
		"rows>nan":           `column 6: rows needs a number such as 5, 2k or 1e6; got "nan"`,
		"memory>1X":          `column 8: memory needs a size such as 4096, 64K or 1.5G; got "1X"`,
		"größe usr:x":        `column 7: no column "usr"; did you mean user?; to search for the word, put it in double quotes`,
		"user>a":             "column 5: user is text and cannot be compared with >; use : for a partial match, = for an exact one",
		"a(":                 "column 1: not a regular expression: missing closing )",
		"user:a db:[":        "column 11: not a regular expression: missing closing ]",
		`user:"a`:            "column 6: unclosed quote",
		`user:"a"b`:          `column 9: put a space after the closing quote; write a quote in the text as ""`,
		"user:":              "column 6: user needs a regular expression, such as user:app",
		"user=":              `column 6: user needs a text, such as user=app, or "" for none`,
		"user:a !":           "column 8: ! negates the condition after it; there is none",
	} {
		_, err := Parse(text)
		if err == nil || err.Error() != want {
			t.Errorf("%s:\n got %v\nwant %s", text, err, want)
		}
		if bad := (*Error)(nil); err != nil && !errors.As(err, &bad) {
			t.Errorf("%s: %T", text, err)
		}
	}
	if _, err := Parse("customer_number=4"); err == nil || !strings.Contains(err.Error(), "valid here: node, id, user") {
		t.Errorf("got %v", err)
	}
}

func TestPlainWordsFindWhatExpressionsFind(t *testing.T) {
	texts := []string{"", "Orders", "xORDERSx", "order", "ORDER s", "a_b-c=d@e 12", "aab", "größe", "\xff\x00ORDERS"}
	for _, word := range []string{"orders", "order s", "b-c=d@e 12", "ab", "e", "12"} {
		c := term{text: word}
		if err := (&parser{text: word}).expression(&c, 0); err != nil || c.plain == "" {
			t.Fatalf("%s: %+v, %v", word, c, err)
		}
		for _, text := range texts {
			if c.matchText(text) != c.re.MatchString(text) {
				t.Errorf("%q in %q: %v", word, text, c.matchText(text))
			}
		}
	}
}

func FuzzAFilterIsReadBackAsItWasWritten(f *testing.F) {
	for _, text := range []string{
		"user:app time>5", `!query:"a ""b"" c" x`, "!!x", `"!x"`, `"user:x"`, `user=""`, `""`, "rows>=1e6 !memory<64M", `a"b`, "id:7", "user!=x",
	} {
		f.Add(text)
	}
	thread := session()
	f.Fuzz(func(t *testing.T, text string) {
		a, err := Parse(text)
		if err != nil {
			return
		}
		b, err := Parse(a.String())
		if err != nil {
			t.Fatalf("%q became %q: %v", text, a, err)
		}
		if a.String() != b.String() || len(a.terms) != len(b.terms) {
			t.Fatalf("%q became %q, then %q", text, a, b)
		}
		for i := range a.terms {
			x, y := &a.terms[i], &b.terms[i]
			if x.invert != y.invert || x.column != y.column || x.op != y.op || x.text != y.text || x.value != y.value {
				t.Fatalf("%q: condition %d became %+v, then %+v", text, i, x, y)
			}
		}
		if a.Match(thread) != b.Match(thread) {
			t.Fatalf("%q and %q select differently", a, b)
		}
	})
}

func TestThreadStatesMapToPhases(t *testing.T) {
	for _, c := range []struct {
		state  string
		user   string
		paused bool
		want   string
	}{
		{state: "Waiting for certification", user: "app", want: "certifying"},
		{state: "Waiting for certification", user: "app", paused: true, want: "held by flow control"},
		{state: "Waiting for TOI DDL", user: "app", want: "waits for DDL"},
		{state: "Waiting to execute in isolation", user: "app", want: "waits for its turn in TOI"},
		{state: "Waiting to execute in isolation", user: model.SystemUser, want: "waits for a client's lock"},
		{state: "Commit", user: "app", want: "committing"},
		{state: "Commit slow", user: "app"},
		{state: "wsrep: replicating and certifying write set(-1)", user: "app", want: "certifying"},
		{state: "wsrep: initiating replication for write set (-1)", user: "app", want: "sending write-set"},
		{state: "wsrep: initiating replication for write set (-1)", user: "app", paused: true, want: "held by flow control"},
		{state: "waiting for handler commit", user: "app", want: "committing"},
		{state: "wsrep applier committed", user: model.SystemUser, want: "applied"},
		{state: "wsrep applier idle", user: model.SystemUser, want: "waits for work"},
		{state: "wsrep aborter idle", user: model.SystemUser, want: "waits for work"},
		{state: "closing tables", user: model.SystemUser, want: "waits for work"},
		{state: "closing tables", user: "app"},
		{state: "After apply log event", user: model.SystemUser, want: "applied"},
		{state: "acquiring total order isolation", user: "app", want: "waits for its turn in TOI"},
		{state: "wsrep: committed write set (12)", user: model.SystemUser, want: "applied"},
		{state: "wsrep: applying write-set (12)", user: model.SystemUser, want: "applying"},
		{state: "Update_rows_log_event::ha_update_row(12)", user: model.SystemUser, want: "applying"},
		{state: "Update_rows_log_event::ha_update_row(12)", user: "app"},
		{state: "Sending data", user: "app"},
		{state: "", user: "app"},
	} {
		n := &model.Node{Sample: &model.Sample{}}
		if c.paused {
			n.Sample.Status.FCActive = model.On
		}
		thread := threads.Thread{Node: n, Process: &model.Process{User: c.user, Host: "h", State: c.state}}
		if got := thread.Phase().String(); got != c.want {
			t.Errorf("%q of %s: %q, not %q", c.state, c.user, got, c.want)
		}
	}
}

func TestAMatchOnTheStartOfAStatementIsCertainOnlyIfTheRestCannotUndoIt(t *testing.T) {
	for text, want := range map[string]bool{
		"user:app !db:x": true, "query:select.*a": true, "select": true, "!query:^(insert|update)": true,
		"!query:keepalive": false, "!keepalive": false, "query!=x": false, "query:^[^k]*$": false,
		"!query:^insert|keepalive": false,
	} {
		f, _ := Parse(text)
		thread, start := session(), "select "+strings.Repeat("a, ", 30)
		for _, thread.Query = range []string{start + "…", start + "password = ********", strings.Repeat(start, 11)} {
			if !f.Match(thread) || f.Certain(thread) != want {
				t.Errorf("%s on %d bytes", text, len(thread.Query))
			}
		}
		if thread.Query = start; !f.Certain(thread) {
			t.Errorf("%s on a whole statement", text)
		}
	}
}
