package db

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/scrub"
)

// The server counts failures by the kind of statement, whoever sent it. So each that we provoke is followed by a
// receipt of a kind that applications do not send, and every watcher, wherever it runs, subtracts the receipts.
const receipt, receiptVerb = "SHOW ERRORS LIMIT 0", "show_errors"

// triedVerbs are the kinds of statements that get a receipt.
var triedVerbs = []string{"prepare_sql", "set_option", "change_db", "show_create_table"}

// Try is Exec for a PREPARE, SET or USE that is meant to fail. Its failure does not count as a client's.
func (s *Session) Try(ctx context.Context, sql string) error {
	err := s.Exec(ctx, sql)
	if _, _, refused := ServerError(err); refused {
		s.SendReceipt(ctx)
	}
	return err
}

// SendReceipt follows a PREPARE, SET, USE or SHOW CREATE TABLE whose failure was expected.
func (s *Session) SendReceipt(ctx context.Context) {
	_ = s.Exec(ctx, receipt) // a broken connection shows at the next statement
}

// forgiveTries takes as many failures out of the tallies of a span as there are receipts.
func forgiveTries(rows []model.Tally) {
	var receipts int64
	for _, row := range rows {
		if row.Kind == model.TallyVerb && row.Name == receiptVerb {
			receipts += row.Count
		}
	}
	if receipts > 0 {
		receipts++ // the last one may be on its way
	}
	for i := range rows {
		if row := &rows[i]; row.Kind == model.TallyVerb && slices.Contains(triedVerbs, row.Name) {
			ours := min(row.Failed, receipts)
			row.Count, row.Failed, receipts = row.Count-ours, row.Failed-ours, receipts-ours
		}
	}
}

// forgetFailures is for a span in which a node was not ready. It has refused our own queries along with the clients',
// and its state says all that there is to say.
func forgetFailures(rows []model.Tally) {
	for i := range rows {
		if row := &rows[i]; row.Kind == model.TallyVerb || row.Kind == model.TallyDigest {
			row.Failed = 0
		}
	}
}

// isOurs reports whether a failed statement is a probe, or only looks at the server as we and other monitors do.
func isOurs(statement string) bool {
	setsSession := strings.HasPrefix(strings.ToLower(statement), "set ") // an application's may fail after an upgrade
	return scrub.IsProbe(statement) || (rule.Monitors(statement) && !setsSession)
}
