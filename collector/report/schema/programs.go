package schema

import (
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

var programChecks = []scan{
	{
		Kind: check.Kind{
			ID: "definer-gone", Name: "Routines, views, triggers and events whose definer does not exist", Level: model.LevelWarning,
			Why: "They fail with error 1449 when used. A trigger like this makes every write to its table fail.",
		},
		Find: definerGone,
	},
	{
		Kind: check.Kind{
			ID: "event-twice", Name: "Events that run on several nodes", Level: model.LevelWarning, ClusterOnly: true,
			Why: "Each node runs them on its own schedule: the work is done twice, and the nodes conflict over the same rows.",
		},
		Find: eventTwice,
	},
}

func definerGone(s *indexedScope) []fault {
	if s.Accounts == nil {
		return nil
	}
	var out []fault
	for i := range s.Programs {
		p := &s.Programs[i]
		if p.Invoker || p.Definer == "" || s.Accounts[p.Definer] {
			continue
		}
		out = append(out, fault{
			Object: p.Name, Title: "The definer of " + p.Kind + " " + s.qualified(p.Name) + " does not exist",
			Evidence: []model.Evidence{check.Fact(s.Node, "DEFINER", s.account(p.Definer))},
			Accounts: []string{p.Definer},
			Do:       []string{"Create it again with an existing definer, or create the missing account, locked and with the privileges that it needs."},
		})
	}
	return out
}

func (s *indexedScope) account(definer string) string {
	at := strings.LastIndexByte(definer, '@')
	if s.Account == nil || at < 0 {
		return definer
	}
	return s.Account(definer[:at], definer[at+1:])
}

// program returns the stored program of that kind and name, or nil.
func (s *Schema) program(kind, name string) *Program {
	for i := range s.Programs {
		if s.Programs[i].Kind == kind && s.Programs[i].Name == name {
			return &s.Programs[i]
		}
	}
	return nil
}

func eventTwice(s *indexedScope) []fault {
	var out []fault
	for i := range s.Programs {
		p := &s.Programs[i]
		if p.Kind != "event" {
			continue
		}
		var on []string
		if p.Enabled {
			on = append(on, s.Node)
		}
		for c := range s.Copies {
			if q := s.Copies[c].program("event", p.Name); q != nil && q.Enabled {
				on = append(on, s.Copies[c].Node)
			}
		}
		if len(on) < 2 {
			continue
		}
		out = append(out, fault{
			Object: p.Name, Title: "Event " + s.qualified(p.Name) + " runs on " + humanize.And(on),
			Evidence: []model.Evidence{check.Fact("", "enabled on", humanize.And(on))},
			Do:       []string{"Run it on one node only: set event_scheduler=OFF on the others, in their option files too."},
		})
	}
	return out
}
