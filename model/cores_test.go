package model

import "testing"

func TestPXC57TellsItsCoresByAPoolThatItDoesNotUse(t *testing.T) {
	for handling, want := range map[string]float64{"one-thread-per-connection": 4, "pool-of-threads": 0} {
		n := &Node{Sample: &Sample{Server: Server{Flavour: FlavourPXC, Release: 50718}}}
		n.Sample.Slow.Settings = &Settings{Rows: map[string]Assignment{
			"thread_pool_size": {Value: "4"}, "thread_handling": {Value: handling},
		}}
		if got := n.CoresBySQL(); got != want {
			t.Errorf("%s: %v cores, want %v", handling, got, want)
		}
	}
}
