package nodes

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

func TestEveryActionThatNamesALinkQuotesTheNameOrRefuses(t *testing.T) {
	const odd = `a\'; SET @x = 1; END -- `
	for _, id := range []string{"skip-transaction", "move-replica", "start-link", "stop-link", "end-replication"} {
		t.Run(id, func(t *testing.T) {
			plan := func(name string) *actions.Plan {
				w := replicas()
				l := link(w, 3)
				l.Connection = name
				l.Applies, l.SQLError = model.Off, model.ReplicationError{Code: 1062, Text: "Duplicate entry"}
				value := ""
				if question := rowOf(id).ask; question != nil {
					value = question.choices(CaseOf(w.Snapshot, w.Nodes[2], nil))[0]
				}
				return Plan(w.Snapshot, actions.Session{}, "db3", id, value)
			}
			if p := plan("it's"); p.Refusal() != "" || !strings.Contains(p.Steps[0].Text, "'it''s'") {
				t.Errorf("a name with a quote: refused %q, steps %v", p.Refusal(), p.Steps)
			}
			for _, name := range []string{odd, "a\nb"} {
				p := plan(name)
				if p.RefusalCode() != "link-name" || strings.Contains(p.Steps[0].Text, "SET @x") {
					t.Errorf("%q: refused as %q, steps %v", name, p.RefusalCode(), p.Steps)
				}
			}
		})
	}
}
