package bundle

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
)

// evidenceAge is how long before its period a bundle looks for hangs. It is often written afterwards, without a recording.
const evidenceAge = 24 * time.Hour

// readEvidence adds what was saved before servers that hung were stopped.
func (b *bundle) readEvidence() {
	if b.Audit == nil {
		return
	}
	all, err := errorlog.ReadEvidence(errorlog.EvidenceDir(b.Audit.Path), cmp.Or(b.Cluster, b.last.Cluster))
	if err != nil {
		b.Missing = append(b.Missing, "the evidence of a hang: "+err.Error())
	}
	for i := range all {
		r := &all[i]
		if r.At.Before(b.From.Add(-evidenceAge)) || r.At.After(b.To.Add(logSlack)) {
			continue
		}
		name := "evidence/" + fileName(r.Node+"-"+r.At.Local().Format("20060102-150405")) + ".txt"
		about := "the state of " + r.Node + " before it was stopped"
		if b.redactor != nil {
			b.redactEvidence(r)
			about += ", without InnoDB's transactions and the lines of the log that may contain data"
		}
		b.files = append(b.files, file{name, about, evidenceText(r)})
	}
}

func (b *bundle) redactEvidence(r *errorlog.Evidence) {
	for i := range r.Processes {
		p := &r.Processes[i]
		p.User, p.Host = b.redactor.User(p.User), b.redactor.Host(p.Host)
		p.Query, p.State = b.redactor.Query(p.Query), b.redactor.Query(p.State)
	}
	for i, why := range r.Missing {
		r.Missing[i] = b.redactor.Error(why)
	}
	var log []string
	for _, line := range r.Log {
		at, text, _ := strings.Cut(line, " ")
		if _, err := time.Parse(time.RFC3339, at); err == nil {
			log = append(log, at+" "+b.redactor.LogLine(text))
		}
	}
	r.Log, r.InnoDB = log, withoutTransactions(r.InnoDB)
}

// withoutTransactions leaves out the sections of InnoDB's status that have statements and rows. A statement can imitate a
// heading, so they reach from the first heading of that kind to the last one of the section after them.
func withoutTransactions(lines []string) []string {
	from := slices.IndexFunc(lines, func(l string) bool { return l == "TRANSACTIONS" || strings.HasPrefix(l, "LATEST ") })
	if from < 0 {
		return nil
	}
	for to := len(lines) - 1; to > from; to-- {
		if lines[to] == "FILE I/O" {
			return slices.Concat(lines[:from], lines[to:])
		}
	}
	return lines[:from]
}

func evidenceText(r *errorlog.Evidence) string {
	processes := make([]string, 0, len(r.Processes))
	for i := range r.Processes {
		p := &r.Processes[i]
		columns := []string{strconv.FormatUint(p.ID, 10), p.User, p.Host, p.DB, p.Command, p.Time.String(), p.State, p.Query}
		processes = append(processes, strings.Join(columns, "\t"))
	}
	var out strings.Builder
	section := func(title string, lines []string) {
		if len(lines) > 0 {
			out.WriteString("==== " + title + "\n" + strings.Join(lines, "\n") + "\n\n")
		}
	}
	section("Not read at "+r.At.Local().Format(time.DateTime), r.Missing)
	section("Process list at "+r.ProcessesAt.Local().Format(time.DateTime), processes)
	section("InnoDB status", r.InnoDB)
	section("Threads on the host", r.Threads)
	section("End of the log", r.Log)
	return out.String()
}
