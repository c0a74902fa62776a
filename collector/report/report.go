package report

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/backup"
	"github.com/galeratop/galeratop/model/headroom"
)

// Version is the version of the JSON format.
const Version = 1

// edition 1 leaves out the cascades to empty tables and those of generated IDs.
const edition = 1

// Report is the health of a cluster at one time. Its JSON form is what a later report is compared with.
type Report struct {
	V        int            `json:"v"`
	Cluster  string         `json:"cluster"`
	At       time.Time      `json:"at"`
	Took     time.Duration  `json:"took_ns"`
	Headline model.Headline `json:"headline"`
	Nodes    []Node         `json:"nodes"`
	Topology []string       `json:"topology,omitempty"`
	Backups  []string       `json:"backups,omitempty"`
	// BackupEnded is when the last known backup ended.
	BackupEnded time.Time       `json:"backup_ended,omitzero"`
	Findings    []model.Finding `json:"findings"` // from the diagnosis rules, as in the console
	Checked     Checked         `json:"checked"`
	Since       *Change         `json:"since,omitempty"`
	// Period is nil without --since, or without a history.
	Period *Period `json:"period,omitempty"`
	// Headroom is what limits growth. It is nil in the reports of earlier versions.
	Headroom *headroom.Load `json:"headroom,omitempty"`
	// Edition rises when a check stops reporting something, so that a comparison does not take that for a repair.
	Edition int `json:"edition,omitempty"`

	limits model.Limits
}

// Node is a server in the report.
type Node struct {
	Name    string        `json:"name"`
	Version string        `json:"version"`
	State   string        `json:"state"`
	Uptime  time.Duration `json:"uptime_ns"`
}

// Checked holds the results that go beyond the console's: schemas and server counters.
type Checked struct {
	Findings []model.Finding  `json:"findings"`
	Sizes    []Size           `json:"sizes"`
	Free     []Free           `json:"free,omitempty"`    // for the servers that report it
	Queries  []servers.Query  `json:"queries,omitempty"` // the costliest
	Figures  []model.Evidence `json:"figures,omitempty"` // per server, for information only
	Schemas  int              `json:"schemas"`           // number read in full
	Tables   int              `json:"tables"`
	Cluster  bool             `json:"cluster"` // the servers form a cluster
	Gaps     []Gap            `json:"gaps"`
}

// Add adds what was found in more schemas.
func (c *Checked) Add(more *Checked) {
	c.Findings, c.Sizes, c.Gaps = append(c.Findings, more.Findings...), append(c.Sizes, more.Sizes...), append(c.Gaps, more.Gaps...)
	c.Schemas, c.Tables = c.Schemas+more.Schemas, c.Tables+more.Tables
}

// Size is how large a table is.
type Size struct {
	Table string `json:"table"`
	Bytes int64  `json:"bytes"`
	Rows  int64  `json:"rows"`
	Empty bool   `json:"empty,omitempty"` // it has no rows, and no writes were counted
	// Traffic is how many rows were read and written since the start of the servers that count them.
	Traffic int64 `json:"traffic_rows,omitempty"`
}

// Free is the free disk space of a server's data directory.
type Free struct {
	Node  string `json:"node"`
	Bytes int64  `json:"bytes"`
}

// Gap is something that could not be read, and so was not checked.
type Gap struct {
	What  string `json:"what"`
	Why   string `json:"why"`
	Grant string `json:"grant,omitempty"` // what the account needs
	// Checks are the IDs of the checks that could not run as a result.
	Checks []string `json:"checks,omitempty"`
	// Tables is true if tables that were asked for may be missing from the report.
	Tables bool `json:"tables,omitempty"`
}

// Unread returns the first gap that keeps tables out of the report, or nil.
func (c *Checked) Unread() *Gap {
	if i := slices.IndexFunc(c.Gaps, func(g Gap) bool { return g.Tables }); i >= 0 {
		return &c.Gaps[i]
	}
	return nil
}

// Unknown reports whether too little was read for the worst finding to be the verdict: tables are missing and nothing is
// wrong with the rest, or no table was read and nothing is critical.
func (r *Report) Unknown() bool {
	worst := r.Worst()
	return r.Checked.Unread() != nil && (worst < model.LevelWarning || (worst < model.LevelCritical && r.Checked.Tables == 0))
}

// Remedy returns the grant that closes the gap or, if there is none, its cause.
func (g *Gap) Remedy() string {
	if g.Grant != "" {
		return "the account needs " + g.Grant
	}
	return g.Why
}

// Of returns the report for a snapshot. The caller fills in Checked.
func Of(s *model.Snapshot) *Report {
	r := &Report{V: Version, Cluster: s.Cluster, At: s.At, Headline: s.Headline, Topology: topology(s), Findings: slices.Clone(s.Findings)}
	r.Edition, r.Backups = edition, backup.Describe(s)
	if _, known := backup.Age(s); known {
		r.BackupEnded = s.Backups.Last.Ended
	}
	for _, n := range s.Nodes {
		out := Node{Name: n.Name, State: "no answer"}
		if n.Sample != nil {
			out.Version = n.Sample.Server.Version
		}
		if n.Up() {
			st := n.Status()
			out.State, out.Uptime = cmp.Or(st.StateComment, "running"), time.Duration(st.Uptime.Or(0))*time.Second
		}
		r.Nodes = append(r.Nodes, out)
	}
	return r
}

// Limit lowers or silences what was checked, and what a comparison adds to it. It settles the levels.
func (r *Report) Limit(limits model.Limits) {
	r.limits = limits
	limits.ApplyAll(r.Checked.Findings)
	r.alignLevels()
}

// Worst returns the highest level of any finding.
func (r *Report) Worst() model.Level {
	worst := r.Headline.Level
	for _, f := range slices.Concat(r.Findings, r.Checked.Findings) {
		worst = max(worst, f.Level)
	}
	return worst
}

// Largest returns the n largest tables.
func (r *Report) Largest(n int) []Size {
	sizes := slices.Clone(r.Checked.Sizes)
	slices.SortStableFunc(sizes, func(a, b Size) int { return cmp.Compare(b.Bytes, a.Bytes) })
	return sizes[:min(n, len(sizes))]
}

// mostFindings bounds an earlier report, whose findings may each be copied and written again.
const mostFindings = 150_000

// Read reads an earlier report.
func Read(in io.Reader) (*Report, error) {
	var r Report
	if err := json.NewDecoder(in).Decode(&r); err != nil {
		return nil, notAReport(err)
	}
	if r.V < 1 || r.V > Version {
		return nil, fmt.Errorf("its format version is %d, but this galeratop reads version %d", r.V, Version)
	}
	if count := len(r.Findings) + len(r.Checked.Findings); count > mostFindings {
		return nil, fmt.Errorf("it has %d findings, and the limit is %d", count, mostFindings)
	}
	return &r, nil
}

func notAReport(err error) error {
	const not = "it is not a report in JSON: "
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf(not+"it has an unexpected value before byte %d", wrong.Offset)
	}
	if wrong, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf(not+"it is malformed at byte %d", wrong.Offset)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New(not + "it is empty or cut off")
	}
	return fmt.Errorf(not+"%w", err)
}

// Document is a report as JSON has it.
type Document struct {
	*Report
	First []Priority `json:"first"` // what to do first
}

// JSON writes the report for programs, and for later comparison.
func (r *Report) JSON(out io.Writer) error {
	e := json.NewEncoder(out)
	e.SetIndent("", " ")
	return e.Encode(Document{r, r.First()})
}

// Summary returns the report in one line.
func (r *Report) Summary() string {
	counts := map[model.Level]int{}
	for _, f := range slices.Concat(r.Findings, r.Checked.Findings) {
		counts[f.Level]++
	}
	text := humanize.Count(r.Checked.Tables, "table") + " in " + humanize.Count(r.Checked.Schemas, "schema") + ": "
	text += fmt.Sprintf("%d critical, %s, %s", counts[model.LevelCritical], humanize.Count(counts[model.LevelWarning], "warning"), humanize.Count(counts[model.LevelNotice], "notice"))
	if n := counts[model.LevelOK]; n > 0 {
		text += fmt.Sprintf(", %d silenced", n)
	}
	if n := len(r.Checked.Gaps); n > 0 {
		text += "; " + humanize.Number(n, "thing was", "things were") + " not checked"
	}
	if g := r.Checked.Unread(); g != nil {
		text = "Tables unknown (" + g.Remedy() + "). Read " + text
	}
	return text
}
