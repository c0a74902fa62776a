package operations

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model"
)

func TestTheDocumentedSudoRulesLetTheCauseOfAnOutageBeRead(t *testing.T) {
	log := t.TempDir() + "/commands"
	way := fakeHost(t, `[ "$1" != date ] || echo +0000
[ "$1" = sudo ] || exit 0 # it needs no rule
shift 2
as=root
if [ "$1" = -u ]; then as=$2; shift 2; fi
if [ "$1" = sh ]; then echo "Sorry, user galeratop is not allowed to execute '$1' as $as on db9." >&2; exit 1; fi
echo "$as $*" >>`+log+`
case "$*" in
ps*) echo "1 Ss init";;
"tail -c "*) echo "2026-01-05 10:00:00 0 [Note] Starting MariaDB 10.11.19 as process 77
2026-01-05 10:00:01 0 [Note] WSREP: Member 1.0 (db9) requested state transfer from '*any*'. Selected 0.0 (db1)(SYNCED) as donor.
2026-01-05 10:00:01 0 [Note] WSREP: Shifting PRIMARY -> JOINER (TO: 5)";;
dmesg*) echo "2026-01-05T10:00:09,000000+00:00 Out of memory: Killed process 77 (mariadbd)";;
esac`)
	way.Prefix = append(way.Prefix, "sudo", "-n")
	facts := host.Facts{Flavour: model.FlavourMariaDB, DataDir: "/var/lib/mysql", LogError: "/var/log/mysql/error.log"}
	_, h, err := host.ReadEvidence(t.Context(), way, "db9", facts, true)
	if err != nil {
		t.Fatal(err)
	}
	if o := h.Outage("db9", nil, time.Time{}, time.Time{}); o.Cause != model.CauseOOM {
		t.Errorf("%+v", o)
	}
	commands, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	rules := documentedRules(t)
	for c := range strings.SplitSeq(strings.TrimSpace(string(commands)), "\n") {
		if !slices.ContainsFunc(rules, func(rule string) bool { return covers(rule, c) }) {
			t.Errorf("no rule allows: %s", c)
		}
	}
}
