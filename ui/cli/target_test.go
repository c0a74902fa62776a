package cli

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

func TestABusyServerIsNoTypo(t *testing.T) {
	for name, c := range map[string]struct {
		node   model.Node
		starts bool
	}{
		"slow":    {model.Node{Link: model.LinkConnecting}, true},
		"full":    {model.Node{Link: model.LinkDown, Failure: &model.Failure{Kind: model.FailFull}}, true},
		"mute":    {model.Node{Link: model.LinkDown, Failure: &model.Failure{Kind: model.FailTimeout, Mute: true}}, true},
		"silent":  {model.Node{Link: model.LinkDown, Failure: &model.Failure{Kind: model.FailTimeout}}, false},
		"refused": {model.Node{Link: model.LinkDown, Failure: &model.Failure{Kind: model.FailRefused}}, false},
	} {
		var target config.Target
		err := startupError(&model.Snapshot{Nodes: []*model.Node{&c.node}}, &target, false)
		if (err == nil) != c.starts {
			t.Errorf("%s: %v", name, err)
		}
	}
}
