package repair

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyMyISAMAndAriaAreRepairedInPlace(t *testing.T) {
	for line, want := range map[string]string{
		"Index for table './shop/log.MYI' is corrupt; try to repair it":      "REPAIR LOCAL TABLE `shop`.`log`",
		"Index for table './shop/log#P#p1.MAI' is corrupt; try to repair it": "REPAIR LOCAL TABLE `shop`.`log`",
		`Got error '176 "Read page with wrong checksum"' for './shop/t.MAI'`: "REPAIR LOCAL TABLE `shop`.`t`",
		"Couldn't repair table: shop.t":                                      "REPAIR LOCAL TABLE `shop`.`t`",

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
		if got := On(n, line); !strings.HasPrefix(got.Repair, want+"; SELECT") {
			t.Errorf("%q: got %q, want %q", mode, got, want)
		}
		if got := On(n, "InnoDB: Failed to read page 5 from file './app/t.ibd'"); got != nil {
			t.Errorf("%q: got %q for InnoDB, want no statement", mode, got)
		}
	}
}

func TestARepairKeepsTheFilesOfItsTableAndCountsTheRows(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "mysql")
	if err := os.MkdirAll(filepath.Join(dir, "app"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"y.frm", "y#P#p1.MAD", "y#P#p1.MAI", "years.MAD"} {
		if err := os.WriteFile(filepath.Join(dir, "app", name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	n := &model.Node{Sample: &model.Sample{}}
	n.Sample.Slow.Variables = &model.Variables{Values: map[string]string{"datadir": dir + "/"}}
	fix := On(n, `Got error '127 "Table file is corrupted"' for './app/y#P#p1.MAI'`)
	for range 2 { // a second attempt must not overwrite the first copy
		if out, err := exec.CommandContext(t.Context(), "sh", "-c", fix.Copy).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", fix.Copy, err, out)
		}
	}
	if kept, _ := filepath.Glob(dir + ".table.*/*"); len(kept) != 6 {
		t.Errorf("got %v, want two copies of the table's three files", kept)
	}
	if !strings.Contains(fix.Count, "COUNT(*)") || !strings.HasSuffix(fix.Repair, "; "+fix.Count) {
		t.Errorf("got %q and %q, want the rows counted before and after", fix.Count, fix.Repair)
	}
}

func TestTheGrantsAreReadAgainAfterTheRepairOfASystemTable(t *testing.T) {
	for table, want := range map[string]bool{"mysql.db": true, "app.db": false} {
		line := "Couldn't repair table: " + table
		fix := On(&model.Node{Sample: &model.Sample{}}, line)
		if strings.Contains(fix.Repair, "FLUSH LOCAL PRIVILEGES") != want {
			t.Errorf("%s: got %q", line, fix.Repair)
		}
	}
}
