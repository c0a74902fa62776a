package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/logview"
	"github.com/galeratop/galeratop/ui/panes"
	"github.com/galeratop/galeratop/ui/statements"
)

// press dismisses messages and dispatches a key.
func (s *shell) press(k tea.KeyPressMsg) tea.Cmd {
	if k.String() == "ctrl+l" && (s.Mode != nil || !binds(s.userKeys(), "ctrl+l")) {
		return tea.ClearScreen
	}
	s.Message, s.pasteWarning = "", ""
	if k.String() == "ctrl+c" {
		return s.quit(&s.Console)
	}
	if s.Mode == nil {
		s.DismissRuns()
	}
	return s.dispatch(k)
}

// dispatch routes a key to the mode or to an action, leaving messages on screen.
func (s *shell) dispatch(k tea.KeyPressMsg) tea.Cmd {
	if s.Mode != nil {
		return s.pressMode(k)
	}
	if cmd, found := s.PressAction(k, s.userKeys()); found {
		return cmd
	}
	k = mapFunctionKey(k)
	if cmd, found := s.PressAction(k, s.actions()); found {
		return cmd
	}
	s.unbound(k)
	return nil
}

// resumeKey resumes the repeated kills that have paused by themselves.
func (s *shell) resumeKey() console.Action {
	paused := func() []*console.Running {
		return slices.DeleteFunc(s.Unfinished(), func(r *console.Running) bool {
			status, _ := kill.StatusOf(r.Plan)
			return !status.WhenPaused.Known
		})
	}
	resume := func(c *console.Console) {
		for _, r := range paused() {
			kill.Resume(r.Plan)
		}
		c.Notify("resumed: this will not pause again")
	}
	return console.Do("resume kills or a query rule that have paused", resume, "ctrl+r").Unless(func() string {
		if len(paused()) == 0 {
			return "no kills have paused"
		}
		return ""
	})
}

// pressMode passes a key to the mode. Kill keys work in any mode that selects threads.
func (s *shell) pressMode(k tea.KeyPressMsg) tea.Cmd {
	automatic := []console.Action{s.watch.EndKey(&s.Console), s.resumeKey()}
	live := slices.DeleteFunc(automatic, func(a console.Action) bool { return a.Reason() != "" })
	if cmd, found := s.PressAction(k, live); found {
		return cmd
	}
	if _, ok := s.Mode.(dialogs.ThreadSelector); ok {
		if cmd, found := s.PressAction(mapFunctionKey(k), dialogs.KillKeys(&s.Console)); found {
			return cmd
		}
	}
	if m, ok := s.Mode.(*dialogs.RunMode); ok {
		if k.String() == "q" && !m.Run.Over {
			return s.quit(&s.Console)
		}
		if _, inProcedure := m.Under.(dialogs.Holder); !inProcedure && s.leaveForPane(k) {
			m.Run.Seen = m.Run.Over
			return nil
		}
	}
	s.Unbound = s.unbound
	return s.Mode.Press(&s.Console, k)
}

// paneNames lists the panes with their keys.
func paneNames(s *console.Console) string {
	names := make([]string, len(s.Panes))
	for i := range s.Panes {
		names[i] = registry[i].key + " " + s.Names[i]
	}
	return strings.Join(names, ", ")
}

// actions returns all key bindings in order of precedence.
func (s *shell) actions() []console.Action {
	return slices.Concat(s.userKeys(), s.Pane().Keys(), explainKeys(s.Pane()), s.listKeys(),
		panes.SettingKeys(&s.Console), s.remedyKeys(), statements.CountersKeys(&s.Console),
		dialogs.NodeKeys(&s.Console), s.recovery.Keys(&s.Console), s.rolling.Keys(&s.Console), dialogs.KillKeys(&s.Console), s.shellKeys())
}

// binds reports whether one of the actions has the key.
func binds(among []console.Action, key string) bool {
	return slices.ContainsFunc(among, func(a console.Action) bool { return slices.Contains(a.Binding.Keys(), key) })
}

// explainKeys gives a list of threads the key e of a thread's details.
func explainKeys(p console.Pane) []console.Action {
	list, ok := p.(dialogs.ThreadSelector)
	if !ok || binds(p.Keys(), "e") {
		return nil
	}
	explain := func(c *console.Console) tea.Cmd {
		statements.OpenBusy(c, &statements.BusyRow{Thread: list.SelectedThreads()[0]})
		return c.Mode.Press(c, tea.KeyPressMsg{Code: 'e', Text: "e"})
	}
	whyNot := func() string {
		switch chosen := list.SelectedThreads(); {
		case len(chosen) == 0:
			return "no thread selected"
		case len(chosen) > 1:
			return "several threads are tagged; U removes the tags"
		case chosen[0].Query == "":
			return "the thread runs no query"
		}
		return ""
	}
	key := console.Act("explain the query", explain, "e").Detail("EXPLAIN for the selected thread")
	return []console.Action{key.AlwaysInFooter("explain").Unless(whyNot)}
}

// plain adapts a function without arguments for console.Do.
func plain(run func()) func(*console.Console) { return func(*console.Console) { run() } }

func (s *shell) shellKeys() []console.Action {
	keys := make([]console.Action, 0, 40)
	pause := "pause"
	if s.Rewound {
		pause = "" // the key bar has it among the keys that come and go
	}
	keys = append(
		keys,
		console.Do("details of the verdict", plain(s.explainWorst), "v").
			Detail("meaning, evidence, what to do").AlwaysInFooter("details").Unless(s.whyNoExplanation),
		console.Act("acknowledge the verdict", func(*console.Console) tea.Cmd { return s.toggleAck(&s.Snap.Findings[0]) }, "A").
			Detail("hides it for 8h, 1h if critical; A in its details (v) undoes that").Unless(s.whyNoAck),
		logview.Key(&s.Console, s.logWanted),
		console.Do("filter the list", func(c *console.Console) { c.Mode = newFilterMode(c.Pane().Filtered()) }, "/").InFooter("filter"),
		console.Do("next finding or match; N: previous", plain(func() { s.next(1) }), "n"),
		console.Do("previous finding or match", plain(func() { s.next(-1) }), "N"),
		console.Do("privacy", (*console.Console).TogglePrivacy, "P").Detail("hide values, users and hosts").
			InFooterIfRoom("privacy"),
	)
	keys = append(keys, s.rewindKeys()...)
	keys = append(
		keys,
		console.Do("pause", plain(s.togglePause), "z").Detail("freeze the screen").InFooterIfRoom(pause),
		console.Do("help", func(c *console.Console) { c.Mode = &helpMode{of: s} }, "?").
			Detail("all keys of this pane"),
		console.Do("commands by name", func(c *console.Console) { c.Mode = &paletteMode{of: s} }, ":").InFooterIfRoom("commands"),
		console.Act("quit", s.quit, "q"),
		console.Act("back", s.back, "esc").Detail("out of details, a selection, a filter, the past or a pause"),
		console.Do("show the running action, or how the last one ended", func(c *console.Console) { dialogs.Reopen(c) }, "J").Unless(func() string { return dialogs.WhyNoRun(&s.Console) }),
		console.Do("watch rule", s.watch.Open, "W").Detail("automatically kill what runs too long; previews first").Unless(s.WhyReadOnly),
		s.watch.EndKey(&s.Console),
		s.resumeKey(),
		console.Do("refresh more often", func(c *console.Console) { changeInterval(c, -1) }, "-"),
		console.Do("refresh less often", func(c *console.Console) { changeInterval(c, 1) }, "+", "="),
		console.Do("graphs", plain(s.nextSpan), "H").Detail("last minutes, 1h, 6h, 24h, 7d, 30d or 90d"),
		topologyKey(&s.Console),
		console.Do("big verdict, for a wall display", func(c *console.Console) { c.Mode = &bigMode{s} }, "B"),
		console.Do("mouse", s.toggleMouse, "M").Detail("on, or off to select text"),
		console.Act("next theme", s.nextTheme, "T"),
		console.Do("next pane", func(c *console.Console) { switchPane(c, (c.Current+1)%len(c.Panes)) }, "tab"),
		console.Do("previous pane", func(c *console.Console) { switchPane(c, (c.Current+len(c.Panes)-1)%len(c.Panes)) }, "shift+tab"),
		console.Act("redraw the screen", func(*console.Console) tea.Cmd { return tea.ClearScreen }, "ctrl+l"),
		console.Act("suspend; fg resumes", func(*console.Console) tea.Cmd { return tea.Suspend }, "ctrl+z"),
	)
	for i := range s.Panes {
		r := registry[i]
		keys = append(keys, console.Do("pane "+r.name, func(c *console.Console) { switchPane(c, i) }, r.key).Detail(r.about))
	}
	return keys
}

// switchPane shows a pane and clears the Esc history.
func switchPane(s *console.Console, i int) {
	s.Previous, s.Zoom = nil, nil
	s.Show(i)
}

// topologyKey works in every pane. The footer offers it where the topology is in view.
func topologyKey(s *console.Console) console.Action {
	a := console.Do("topology", toggleTopology, "O").Detail("on the full screen, with selectable nodes")
	switch {
	case s.Zoomed():
		return a.InFooter("back")
	case s.Current == 0:
		return a.InFooterIfRoom("topology")
	}
	return a
}

// toggleTopology shows the topology in place of the Overview, with the same node selected, or goes back.
func toggleTopology(s *console.Console) {
	if s.Zoomed() {
		s.Zoom = nil
		previousPane(s)
		return
	}
	node := ""
	if p, ok := s.Pane().(dialogs.NodePicker); ok {
		node = p.PickedNode()
	}
	s.Previous, s.Zoom = append(s.Previous, s.Current), panes.NewTopology(&s.Env, node)
	s.Show(0)
}

// togglePause freezes the screen or returns to live data.
func (s *shell) togglePause() {
	if s.Paused = !s.Paused; !s.Paused {
		s.resume()
	}
}

// back undoes one step: details, a selection, a filter, a jump to another pane, and last the past or a pause.
func (s *shell) back(*console.Console) tea.Cmd {
	shower, _ := s.Pane().(statements.DigestShower)
	switch {
	case s.Pane().Back():
	case shower != nil && shower.Leave():
		previousPane(&s.Console)
	case s.Pane().Filtered() != nil:
		s.Pane().SetFilter(nil)
	case s.Zoomed():
		toggleTopology(&s.Console)
	case len(s.Previous) > 0:
		previousPane(&s.Console)
	case s.Paused:
		s.togglePause()
	case s.Opt.SwitchTo != nil:
		return s.switchTo("")
	default:
		s.Notify("Esc: nothing to close; q quits, ? lists the keys")
	}
	return nil
}

// previousPane returns to the pane that led to this one, if any.
func previousPane(s *console.Console) {
	if len(s.Previous) == 0 {
		return
	}
	last := len(s.Previous) - 1
	i := s.Previous[last]
	s.Previous = s.Previous[:last]
	s.Show(i)
}

func changeInterval(s *console.Console, by int) {
	next := console.NextInterval(s.Interval, by)
	if next == s.Interval {
		s.Notify(draw.Interval(next) + " is the limit")
		return
	}
	s.Interval = next
	s.Feed.SetInterval(next)
	s.Notify("refresh every " + draw.Interval(next))
}

// nextTheme goes through all themes, and then back to the automatic choice.
func (s *shell) nextTheme(*console.Console) tea.Cmd {
	usual := []string{"dark", "light"}
	others := slices.DeleteFunc(themes.Names(), func(name string) bool { return slices.Contains(usual, name) })
	names := slices.Concat(usual, others, []string{"auto"})
	next := names[0]
	if !s.auto {
		next = names[slices.Index(names, s.theme.Name)+1]
	}
	var ask tea.Cmd
	if s.auto = next == "auto"; s.auto {
		ask = tea.RequestBackgroundColor
		s.useTheme("neutral")
	} else {
		s.useTheme(next)
	}
	s.Notify("theme " + next)
	if store := s.Opt.OnTheme; store != nil {
		if err := store(next); err != nil {
			s.Notify("theme " + next + ", which cannot be remembered: " + err.Error())
		}
	}
	return ask
}
