package salvage

import (
	"testing"

	"github.com/galeratop/galeratop/collector/writeset"
)

func TestAStatementChangesTheTablesThatItNames(t *testing.T) {
	orders := writeset.Name{Schema: "shop", Table: "orders"}
	for text, want := range map[string]bool{
		"/* a */ ALTER TABLE orders DROP COLUMN note /* b */ ANALYZE": true,
		"/* a */ ALTER TABLE orders /* b */ ADD INDEX (note)":         false,
		"ALTER TABLE carts ADD c INT /* as in orders */":              false,
		`ALTER TABLE "orders" ADD c INT`:                              true,
		"RENAME TABLE draft TO shop.orders":                           true,
		"ALTER TABLE draft RENAME AS orders":                          true,
		"ALTER TABLE draft RENAME orders":                             true,
		"DROP TABLE IF EXISTS a, `ORDERS`":                            true,
		"DROP DATABASE IF EXISTS shop":                                true,
		"DROP DATABASE orders":                                        false,
	} {
		reading := &Reading{tables: map[writeset.Name]*Definition{orders: nil}}
		s := &Study{Reading: reading, altered: map[writeset.Name]bool{}}
		if s.noteStatements(&writeset.Transaction{Statements: []string{text}}); s.altered[orders] != want {
			t.Errorf("%s: changed is %v", text, !want)
		}
	}
}
