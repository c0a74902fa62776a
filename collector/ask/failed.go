package ask

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/sqltext"
)

const (
	relayEvents = 200 // that are read
	mostFailed  = 5   // that are kept
)

// quotable is a name that means the same between quotes in every SQL mode.
var quotable = regexp.MustCompile(`^[^'\\%]*$`)

// Failed reads from the relay log what the transaction does that a link has stopped at; nothing where that is not certain.
func (s *Session) Failed(ctx context.Context, l *model.Source) ([]string, error) {
	if l.RelayFile == "" || !quotable.MatchString(l.RelayFile+l.Connection) {
		return nil, nil
	}
	where := fmt.Sprintf("EVENTS IN '%s' FROM %d LIMIT %d", l.RelayFile, l.RelayPos.V, relayEvents)
	columns := []string{"Event_type", "Info", "End_log_pos"}
	var all []logged
	err := s.Ask(ctx, &Statement{
		Name: "relay log",
		Forms: []Form{
			{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: "SHOW RELAYLOG '" + l.Connection + "' " + where, Some: true, Columns: columns},
			{Flavours: MySQLFamily, SQL: "SHOW RELAYLOG " + where + " FOR CHANNEL '" + l.Connection + "'", Some: true, Columns: columns},
		},
		Start: func(*model.Sample) {},
		Row: func(_ *model.Sample, r Row) {
			all = append(all, logged{kind: r.Text(0, 40), info: sqltext.HideSecrets(r.Text(1, 300)), end: r.Num(2).Word()})
		},
	}, &model.Sample{}, relayEvents)
	return failedAmong(all, l), err
}

// logged is an event of a relay log.
type logged struct{ kind, info, end string }

var endPosition = regexp.MustCompile(`end_log_pos (\d+)`)

// failedAmong is what the transaction does that the link's error names. With parallel appliers that need not be the first
// one. An error that names no position is that of a statement, which it quotes itself.
func failedAmong(all []logged, l *model.Source) (does []string) {
	named := endPosition.FindStringSubmatch(l.SQLError.Text)
	found, annotated := false, false
	for _, e := range all {
		if e.kind == "Gtid" || e.kind == "Anonymous_Gtid" {
			if found {
				break
			}
			does, annotated = nil, false
		}
		found = found || named != nil && e.end == named[1]
		switch _, table, _ := strings.Cut(e.info, " ("); {
		case e.kind == "Annotate_rows" || e.kind == "Rows_query":
			does, annotated = append(does, strings.TrimPrefix(e.info, "# ")), true
		case e.kind == "Query" && e.info != "BEGIN" && e.info != "COMMIT":
			does = append(does, e.info)
		case e.kind == "Table_map" && !annotated:
			does = append(does, "row changes in "+strings.TrimSuffix(table, ")"))
		}
	}
	if !found {
		return nil
	}
	if does = slices.Compact(does); len(does) > mostFailed {
		does = append(does[:mostFailed], "and more")
	}
	return does
}
