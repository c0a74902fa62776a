package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyAKnownClusterWhosePortsAreAllClosedIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		member time.Time
		third  model.FailureKind
		down   bool
	}{
		"all refuse":        {modeltest.Noon, model.FailRefused, true},
		"never seen":        {time.Time{}, model.FailRefused, false},
		"one is silent":     {modeltest.Noon, model.FailTimeout, false},
		"one denies access": {modeltest.Noon, model.FailAccess, false},
	} {
		s := diagnosed(Rules(), 8, func(_ int, a, b, third *model.Node) {
			for _, n := range []*model.Node{a, b, third} {
				modeltest.Down(n)
				n.Sample, n.Listed, n.Member = nil, false, c.member
			}
			third.Failure.Kind = c.third
		})
		if Undecided(s) == c.down || (c.down && s.Headline.Level != model.LevelCritical) {
			t.Errorf("%s: undecided %v, %+v", name, Undecided(s), s.Headline)
		}
	}
}

func TestAFaultOnOurWayIsNoOutage(t *testing.T) {
	for name, c := range map[string]struct {
		failure model.Failure
		level   model.Level
	}{
		"a broken tunnel":       {model.Failure{Kind: model.FailTunnel, Text: "db1:3306: no tunnel through jump"}, model.LevelWarning},
		"servers that complain": {model.Failure{Kind: model.FailOther, Answered: true, Reason: "init_connect failed"}, model.LevelWarning},
		"closed forwards":       {model.Failure{Kind: model.FailRefused, Forwarded: true}, model.LevelCritical},
	} {
		s := diagnosed(Rules(), 8, func(_ int, a, b, third *model.Node) {
			for _, n := range []*model.Node{a, b, third} {
				modeltest.Down(n)
				n.Sample, n.Listed, n.Member, n.Failure = nil, false, modeltest.Noon, &c.failure
			}
		})
		if !Undecided(s) || s.Headline.Level != c.level {
			t.Errorf("%s: undecided %v, %+v", name, Undecided(s), s.Headline)
		}
		checkTitle(t, name, &s.Findings[0], "")
	}
}

func TestAMemberThatWasNeverReachedGetsTheAdviceOfABastion(t *testing.T) {
	for _, mute := range []bool{false, true} {
		s := diagnosed(Rules(), 8, func(_ int, _, _, third *model.Node) {
			modeltest.Down(third)
			third.Sample, third.Listed, third.Failure = nil, true, &model.Failure{Kind: model.FailTimeout, Mute: mute}
		})
		if advice := strings.Join(s.Findings[0].Do, " "); strings.Contains(advice, "--via") == mute {
			t.Errorf("its port is open: %v: %s", mute, advice)
		}
	}
}
