package db

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

const (
	relayEvents = 200 // events read
	maxFailed   = 5   // statements kept
)

// FailedStatements reads the transaction that a link stopped at from the relay log. It returns nothing if that cannot
// be identified.
func (s *Session) FailedStatements(ctx context.Context, l *model.Source) ([]string, error) {
	if l.RelayFile == "" || !quote.IsPlain(l.RelayFile+l.Connection) || strings.Contains(l.RelayFile+l.Connection, "%") {
		return nil, nil
	}
	where := fmt.Sprintf("EVENTS IN %s FROM %d LIMIT %d", quote.Plain(l.RelayFile), l.RelayPos.V, relayEvents)
	link := quote.Plain(l.Connection)
	columns := []string{"Event_type", "Info", "End_log_pos"}
	var all []relayEvent
	err := s.Ask(ctx, &Statement{
		Name: "relay log",
		Forms: []Form{
			{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: "SHOW RELAYLOG " + link + " " + where, ByName: true, Columns: columns},
			{Flavours: MySQLFamily, SQL: "SHOW RELAYLOG " + where + " FOR CHANNEL " + link, ByName: true, Columns: columns},
		},
		Row: func(_ *model.Sample, r Row) {
			kind, info := r.Text(0, 40), r.Text(1, 300)
			if kind == "Rows_query" { // MySQL adds "# " here; in other events it is the client's
				info = strings.TrimPrefix(info, "# ")
			}
			all = append(all, relayEvent{kind, sqltext.HideSecrets(info), r.Num(2).Text()})
		},
	}, &model.Sample{}, relayEvents)
	return failedAmong(all, l), err
}

type relayEvent struct{ kind, info, end string }

var endPosition = regexp.MustCompile(`end_log_pos (\d+)`)

// failedAmong describes the transaction at the position in the link's error, which with parallel appliers need not be
// the first. An error without a position already quotes its statement.
func failedAmong(all []relayEvent, l *model.Source) (does []string) {
	named := endPosition.FindStringSubmatch(l.SQLError.Text)
	first := slices.IndexFunc(all, func(e relayEvent) bool { return named != nil && e.end == named[1] })
	if first < 0 {
		return nil
	}
	for first > 0 && !all[first].begins() {
		first--
	}
	annotated, whole := false, false
	for _, e := range all[first+1:] {
		if whole = e.begins() || e.kind == "Xid" || e.info == "COMMIT"; whole {
			break
		}
		if text := e.describe(); text != "" && (e.kind != "Table_map" || !annotated) {
			does, annotated = append(does, text), e.kind != "Table_map"
		}
	}
	if !whole || len(does) > maxFailed {
		does = append(does[:min(len(does), maxFailed)], "and more")
	}
	return slices.Compact(does)
}

func (e *relayEvent) begins() bool { return e.kind == "Gtid" || e.kind == "Anonymous_Gtid" }

// describe returns the event's statement, or the table whose rows follow.
func (e *relayEvent) describe() string {
	switch _, table, _ := strings.Cut(e.info, " ("); {
	case e.kind == "Table_map":
		return "row changes in " + strings.TrimSuffix(table, ")")
	case e.kind == "Annotate_rows", e.kind == "Rows_query", e.kind == "Query" && e.info != "BEGIN":
		return e.info
	}
	return ""
}
