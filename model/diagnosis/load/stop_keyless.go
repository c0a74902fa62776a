package load

import (
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

const keylessWhy = "A write-set holds rows, not the statement. Without a primary key, the other nodes search the table for each row, " +
	"and nothing behind it commits until they are done."

func keylessCause(all []*stall.Stall) *model.Finding {
	c := &model.Finding{Cause: model.CauseKeyless, Why: keylessWhy}
	table := all[0].Table
	var searching []string
	for _, s := range all {
		n, applier := s.Node, s.Threads[0]
		if s.Table != table {
			continue
		}
		does := rule.DraftThread(applier)
		if t := threads.OpenTransaction(n, applier.ID); t != nil {
			does = fmt.Sprintf("%d rows in %s so far, %s", t.Modified, humanize.Span(t.Age), does)
		}
		searching, c.Nodes = append(searching, n.Name), append(c.Nodes, n.ID)
		c.Evidence = append(c.Evidence, rule.Reported(n, "applies", does))
	}
	c.Title, c.Advice = keylessText(table, searching), keylessAdvice(table)
	c.Evidence = append(c.Evidence, rule.Fact("", "primary or unique key", "none on "+table))
	return c
}

func keylessText(table string, nodes []string) string {
	search := humanize.Agree(len(nodes), "searches", "search")
	return fmt.Sprintf("%s has no primary key, %s %s it for each row", table, humanize.Some(nodes), search)
}

func keylessAdvice(table string) []step.Step {
	return step.Harmless(
		"Wait: what was committed can no longer be killed, and a restarted node would begin it again.",
		"Stop the job that changes "+table+" before it sends more.",
		"Afterwards, off-peak, give "+table+" a primary key.",
	)
}
