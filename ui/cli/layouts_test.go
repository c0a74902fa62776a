package cli

import (
	"testing"

	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/table"
)

func TestListsAreRememberedForTheirClusterAndNotForADemo(t *testing.T) {
	state := stateDir{own: t.TempDir()}
	opened := func(s consoleSetup) (o console.Options) {
		s.state = state
		s.persistLayouts(&o)
		return o
	}
	shop := opened(consoleSetup{cluster: "shop"})
	if err := shop.SavePrefs(func() map[string]table.Prefs { return map[string]table.Prefs{"queries": {Sort: "user"}} }); err != nil {
		t.Fatal(err)
	}
	if got := opened(consoleSetup{cluster: "shop"}).Prefs["queries"].Sort; got != "user" {
		t.Errorf("the next console sorts by %q", got)
	}
	if got := opened(consoleSetup{cluster: "bank"}).Prefs; len(got) != 0 {
		t.Errorf("another cluster has %v", got)
	}
	if demo := opened(consoleSetup{cluster: "shop", demo: "calm"}); demo.Prefs != nil || demo.SavePrefs != nil {
		t.Error("a demo begins with what was chosen for a cluster of the same name")
	}
}

func TestTheChosenThemeIsRememberedUnlessOneIsConfigured(t *testing.T) {
	s := consoleSetup{state: stateDir{own: t.TempDir()}}
	opened := func(configured string) console.Options {
		o := console.Options{Theme: configured}
		s.rememberTheme(&o)
		return o
	}
	for _, c := range []struct{ chosen, configured, want string }{
		{"light", "", "light"},
		{"light", "auto", "light"},
		{"light", "dark", "dark"},
		{"auto", "", ""},
		{"/etc/passwd", "", ""},
	} {
		if err := opened("").OnTheme(c.chosen); err != nil {
			t.Fatal(err)
		}
		if got := opened(c.configured).Theme; got != c.want {
			t.Errorf("%+v: the console starts with %q", c, got)
		}
	}
}
