package harm

import (
	"slices"
	"testing"
)

func TestOrdersAreToldFromWarningsAndDescriptions(t *testing.T) {
	for text, want := range map[string][]Kind{
		"Kill that connection.":                        {Kill},
		"If it stays so, kill it and restart db1.":     {Kill, Restart},
		"Give db2 a new copy of the data.":             {Rebuild},
		"Stop it, then remove grastate.dat.":           {Remove, Restart},
		"Start it with innodb_force_recovery=1.":       {Force},
		"When all are down: bootstrap the newest one.": {Bootstrap},
		"Do not kill the schema change.":               nil,
		"It takes effect at the next restart.":         nil,
		"Do not stop or restart db1.":                  nil,
		"Remove it from the option file.":              nil,
		"Remove the option.":                           nil,
	} {
		if got := In(text); !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}
