package salvage

import (
	"bufio"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Result is a folder of files, and what is said about them.
type Result struct {
	Dir      string
	Plan     *Plan
	Proposal *Proposal // may be nil
	Private  bool      // then there are only lists, without values
}

const rowsFile = "lost-rows.sql"

// Begin writes the lost rows, before anything that could fail for lack of memory. It returns their path, or nothing if
// the result is private.
func (r *Result) Begin(s *Reading) (path string, err error) {
	if err := os.MkdirAll(r.Dir, 0o700); err != nil || r.Private {
		return "", err
	}
	return r.path(rowsFile), r.create(rowsFile, s.WriteUndecidedRows)
}

// Finish writes the other files, and replaces the lost rows in one step with the same rows and their fates.
func (r *Result) Finish() (err error) {
	write := func(name string, content func(*bufio.Writer)) {
		if err == nil {
			err = r.create(name, content)
		}
	}
	write("held-back.txt", func(out *bufio.Writer) { r.Plan.writeText(out, r.Private) })
	write("held-back.json", func(out *bufio.Writer) { r.Plan.writeJSON(out, r.Private) })
	if r.Proposal != nil {
		write("rules.toml", r.Proposal.Write)
	}
	if r.Private {
		return err
	}
	write("restore.sql", r.Plan.WriteSQL)
	if err != nil {
		return err
	}
	return r.replace(rowsFile, r.Plan.WriteRows)
}

// create overwrites nothing: a person may have edited an earlier result.
func (r *Result) create(name string, content func(*bufio.Writer)) error {
	if _, err := os.Lstat(r.path(name)); err == nil {
		return &os.PathError{Op: "create", Path: r.path(name), Err: os.ErrExist}
	}
	return r.replace(name, content)
}

// replace gives a file its name only once it is whole, since the process may end at any time.
func (r *Result) replace(name string, content func(*bufio.Writer)) error {
	file, err := os.OpenFile(r.path(name+".incomplete"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(file)
	content(out)
	if err := cmp.Or(out.Flush(), file.Sync(), file.Close()); err != nil {
		_ = os.Remove(file.Name()) // the first error says more
		return err
	}
	return os.Rename(file.Name(), r.path(name))
}

// writeAll leaves errors to the writer's Flush.
func writeAll(out *bufio.Writer, texts ...string) {
	for _, text := range texts {
		_, _ = out.WriteString(text)
	}
}

func (r *Result) path(name string) string { return filepath.Join(r.Dir, name) }

// Report fits a screen.
func (r *Result) Report(width int) string {
	const listed = 4
	p, causes := r.Plan, r.Plan.Causes()
	var out strings.Builder
	say := func(lines ...string) {
		for _, line := range lines {
			out.WriteString(humanize.Hanging("", model.Printable(line, 0), width))
		}
	}
	say("Lost, on "+strings.TrimSuffix(p.Lost.Node+" of "+p.Cluster, " of ")+": "+p.Lost.Line(),
		"Kept, on "+p.Kept.Node+": "+p.Kept.Line())
	say(slices.Concat(p.Lost.Notes, p.Kept.Notes)...)
	out.WriteString("\n")
	restored, transactions := p.Restored()
	fits := fmt.Sprintf("Can be restored: %s (%s)", pieces(restored), humanize.Count(transactions, "transaction"))
	if r.Private {
		say(fits + ", but privacy mode writes no SQL.")
	} else {
		say("All lost rows: "+r.path(rowsFile)+" loads them into the schema "+p.RowsSchema()+".",
			fits+", in "+r.path("restore.sql")+".")
	}
	if skipped, _ := p.count(Skipped); skipped > 0 {
		say("Skipped by the rules, or without effect: " + pieces(skipped) + ".")
	}
	say("Held back: " + pieces(p.held()) + ", in " + r.path("held-back.txt") + ".")
	out.WriteString(causeTable(causes, listed, width) + "\n")
	if unmatched := p.unmatched(); unmatched != nil && !r.Private {
		say("No lost row matches " + humanize.Some(unmatched) + ". Write a value without quotes, and in its exact case.")
	}
	say(r.advice(causes, transactions)...)
	if transactions > 0 && !r.Private { // on one line, to be copied
		say("Then, to restore, run this with a Synced node as the server:")
		out.WriteString("  " + model.Printable("mariadb --binary-mode < "+quote.Shell(r.path("restore.sql")), 0) + "\n")
	}
	return out.String()
}

func (r *Result) advice(causes []Cause, restored int) (lines []string) {
	has := func(reason Reason) bool {
		return slices.ContainsFunc(causes, func(c Cause) bool { return c.Reason == reason })
	}
	withRules := 0
	if r.Proposal != nil {
		withRules = r.Proposal.settled
	}
	if withRules > r.Plan.settled() {
		lines = append(lines, fmt.Sprintf("With the proposed rules, %d %% of the transactions are restored or skipped. "+
			"Review %[2]s, and run this again with --rules %[2]s and a new --output.",
			100*withRules/len(r.Plan.lost.entries), r.path("rules.toml")))
	}
	if r.Proposal != nil && r.Proposal.held > 0 && r.Proposal.questions() > 0 {
		lines = append(lines, r.path("rules.toml")+" has "+humanize.Count(r.Proposal.questions(), "open question")+
			". Each answer may bring more back.")
	}
	if caches := r.Plan.ruleList.skippedCaches(); caches != nil && restored > 0 {
		lines = append(lines,
			"After the restore, empty the application's cache: "+humanize.Some(caches)+" may have old data.")
	}
	if slices.Contains(r.Plan.moves, true) && restored > 0 {
		lines = append(lines, "Rows whose ids are taken get new ones. The table "+idsTable+" will list the old and the new.")
	}
	if has(NoDefinition) {
		lines = append(lines, "The definitions of some tables are unknown. Run this again with --ssh HOST, "+
			"or with the cluster and an account that has PROCESS, SELECT and TRIGGER.")
	}
	if has(Gap) {
		lines = append(lines, "--despite-gaps writes SQL for more of them, but orders and the like may then be incomplete.")
	}
	if r.Plan.Losses != nil && !r.Plan.isComplete() {
		lines = append(lines, "These files do not bring all back, so the warning stays until you run salvage --dismiss.")
	}
	return append(lines, "Nothing was changed. Review the files: galeratop does not know your business rules.")
}

// skippedCaches returns the tables whose skipped changes may have invalidated a cache.
func (rules Rules) skippedCaches() (tables []string) {
	for _, r := range rules {
		for _, s := range r.selectors {
			name := strings.ToLower(r.table.Table + s.value)
			if r.action == skip && s.column == nil && (strings.Contains(name, "cache") || strings.Contains(name, "transient")) {
				tables = lists.AppendNew(tables, r.table.String())
			}
		}
	}
	return tables
}
