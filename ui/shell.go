package ui

import (
	"cmp"
	"context"
	"os"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/collector/record"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis"
	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/panes"
	"github.com/galeratop/galeratop/ui/procedures"
	"github.com/galeratop/galeratop/ui/table"
	"github.com/galeratop/galeratop/ui/tty"
)

// historyTicks is how many ticks are kept for graphs.
const historyTicks = 1200

// shell is the only Bubble Tea model. It takes in snapshots, keys and the results of background
// work, and assembles header, pane and footer.
type shell struct {
	console.Console
	demanded model.Subject // last sent to the feed

	theme        *themes.Theme
	auto         bool // pick the theme by the terminal's background
	profile      colorprofile.Profile
	raw          *model.Snapshot // Latest before acknowledgements
	acks         []diagnosis.Ack // those that apply to raw
	watch        dialogs.Watcher
	recovery     *procedures.Recovery      // nil without a live cluster
	rolling      *procedures.Rolling       // likewise
	walkthroughs []*procedures.Walkthrough // of recovery and rolling
	snapshots    <-chan *model.Snapshot
	clock        *time.Ticker

	leaving       bool // for another cluster: keys that are typed ahead are not for this one
	mouseReleased bool // mouse capture is off
	lastClick     click
	buttons       []button // of the key bar, as it was last drawn
	lastMessage   string
	messageSince  time.Time
	pasteWarning  string // shown until the next key
	past          record.Memory
	graphsRead    map[time.Duration]graphsRead           // by step
	visited       time.Time                              // the last time rewound to
	seekTarget    time.Time                              // zero once playback has arrived
	prefsToSave   atomic.Pointer[map[string]table.Prefs] // read by savePrefs in the background

	recentCommands []string // commands that were run from the palette, the oldest first
	alarm          alarm

	content string
	err     error
}

// newShell makes the shell; it does not start anything.
func newShell(ctx context.Context, feed console.Feed, opt console.Options) (*shell, error) {
	s := &shell{profile: colorprofile.ANSI256, snapshots: feed.Snapshots()}
	s.Ctx, s.Feed, s.Opt, s.Now, s.Message, s.Interval = ctx, feed, opt, time.Now, opt.Notice, opt.Interval
	s.Explain, s.graphsRead = s.explainWorst, map[time.Duration]graphsRead{}
	if s.Interval <= 0 {
		s.Interval = time.Second
	}
	s.Runner = opt.PlanRunner()
	s.recovery = procedures.NewRecovery(opt.Recovery)
	usual := rolling.Order{Drain: rolling.DefaultDrain, Settle: rolling.DefaultSettle}
	if opt.ShortWaits {
		usual = rolling.Order{Drain: time.Second, Settle: time.Second}
	}
	s.rolling = procedures.NewRolling(opt.Rolling, usual)
	if s.recovery != nil {
		s.walkthroughs = append(s.walkthroughs, &s.recovery.Walkthrough)
	}
	if s.rolling != nil {
		s.walkthroughs = append(s.walkthroughs, &s.rolling.Walkthrough)
	}
	s.WhyNoFiles = panes.WhyNoFiles(&opt)
	s.Health = opt.Health
	s.Opt.ConfirmDelay = cmp.Or(opt.ConfirmDelay, console.ConfirmDelay)
	name := opt.Theme
	if s.auto = name == "" || name == "auto"; s.auto {
		name = "neutral" // until the terminal tells its background, which many never do
	}
	var err error
	if s.theme, err = themes.Load(name); err != nil {
		return nil, err
	}
	if s.G = draw.Unicode; opt.ASCII {
		s.G = draw.ASCII
	}
	if opt.NoColor {
		s.profile = colorprofile.ASCII
	}
	s.Privacy = opt.Privacy
	s.Snap = &model.Snapshot{Cluster: opt.Cluster, Headline: model.Headline{Level: model.LevelNotice, Text: "connecting"}}
	_, replay := feed.(player)
	s.Memory = console.NewMemory(historyTicks, replay)
	s.St = &draw.Styles{}
	s.restyle()
	for name, look := range opt.Prefs {
		*s.PrefsFor(name) = withNewTitles(look)
	}
	s.Kept = s.kept
	for _, r := range registry {
		s.Panes = append(s.Panes, r.make(&s.Env))
		s.Names = append(s.Names, r.name)
	}
	return s, nil
}

// restyle rebuilds the styles in place, since panes hold a pointer to them.
func (s *shell) restyle() { *s.St = *draw.NewStyles(s.theme, s.profile) }

// Init starts waiting for the feed.
func (s *shell) Init() tea.Cmd {
	s.clock = time.NewTicker(clockPeriod)
	s.updateDemand()
	cmds := []tea.Cmd{s.wait, s.rolling.CheckUnfinished(), s.loadRecorded}
	if s.auto && s.profile > colorprofile.ASCII {
		cmds = append(cmds, tea.RequestBackgroundColor)
	}
	if !s.Opt.ASCII && s.Opt.Output == os.Stdout {
		cmds = append(cmds, tty.Probe())
	}
	return vital(tea.Batch(cmds...))
}

// The messages that wait returns.
type (
	snapshotMsg struct {
		*model.Snapshot
		acks    []diagnosis.Ack
		threads record.Threads
		audited []actions.PastRun // nil: unchanged
	}
	endedMsg  struct{}
	secondMsg struct{}
)

// clockPeriod is just over the usual refresh. A snapshot does the clock's work too, so the clock then never wakes the process.
const clockPeriod = 1050 * time.Millisecond

// wait blocks until the next snapshot, or for about a second.
func (s *shell) wait() tea.Msg {
	select {
	case snap, ok := <-s.snapshots:
		if !ok {
			return endedMsg{}
		}
		s.clock.Reset(clockPeriod)
		msg := snapshotMsg{Snapshot: snap, acks: acksOf(s.Opt.Acks, snap), threads: record.Pack(snap)}
		if s.Opt.Audited != nil {
			msg.audited = s.Opt.Audited()
		}
		return msg
	case <-s.clock.C:
		return secondMsg{}
	case <-s.Ctx.Done():
		return nil
	}
}

// Update handles one message and draws. If anything panics in here, the
// terminal is restored and Run returns one line about it.
func (s *shell) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	if bug, is := msg.(fatalMsg); is {
		s.err = bug.error
	}
	if s.err != nil || s.leaving {
		return s, tea.Quit
	}
	var cmd tea.Cmd
	s.err = safe.Try("the console", func() { cmd = s.update(msg) })
	if s.err != nil {
		return s, tea.Quit
	}
	return s, vital(cmd)
}

func (s *shell) update(msg tea.Msg) tea.Cmd {
	cmd, changed := s.handle(msg)
	s.expireMessage()
	if m, ok := s.Mode.(console.Fetcher); ok {
		cmd = tea.Batch(cmd, dispensable(m.Next(&s.Console)))
	}
	if p, ok := s.Pane().(console.Fetcher); ok {
		cmd = tea.Batch(cmd, dispensable(p.Next(&s.Console)))
	}
	for _, w := range s.walkthroughs {
		cmd = tea.Batch(cmd, w.Poll(&s.Console))
	}
	cmd = tea.Batch(cmd, dispensable(s.loadGraphs()))
	s.updateDemand()
	if changed {
		s.HasRemedy = s.Latest != nil && len(s.remedyKeys()) > 0
		s.draw()
	}
	return cmd
}

// handle reports whether the screen has to be redrawn.
func (s *shell) handle(msg tea.Msg) (tea.Cmd, bool) {
	switch msg := msg.(type) {
	case snapshotMsg:
		pollPlayer(&s.Console)
		return s.receive(msg), true
	case secondMsg:
		before := s.Message
		pollPlayer(&s.Console)
		return s.wait, s.Paused || s.LiveDataAge() != "" || s.Message != before
	case endedMsg:
		s.Ended, s.snapshots = true, nil
		return s.wait, true
	case tea.WindowSizeMsg:
		s.Width, s.Height = msg.Width, msg.Height
		return nil, true
	case tea.ColorProfileMsg:
		if !s.Opt.NoColor {
			s.profile = tty.Colours(msg.Profile, s.Opt.Output)
			s.restyle()
		}
		return nil, true
	case tea.BackgroundColorMsg:
		s.fitBackground(msg)
		return nil, true
	case tea.CursorPositionMsg:
		return s.fitCharset(msg), true
	case tea.KeyPressMsg:
		return s.press(msg), true
	case tea.MouseWheelMsg:
		return s.handleWheel(msg), true
	case tea.MouseClickMsg:
		return s.handleClick(msg), true
	case tea.PasteMsg:
		return s.handlePaste(msg), true
	}
	return s.handleResult(msg)
}

// receive handles a snapshot message and waits for the next.
func (s *shell) receive(msg snapshotMsg) tea.Cmd {
	s.raw, s.acks = msg.Snapshot, msg.acks
	if msg.audited != nil {
		s.Audited = msg.audited
	}
	rewound := s.resetAfterSeek(s.raw)
	cmd := s.addSnapshot(diagnosis.Acknowledged(s.raw, s.acks))
	s.past.Add(s.Latest, msg.threads, s.Newest)
	return tea.Batch(s.wait, cmd, rewound, s.alarm.ring(&s.Console))
}

// handleResult handles the results of background work.
func (s *shell) handleResult(msg tea.Msg) (tea.Cmd, bool) {
	switch msg := msg.(type) {
	case console.ProgressMsg:
		return s.HandleProgress(msg), true
	case dialogs.WatchMsg:
		return s.watch.HandleAudit(&s.Console, msg), true
	case acksMsg:
		s.applyAcks(msg)
		return nil, true
	case procedures.Continuation:
		return msg(&s.Console), true
	case console.AddIndex:
		s.rolling.ChangeIndex(&s.Console, msg.Order)
		return nil, true
	case console.RestartWith:
		s.rolling.RestartWith(&s.Console, msg)
		return nil, true
	case console.SavePrefs:
		return s.savePrefs(), false
	case diffMsg:
		msg()
		return nil, true
	case eventMsg:
		s.applyEvent(msg)
		return nil, true
	case recordedMsg:
		s.applyRecorded(&msg)
		return nil, true
	case console.Reply:
		return nil, msg.Apply(&s.Console)
	}
	return nil, false
}

// addSnapshot records a snapshot and, unless paused, displays it.
func (s *shell) addSnapshot(snap *model.Snapshot) tea.Cmd {
	s.Remember(snap)
	s.Earlier = snap.Earlier
	s.Latest, s.Newest = snap, s.Now()
	s.LearnClients(snap)
	cmd := s.notifyActions(snap)
	if s.Paused {
		s.Behind++
		s.loadPastHistory()
		return cmd
	}
	s.resume()
	return cmd
}

// notifyActions passes a snapshot to everything that can change the cluster, even while paused.
func (s *shell) notifyActions(snap *model.Snapshot) tea.Cmd {
	if s.Runner != nil {
		s.Runner.Observe(snap)
	}
	if m, ok := s.Mode.(console.SnapshotListener); ok {
		m.OnSnapshot(&s.Console)
	}
	return s.watch.Enforce(&s.Console, snap)
}

// resume shows the newest snapshot.
func (s *shell) resume() {
	s.Behind, s.Rewound, s.PastHist, s.PastTop = 0, false, nil, nil
	if s.Latest != nil {
		s.Snap, s.Arrived = s.Latest, s.Newest
	}
	s.Refresh()
}

// updateDemand tells the feed which data the screen needs, if that has changed.
func (s *shell) updateDemand() {
	demand := s.Pane().Demand() | model.SubjectHistory
	if m, ok := s.Mode.(console.Demander); ok {
		demand |= m.Demand()
	}
	for _, w := range s.walkthroughs {
		demand |= w.Demand()
	}
	if s.watch.Rule != nil {
		demand |= dialogs.WatchDemand
	}
	if s.Mode != nil || s.watch.Rule != nil { // either may make a plan, which checks the account's privileges
		demand |= model.SubjectGrants
	}
	if demand != s.demanded {
		s.demanded = demand
		s.Feed.Demand(demand)
	}
}

func (s *shell) fitBackground(background tea.BackgroundColorMsg) {
	switch {
	case !s.auto:
	case background.IsDark():
		s.useTheme("dark")
	default:
		s.useTheme("light")
	}
}

func (s *shell) fitCharset(answer tea.CursorPositionMsg) tea.Cmd {
	if !tty.ProbeFailed(answer) {
		return nil
	}
	s.G = draw.ASCII
	s.Refresh()
	return tty.Repair()
}

func (s *shell) useTheme(name string) {
	t, err := themes.Load(name)
	if err != nil {
		s.Notify(err.Error())
		return
	}
	s.theme = t
	s.restyle()
	s.Refresh() // rows keep their styles, and a paused screen gets no new rows
}

// View returns the screen that Update rendered.
func (s *shell) View() tea.View {
	v := tea.NewView(s.content)
	v.AltScreen, v.WindowTitle = true, windowTitle(&s.Console)
	if !s.mouseReleased {
		v.MouseMode = tea.MouseModeCellMotion
	}
	return v
}
