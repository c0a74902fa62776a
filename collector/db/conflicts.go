package db

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// Conflicts reads which statements fail while a node loses transactions to the writes of other nodes.
var Conflicts = &Statement{
	Name: "conflicts", Subject: model.SubjectConflicts, Grant: "SELECT ON performance_schema.*",
	Cadence: Cadence{
		Visible: 2 * time.Second, Expensive: true, Continues: true,
		Unless: func(s *model.Sample) bool { return s.Server.PerfSchema != model.On || lostToConflicts(&s.Status) == 0 },
	},
	Start: func(s *model.Sample) {
		next := &model.Conflicts{}
		if before := s.Slow.Conflicts; before != nil {
			next.Suspects = before.Suspects
		}
		s.Slow.Conflicts = next
	},
	Then: (*Session).readConflicts,
}

const (
	maxSuspects  = 8
	suspectsKept = 10 * time.Minute
	// comparableFor is how old a reading may be for errors and conflicts since then to count as simultaneous.
	comparableFor = 15 * time.Second
)

// conflictMemory is a session's last reading of the failed digests.
type conflictMemory struct {
	at     time.Time
	lost   int64
	totals map[tallyKey]model.Tally
	// suspects are more than a sample gets, so that a late one can add up its errors and overtake those.
	suspects []model.Suspect
}

// lostToConflicts only tells whether there were any: one transaction may count twice.
func lostToConflicts(s *model.Status) int64 { return s.CertFailures.V + s.BFAborts.V }

func (s *Session) readConflicts(ctx context.Context, sample *model.Sample) error {
	before, now := s.conflicts, conflictMemory{at: time.Now(), lost: lostToConflicts(&sample.Status)}
	fresh := now.at.Sub(before.at) < comparableFor
	if fresh && now.lost == before.lost {
		return nil
	}
	answer := model.Sample{Slow: model.Slow{Tallies: &model.Tallies{}}}
	if err := s.Ask(ctx, digestErrors, &answer, maxTallies); err != nil {
		return err
	}
	now.totals = byKey(answer.Slow.Tallies.Rows)
	c := sample.Slow.Conflicts
	now.suspects = before.suspects
	if now.suspects == nil {
		now.suspects = c.Suspects // of an earlier session
	}
	if fresh {
		now.suspects = addSuspects(now.suspects, growth(before.totals, now.totals), now.at)
		c.Suspects = slices.Clone(now.suspects[:min(len(now.suspects), maxSuspects)])
	}
	s.conflicts = now
	return nil
}

func addSuspects(known []model.Suspect, grown []model.Tally, now time.Time) []model.Suspect {
	all := slices.DeleteFunc(slices.Clone(known), func(s model.Suspect) bool { return now.Sub(s.At) > suspectsKept })
	for _, row := range grown {
		if row.Failed == 0 || !canConflict(row.Name) {
			continue
		}
		i := slices.IndexFunc(all, func(s model.Suspect) bool { return s.Text == row.Name })
		if i < 0 {
			i, all = len(all), append(all, model.Suspect{Text: row.Name})
		}
		all[i].Errors, all[i].At = all[i].Errors+row.Failed, now
	}
	slices.SortFunc(all, func(a, b model.Suspect) int {
		return cmp.Or(cmp.Compare(b.Errors, a.Errors), strings.Compare(a.Text, b.Text))
	})
	return all[:min(len(all), maxTallies)]
}

// canConflict reports whether a digest locks rows or commits. An aborted transaction may also fail at a plain read,
// which says nothing about its rows.
func canConflict(digest string) bool {
	verb, _, _ := strings.Cut(digest, " ")
	locks := strings.Contains(digest, " FOR UPDATE") || strings.Contains(digest, " SHARE")
	return locks || slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD", "CALL", "COMMIT"}, verb)
}
