package threads

import "testing"

func TestTheTableThatAStatementWrites(t *testing.T) {
	for query, want := range map[string]string{
		"UPDATE shop.stock SET n=1": "shop.stock", "insert ignore into `shop`.`orders`(a) values (1)": "shop.orders",
		"DELETE LOW_PRIORITY FROM log WHERE a": "log", "SELECT 1": "", "UPDATE": "", "": "",
		"/* x */ UPDATE t SET a=1": "t",
	} {
		if got := ChangedTable(query); got != want {
			t.Errorf("%q writes %q, not %q", query, got, want)
		}
	}
}
