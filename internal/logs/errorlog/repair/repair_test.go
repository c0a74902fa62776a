package repair

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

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

func TestARepairGetsPastTheStrictModeOfPXCAndRestoresIt(t *testing.T) {
	const (
		line   = "Incorrect key file for table './app/m.MYI'; try to repair it"
		repair = "REPAIR LOCAL TABLE `app`.`m`"
		around = "SET GLOBAL pxc_strict_mode=PERMISSIVE; " + repair + "; SET GLOBAL pxc_strict_mode="
	)
	for mode, want := range map[string]string{
		"ENFORCING": around + "ENFORCING", "MASTER": around + "MASTER", "PERMISSIVE": repair, "": repair,
	} {
		n := &model.Node{Sample: &model.Sample{}}
		n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"pxc_strict_mode": mode}}
		if got := On(n, line); got != want {
			t.Errorf("%q: got %q, want %q", mode, got, want)
		}
		if got := On(n, "InnoDB: Failed to read page 5 from file './app/t.ibd'"); got != "" {
			t.Errorf("%q: got %q for InnoDB, want no statement", mode, got)
		}
	}
}
