package lookup

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestPXC57TellsItsCoresByAPoolThatItDoesNotUse(t *testing.T) {
	for handling, want := range map[string]float64{"one-thread-per-connection": 4, "pool-of-threads": 0} {
		n := &model.Node{Sample: &model.Sample{Server: model.Server{Flavour: model.FlavourPXC, Release: 50718}}}
		n.Sample.Slow.Settings = &model.Settings{Rows: map[string]model.Assignment{
			"thread_pool_size": {Value: "4"}, "thread_handling": {Value: handling},
		}}
		if got := CoresBySQL(n); got != want {
			t.Errorf("%s: %v cores, want %v", handling, got, want)
		}
	}
}
