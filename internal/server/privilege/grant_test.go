package privilege

import "testing"

func TestAlterCountsOnlyWhereItIsGranted(t *testing.T) {
	for grant, want := range map[string]bool{
		"ALL PRIVILEGES ON *.*":                          true,
		"SELECT, ALTER, TRIGGER ON `my\\_%`.*":           true,
		"SELECT (`a`, `b`), ALTER ON `my_shop`.`orders`": true,
		`ALTER ON "my_shop".*`:                           true,
		"ALTER ON `other`.*":                             false,
		"ALTER ON `my_shop`.`items`":                     false,
		"ALTER ON `my%`.`orders`":                        false,
		"SELECT, ALTER ROUTINE ON *.*":                   false,
	} {
		if MayAlter("GRANT "+grant+" TO `u`@`%`", "my_shop", "orders") != want {
			t.Errorf("%s: not %t", grant, want)
		}
	}
}
