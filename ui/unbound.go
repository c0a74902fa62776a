package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// leaveForPane closes the open view if the key is that of a pane, and shows that pane.
func (s *shell) leaveForPane(k tea.KeyPressMsg) bool {
	i := slices.IndexFunc(registry, func(r entry) bool { return r.key == k.String() })
	if i >= 0 {
		s.Mode = nil
		switchPane(&s.Console, i)
	}
	return i >= 0
}

// unbound takes a key that the pane or the open view has no use for.
func (s *shell) unbound(k tea.KeyPressMsg) {
	if s.leaveForPane(k) {
		return
	}
	key := mapFunctionKey(k).String()
	s.Notify(model.Printable(console.KeyName(k.String()), 20) + ": " + s.whereKeyWorks(key))
}

func (s *shell) whereKeyWorks(key string) string {
	panes := s.panesWith(key)
	switch {
	case binds(s.actions(), key):
		return "not in this view; press Esc first"
	case key == "F":
		return "adds an advised index: press e on a statement first"
	case len(panes) > 0:
		return "works in " + strings.Join(panes, ", ")
	case len(key) == 1 && key[0] >= '0' && key[0] <= '9':
		return "there is no pane " + key + ": " + paneNames(&s.Console)
	case s.Mode != nil:
		return "does nothing here; Esc, then ? lists the keys"
	}
	return "does nothing here; ? lists the keys"
}

// panesWith names the panes that bind a key.
func (s *shell) panesWith(key string) (names []string) {
	current, zoom, mode := s.Current, s.Zoom, s.Mode
	for i := range s.Panes {
		s.Current, s.Zoom, s.Mode = i, nil, nil
		if binds(s.actions(), key) {
			names = append(names, registry[i].key+" "+s.Names[i])
		}
	}
	s.Current, s.Zoom, s.Mode = current, zoom, mode
	return names
}
