package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/galeratop/galeratop/collector/report"
	"github.com/galeratop/galeratop/ui/config"
	"github.com/galeratop/galeratop/ui/fleet"
)

func exitWith(s fleet.Status) error {
	if s == fleet.OK {
		return nil
	}
	return &exitError{int(s), errSilent}
}

// checkAll is check for several clusters.
func checkAll(
	ctx context.Context, std *streams, res *resolver, fs *pflag.FlagSet, f config.Flags, format string, details bool,
) error {
	all, err := fleetOf(ctx, res, fs, f)
	if err != nil {
		return noVerdict(std, format, err)
	}
	rows := make([]fleet.Row, len(all.names))
	errs := all.each(ctx, len(rows), func(i int, own *App, t *config.Target) error {
		s, _, err := settle(ctx, own.std, own.sessions, t, false)
		if err == nil {
			s = withHungSource(ctx, s, t)
		}
		if err := cmp.Or(context.Cause(ctx), err); err != nil {
			return err
		}
		rows[i] = rowOf(shownByCheck(std, s, t, format), t)
		return nil
	})
	for i, err := range errs {
		if err != nil {
			rows[i] = fleet.Failed(all.names[i], err)
		}
	}
	slices.SortFunc(rows, fleet.WorstFirst)
	if err := writeRows(std.out, rows, format); err != nil {
		return &exitError{exitUnknown, err}
	}
	for _, r := range rows {
		if !details || r.Snapshot == nil {
			continue
		}
		if err := writeDetails(std.out, format, r.Name+": ", r.Name, r.Snapshot); err != nil {
			return &exitError{exitUnknown, err}
		}
	}
	return exitWith(rows[0].Status)
}

// fleetJSON is the result of check --all.
type fleetJSON struct {
	Level    fleet.Status `json:"level"` // the worst of all clusters
	Clusters []fleet.Row  `json:"clusters"`
}

func writeRows(out io.Writer, rows []fleet.Row, format string) error {
	worst := rows[0]
	if format == "json" {
		return json.NewEncoder(out).Encode(fleetJSON{worst.Status, rows})
	}
	var lines strings.Builder
	counts := map[fleet.Status]int{}
	for _, r := range rows {
		counts[r.Status]++
		fmt.Fprintf(&lines, "%s: %s: %s\n", r.Name, r.Status, r.Text)
	}
	text := lines.String()
	if format == "nagios" {
		first, noBar := fleet.Tally(rows), strings.NewReplacer("|", "/").Replace
		if worst.Status != fleet.OK {
			first += "; " + worst.Name + ": " + worst.Text
		}
		text = fmt.Sprintf("GALERA %s - %s | ok=%d warning=%d critical=%d unknown=%d\n%s", strings.ToUpper(worst.Status.String()),
			noBar(first), counts[fleet.OK], counts[fleet.Warning], counts[fleet.Critical], counts[fleet.Unknown], noBar(text))
	}
	_, err := io.WriteString(out, text)
	return err
}

// reportsAtOnce bounds the memory: a report holds the definitions of a whole schema.
const reportsAtOnce = 8

var fleetFormats = map[string]func(*report.Fleet, io.Writer) error{
	"html": (*report.Fleet).HTML, "md": (*report.Fleet).Markdown, "json": (*report.Fleet).JSON,
}

// reportAll writes one page that ranks the reports of several clusters.
func reportAll(
	ctx context.Context, std *streams, res *resolver, fs *pflag.FlagSet, f config.Flags, o reportOptions,
	schemas []string,
) (fleet.Status, error) {
	write := fleetFormats[cmp.Or(o.format, strings.TrimPrefix(filepath.Ext(o.output), "."), "md")]
	if write == nil || o.since != "" || o.resume {
		return 0, usage("--all writes .html, .md or .json, and takes neither --since nor --resume")
	}
	all, err := fleetOf(ctx, res, fs, f)
	if err := cmp.Or(err, checkWritable(o.output)); err != nil {
		return 0, err
	}
	page := &report.Fleet{At: time.Now(), Clusters: make([]report.Ranked, len(all.names))}
	errs := all.each(ctx, reportsAtOnce, func(i int, own *App, t *config.Target) (err error) {
		page.Clusters[i].Report, _, err = gatherReport(ctx, own.std, own.sessions, t, o, schemas)
		return cmp.Or(err, ctx.Err())
	})
	status := map[string]fleet.Status{}
	for i, name := range all.names {
		r := &page.Clusters[i]
		r.Cluster, status[name] = name, fleet.Unknown
		if errs[i] != nil {
			r.Report, r.Error = nil, fleet.Failed(name, errs[i]).Text
		} else if !r.Report.Unknown() {
			status[name] = fleet.Status(exitCodeOf[r.Report.Worst()])
		}
		r.Level = status[name].String()
	}
	slices.SortStableFunc(page.Clusters, func(x, y report.Ranked) int {
		return cmp.Or(status[y.Cluster].Rank()-status[x.Cluster].Rank(), slices.Compare(problems(y.Report), problems(x.Report)))
	})
	return status[page.Clusters[0].Cluster], std.writeTo(o.output, func(w io.Writer) error { return write(page, w) })
}

// problems returns the level of the verdict, and the numbers of critical findings and of warnings. r may be nil.
func problems(r *report.Report) []int {
	if r == nil {
		return nil
	}
	counts := map[fleet.Status]int{}
	for _, f := range slices.Concat(r.Findings, r.Checked.Findings) {
		counts[fleet.Status(exitCodeOf[f.Level])]++
	}
	return []int{exitCodeOf[r.Headline.Level], counts[fleet.Critical], counts[fleet.Warning]}
}
