package splitbrain

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestADonorIsFoundAmongNodesWithOneName(t *testing.T) {
	const stamp = "2026-03-01 12:00:52 0 [Note] WSREP: "
	asks := func(joiner, donor int) string {
		const line = "Member %d.0 (g) requested state transfer from '*any*'. Selected %d.0 (g)(SYNCED) as donor.\n"
		return stamp + fmt.Sprintf(line, joiner, donor)
	}
	granted := stamp + "Shifting PRIMARY -> JOINER (TO: 9)\n"
	copied := func(seqno int) string {
		recovered := regexp.MustCompile(`=+\nView:`).ReplaceAllString(view(seqno, true, 2, "1", "2", "3"), "Recovered view from SST:")
		return recovered + stamp + "SST received: 11111111-1111-1111-1111-111111111111:12\n"
	}
	for name, c := range map[string]struct{ log, want string }{
		"the first":                   {asks(2, 0) + granted + copied(9), "db1:3306"},
		"the second":                  {asks(2, 1) + granted + copied(9), "db2:3306"},
		"another node joins too":      {asks(2, 1) + granted + asks(3, 0) + copied(9), "db2:3306"},
		"the view has changed since":  {asks(2, 1) + granted + copied(11), ""},
		"the request may not be ours": {asks(2, 1) + copied(9), ""},
	} {
		s := &model.Snapshot{}
		var logs []nodeLog
		for i, text := range []string{view(9, true, 0, "1", "2", "3"), view(9, true, 1, "1", "2", "3"), restart + c.log} {
			n := modeltest.Silent(fmt.Sprint("db", i+1))
			n.SharedName = "g"
			s.Nodes = append(s.Nodes, n)
			logs = append(logs, nodeLog{n, ParseLog(regexp.MustCompile(`db\d`).ReplaceAllString(text, "g"), time.UTC)})
		}
		if got := donorOf(logs[2], s, logs); got != c.want || logs[2].log.Copied.IsZero() {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
