package verify

import (
	"maps"
	"strings"

	"github.com/galeratop/galeratop/internal/statefile"
)

// Store persists the checkpoint for a cluster and a set of tables. The zero Store saves nothing.
type Store struct {
	Err  error                                  // from the last Save
	file statefile.File[map[string]*Checkpoint] // by cluster and tables
	name string
}

// StoreOf returns the store for a cluster and the requested table patterns.
func StoreOf(cluster string, tables []string) *Store {
	s := &Store{name: strings.Join(append([]string{cluster}, tables...), " ")}
	s.file.Path = statefile.In(statefile.Dir(), "comparisons.json")
	return s
}

// Last returns the saved checkpoint, or nil if there is none or it is unreadable.
func (s *Store) Last() *Checkpoint {
	all, err := s.file.Read()
	if err != nil {
		return nil
	}
	return all[s.name]
}

// Save replaces the checkpoint, or deletes it if m is nil. It also prunes expired ones.
func (s *Store) Save(m *Checkpoint) {
	_, s.Err = s.file.Update(func(all *map[string]*Checkpoint) bool {
		before := len(*all)
		maps.DeleteFunc(*all, func(name string, m *Checkpoint) bool { return name == s.name || m == nil || m.Expired() })
		if m == nil {
			return len(*all) < before
		}
		if *all == nil {
			*all = map[string]*Checkpoint{}
		}
		(*all)[s.name] = m
		return true
	})
}
