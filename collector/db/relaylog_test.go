package db

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestTheFailedTransactionIsTheOneThatTheErrorNames(t *testing.T) {
	log := []relayEvent{
		{"Gtid", "", "1"},
		{"Annotate_rows", "# don't retry", "2"},
		{"Table_map", "table_id: 1 (s.a)", "3"},
		{"Write_rows", "", "4"},
		{"Xid", "", "5"},
		{"Gtid", "", "6"},
		{"Query", "BEGIN", "7"},
		{"Table_map", "table_id: 2 (s.b)", "8"},
		{"Write_rows", "", "9"},
	}
	for text, want := range map[string][]string{
		"end_log_pos 4":  {"# don't retry"},
		"end_log_pos 9":  {"row changes in s.b", "and more"},
		"end_log_pos 99": nil,
		"no position":    nil,
	} {
		if got := failedAmong(log, &model.Source{SQLError: model.ReplicationError{Text: text}}); !slices.Equal(got, want) {
			t.Errorf("%s: %q", text, got)
		}
	}
}
