package ui

import (
	"cmp"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// Window titles and notifications appear outside the terminal and may be stored there, so they contain only the level
// and the cluster name, never client data.

// windowTitle reflects the current verdict, even while the screen shows the past.
func windowTitle(s *console.Console) string {
	if s.Latest == nil {
		return "galeratop"
	}
	word := levelWords[min(int(s.Latest.Headline.Level), len(levelWords)-1)]
	if s.StaleFor() != "" {
		word = "NO DATA"
	}
	// ASCII only: some terminals mistake a byte of a multi-byte character for the end of the sequence.
	name := strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, model.Printable(cmp.Or(s.Latest.Cluster, s.Opt.Cluster), 60))
	return strings.TrimSpace(word+" "+name) + " - galeratop"
}

// alarm rings the bell and sends a notification when the verdict gets worse.
type alarm struct {
	seen [len(levelWords)]time.Time // when the verdict was last at least that bad
}

// rearm is how long a level must stay clear before it rings again, in case the verdict flaps.
const rearm = time.Minute

// ring records the latest verdict and rings if it is worse. The first verdict never rings.
func (a *alarm) ring(s *console.Console) tea.Cmd {
	level, now := min(s.Latest.Headline.Level, model.LevelCritical), s.Now()
	worse := !a.seen[model.LevelOK].IsZero() && level >= model.LevelWarning && a.seen[model.LevelOK].Sub(a.seen[level]) > rearm
	for l := range level + 1 {
		a.seen[l] = now
	}
	if !worse || !s.Opt.Bell {
		return nil
	}
	return tea.Raw("\a" + ansi.Notify(windowTitle(s)))
}
