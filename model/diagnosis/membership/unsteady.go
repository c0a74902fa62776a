package membership

import (
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
)

// unsteadyRules rank above those about one moment of such a member, so that the verdict holds still.
var unsteadyRules = []rule.Rule{{
	ID: "unsteady-member", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 5,
	Source: "measured on MariaDB 10.11", Find: findUnsteady, Label: "stalls writes", Stalls: true,
	Covers: []string{"silent", "dropped", "zombie", "slow-answer", "flapping", "commits-stalled"},
}}

func findUnsteady(v *rule.View) []model.Finding {
	n, times := groupstall.KeepsStalling(v)
	if n == nil || !v.AnyPrimary() {
		return nil
	}
	stillStalls := groupstall.StillStalls(v, n)
	if !stillStalls && !n.Synced() { // the rules about an absent or a joining node say more
		return nil
	}
	title := "%s keeps stalling all writes: %d times in %s"
	evidence := []model.Evidence{rule.Reported(n, "was the only node to answer late", "during each of these stalls")}
	if drops := len(groupstall.Drops(v, n)); drops > 0 {
		title = "%s keeps stalling all writes, and drops in and out: %d times in %s"
		often := humanize.Count(drops, "time") + ", without a restart"
		evidence = []model.Evidence{rule.Reported(n, "dropped out of the Primary Component", often)}
	}
	f := model.Finding{
		About: n.ID, Nodes: []string{n.ID}, Since: times[0], Timed: true, Cause: model.CauseSilent, Evidence: evidence,
	}
	const host = "CPU and its quota, steal, swap, and the network link."
	if !stillStalls {
		f.Level, f.Blame.Past = model.LevelWarning, true
		f.Title = fmt.Sprintf("%s has stalled all writes %d times, and serves well again", n.Name, len(times))
		f.Why = "Every commit waits for every member, so writes will stall again if the cause is still there."
		f.Advice = step.Harmless("Look at its host: " + host)
		return []model.Finding{f}
	}
	stop := "Stop " + n.Name + " on its host, or evict it if you cannot: writes then go on without it."
	if n.LastWrite.After(times[0]) {
		stop += " Its own clients must then use another node."
	}
	f.Title, f.Action = fmt.Sprintf(title, n.Name, len(times), humanize.Span(v.At.Sub(times[0]))), model.Evict
	f.Why = "It answers both galeratop and the group only now and then, and every commit waits for every member."
	f.Advice = []step.Step{
		step.Cure(model.EffectStop, stop, n.ID), {Text: "Look at its host before it rejoins: " + host},
	}
	return []model.Finding{f}
}
