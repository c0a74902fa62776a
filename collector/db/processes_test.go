package db

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// The server's LEFT() leaves no sign, so a statement that fills the limit must not pass for whole.
func TestAStatementIsCutWhereItIsRead(t *testing.T) {
	for _, c := range []struct {
		query string
		cut   bool
	}{
		{"SELECT 1 -- and so on…", false},
		{strings.Repeat("x", QueryLimit-1), false},
		{strings.Repeat("x", QueryLimit), true},
		{strings.Repeat("ü", QueryLimit), true},
	} {
		row, s := make(Row, len(processColumns)), &model.Sample{}
		row[8] = []byte(c.query)
		Processes.Row(s, row)
		if got := s.Processes.Rows[0].Cut; got != c.cut {
			t.Errorf("%d bytes: cut is %t", len(c.query), got)
		}
	}
}

// Migration tools send a file's comments with its statements.
func TestALineCommentHidesNothingOfAStatement(t *testing.T) {
	for _, before := range []string{"-- it's V12\n", "#!x */\r\n\n--\n", "/* a */ -- b\n/*!40000 "} {
		row, s := make(Row, len(processColumns)), &model.Sample{}
		row[2], row[5] = []byte("app"), []byte("Query")
		row[8] = []byte(before + "ALTER TABLE shop.orders -- why\n ADD c INT")
		Processes.Row(s, row)
		p := &s.Processes.Rows[0]
		if !threads.RunsDDL(p) || threads.DescribeDDL(p) != "ALTER TABLE shop.orders" || p.Cut {
			t.Errorf("%q is read as %+v", before, p)
		}
	}
}

func TestARowThatFlickersKeepsItsStatement(t *testing.T) {
	was := model.Process{
		ID: 7, User: "app", Command: "Query", Time: time.Minute, State: "Waiting for table metadata lock", Query: "SELECT 1",
	}
	for _, c := range []struct {
		command, state string
		time           time.Duration
		kept           bool
	}{{"Busy", "", time.Minute, true}, {"Query", threads.Isolated, time.Minute, true}, {"Busy", "", time.Second, false}} {
		rows := []model.Process{{ID: 7, User: "app", Command: c.command, State: c.state, Time: c.time}}
		steady(rows, []model.Process{was})
		if (rows[0] == was) != c.kept {
			t.Errorf("%+v: %+v", c, rows[0])
		}
	}
}
