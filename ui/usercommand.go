package ui

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

// userKeys returns the user-defined commands, which override all other keys.
func (s *shell) userKeys() []console.Action {
	keys := make([]console.Action, 0, len(s.Opt.Commands))
	for i := range s.Opt.Commands {
		c := &s.Opt.Commands[i]
		run := func(*console.Console) tea.Cmd {
			r, err := newUserRun(&s.Console, c)
			if err != nil {
				s.Notify(c.Name + ": " + err.Error())
				return nil
			}
			if c.Dangerous {
				m := &confirmUserMode{name: c.Name, run: r}
				m.Ask(s.Now())
				s.Mode = m
				return nil
			}
			return r.launch()
		}
		keys = append(keys, console.Act("your command", run, c.Key).Detail(c.Name).Unless(func() string {
			switch {
			case c.Dangerous && s.Opt.ReadOnly:
				return "read-only mode"
			case c.Dangerous && s.Rewound:
				return console.ShowsPast
			}
			return ""
		}))
	}
	return keys
}

// newUserRun expands a command's placeholders from the selection.
func newUserRun(s *console.Console, c *console.UserCommand) (*userRun, error) {
	values := map[string]string{"{cluster}": s.Session().Cluster}
	r := &userRun{}
	if c.On != "cluster" {
		var err error
		if r.of, err = selectionValues(s, c.On, values); err != nil {
			return nil, err
		}
	}
	var err error
	if r.argv, err = expandArgs(c.Argv, values); err != nil {
		return nil, err
	}
	if c.On == "thread" {
		values["{user}"], values["{query}"] = s.User(values["{user}"]), s.Query(values["{query}"])
	}
	r.shown, err = expandArgs(c.Argv, values)
	return r, err
}

// expandArgs substitutes placeholders. Values come from servers, so they stay within one argument and must never become
// an option.
func expandArgs(words []string, values map[string]string) ([]string, error) {
	pairs := make([]string, 0, 2*len(values))
	for mark, value := range values {
		pairs = append(pairs, mark, strings.ReplaceAll(value, "\x00", ""))
		if strings.HasPrefix(value, "-") && slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word, mark) }) {
			return nil, fmt.Errorf("%s is %q, which a program would read as an option", mark, model.Printable(value, 60))
		}
	}
	out, with := make([]string, len(words)), strings.NewReplacer(pairs...)
	for i, word := range words {
		out[i] = with.Replace(word)
	}
	return out, nil
}

// selectionValues adds the selected row's placeholders to values. For a thread command it returns the thread.
func selectionValues(s *console.Console, what string, values map[string]string) (of *threads.Thread, err error) {
	var n *model.Node
	if p, ok := s.Pane().(dialogs.NodePicker); ok {
		n = s.Snap.Node(p.PickedNode())
	}
	if what == "thread" {
		c, ok := s.Pane().(dialogs.ThreadSelector)
		if !ok || len(c.SelectedThreads()) != 1 {
			return nil, errors.New("select one thread first")
		}
		t := c.SelectedThreads()[0]
		n, of = t.Node, &t
		values["{thread}"], values["{user}"], values["{db}"], values["{query}"] = strconv.FormatUint(t.ID, 10), t.User, t.DB, t.Query
	}
	switch {
	case n == nil:
		return nil, errors.New("select a node first")
	case n.Failure != nil && n.Failure.Kind == model.FailNotAccepted:
		return nil, errors.New(n.Name + " is not accepted yet")
	}
	values["{node}"], values["{address}"], values["{host}"] = n.Name, n.Address, n.Address
	if s.Opt.HostOf != nil {
		values["{host}"] = s.Opt.HostOf(n.Address)
	}
	return of, nil
}

// confirmUserMode confirms a dangerous user command.
type confirmUserMode struct {
	console.Question
	console.Scroller
	name string
	run  *userRun
}

// Press handles the answer.
func (m *confirmUserMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	switch {
	case k.String() == "esc" || k.String() == "n":
		s.Mode = nil
	case slices.Contains([]string{"up", "down", "pgup", "pgdown", "home", "end"}, k.String()):
		m.Scroller.Press(s, k)
	case m.TooSoon(s):
	case k.String() == "y":
		s.Mode = nil
		if t := m.run.of; t != nil && !stillRunning(s.Present(), t) {
			s.Notify(fmt.Sprintf("Nothing was run. Thread %d on %s has ended or is idle now.", t.ID, t.Node.Name))
			return nil
		}
		return m.run.launch()
	}
	return nil
}

// Body shows exactly what is run.
func (m *confirmUserMode) Body(s *console.Console, width, height int) []string {
	b := draw.BoxIn(width, height)
	b.Word, b.Style = "Confirm", s.St.Title
	head := s.PlanPage(b.Width, false).Words(s.St.Title, "Run "+m.name+"? It runs on this machine, without a shell.")
	p, question := head.Part(b.Width), head.Part(b.Width)
	for _, word := range m.run.shown {
		p.Verbatim(s.Line(3), s.St.Text, word)
	}
	if m.Early {
		question.Note(s.St.Notice, draw.TooEarly)
	}
	question.Banner(s.St.Alert, draw.YesOrNo("Run this?", "runs it"))
	words := m.WindowWithMore(&s.Env, p.Lines(), b.Width, max(1, b.Height-head.Height()-question.Height()))
	return b.Over(s.Kit, s.ViewPane(width, height), slices.Concat(head.Lines(), words, question.Lines()), width, height)
}

// Footer renders the key hints.
func (m *confirmUserMode) Footer(s *console.Console, l *draw.Line) {
	s.KeyHelp(l, console.Key("y", "run"), console.Key("Esc", "back"), m.ScrollKey())
}

// stillRunning reports whether the thread is still listed for the same client.
func stillRunning(s *model.Snapshot, t *threads.Thread) bool {
	p := s.Node(t.Node.ID).Process(t.ID)
	return p != nil && p.User == t.User && p.Host == t.Host
}

// launch suspends the screen until the program has exited and the user presses Enter.
func (r *userRun) launch() tea.Cmd {
	return tea.Exec(r, func(error) tea.Msg { return nil })
}

// userRun is a user command that is ready to run.
type userRun struct {
	argv     []string
	shown    []string        // argv, redacted for display
	of       *threads.Thread // nil unless it is a thread command
	in       io.Reader
	out, err io.Writer
}

// SetStdin implements tea.ExecCommand.
func (r *userRun) SetStdin(in io.Reader) { r.in = in }

// SetStdout implements tea.ExecCommand.
func (r *userRun) SetStdout(out io.Writer) { r.out = out }

// SetStderr implements tea.ExecCommand.
func (r *userRun) SetStderr(err io.Writer) { r.err = err }

// Run runs the program.
func (r *userRun) Run() error {
	_, _ = fmt.Fprintln(r.out, "$ "+model.Printable(strings.Join(r.shown, " "), 2000))
	c := exec.Command(r.argv[0], r.argv[1:]...) //nolint:gosec,noctx // the user's own configuration names it, and it ends when its user ends it
	c.Stdin, c.Stdout, c.Stderr = r.in, r.out, r.err
	result := "Finished."
	// Ctrl-C must stop the child, not the console, which reads that key itself and needs no SIGINT.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // a child inherits ignored signals, but not handled ones
	err := c.Start()
	signal.Ignore(os.Interrupt)
	if err == nil {
		err = c.Wait()
	}
	if err != nil {
		result = "Failed: " + model.Printable(err.Error(), 300) + "."
	}
	_, _ = fmt.Fprint(r.out, "\n"+result+" Enter returns to galeratop.")
	_, _ = bufio.NewReader(r.in).ReadString('\n')
	return nil
}
