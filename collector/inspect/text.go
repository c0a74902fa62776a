package inspect

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/scrub"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Bounds on the text of a statement.
const (
	// TextLimit is how much of a statement is kept, in bytes.
	TextLimit = 1 << 20
	// listedText is the length in bytes at which information_schema truncates a statement. Only SHOW FULL PROCESSLIST
	// returns more.
	listedText = 65535
)

var inspectedColumns = []string{"ID", "QUERY_ID", "USER", "HOST", "DB", "COMMAND", "TIME_MS", "STATE", "INFO"}

// ThreadForms read one thread out of the process list. INFO has a ? for each byte of an emoji or a binary value.
var ThreadForms = []db.Form{
	{
		Flavours: []model.Flavour{mariadbOnly},
		SQL: `SELECT ID, QUERY_ID, USER, HOST, DB, COMMAND, TIME_MS, STATE, INFO_BINARY AS INFO
 FROM information_schema.PROCESSLIST WHERE ID = %d`,
		Columns: inspectedColumns,
	},
	{
		Flavours: []model.Flavour{model.FlavourMySQL, model.FlavourPlain}, Since: 80022, PerfS: true,
		SQL: inspectedOf("performance_schema.processlist"), Columns: inspectedColumns,
	},
	{ // older ones leave out the appliers, which would seem to be gone
		Flavours: []model.Flavour{model.FlavourPXC}, Since: 80035, PerfS: true,
		SQL: inspectedOf("performance_schema.processlist"), Columns: inspectedColumns,
	},
	{SQL: inspectedOf("information_schema.PROCESSLIST"), Columns: inspectedColumns},
}

func inspectedOf(table string) string {
	return `SELECT ID, NULL AS QUERY_ID, USER, HOST, DB, COMMAND, TIME * 1000 AS TIME_MS, STATE, INFO
 FROM ` + table + " WHERE ID = %d"
}

// identify reads the thread's row and checks that it is still the same connection. It returns the unredacted statement;
// only into.Text may be shown.
func (i *Inspector) identify(ctx context.Context, s *db.Session, address string, meant *model.Process, into *model.Inspection) (string, error) {
	raw, found := "", false
	err := db.ErrNoForm
	for k := range ThreadForms {
		// performance_schema may list a thread of the server under the account that started it.
		if f := &ThreadForms[k]; f.Supports(&s.Server) && (!f.PerfS || meant.User != model.SystemUser) {
			err = s.Each(ctx, fmt.Sprintf(f.SQL, meant.ID), len(f.Columns), func(r db.Row) {
				found, raw = true, strings.Clone(r.Raw(8))
				into.Process = ParseProcess(r)
				into.Text = StatementText(raw)
			})
			break
		}
	}
	now := &into.Process
	switch {
	case err != nil:
		return "", err
	case !found && !s.Server.CanSeeAll:
		into.Gone = "the account lacks PROCESS, or the thread has ended"
	case !found:
		into.Gone = "the thread has ended"
	case now.User != meant.User || meant.Host != "" && now.Host != meant.Host:
		into.Gone = "its ID now belongs to another connection"
	}
	if into.Gone != "" {
		return "", nil
	}
	into.Changed = !now.Continues(meant)
	if len(raw) >= listedText {
		return i.fullText(ctx, s, address, raw, into)
	}
	return raw, nil
}

// ParseProcess parses a row of ThreadForms.
func ParseProcess(r db.Row) model.Process {
	return model.Process{
		ID: uint64(max(r.Num(0).V, 0)), QueryID: r.Num(1), User: r.Text(2, 128), Host: r.Text(3, 256), DB: r.Text(4, 64),
		Command: r.Text(5, 32), Time: max(r.Duration(6, time.Millisecond), 0), State: r.Text(7, 128),
		Query: scrub.Statement(r.Raw(8), db.QueryLimit),
		Cut:   len(r.Raw(8)) > db.QueryLimit,
	}
}

// StatementText returns a full statement with secrets removed.
func StatementText(raw string) model.StatementText {
	return model.StatementText{
		Text: sqltext.HideSecrets(model.PrintableLines(raw, TextLimit)), Bytes: int64(len(raw)), Cut: len(raw) > TextLimit,
	}
}

// fullText reads a truncated statement from SHOW FULL PROCESSLIST. That transfers every thread's statement, so the
// result is cached.
func (i *Inspector) fullText(ctx context.Context, s *db.Session, address, start string, into *model.Inspection) (string, error) {
	i.mu.Lock()
	known := i.Long[address]
	i.mu.Unlock()
	now := &into.Process
	if known.thread == now.ID && known.queryID == now.QueryID && known.start == start {
		into.Text = known.text
		return known.raw, nil
	}
	if manyAreLong(ctx, s) {
		into.Text.Cut = true
		return start, nil
	}
	raw := ""
	err := s.Each(ctx, "SHOW FULL PROCESSLIST", 0, func(r db.Row) {
		if r.Num(0).V == int64(min(now.ID, 1<<62)) && len(r) > 7 {
			raw = strings.Clone(r.Raw(7))
		}
	})
	if err != nil && !errors.Is(err, cost.ErrRefused) {
		return "", err
	}
	// The thread has moved on, or the server did not list it.
	if !strings.HasPrefix(raw, start[:len(start)-4]) {
		into.Text.Cut = true
		return start, nil
	}
	into.Text = StatementText(raw)
	i.mu.Lock()
	i.Long[address] = LongText{thread: now.ID, queryID: now.QueryID, start: start, text: into.Text, raw: raw}
	i.mu.Unlock()
	return raw, nil
}

// manyAreLong reports whether SHOW FULL PROCESSLIST may have many megabytes, which no counter shows.
func manyAreLong(ctx context.Context, s *db.Session) bool {
	const many = 4
	const list = "SELECT ID FROM information_schema.PROCESSLIST WHERE LENGTH(INFO) >= %d LIMIT %d"
	found := 0
	_ = s.Each(ctx, fmt.Sprintf(list, listedText, many), 1, func(db.Row) { found++ }) // the next statement fails too
	return found == many
}
