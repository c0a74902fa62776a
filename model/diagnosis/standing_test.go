package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

func TestOnlyALeaveThatOthersHaveSeenIsAnOrderlyStop(t *testing.T) {
	silence := func(kind model.FailureKind, nodes ...*model.Node) {
		for _, n := range nodes {
			n.Link, n.Failure, n.Listed = model.LinkDown, &model.Failure{Kind: kind}, false
		}
	}
	for want, happens := range map[model.Place]func(a, b, c *model.Node){
		model.Stopped:      func(a, b, c *model.Node) { leftBehind(a, b, c); silence(model.FailRefused, c) },
		model.Gone:         func(a, b, c *model.Node) { leftBehind(a, b, c); silence(model.FailTimeout, c) },
		model.UnknownPlace: func(a, b, c *model.Node) { silence(model.FailRefused, a, b, c) },
	} {
		s := diagnosed(Rules(), 9, func(i int, a, b, c *model.Node) {
			if i >= 5 {
				happens(a, b, c)
			}
		})
		if got := judge.StandingOf(s.Node("db3:3306")).Place; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
