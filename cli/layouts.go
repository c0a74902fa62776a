package cli

import (
	"path/filepath"

	"github.com/galeratop/galeratop/internal/process/statefile"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/table"
)

// persistLayouts loads and saves the user's table layouts per cluster. A demo always starts with the defaults.
func (s *consoleSetup) persistLayouts(o *console.Options) {
	dir := s.state.path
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
