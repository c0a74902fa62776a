package walkthrough

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
)

// step returns a move whose plan passes its checks.
func step() *steps.Move {
	return &steps.Move{
		Situation: "split-brain", Name: "Split brain", Kind: steps.Act, Title: "Stop the server of db3", Means: "Every side takes writes.",
		Found: []model.Evidence{{Node: "db3", Variable: "says", Value: "Primary\x1b[31m"}},
		Sides: []steps.Side{{Names: "db1 and db2", Seqno: model.N(7), Clients: model.N(3)}, {Names: "db3"}},
		Will:  []string{"its clients are disconnected"}, Lost: []string{"nothing yet"},
		Plan: &actions.Plan{
			Action: "service-stop", Title: "Stop db3", Level: actions.LevelNode, Word: "db3",
			Checks: []actions.Check{{Text: "it runs", Evidence: "as process 7", Verdict: actions.Met}, {Text: "db1 answers", Evidence: "declared", Verdict: actions.Waived}},
			Steps:  []actions.Step{{Node: "db3:3306", Name: "db3", Text: "systemctl stop mariadb", About: "shuts it down"}},
			Verify: "its host is read", Undo: "start it",
		},
		Instead: &steps.Move{Title: "Wait", Kind: steps.Refused},
	}
}

func TestAStepIsShownWithItsEvidence(t *testing.T) {
	text := textOf(step())
	for _, word := range []string{
		"SITUATION    Split brain\n", "  found      db3, says: Primary", "  side       db1 and db2: seqno 7, clients 3",
		"MEANS        Every side takes writes.\n", "NEXT STEP    Stop the server of db3\n", "  then       its clients", "  LOST       nothing yet\n",
		"  passed     it runs: as process 7\n", "  declared   db1 answers: declared\n",
		"  on db3     systemctl stop mariadb\n",
		"  undo       start it\n", "  instead    Wait: i shows",
	} {
		if !strings.Contains(text, word) {
			t.Errorf("lacks %q:\n%s", word, text)
		}
	}
	if strings.Contains(text, "\x1b") {
		t.Errorf("text of a server moves the cursor: %q", text)
	}
}

func TestAWaitIsPrintedOnceThenAsProgressLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		w := &Walkthrough{out: &out}
		for i := range 30 { // seconds
			w.Show(&steps.Move{
				Situation: "joining", Name: "A node is joining", Kind: steps.Watch, Node: "db3:3306", Title: fmt.Sprintf("Waiting for db3, %d %% done", i),
				Found: []model.Evidence{{Node: "db1", Variable: "says", Value: fmt.Sprintf("seqno %d", i)}},
			})
			time.Sleep(time.Second)
		}
		w.Show(&steps.Move{Situation: "well", Name: "All is well", Kind: steps.Done, Title: "The cluster is complete"})
		text := out.String()
		if strings.Count(text, "SITUATION") != 2 || strings.Count(text, "Waiting for db3") != 3 || !strings.Contains(text, "20 % done") {
			t.Error(text)
		}
	})
}

func TestAWaitWithoutNewsShowsItsTimeEverMoreRarely(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		w := &Walkthrough{out: &out}
		for range 60 { // seconds
			w.Show(&steps.Move{Kind: steps.Watch, Title: "Waiting for db3"})
			time.Sleep(time.Second)
		}
		got := regexp.MustCompile(`\d+s\b`).FindAllString(out.String(), -1)
		if !slices.Equal(got, []string{"10s", "20s", "40s"}) {
			t.Error(out.String())
		}
	})
}

func TestAStepIsWrittenAsJSON(t *testing.T) {
	var b strings.Builder
	if err := WriteJSON(&b, step()); err != nil {
		t.Fatal(err)
	}
	for _, word := range []string{
		`"v":1`, `"situation":"split-brain"`, `"kind":"act"`, `"seqno":7`, `"word":"db3"`, `"verdict":"waived"`, `"text":"systemctl stop mariadb"`,
		`"instead":{`,
	} {
		if !strings.Contains(b.String(), word) {
			t.Errorf("lacks %s: %s", word, b.String())
		}
	}
}

func TestLongTextsAreWrapped(t *testing.T) {
	var p page
	p.part("MEANS", strings.Repeat("word ", 40)+strings.Repeat("x", 120))
	for line := range strings.Lines(p.text.String()) {
		if len(line) > width+1 && !strings.Contains(line, "xxx") {
			t.Errorf("%d columns: %q", len(line), line)
		}
	}
	if got := strings.Join(strings.Fields(p.text.String()), " "); strings.Count(got, "word") != 40 || !strings.HasSuffix(got, strings.Repeat("x", 120)) {
		t.Errorf("something is lost: %q", got)
	}
}

func TestALongCommandPrintsStillRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		w, news := &Walkthrough{out: &out}, make(chan actions.Progress)
		go func() {
			time.Sleep(100 * time.Second)
			news <- actions.Progress{Text: "stopped"}
			close(news)
		}()
		w.printProgress(news, "", func(p actions.Progress) { w.Print(p.Text) })
		if text := out.String(); strings.Count(text, "still running") != 2 || !strings.HasSuffix(text, "stopped\n") {
			t.Error(text)
		}
	})
}

func TestQLeavesWhileTooLittleIsKnown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		w := New(nil, io.Discard, nil)
		w.input.lines <- typedLine{text: quitWord}
		if err := w.refused(ctx, &steps.Move{Situation: "blind", Kind: steps.Refused}); !errors.Is(err, ErrLeft) || ctx.Err() != nil {
			t.Errorf("%v, %v", err, ctx.Err())
		}
	})
}

func TestBeforeAQuestionPassedChecksAreLeftOut(t *testing.T) {
	var out strings.Builder
	New(nil, &out, nil).showFolded(step())
	if !strings.Contains(out.String(), "systemctl stop") || strings.Contains(out.String(), "as process 7") {
		t.Error(out.String())
	}
}
