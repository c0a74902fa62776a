package collector

import (
	"testing"

	"github.com/galeratop/galeratop/collector/inspect"
)

func TestTheExplainAccountMayHaveDataPrivilegesOnly(t *testing.T) {
	for grant, want := range map[string]bool{
		"GRANT USAGE ON *.* TO `plans`@`%` IDENTIFIED BY PASSWORD '*A'":        true,
		"GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE ON `shop`.* TO `p`@`%`": true,
		"GRANT SELECT ON `shop`.`orders` TO `p`@`%`":                           true,
		"GRANT SELECT ON `sho%`.* TO `p`@`%`":                                  true,
		"GRANT SELECT ON *.* TO `p`@`%`":                                       false,
		"GRANT ALL PRIVILEGES ON *.* TO `root`@`localhost` WITH GRANT OPTION":  false,
		"GRANT ALL PRIVILEGES ON `shop`.* TO `p`@`%`":                          false,
		"GRANT SELECT ON `shop`.* TO `p`@`%` WITH GRANT OPTION":                false,
		"GRANT SELECT ON `mysql`.`global_priv` TO `p`@`%`":                     false,
		"GRANT SELECT ON `%`.* TO `p`@`%`":                                     false,
		"GRANT SELECT ON `my\\_ql`.* TO `p`@`%`":                               true,
		"GRANT SELECT ON `my_ql`.* TO `p`@`%`":                                 false,
		"GRANT USAGE, SUPER ON *.* TO `p`@`%`":                                 false,
		"GRANT `dba` TO `p`@`%`":                                               false,
		"GRANT PROXY ON ``@`` TO `p`@`%`":                                      false,
		"GRANT FILE ON *.* TO `GRANT SELECT ON ``shop``.* TO ``p``@``%```@`%`": false,
		"GRANT SELECT, CREATE ROUTINE ON `shop`.* TO `p`@`%`":                  false,
		"GRANT EXECUTE ON PROCEDURE `shop`.`pay` TO `p`@`%`":                   false,
		"GRANT SELECT (`id`), UPDATE ON `shop`.`orders` TO `p`@`%`":            false,
	} {
		if got := inspect.IsDataOnlyGrant(grant); got != want {
			t.Errorf("%s: %v", grant, got)
		}
	}
}
