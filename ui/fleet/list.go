package fleet

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
	"github.com/galeratop/galeratop/ui/tty"
)

// list is the screen of all clusters.
type list struct {
	draw.Kit
	console.Listing[Row]
	clusters      []*Cluster
	look          console.Options
	theme         *themes.Theme
	profile       colorprofile.Profile
	width, height int
	message       string
	chosen        string
	privacy       atomic.Bool
}

func newList(clusters []*Cluster, look console.Options) (*list, error) {
	l := &list{Kit: draw.Kit{G: draw.Unicode, St: &draw.Styles{}}, clusters: clusters, look: look, profile: colorprofile.ASCII}
	if look.ASCII {
		l.G = draw.ASCII
	}
	l.List = &table.Table[Row]{
		Columns: columns(l.Kit), Key: func(r *Row) table.RowKey { return table.RowKey{Node: r.Name} },
		Default: func() *Row { return l.List.Rows[0] },
	}
	if l.automatic() {
		return l, l.restyle("neutral")
	}
	return l, l.restyle(look.Theme)
}

func (l *list) automatic() bool { return cmp.Or(l.look.Theme, "auto") == "auto" }

func (l *list) restyle(theme string) (err error) {
	l.theme, err = themes.Load(theme)
	if err == nil {
		*l.St = *draw.NewStyles(l.theme, l.profile)
	}
	return err
}

// choose shows the list until the user opens a cluster. It returns "" if they quit.
func (l *list) choose(ctx context.Context) (string, error) {
	l.chosen = ""
	l.refresh()
	options := []tea.ProgramOption{
		tea.WithContext(ctx), tea.WithInput(l.look.Input), tea.WithOutput(l.look.Output), tea.WithFPS(10), tea.WithoutSignalHandler(),
		tty.GuardSequences(),
	}
	if l.look.NoColor {
		options = append(options, tea.WithColorProfile(colorprofile.ASCII))
	}
	_, err := tea.NewProgram(l, options...).Run()
	return l.chosen, cmp.Or(context.Cause(ctx), err)
}

type secondMsg struct{}

func nextSecond() tea.Cmd {
	return tea.Tick(time.Second, func(time.Time) tea.Msg { return secondMsg{} })
}

func (l *list) Init() tea.Cmd {
	if l.automatic() && !l.look.NoColor {
		return tea.Batch(nextSecond(), tea.RequestBackgroundColor)
	}
	return nextSecond()
}

func (l *list) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case secondMsg:
		if l.refresh() && l.look.Bell {
			return l, tea.Batch(nextSecond(), tea.Raw("\a"))
		}
		return l, nextSecond()
	case tea.WindowSizeMsg:
		l.width, l.height = msg.Width, msg.Height
	case tea.ColorProfileMsg:
		l.profile = tty.Colours(msg.Profile, l.look.Output)
		*l.St = *draw.NewStyles(l.theme, l.profile)
	case tea.BackgroundColorMsg:
		theme := "light"
		if msg.IsDark() {
			theme = "dark"
		}
		_ = l.restyle(theme) // it is built in
	case tea.KeyPressMsg:
		return l, l.press(msg.String())
	}
	return l, nil
}

// refresh reports whether a cluster whose verdict was known has got worse.
func (l *list) refresh() (worse bool) {
	before := make(map[string]Status, len(l.List.All))
	for _, r := range l.List.All {
		before[r.Name] = r.Status
	}
	rows := make([]Row, len(l.clusters))
	for i, c := range l.clusters {
		rows[i] = c.Row()
		if was, listed := before[c.Name]; listed && was != Unknown {
			worse = worse || was.Rank() < rows[i].Status.Rank()
		}
	}
	slices.SortFunc(rows, WorstFirst)
	l.List.All = rows
	l.List.Arrange() // Set would hold the selected row on its line, and scroll the worst away
	return worse
}

func (l *list) press(key string) tea.Cmd {
	l.message = ""
	switch key {
	case "q", "ctrl+c":
		return tea.Quit
	case "enter":
		l.chosen = l.List.Current().Name
		return tea.Quit
	case "ctrl+l":
		return tea.ClearScreen
	case "P":
		l.privacy.Store(!l.privacy.Load())
		l.refresh()
	case "up", "k":
		l.Move(-1)
	case "down", "j":
		l.Move(1)
	case "pgup":
		l.Page(-1)
	case "pgdown":
		l.Page(1)
	case "home", "g", "end", "G":
		l.End(key == "end" || key == "G")
	default:
		l.message = "Select a cluster with Up and Down, and open it with Enter. q quits."
	}
	return nil
}

// detailLines is the room for the whole verdict of the selected cluster.
const detailLines = 3

func (l *list) View() tea.View {
	lines := []string{l.Line(l.width).Put(l.St.BarStrong, " Fleet").Put(l.St.Bar, "  "+l.tally()).Done(l.St.Bar)}
	lines = l.List.Append(lines, l.Kit, l.width, l.height-detailLines-3)
	r, note, st := l.List.Current(), "", l.St.Text
	if r.Production {
		note = "PRODUCTION"
	}
	if l.message != "" {
		st = l.St.Notice
	}
	lines = append(lines, l.Rule(l.width, r.Name, l.List.Window(), note, l.St.Crit))
	for _, text := range draw.Wrap(cmp.Or(l.message, r.Text), max(l.width-2, 1), detailLines) {
		lines = append(lines, l.Line(l.width).To(1).Put(st, text).String())
	}
	keys := l.Line(l.width)
	console.Hints(keys, l.Kit, []console.Hint{
		{Keys: "Enter", Word: "open; Esc comes back"},
		{Keys: "Up Down", Word: "select"},
		{Keys: "P", Word: "privacy"},
		{Keys: "q", Word: "quit"},
	})
	v := tea.NewView(strings.Join(append(l.Fit(lines, l.width, max(l.height-1, 0)), keys.String()), "\n"))
	v.AltScreen, v.WindowTitle = true, strings.ToUpper(l.List.All[0].Status.String())+" fleet - galeratop"
	return v
}

func (l *list) tally() string {
	text := Tally(l.List.All)
	if l.look.Demo != "" {
		text += "  DEMO"
	}
	return text + l.privacyMark()
}

// privacyMark says whether the screen may be shared. A flag or config.toml may set the mode too, and for some clusters only.
func (l *list) privacyMark() string {
	private := len(slices.DeleteFunc(slices.Clone(l.List.All), func(r Row) bool { return r.Snapshot == nil || !r.Snapshot.Private }))
	switch {
	case l.privacy.Load(), private == len(l.List.All):
		return "  PRIVACY"
	case private > 0:
		return "  PRIVACY in " + strconv.Itoa(private)
	}
	return ""
}

// Tally counts rows by status: "3 clusters: 1 critical, 2 ok".
func Tally(rows []Row) string {
	counts := map[Status]int{}
	for i := range rows {
		counts[rows[i].Status]++
	}
	var parts []string
	for _, s := range []Status{Critical, Unknown, Warning, OK} {
		if counts[s] > 0 {
			parts = append(parts, strconv.Itoa(counts[s])+" "+s.String())
		}
	}
	return humanize.Count(len(rows), "cluster") + ": " + strings.Join(parts, ", ")
}
