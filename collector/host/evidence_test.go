package host

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/access"
)

func TestTheKernelIsAskedOnceForEachRestart(t *testing.T) {
	dir, began := t.TempDir(), time.Now().UTC().Add(-5*time.Minute)
	way := fakeHost(t, `case "$*" in
"sh -c date "*) printf '+0000\n`+endOfCounts+`\n'; cat `+dir+`/log;;
dmesg*) echo asked >>`+dir+`/asked; cat `+dir+`/kernel;;
esac`)
	facts := Facts{Flavour: model.FlavourMariaDB, DataDir: "/data", LogError: "/var/log/db.err"}
	ctx := access.SharingAnswers(t.Context())
	var log, kernel string
	for run := range 3 {
		at := began.Add(time.Duration(run) * time.Minute)
		log += fmt.Sprintf("%s 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision a as process 7%d\n"+
			"%[1]s 0 [Note] mariadbd: ready for connections.\n", at.Format(time.DateTime), run)
		for name, text := range map[string]string{"log": log, "kernel": kernel} {
			if err := os.WriteFile(dir+"/"+name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		for range 2 {
			_, h, err := ReadEvidence(ctx, way, "db1", facts, false)
			if err != nil {
				t.Fatal(err)
			}
			last := h.Troubles("db1", at.Add(-time.Minute))
			if run > 0 && (len(last) == 0 || last[len(last)-1].Meaning != errorlog.CauseByID(model.CauseOOM).Meaning) {
				t.Errorf("run %d: %+v", run, last)
			}
		}
		kernel += fmt.Sprintf("%s,000000+00:00 Out of memory: Killed process 7%d (mariadbd) total-vm:9kB\n",
			at.Add(30*time.Second).Format("2006-01-02T15:04:05"), run)
	}
	if asked, _ := os.ReadFile(dir + "/asked"); strings.Count(string(asked), "asked") != 2 {
		t.Errorf("two restarts: %q", asked)
	}
}
