package report

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"github.com/galeratop/galeratop/internal/humanize"
)

// Fleet is one page about several clusters.
type Fleet struct {
	At       time.Time `json:"at"`
	Clusters []Ranked  `json:"clusters"` // the worst first
}

// Ranked is one of them. It has either a report or an error.
type Ranked struct {
	Cluster string  `json:"cluster"`
	Level   string  `json:"level"` // ok, warning, critical or unknown
	Error   string  `json:"error,omitempty"`
	Report  *Report `json:"report,omitempty"`
}

func (r *Ranked) texts() (now, found string, first []Priority) {
	if r.Report == nil {
		return r.Error, "not read", nil
	}
	return r.Report.Headline.Text, r.Report.Summary(), r.Report.First()
}

func (r *Ranked) backupAge() string {
	if r.Report == nil || r.Report.BackupEnded.IsZero() {
		return "unknown"
	}
	return humanize.Roughly(max(r.Report.At.Sub(r.Report.BackupEnded), 0)) + " ago"
}

const (
	fleetTitle = "Health of all clusters"
	fleetHint  = "galeratop report CLUSTER has all findings of one cluster."
)

// JSON writes the ranking with the whole reports.
func (f *Fleet) JSON(out io.Writer) error { return json.NewEncoder(out).Encode(f) }

// Markdown writes the ranking, and what to do first in each cluster.
func (f *Fleet) Markdown(out io.Writer) error {
	var b, todo strings.Builder
	fmt.Fprintf(&b, "# %s\n\n%s. %s\n\n", fleetTitle, f.At.Format(time.DateTime), fleetHint)
	b.WriteString("| cluster | level | now | last backup | found |\n|---|---|---|---|---|\n")
	for _, r := range f.Clusters {
		now, found, first := r.texts()
		row(&b, r.Cluster, r.Level, now, r.backupAge(), found)
		if len(first) > 0 {
			fmt.Fprintf(&todo, "\n## Do first in %s\n\n", cell(r.Cluster))
		}
		for i, t := range first {
			fmt.Fprintf(&todo, "%d. **%s**: %s. %s\n", i+1, t.Level, cell(t.Heading()), cell(strings.Join(t.Do, " ")))
		}
	}
	_, err := io.WriteString(out, b.String()+todo.String())
	return err
}

// HTML writes the same as a self-contained page.
func (f *Fleet) HTML(out io.Writer) error {
	rows, todo := make(g.Group, len(f.Clusters)), make(g.Group, len(f.Clusters))
	for i, r := range f.Clusters {
		now, found, first := r.texts()
		level := h.Td(h.Strong(h.Class(r.Level), g.Text(r.Level)))
		rows[i] = h.Tr(rowHead(r.Cluster), level, textCell(now), textCell(r.backupAge()), textCell(found))
		todo[i] = htmlFirst("Do first in "+r.Cluster, first)
	}
	ranking := table("Clusters", "", g.Group{heads("", "cluster", "level", "now", "last backup", "found")}, rows)
	return writePage(out, fleetTitle, f.At, ranking, h.P(dim(fleetHint)), todo)
}
