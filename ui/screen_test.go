package ui

import (
	"context"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/galeratop/galeratop/ui/console"

	tea "charm.land/bubbletea/v2"
	"charm.land/cvt"
	"github.com/charmbracelet/colorprofile"
	uv "github.com/charmbracelet/ultraviolet"
	"github.com/charmbracelet/x/ansi"
)

// keyboard is what the program reads: keys, and the terminal's answers.
type keyboard struct {
	ch   chan []byte
	rest []byte
	once sync.Once
}

func newKeyboard() *keyboard { return &keyboard{ch: make(chan []byte, 1000)} }

func (k *keyboard) Read(p []byte) (int, error) {
	if len(k.rest) == 0 {
		more, ok := <-k.ch
		if !ok {
			return 0, io.EOF
		}
		k.rest = more
	}
	n := copy(p, k.rest)
	k.rest = k.rest[n:]
	return n, nil
}

func (k *keyboard) unplug() { k.once.Do(func() { close(k.ch) }) }

// tap counts what the program writes and keeps it.
type tap struct {
	mu    sync.Mutex
	to    io.Writer
	bytes []byte
}

func (t *tap) Write(p []byte) (int, error) {
	// Emulate the tty's newline translation, which the program relies on.
	_, err := t.to.Write([]byte(strings.ReplaceAll(string(p), "\n", "\r\n")))
	t.mu.Lock()
	defer t.mu.Unlock()
	t.bytes = append(t.bytes, p...) // once it is on the screen
	return len(p), err
}

func (t *tap) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.bytes)
}

// frames reads the current frame from a running program. Painting every frame on an emulated terminal costs more than
// rendering it, so only the tests that are about the terminal do that.
type frames struct {
	program atomic.Pointer[tea.Program]
}

// frameRequest is answered inside the event loop, and never reaches the shell.
type frameRequest chan string

// attach is the program option that replaces the renderer.
func (f *frames) attach(p *tea.Program) {
	tea.WithOutput(io.Discard)(p)
	tea.WithoutRenderer()(p)
	tea.WithFilter(func(m tea.Model, msg tea.Msg) tea.Msg {
		if reply, ok := msg.(frameRequest); ok {
			reply <- m.View().Content
			return nil
		}
		return msg
	})(p)
	f.program.Store(p)
}

// current returns the styled frame. It must be called in a synctest bubble.
func (f *frames) current(t *testing.T) string {
	t.Helper()
	synctest.Wait()
	reply := make(frameRequest, 1)
	f.program.Load().Send(reply)
	if synctest.Wait(); len(reply) == 0 {
		t.Fatal("the console has ended")
	}
	return <-reply
}

// withTerminal makes a screen run on an emulated terminal.
func withTerminal(opt console.Options) console.Options {
	opt.Output = &tap{}
	return opt
}

// screen is a running console inside a synctest bubble.
type screen struct {
	t             *testing.T
	term          *cvt.SafeEmulator // nil unless withTerminal
	out           *tap              // likewise
	frames        frames
	width, height int
	keys          *keyboard
	feed          *fakeFeed
	world         *world
	cancel        context.CancelFunc
	ended         chan error
	err           error
	over          bool
}

// watch runs a test on a screen of the given size.
func watch(t *testing.T, w *world, opt console.Options, width, height int, test func(*screen)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := start(t, w, opt, width, height)
		test(s)
		s.Close()
	})
}

func start(t *testing.T, w *world, opt console.Options, width, height int) *screen {
	t.Helper()
	feed := newFakeFeed()
	s := startOn(t, feed, opt, width, height)
	s.feed, s.world = feed, w
	return s
}

// startOn starts the console on any feed.
func startOn(t *testing.T, feed console.Feed, opt console.Options, width, height int) *screen {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	s := &screen{
		t: t, width: width, height: height, keys: newKeyboard(),
		cancel: cancel, ended: make(chan error, 1),
	}
	if opt.ConfirmDelay == 0 {
		opt.ConfirmDelay = -1 // no confirm delay
	}
	if opt.Theme == "" {
		opt.Theme = "dark"
	}
	options := []tea.ProgramOption{
		tea.WithInput(s.keys), tea.WithWindowSize(width, height),
		tea.WithEnvironment([]string{"TERM=xterm-256color"}), tea.WithColorProfile(colorprofile.ANSI256),
	}
	if s.out, _ = opt.Output.(*tap); s.out != nil {
		s.term = cvt.NewSafeEmulator(width, height)
		s.out.to = s.term
		go s.answer()
		options = append(options, tea.WithOutput(s.out))
	} else {
		options = append(options, s.frames.attach)
	}
	go func() { s.ended <- run(ctx, feed, opt, options...) }()
	return s.settle()
}

// answer hands the terminal's answers to the program.
func (s *screen) answer() {
	buf := make([]byte, 4096)
	for {
		n, err := s.term.Read(buf)
		if err != nil {
			return
		}
		select {
		case s.keys.ch <- append([]byte(nil), buf[:n]...):
		default:
		}
	}
}

// settle waits until the program is idle and has rendered.
func (s *screen) settle() *screen {
	time.Sleep(150 * time.Millisecond)
	synctest.Wait()
	return s
}

// Tick delivers n snapshots, one a second.
func (s *screen) Tick(n int) *screen {
	for range n {
		s.feed.ch <- s.world.Next()
		time.Sleep(time.Second)
	}
	return s.settle()
}

// Past delivers n snapshots in quick succession.
func (s *screen) Past(n int) *screen {
	for range n {
		s.feed.ch <- s.world.Next()
		time.Sleep(5 * time.Millisecond)
	}
	return s
}

var keyBytes = map[string]string{
	"Enter": "\r", "Esc": "\x1b", "Tab": "\t", "Shift-Tab": "\x1b[Z", "Up": "\x1b[A", "Down": "\x1b[B", "Right": "\x1b[C",
	"Left": "\x1b[D", "PgUp": "\x1b[5~", "PgDn": "\x1b[6~", "Home": "\x1b[H", "End": "\x1b[F", "Backspace": "\x7f", "Ctrl-C": "\x03",
}

// Press presses keys, by name or as typed text.
func (s *screen) Press(keys ...string) *screen {
	for _, k := range keys {
		raw, ok := keyBytes[k]
		if !ok {
			raw = k
		}
		s.keys.ch <- []byte(raw)
		s.settle()
	}
	return s
}

// styled returns the screen with its escape sequences.
func (s *screen) styled() string {
	if s.term != nil {
		return s.term.Render()
	}
	return s.frames.current(s.t)
}

// cells returns the screen as a grid of cells.
func (s *screen) cells() uv.ScreenBuffer {
	grid := uv.NewScreenBuffer(s.width, s.height)
	uv.NewStyledString(s.styled()).Draw(grid, grid.Bounds())
	return grid
}

// Text is what the screen shows, line by line.
func (s *screen) Text() []string {
	lines := strings.Split(s.styled(), "\n")
	for i := range lines {
		lines[i] = strings.TrimRight(ansi.Strip(strings.TrimSuffix(lines[i], "\r")), " \u00a0")
	}
	return lines
}

// Has expects text anywhere on the screen.
func (s *screen) Has(texts ...string) *screen {
	s.t.Helper()
	all := strings.Join(s.Text(), "\n")
	for _, text := range texts {
		if !strings.Contains(all, text) {
			s.t.Errorf("the screen lacks %q:\n%s", text, all)
		}
	}
	return s
}

// helpSays expects text in the open help, wherever it is wrapped or scrolled to.
func (s *screen) helpSays(text string) {
	s.t.Helper()
	s.frames.program.Load().Send(tea.WindowSizeMsg{Width: 120, Height: 200}) // one column
	if all := strings.Join(strings.Fields(strings.Join(s.settle().Text(), " ")), " "); !strings.Contains(all, text) {
		s.t.Errorf("the help lacks %q:\n%s", text, all)
	}
}

// Lacks expects text nowhere on the screen.
func (s *screen) Lacks(texts ...string) *screen {
	s.t.Helper()
	all := strings.Join(s.Text(), "\n")
	for _, text := range texts {
		if strings.Contains(all, text) {
			s.t.Errorf("the screen has %q:\n%s", text, all)
		}
	}
	return s
}

// row is one line of the screen.
type row struct {
	s    *screen
	text string
}

// Row is a line by its number, from 0; negative ones count from the bottom.
func (s *screen) Row(i int) row {
	lines := s.Text()
	if i < 0 {
		i += len(lines)
	}
	return row{s, lines[i]}
}

// Notice is the line above the key bar of a pane, which has the messages.
func (s *screen) Notice() row { return s.Row(-2) }

// Line is the first line that has the text.
func (s *screen) Line(text string) row {
	s.t.Helper()
	for _, l := range s.Text() {
		if strings.Contains(l, text) {
			return row{s, l}
		}
	}
	s.t.Errorf("no line has %q:\n%s", text, strings.Join(s.Text(), "\n"))
	return row{s, ""}
}

// Has expects texts in the line.
func (r row) Has(texts ...string) *screen {
	r.s.t.Helper()
	for _, text := range texts {
		if !strings.Contains(r.text, text) {
			r.s.t.Errorf("%q lacks %q", r.text, text)
		}
	}
	return r.s
}

// Lacks expects texts not to be in the line.
func (r row) Lacks(texts ...string) *screen {
	r.s.t.Helper()
	for _, text := range texts {
		if strings.Contains(r.text, text) {
			r.s.t.Errorf("%q has %q", r.text, text)
		}
	}
	return r.s
}

// Selected is the text of the line in reverse video; empty when there is none.
func (s *screen) Selected() string {
	_, text := s.selectedLine()
	return text
}

// selectedLine returns the line number and text of the selected row.
func (s *screen) selectedLine() (int, string) {
	for y, line := range strings.Split(s.styled(), "\n")[header:] {
		first := uv.NewScreenBuffer(1, 1)
		uv.NewStyledString(line).Draw(first, first.Bounds())
		if first.CellAt(0, 0).Style.Attrs&uv.AttrReverse != 0 {
			return header + y, strings.TrimRight(ansi.Strip(line), " \u00a0\r")
		}
	}
	return 0, ""
}

// header is the height of the header. Only the overview goldens include it, so that a new tab changes one file.
const header = 3

// Golden compares the screen with its golden file, including colours if styled is set.
func (s *screen) Golden(name string, styled bool) *screen {
	s.t.Helper()
	golden(s.t, name, cropped(name, s.Text()))
	if styled {
		cells := withSteadyBlanks(s.cells())
		golden(s.t, name+" in colour", cropped(name, strings.Split(strings.ReplaceAll(cells.Render(), "\r\n", "\n"), "\n")))
	}
	return s
}

// withSteadyBlanks gives each blank the colour of the text before it. The renderer erases a blank or overwrites it,
// depending on the frame before, and nobody can see which.
func withSteadyBlanks(cells uv.ScreenBuffer) uv.ScreenBuffer {
	for y := range cells.Height() {
		var pen uv.Style
		for x := range cells.Width() {
			switch c := cells.CellAt(x, y); {
			case c.Style.Bg != nil || c.Style.Attrs&uv.AttrReverse != 0 || c.Style.Underline != uv.UnderlineNone:
				pen = uv.Style{} // here a blank shows
			case c.Content == " ":
				c.Style = pen
			default:
				pen = c.Style
			}
		}
	}
	return cells
}

func cropped(name string, lines []string) string {
	switch {
	case !strings.HasPrefix(name, "overview-"):
		lines = lines[header:]
	case !strings.HasPrefix(name, "overview-calm-"): // only this scene pins the tab bar
		lines = slices.Concat(lines[:header-1], lines[header:])
	}
	return strings.Join(lines, "\n") + "\n"
}

func firstDifference(want, got string) string {
	w, g := strings.Split(want, "\n"), strings.Split(got, "\n")
	for i := range max(len(w), len(g)) {
		var a, b string
		if i < len(w) {
			a = w[i]
		}
		if i < len(g) {
			b = g[i]
		}
		if a != b {
			return "want " + a + "\n got " + b
		}
	}
	return ""
}

// Wait waits for the console to end and gives what Run returned.
func (s *screen) Wait() error {
	if !s.over {
		s.over, s.err = true, <-s.ended
		s.keys.unplug()
		if s.term != nil {
			_ = s.term.Close()
		}
	}
	return s.err
}

// Close ends the console.
func (s *screen) Close() {
	s.cancel()
	_ = s.Wait()
	synctest.Wait()
}
