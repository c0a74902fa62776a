package cli

import (
	"context"
	"fmt"

	"github.com/galeratop/galeratop/collector"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/collector/verify"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// healthChecks returns galeratop report and galeratop verify as checks for the Health pane. kept returns the store from
// which an interrupted comparison resumes.
func healthChecks(
	to driver, hosts *inventory.Hosts, private bool, col *collector.Collector, store *splitbrain.Store,
	kept func(*model.Snapshot) *verify.Store,
) []*console.HealthCheck {
	return []*console.HealthCheck{
		{
			Key: "E", Word: "schemas", Desc: "check schemas, servers and statements, as galeratop report does; again to end it",
			Cost: "This reads the definition and the statistics of every table. With thousands of tables it takes " +
				"about half a minute, and adds load.",
			Run: func(ctx context.Context, s *model.Snapshot, progress func(string)) (*console.Health, error) {
				found, err := survey(ctx, to, hosts, private, s, nil, nil, func(name string, done, all int) { progress(fmt.Sprintf("schema %d of %d: %s", done+1, all, name)) })
				if err != nil {
					return nil, err
				}
				col.Limits().ApplyAll(found.Findings)
				text := humanize.Count(found.Tables, "table")
				if n := len(found.Gaps); n > 0 {
					text += fmt.Sprintf(", %d not checked: galeratop report lists them", n)
				}
				return ranked(found, text), nil
			},
		},
		{
			Key: "d", Word: "rows", Desc: "compare the rows of all servers, as galeratop verify does; again to end it",
			Cost: "This reads every row of every table, on all nodes at once. On large data it takes hours, loads " +
				"the disks and displaces cached pages. It slows down when a node falls behind.",
			Run: func(ctx context.Context, s *model.Snapshot, progress func(string)) (*console.Health, error) {
				kept := kept(s)
				r, err := verify.Run(ctx, verify.Options{
					From: kept.Last(), Save: kept.Save,
					Driver: to, Latest: func() *model.Snapshot { return col.Await(ctx) }, Private: private,
					Progress: func(now verify.Progress) { progress(now.Line()) },
				})
				if err != nil && r.Rows == 0 && !r.Differs() {
					return nil, err
				}
				_ = r.Record(store, s) // the console says so if the store cannot be written
				found := r.Findings()
				if clearsSplitBrain(s, r) {
					found = append(found, model.Finding{
						Rule: "rows-equal", Level: model.LevelNotice, Title: "The split brain on record left no different rows",
						Why: "All tables were compared on all of its sides.", Do: []string{"galeratop equal takes it off the record."},
					})
				}
				return &console.Health{Findings: found, Summary: r.Line(), Values: !private}, nil
			},
		},
	}
}
