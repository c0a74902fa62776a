package diagnosis

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// Lead is a verdict in parts, for displays that have to shorten it.
type Lead struct {
	Finding *model.Finding // the verdict starts with its title
	Suffix  string         // follows the title, as in " (+2 more)"
	Minor   bool           // Suffix only counts notices
	// AfterState is true if the finding is only advice, so that the state of the nodes comes before it.
	AfterState bool
}

// Text returns the whole verdict.
func (l Lead) Text() string { return l.Finding.Title + l.Suffix }

// LeadOf returns the verdict for a snapshot's sorted findings. Finding is nil if none of them makes the headline.
func LeadOf(all []model.Finding) Lead {
	all = forVerdict(heard(all))
	acked := 0
	for i := range all {
		if !all[i].Acknowledged.IsZero() {
			acked++
		}
	}
	if len(all) == 0 || !all[0].Acknowledged.IsZero() || all[0].Kind == model.KindStanding {
		return Lead{}
	}
	l, rest := Lead{Finding: &all[0]}, countOthers(all)
	l.AfterState = acked == 0 && l.Finding.Level == model.LevelNotice && l.Finding.Kind == model.KindForecast
	switch {
	case acked > 0:
		l.Suffix = fmt.Sprintf(" (%s, %d acknowledged%s)", rest, acked, byWhom(all))
	case rest != "":
		l.Suffix = " (" + rest + ")"
		l.Minor = !slices.ContainsFunc(all[1:], func(f model.Finding) bool { return f.Level >= model.LevelWarning })
	}
	return l
}

func isHealthOnly(f model.Finding) bool {
	return f.Kind == model.KindStanding && rule.ByID(f.Rule).HealthOnly
}

// forVerdict returns the findings that the verdict names or counts.
func forVerdict(all []model.Finding) []model.Finding {
	if !slices.ContainsFunc(all, isHealthOnly) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), isHealthOnly)
}
