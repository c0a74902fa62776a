package privacy

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// knowing returns a redactor that has seen accounts named like galeratop's words.
func knowing() *Redactor {
	s := clients(4)
	for i, name := range []string{"report", "node", "set", "odd name"} {
		s.Nodes[0].Sample.Processes.Rows[i].User = name
	}
	r := NewRedactor()
	r.Learn(s)
	return r
}

var advice = []string{
	"Or set slave_parallel_threads=0 on the node.", "If nobody answers, kill connection 42.", "It may get IST and report Synced.",
}

func TestOwnWordsNeverChange(t *testing.T) {
	r := knowing()
	f := mark.Finding(model.Finding{Title: advice[0], Why: advice[1], Do: advice, Evidence: []model.Evidence{{Value: advice[2]}}})
	s := &model.Snapshot{Marked: true, Findings: []model.Finding{f}, Headline: model.Headline{Text: "1 node; " + f.Title}}
	s.Events = []model.Event{{Text: advice[2], Marks: mark.Split()}}
	s.Outages = []model.Outage{{Cure: advice[0]}}
	s.Nodes = clients(0).Nodes
	private := r.Snapshot(s)
	if private.Private = false; asJSON(t, private) != asJSON(t, s) || private.Events[0].Text != advice[2] {
		t.Error(asJSON(t, private), private.Events)
	}
	for _, text := range advice {
		if got := r.Action(text); got != text {
			t.Errorf("in an action: %s", got)
		}
	}
	r.RememberAll(s)
	for _, text := range append(advice, s.Headline.Text) {
		if got := r.Sentence(text); got != text {
			t.Errorf("on the screen: %s", got)
		}
	}
}

func TestOnlyMarkedPartsAreMaskedAndTheirMarksMoveWithThem(t *testing.T) {
	r := knowing()
	draft := func(user, host, sql string) model.Finding {
		return mark.Finding(model.Finding{
			Title: "report " + mark.User(user) + " at " + mark.Host(host) + ": " + mark.Statement(sql) + ", for 12s",
			Do:    []string{"Kill 7.", "Ask " + mark.User(user) + "."},
		})
	}
	f, want := draft("report", "never.seen:4000", "DO 'cut…"), draft(r.User("report"), r.Host("never.seen"), "DO ?")
	if got := r.Finding(&f); asJSON(t, got) != asJSON(t, want) {
		t.Error(asJSON(t, got))
	}
}

func TestASentenceWhoseMarksAreMissingOrWrongIsSearched(t *testing.T) {
	const text = "report runs SELECT 4111"
	for _, marks := range [][]model.Mark{nil, {{Kind: model.MarkUser, To: 99}}, {{Kind: "of a newer galeratop", To: len(text)}}} {
		r := knowing()
		f := model.Finding{Title: text, Marks: marks}
		r.RememberAll(&model.Snapshot{Marked: true, Findings: []model.Finding{f}})
		for _, got := range []string{r.Finding(&f).Title, r.Event(&model.Event{Text: text, Marks: marks}).Text, r.Sentence(text)} {
			if strings.Contains(got, "report") || strings.Contains(got, "4111") {
				t.Errorf("%v: %s", marks, got)
			}
		}
	}
}

func TestOfTwoEqualSentencesTheMarkedOneCounts(t *testing.T) {
	values := []model.Evidence{{Value: "report"}, {Value: mark.User("report")}}
	for range 2 {
		r := knowing()
		r.RememberAll(&model.Snapshot{Findings: []model.Finding{mark.Finding(model.Finding{Evidence: values})}})
		if r.Sentence("report") == "report" {
			t.Error(values)
		}
		slices.Reverse(values)
	}
}

func TestAnActionsTextWithoutMarksHidesClientsAndWhatServersQuote(t *testing.T) {
	r := knowing()
	for text, want := range map[string]string{
		"report@10.1.0.0:30000, idle for 3s":                   r.User("report") + "@" + r.Host("10.1.0.0") + ", idle for 3s",
		"thread 7 (odd name@localhost): it is idle":            "thread 7 (" + r.User("odd name") + "@localhost): it is idle",
		"the node failed: User report has too many":            "the node failed: User " + r.User("report") + " has too many",
		"not set: error 1045: denied for 'x'@'y'":              "not set: error 1045: denied for ?@?",
		"by ssh admin@db1, systemctl start mysql@boot.service": "by ssh admin@db1, systemctl start mysql@boot.service",
	} {
		if got := r.Action(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
	if got := r.Action("another session now: newcomer@far.away:4000, not"); strings.Contains(got, "newcomer") || strings.Contains(got, "far") {
		t.Error(got)
	}
}
