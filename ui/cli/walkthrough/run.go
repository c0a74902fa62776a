package walkthrough

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/form"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
)

// Walkthrough guides an operator through a procedure.
type Walkthrough struct {
	Guide  steps.Guide
	Runner *actions.Runner
	// Brief prints only what has changed and what must be decided. The rest is shown on request.
	Brief bool

	updated chan struct{}   // signals a new snapshot
	over    <-chan struct{} // closed when nobody waits for a running step any more
	in      io.Reader
	input   lineReader
	out     io.Writer
	mutex   sync.Mutex // guards out: hosts are read concurrently
	shown   string     // the last move that was printed
	shownAt time.Time
	since   time.Time // when that move was printed whole
	refusal string    // why the last answer was not taken; it follows the question, which would scroll it away
	brief   brief
	status  statusLine

	redactor *privacy.Redactor // nil without privacy
	masking  sync.Mutex        // guards it; with mutex, a blocked terminal would hold up snapshots
}

// New returns a walkthrough. Set Guide before calling Run.
func New(in io.Reader, out io.Writer, runner *actions.Runner) *Walkthrough {
	return &Walkthrough{Runner: runner, updated: make(chan struct{}, 1), in: in, input: newLineReader(), out: out}
}

// Follow passes snapshots to the runner until the channel is closed.
func (w *Walkthrough) Follow(snapshots <-chan *model.Snapshot) {
	for s := range snapshots {
		w.learn(s)
		w.Runner.Observe(s)
		select {
		case w.updated <- struct{}{}:
		default:
		}
	}
}

// ReadInput reads the operator's input until EOF.
func (w *Walkthrough) ReadInput() { w.input.listen(w.in) }

// Errors for a walkthrough that ends early.
var (
	ErrLeft    = errors.New("left before the end; run the same command again to continue")
	ErrAborted = errors.New("aborted before the end")
	ErrRefused = errors.New("nothing can be done from here") // the reason was printed
)

// Print prints text and a newline.
func (w *Walkthrough) Print(text string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.endStatus()
	_, _ = fmt.Fprintln(w.out, text)
}

func (w *Walkthrough) printDetail(text string) {
	if !w.Brief {
		w.Print(text)
	}
}

func (w *Walkthrough) printNodeLine(node string, p actions.Progress) {
	if !w.Brief || p.Alarm {
		w.Print("  " + node + ": " + w.Mask(p.Text))
	}
}

// Prompt prints text and reads a line. It returns ErrLeft for q, and an empty line if a step cannot wait for the answer.
func (w *Walkthrough) Prompt(ctx context.Context, text string) (string, error) {
	w.input.promptedAt = time.Now()
	w.mutex.Lock()
	w.endStatus()
	_, _ = fmt.Fprint(w.out, text+" ")
	w.mutex.Unlock()
	waiting, stop := w.untilNeeded(ctx)
	defer stop()
	line, err := w.input.next(waiting, func(text string) {
		if text != "" {
			w.Print(fmt.Sprintf("(%q was typed before the question, and was ignored)", model.Printable(text, 80)))
		}
	})
	if err != nil && waiting.Err() != nil && ctx.Err() == nil {
		w.Print("")
		return "", nil
	}
	if line == detailsWord && w.brief.last != nil {
		w.Print(textOf(w.brief.last))
		return w.Prompt(ctx, text)
	}
	return line, err
}

// Run works through the steps. It returns nil only if the procedure is complete; otherwise it has said what is left,
// and offered to undo it. lasting outlives the Ctrl-C that ends ctx: what is left can be undone until it ends too.
func (w *Walkthrough) Run(ctx, lasting context.Context) error {
	w.over = lasting.Done()
	w.Print("Leave at any time with q or Ctrl-C; run the same command again to continue.")
	if w.Brief {
		w.Print("At any question, " + detailsWord + " shows all evidence and checks. Reading the cluster ...")
	}
	err := w.walk(ctx)
	if err != nil && ctx.Err() != nil {
		w.leave(lasting)
	} else if err != nil {
		w.leave(ctx)
	}
	return err
}

func (w *Walkthrough) walk(ctx context.Context) error {
	for {
		w.showingLife("the hosts are read again", func() { w.Guide.Refresh(ctx) })
		if ctx.Err() != nil {
			return ErrLeft
		}
		m := w.Guide.Next()
		w.showFolded(m)
		if w.refusal != "" {
			w.Print(w.refusal)
			w.refusal = ""
		}
		if m.Kind == steps.Done {
			return w.done(m)
		}
		if err := w.follow(ctx, m); err != nil {
			return err
		}
	}
}

// follow does what a move asks for.
func (w *Walkthrough) follow(ctx context.Context, m *steps.Move) error {
	switch m.Kind {
	case steps.Ask:
		return w.ask(ctx, m)
	case steps.Act:
		return w.act(ctx, m)
	case steps.Refused:
		return w.refused(ctx, m)
	}
	return w.watch(ctx, m)
}

// Show prints a move with all its checks.
func (w *Walkthrough) Show(m *steps.Move) {
	m = w.masked(m)
	w.printOnce(textOf(m), m.Title, m.Kind == steps.Watch)
}

// showFolded prints a move for a person who is about to answer it.
func (w *Walkthrough) showFolded(m *steps.Move) {
	render := (&page{folded: true}).move
	if w.Brief {
		render = w.brief.render
	}
	m = w.masked(m)
	w.printOnce(render(m), m.Title, m.Kind == steps.Watch)
}

// progressInterval is how often progress is printed while waiting.
const progressInterval = 10 * time.Second

// longestSilence is how long a step runs before it shows that it does.
const longestSilence = 8 * time.Second

// printOnce prints text unless it was just printed. During a wait it then prints line instead: once per
// progressInterval while numbers change, and ever more rarely while nothing does, so that the text stays on the screen.
func (w *Walkthrough) printOnce(text, line string, waits bool) {
	same, pause := text == w.shown, progressInterval
	if same {
		pause = max(pause, w.shownAt.Sub(w.since))
	}
	switch {
	case text == "", same && !waits:
		return
	case !waits || withoutDigits(text) != withoutDigits(w.shown):
		w.Print(text)
		w.since = time.Now()
	case w.showProgress(""), time.Since(w.shownAt) < pause:
		return
	default:
		waited := humanize.Span(time.Since(w.since))
		w.Print(fmt.Sprintf("  %s %s (%s so far)", time.Now().Format(time.TimeOnly), model.Printable(line, 300), waited))
	}
	w.shown, w.shownAt = text, time.Now()
}

func withoutDigits(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1
		}
		return r
	}, text)
}

// ask gets an answer to a move's question.
func (w *Walkthrough) ask(ctx context.Context, m *steps.Move) error {
	q := m.Question
	switch q.Need {
	case steps.NeedRead:
		w.printDetail("reading ...")
		w.read(ctx, q)
		return nil
	case steps.NeedPosition:
		answer, err := w.Prompt(ctx, "To "+q.Text+", type "+q.Answers[0]+"; Enter looks again, q leaves:")
		if declines(answer) {
			return ErrLeft
		}
		if err == nil && answer == q.Answers[0] {
			w.read(ctx, q)
		}
		w.shown = ""
		return err
	}
	want := "Type " + form.Answers(q.Words, q.Answers)
	return w.answer(ctx, m, want+"; Enter looks again, q leaves:")
}

func (w *Walkthrough) read(ctx context.Context, q *steps.Question) {
	w.showingLife(q.Text, func() { w.Guide.Read(ctx, q, w.printNodeLine) })
}

// showingLife does some work, and says what it waits for if that takes long.
func (w *Walkthrough) showingLife(note string, work func()) {
	ended := make(chan actions.Progress)
	safe.Go(func() {
		defer close(ended)
		work()
	})
	w.printProgress(ended, note, nil)
}

func (w *Walkthrough) answer(ctx context.Context, m *steps.Move, prompt string) error {
	text, err := w.Prompt(ctx, prompt)
	if err != nil {
		return err
	}
	if declines(text, m.Question.Answers...) {
		return ErrLeft
	}
	w.shown = ""
	if text == "" {
		w.Guide.Invalidate(m)
		return w.awaitSnapshot(ctx)
	}
	if err := w.Guide.Answer(m, text); err != nil {
		w.refusal = model.Printable(err.Error(), 500)
	}
	return nil
}

// refused waits for the operator to remove the cause of a refusal.
func (w *Walkthrough) refused(ctx context.Context, m *steps.Move) error {
	if m.Situation == steps.Blind {
		return w.watch(ctx, m) // a newer snapshot may resolve it
	}
	prompt := "Enter looks again, q leaves:"
	if m.Question != nil {
		return w.answer(ctx, m, "Type "+strings.Join(m.Question.Answers, " or ")+"; "+prompt)
	}
	if _, err := w.Prompt(ctx, prompt); err != nil {
		if errors.Is(err, ErrLeft) && ctx.Err() == nil {
			return ErrRefused
		}
		return err
	}
	w.shown = ""
	w.Guide.Invalidate(m)
	return w.awaitSnapshot(ctx)
}

func (w *Walkthrough) awaitSnapshot(ctx context.Context) error {
	select {
	case <-w.updated:
		return nil
	case <-ctx.Done():
		return ErrLeft
	}
}

// watch waits for a new snapshot or for input.
func (w *Walkthrough) watch(ctx context.Context, m *steps.Move) error {
	select {
	case <-w.updated:
		return nil
	case l, open := <-w.input.lines:
		switch {
		case !open || l.text == quitWord:
			return ErrLeft
		case l.text == detailsWord:
			w.Print(textOf(w.masked(m)))
		case l.text == insteadWord && m.Instead != nil:
			return w.runAlternative(ctx, m.Instead)
		}
		return nil
	case <-ctx.Done():
		return ErrLeft
	}
}

// runAlternative runs the move that is offered in place of a step, or in case a wait is stuck.
func (w *Walkthrough) runAlternative(ctx context.Context, m *steps.Move) error {
	switch m.Kind {
	case steps.Act:
		w.showFolded(m)
		return w.act(ctx, m)
	case steps.Ask:
		if m.Question.Need == steps.NeedWords || m.Question.Need == steps.NeedSide {
			w.showFolded(m) // with the risk
		}
		return w.ask(ctx, m)
	}
	w.showFolded(m)
	return w.awaitSnapshot(ctx)
}

// act asks for confirmation and runs the move's plan.
func (w *Walkthrough) act(ctx context.Context, m *steps.Move) error {
	word := m.Plan.Word
	if m.Plan.Level < actions.LevelNode {
		word = "y"
	}
	if m.Agreed {
		w.printDetail("Confirmed with an earlier step; running it now.")
	} else {
		typed, err := w.confirmation(ctx, word, m.Instead != nil)
		switch {
		case err == nil && typed == insteadWord && m.Instead != nil:
			return w.runAlternative(ctx, m.Instead)
		case err != nil || typed != word:
			return err
		}
	}
	run, instead := w.start(ctx, m)
	if instead != nil && ctx.Err() != nil {
		return ErrLeft
	}
	if instead != nil {
		w.Print("Nothing was done: the next step has changed since this one was shown.")
		return nil
	}
	printed, last := time.Now(), actions.Progress{}
	ended := w.printProgress(run.Progress(), "Ctrl-C leaves, and it goes on", func(p actions.Progress) {
		if p == last || (w.Brief && !isNews(p, time.Since(printed))) {
			return
		}
		printed, last = time.Now(), p
		where := m.Plan.Steps[p.Step].Where()
		w.Print(fmt.Sprintf("  %s %s: %s: %s", time.Now().Format(time.TimeOnly), where, p.Stage, w.Mask(p.Text)))
	})
	if !ended {
		w.Print("Not waiting for the step that is running: it may still take effect.")
		return ErrLeft
	}
	result := run.Result()
	w.Print(fmt.Sprintf("%s: %s", strings.ToUpper(result.Stage.String()), w.Mask(result.Text)))
	w.Guide.Ended(m, result, run.Readings())
	return w.awaitSnapshot(ctx)
}

// start is the guide's Start, which may wait for a link, with a sign of life.
func (w *Walkthrough) start(ctx context.Context, m *steps.Move) (run steps.Run, instead *steps.Move) {
	checking := make(chan actions.Progress)
	var all safe.Group
	all.Go(func() {
		defer close(checking)
		run, instead = w.Guide.Start(ctx, m)
	})
	w.printProgress(checking, "checks before the start, which can wait for a link; Ctrl-C leaves", nil)
	all.Wait()
	return run, instead
}

// Confirm prompts for word and reports whether it was typed.
func (w *Walkthrough) Confirm(ctx context.Context, word string) (bool, error) {
	typed, err := w.confirmation(ctx, word, false)
	return err == nil && typed == word, err
}

// insteadWord shows the alternative to a step.
const insteadWord = "i"

// confirmation prompts for word, and returns what was typed.
func (w *Walkthrough) confirmation(ctx context.Context, word string, hasAlternative bool) (string, error) {
	typed, err := w.Prompt(ctx, "To do this, type "+word+"; Enter looks again, q leaves:")
	if err != nil {
		return "", err
	}
	if declines(typed, word) {
		return "", ErrLeft
	}
	w.shown = ""
	if typed != word && typed != "" && (typed != insteadWord || !hasAlternative) {
		w.Print("That is not " + word + ". Nothing was done.")
	}
	return typed, nil
}

// logGrace is how long a cancelled run gets to end its command and log that, when nobody wants to wait.
const logGrace = time.Second

// printProgress passes a run's updates to tell, and shows how far a long one has come. It reports whether the run
// has ended: a second Ctrl-C does not wait for that.
func (w *Walkthrough) printProgress(news <-chan actions.Progress, note string, tell func(actions.Progress)) bool {
	over := w.over
	var grace <-chan time.Time
	redraw := time.NewTicker(time.Second)
	defer redraw.Stop()
	for began := time.Now(); ; {
		select {
		case p, open := <-news:
			switch {
			case !open:
				return true
			case p.Text != "" && p.Step >= 0:
				tell(p)
			}
		case <-over:
			over, grace = nil, time.After(logGrace)
		case <-grace:
			return false
		case <-redraw.C:
			if took := time.Since(began); took >= longestSilence {
				w.showProgress("still running, for " + humanize.Span(took) + "; " + w.clients() + note)
			}
		}
	}
}
