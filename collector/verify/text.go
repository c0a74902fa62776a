package verify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// maxSectionLines limits the details in each section of the text; --json has everything. Tables that differ are all named.
const maxSectionLines = 100

// Text renders the result, verdict first. state is a status name of galeratop check.
func Text(cluster, state string, r *Result) string {
	missing := missingText(r.Tables)
	if r.Hidden {
		missing = append(missing, "tables and columns hidden from this account, if any: it was not itself granted SELECT ON *.*")
	}
	var servers []string
	for _, s := range r.Servers {
		if s.Excluded != "" {
			servers = append(servers, s.Name+": "+s.Excluded)
		}
	}
	text := model.Printable(cluster, 200) + ": " + state + ": " + verdictText(r) + "\n" +
		section("Definitions that differ", schemaText(r.Schema)) + section("Rows that differ", rowsText(r.Tables)) +
		section("Servers left out", limited(servers)) + section("Not compared", limited(missing)) +
		section("Rows only counted, which does not prove them equal", limited(countsText(r.Tables)))
	if r.Resumed != nil {
		text += "\nNot read again: " + resumedText(r.Resumed) + ". --fresh reads all of it.\n"
	}
	if r.Interrupted && r.Rows > 0 {
		text += "\nRun the same command again to continue.\n"
	}
	if r.Differs() {
		text += "\n" + strings.Join(remedy(r), "\n") + "\n"
	}
	if clusterUnlikeSource(r) {
		text += strings.Join(sourceCauses(), "\n") + "\n"
	}
	return text
}

func resumedText(t *Resumed) string {
	return fmt.Sprintf("%s in %s, equal when compared between %s and %s", humanize.Count(int(t.Rows), "row"), humanize.Count(t.Tables, "table"),
		t.Began.Local().Format(time.DateTime), t.Left.Local().Format(time.DateTime))
}

// missingText groups the incomplete tables by reason.
func missingText(tables []Table) (out []string) {
	var reasons lists.Groups[string, string]
	for i := range tables {
		for _, why := range tables[i].Missing {
			reasons.Add(why, tables[i].Name)
		}
	}
	for _, why := range reasons.Keys {
		out = append(out, humanize.Some(reasons.Of[why])+": "+why)
	}
	return out
}

// section renders a titled list, or "" if it is empty.
func section(title string, lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString("\n" + title + "\n")
	for _, line := range lines {
		flush := strings.TrimLeft(line, " ")
		text.WriteString("  " + line[:len(line)-len(flush)] + model.Printable(flush, 1000) + "\n")
	}
	return text.String()
}

func limited(lines []string) []string {
	kept := min(len(lines), maxSectionLines)
	return withOmitted(lines[:kept], len(lines)-kept)
}

func withOmitted(lines []string, omitted int) []string {
	if omitted == 0 {
		return lines
	}
	return append(lines, "and "+humanize.Count(omitted, "more line")+", see --json")
}

// schemaText lists the differences; beyond the limit, only the first of each table.
func schemaText(differences []Difference) (out []string) {
	for i, d := range differences {
		if len(out) < maxSectionLines || d.Table != differences[i-1].Table {
			out = append(out, d.Table+", "+d.What+": "+sidesText(d.Sides))
		}
	}
	return withOmitted(out, len(differences)-len(out))
}

// verdictText renders the first line.
func verdictText(r *Result) string {
	equal, differ := 0, 0
	for i := range r.Tables {
		switch r.Tables[i].Verdict {
		case Equal:
			equal++
		case Different:
			differ++
		case NotCompared:
		}
	}
	var parts []string
	if differ > 0 {
		parts = append(parts, "rows differ in "+humanize.Count(differ, "table"))
	}
	if len(r.Schema) > 0 {
		parts = append(parts, "the schema differs in "+humanize.Count(len(r.Schema), "place"))
	}
	if equal > 0 || len(parts) == 0 {
		parts = append(parts, humanize.Count(equal, "table")+" "+humanize.Agree(equal, "is", "are")+" equal")
	}
	if n := r.Incomplete(); n > 0 {
		parts = append(parts, humanize.Count(n, "table")+" could not be compared completely")
	}
	text := strings.Join(parts, ", ")
	if r.Interrupted {
		text = "interrupted: " + text
	}
	return fmt.Sprintf("%s (%s in %s)", text, humanize.Count(int(r.Rows), "row"), humanize.Span(r.Ended.Sub(r.Began)))
}

// sidesText renders sides as: 10 on db1 and db2; 12 on db3.
func sidesText(sides []Side) string {
	parts := make([]string, len(sides))
	for i, s := range sides {
		if parts[i] = s.Has + " on " + humanize.And(s.Servers); s.Has == "" {
			parts[i] = "missing on " + humanize.And(s.Servers)
		}
	}
	return strings.Join(parts, "; ")
}

// rowsText names every table that differs, with examples up to the limit.
func rowsText(tables []Table) (out []string) {
	shown, omitted := 0, 0
	for i := range tables {
		t := &tables[i]
		if t.Verdict != Different {
			continue
		}
		if len(t.Counts) > 0 {
			out = append(out, countText(t))
			continue
		}
		head := t.Name + ": " + humanize.Count(t.Differing, "row")
		switch {
		case t.Differing == 0:
			head = t.Name + ", in rows that no key can name"
		case t.More:
			head += " or more"
		}
		out = append(out, head)
		fit := min(len(t.Examples), maxSectionLines-shown)
		for j := range fit {
			out = append(out, "  "+rowText(&t.Examples[j], t.Differing == 0))
		}
		shown, omitted = shown+fit, omitted+len(t.Examples)-fit
	}
	return withOmitted(out, omitted)
}

// countsText lists the tables that were counted without proof of a difference.
func countsText(tables []Table) (out []string) {
	for i := range tables {
		if t := &tables[i]; len(t.Counts) > 0 && t.Verdict != Different {
			out = append(out, countText(t))
		}
	}
	return out
}

func countText(t *Table) string {
	return t.Name + ", number of rows: " + sidesText(t.CountSides())
}

// rowText renders a row's key and differences.
func rowText(row *Row, several bool) string {
	line := row.Key
	switch {
	case several:
		line = "some rows"
	case line == "":
		line = "a row"
	}
	if len(row.Cells) == 0 {
		return line + ": " + sidesText(row.Sides)
	}
	cells := make([]string, len(row.Cells))
	for i, c := range row.Cells {
		if cells[i] = c.Name; len(c.Sides) > 0 {
			cells[i] += " is " + sidesText(c.Sides)
		}
	}
	if len(row.Cells[0].Sides) == 0 { // with privacy
		line += ": " + sidesText(row.Sides) + "; " + humanize.Agree(len(cells), "column", "columns")
	} else {
		line += ":"
	}
	return line + " " + strings.Join(cells, ", ")
}

// remedy returns advice on making the servers consistent again.
func remedy(r *Result) []string {
	counted, compared := false, len(r.Schema) > 0
	for i := range r.Tables {
		if t := &r.Tables[i]; t.Verdict == Different {
			counted, compared = counted || len(t.Counts) > 0, compared || len(t.Counts) == 0
		}
	}
	switch {
	case !counted:
		return copyRemedy(r)
	case !compared && !r.Split:
		return countRemedy
	}
	return slices.Concat(countRemedy, copyRemedy(r))
}

// countRemedy names no majority: the servers that agree are often those that lack the rows.
var countRemedy = []string{
	"Unless wsrep_mode says so, Galera replicates only InnoDB: rows of other engines stay on the node where they were written.",
	"Where the number of rows differs, save them from every node first: an SST destroys those that only its joiner has.",
	"Then convert the table to InnoDB, empty it, and load the merged rows once.",
}

// clusterUnlikeSource reports whether a cluster differs from its source, which no majority can settle.
func clusterUnlikeSource(r *Result) bool {
	return slices.ContainsFunc(r.UnlikeSource, func(name string) bool { return !slices.Contains(r.Outliers, name) })
}

var sourceRivals = []model.Rival{
	{Cause: "a change never arrived", Check: "the link has a filter or skipped it, or the source did not log it"},
	{Cause: "a client wrote to the cluster", Check: "the cluster's binary log has it, with a member's server_id"},
}

func sourceCauses() []string {
	lines := make([]string, len(sourceRivals))
	for i, rival := range sourceRivals {
		lines[i] = rival.String()
	}
	return lines
}

func sourceRemedy(r *Result) []string {
	return []string{
		humanize.And(r.UnlikeSource) + " " + humanize.Agree(len(r.UnlikeSource), "differs", "differ") +
			" from the source. A cluster is one copy of its source, and cannot outvote it.",
		"Leave the source as it is. Find out why they differ, then correct the rows in the cluster.",
	}
}

func copyRemedy(r *Result) []string {
	if r.Split {
		return []string{
			"A split brain is on record: each side may have confirmed writes that the other lacks, whichever is larger.",
			"galeratop recover (R in the console) shows what each side would lose, and rebuilds the one that you give up.",
		}
	}
	if clusterUnlikeSource(r) {
		return sourceRemedy(r)
	}
	if len(r.Outliers) == 0 {
		return []string{
			"No side has a majority, counting only within a cluster.",
			"Find out which one is right before you change anything.",
		}
	}
	if !slices.ContainsFunc(r.Servers, func(s Server) bool { return s.Excluded == "" && !slices.Contains(r.Outliers, s.Name) }) {
		return []string{
			"Each server differs from the majority somewhere: a copy of any of them would spread its differences.",
			"Fix the tables one by one, each from a server that has the right rows.",
		}
	}
	from := "the majority"
	if len(r.UnlikeSource) == len(r.Outliers) {
		from = "the source"
	}
	text := humanize.And(r.Outliers) + " " + humanize.Agree(len(r.Outliers), "differs", "differ") + " from " + from +
		". Make sure that you need nothing that exists only there;"
	if len(r.Outliers) == 1 {
		return []string{text, "then give it a new copy of the data: by SST if it is a member (a in the console: Force an SST), else from its source."}
	}
	return []string{
		text,
		"then give each a new copy of the data, one after the other, and never from another one named here:",
		"members by SST (a in the console: Force an SST; wsrep_sst_donor names the donor), replicas from their source.",
	}
}

// Line renders p in one line.
func (p Progress) Line() string {
	parts := []string{p.Table}
	if p.Step != "" {
		parts = []string{strings.TrimSpace(p.Step + " " + p.Table)}
	}
	if p.Of > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s", p.Tables, humanize.Count(p.Of, "table")))
	}
	if p.Rows > 0 && p.OfRows > 0 {
		parts = append(parts, humanize.Percent(min(float64(p.Rows)/float64(p.OfRows), 0.99)), humanize.Count(int(p.Rate), "row")+"/s")
		if left := float64(p.OfRows-p.Rows) / max(p.Rate, 1); left > 1 && p.Rows > p.OfRows/100 {
			parts = append(parts, humanize.Span(time.Duration(left)*time.Second)+" left")
		}
	}
	if p.Found > 0 {
		parts = append(parts, humanize.Count(p.Found, "difference"))
	}
	return strings.Join(parts, "  ")
}
