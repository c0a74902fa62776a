package cli

import (
	"path/filepath"
	"slices"

	"github.com/galeratop/galeratop/internal/statefile"
	"github.com/galeratop/galeratop/themes"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/table"
)

// persistLayouts loads and saves the user's table layouts per cluster. A demo always starts with the defaults.
func (s *consoleSetup) persistLayouts(o *console.Options) {
	dir := s.state.own
	if s.demo != "" || s.cluster == "" || dir == "" {
		return
	}
	file := statefile.File[map[string]map[string]table.Prefs]{Path: filepath.Join(dir, "lists.json")}
	if all, err := file.Read(); err == nil {
		o.Prefs = all[s.cluster]
	}
	o.SavePrefs = func(now func() map[string]table.Prefs) error {
		_, err := file.Update(func(all *map[string]map[string]table.Prefs) bool {
			if *all == nil {
				*all = make(map[string]map[string]table.Prefs)
			}
			(*all)[s.cluster] = now()
			return true
		})
		return err
	}
}

// rememberTheme starts with the theme that was last chosen with T, unless a flag or config.toml names one.
func (s *consoleSetup) rememberTheme(o *console.Options) {
	if s.demo != "" || s.state.own == "" {
		return
	}
	file := statefile.File[string]{Path: filepath.Join(s.state.own, "theme.json")}
	automatic := o.Theme == "" || o.Theme == "auto"
	if name, err := file.Read(); err == nil && automatic && slices.Contains(themes.Names(), name) {
		o.Theme = name
	}
	o.OnTheme = func(name string) error {
		_, err := file.Update(func(stored *string) bool { *stored = name; return true })
		return err
	}
}
