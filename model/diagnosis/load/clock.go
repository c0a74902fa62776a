package load

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

const (
	skewNotice  = 2 * time.Second  // applications begin to notice
	skewWarning = 30 * time.Second // breaks sessions, tokens and log correlation
	skewAge     = 2 * time.Minute  // older readings are ignored
)

// clockSkew compares the nodes' clocks with each other, so that this machine's own error cancels out.
func clockSkew(v *rule.View) []model.Finding {
	var first, last *model.Node
	var least, most, doubt time.Duration
	var proof []model.Evidence
	for _, n := range v.Nodes {
		if !n.Up() || n.Sample.Slow.Clock == nil || n.Sample.Slow.Clock.Error != "" || v.At.Sub(n.Sample.Slow.Clock.At) > skewAge {
			continue
		}
		ahead, unsure := n.Sample.Slow.Clock.Ahead()
		if first == nil || ahead < least {
			first, least = n, ahead
		}
		if last == nil || ahead > most {
			last, most = n, ahead
		}
		doubt = max(doubt, unsure)
		proof = append(proof, rule.Reported(n, "NOW(6) vs this machine", fmt.Sprintf("%+.1f s", ahead.Seconds())))
	}
	skew := most - least - 2*doubt
	if first == nil || skew < skewNotice {
		return nil
	}
	level := model.LevelNotice
	if skew >= skewWarning {
		level = model.LevelWarning
	}
	return []model.Finding{{
		Level: level, Nodes: []string{first.ID, last.ID}, Evidence: proof,
		Title: fmt.Sprintf("The clocks of %s and %s differ by %s", first.Name, last.Name, humanize.Span(most-least)),
		Why: "NOW() is evaluated on the node that runs the statement, so timestamps in the data depend on the node, " +
			"and the nodes' error logs do not line up.",
		Do: []string{
			"Check time synchronisation on both hosts (chronyc tracking, timedatectl): one of them has lost its source.",
			"While the server is running, let the clock slew back; do not step it.",
		},
	}}
}
