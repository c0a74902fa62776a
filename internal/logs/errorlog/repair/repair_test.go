package repair

import "testing"

func TestOnlyAnIndexIsRepairedInPlace(t *testing.T) {
	for line, want := range map[string]string{
		"Index for table './shop/log.MYI' is corrupt; try to repair it":      "REPAIR LOCAL TABLE `shop`.`log`",
		"Index for table './shop/log#P#p1.MAI' is corrupt; try to repair it": "REPAIR LOCAL TABLE `shop`.`log`",
		`Got error '176 "Read page with wrong checksum"' for './shop/t.MAI'`: "REPAIR LOCAL TABLE `shop`.`t`",

		"InnoDB: Flagged corruption of `PRIMARY` in table `shop`.`t` in CHECK": "",
		"Index for table './shop/a@002db.MYI' is corrupt; try to repair it":    "",
		"InnoDB: Failed to read page 5 from file './shop/t.ibd'":               "",
	} {
		if got := For(line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
