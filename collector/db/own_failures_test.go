package db

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyFailuresWithAReceiptAreForgiven(t *testing.T) {
	rows := []model.Tally{
		{Name: "insert", Count: 9, Failed: 9},
		{Name: "prepare_sql", Count: 51, Failed: 51},
		{Name: receiptVerb, Count: 70},
		{Name: "show_create_table", Count: 30, Failed: 30},
	}
	forgiveTries(rows)
	if rows[0].Failed != 9 || rows[1].Failed+rows[3].Failed != 10 {
		t.Errorf("want 9 INSERTs and 10 others to have failed, got %+v", rows)
	}
}

func TestOurFailedStatementsAreToldFromThoseOfClients(t *testing.T) {
	for statement, want := range map[string]bool{
		"PREPARE `galeratop` FROM @?":                       true,
		"SELECT * FROM `information_schema` . `INNODB_TRX`": true,
		"PREPARE `report` FROM @?":                          false,
		"SELECT * FROM `orders`":                            false,
	} {
		if isOurs(statement) != want {
			t.Errorf("want %v for %s", want, statement)
		}
	}
}
