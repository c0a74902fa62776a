package writeset

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/heavy"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Summary adds up transactions in bounded memory. It has no values.
type Summary struct {
	Version int       `json:"version"`
	From    time.Time `json:"from,omitzero"`
	To      time.Time `json:"to,omitzero"`
	Count
	Tables     []*Count `json:"tables"`
	Statements []*Count `json:"statements"`
	Nodes      []*Count `json:"nodes"`
	Largest    []Large  `json:"largest"` // by rows
	// Has are the seqnos that could be read, in the period or not. Lacks are the missing ones that may be in it.
	Has   Ranges   `json:"has"`
	Lacks Ranges   `json:"lacks"`
	Notes []string `json:"notes,omitempty"`

	tables, statements, nodes counts
	names                     map[string]string
	forms                     sqltext.Forms
	added, undecoded, local   int
}

// Large is a transaction with many rows. Table and Operation are those of its first change.
type Large struct {
	Seqno      int64     `json:"seqno"`
	Unnumbered bool      `json:"unnumbered,omitempty"` // Seqno only tells where it lies
	At         time.Time `json:"at"`
	Rows       int       `json:"rows"`
	Table      string    `json:"table"`
	Operation  Operation `json:"operation"`
}

// Count is the writes to one table, of one statement or from one node.
type Count struct {
	Name         string `json:"name,omitempty"`
	Transactions int    `json:"transactions"`
	Inserted     int    `json:"inserted"`
	Updated      int    `json:"updated"`
	Deleted      int    `json:"deleted"`
	Bytes        int    `json:"bytes"` // of the rows
	last         int    // the transaction that was counted last
	credit       heavy.Credit
}

// counts keeps the names with the most bytes, and sums up the others.
type counts struct {
	byName map[string]*Count
	kept   []*Count
	others Count
	credit heavy.Credit
}

const schemaChanges = "(schemas and accounts)"

// NewSummary returns an empty one.
func NewSummary() *Summary {
	return &Summary{Version: 1, Largest: []Large{}, names: map[string]string{}}
}

func (all *counts) of(name string) *Count {
	const most, longest = 5000, 2 << 10
	name = name[:min(len(name), longest)]
	if c := all.byName[name]; c != nil {
		return c
	}
	if all.byName == nil {
		all.byName = map[string]*Count{}
	}
	if len(all.kept) == most {
		all.keep(most / 2)
	}
	c := &Count{Name: strings.Clone(name), credit: all.credit}
	all.byName[c.Name], all.kept = c, append(all.kept, c)
	return c
}

func (all *counts) keep(most int) {
	weight := func(c *Count) (float64, heavy.Credit) { return float64(c.Bytes), c.credit }
	for _, c := range heavy.Forget(all.kept, most, &all.credit, weight) {
		all.others.Transactions += c.Transactions
		all.others.Inserted += c.Inserted
		all.others.Updated += c.Updated
		all.others.Deleted += c.Deleted
		all.others.Bytes += c.Bytes
		delete(all.byName, c.Name)
	}
	all.kept = slices.DeleteFunc(all.kept, func(c *Count) bool { return all.byName[c.Name] == nil })
}

// Learn takes the names of members, by their Origin.
func (s *Summary) Learn(members map[string]string) { maps.Copy(s.names, members) }

// Add counts a transaction.
func (s *Summary) Add(t *Transaction) {
	if !t.Writes() {
		return
	}
	s.added++
	s.rank(t)
	if t.Local {
		s.local++
	}
	if s.From.IsZero() || t.At.Before(s.From) {
		s.From = t.At
	}
	if t.At.After(s.To) {
		s.To = t.At
	}
	add := func(table, form string, c *Change) {
		for _, sum := range []*Count{&s.Count, s.tables.of(table), s.statements.of(form), s.nodes.of(t.Origin)} {
			sum.add(s.added, c)
		}
	}
	text, form := "", "(not recorded)"
	for i := range t.Changes {
		c := &t.Changes[i]
		if c.Statement != text {
			text, form = c.Statement, s.forms.Of(c.Statement)
		}
		add(c.Table.String(), form, c)
	}
	for _, text := range t.Statements {
		add(schemaChanges, s.forms.Of(text), &Change{})
	}
	if t.Undecoded != "" {
		s.undecoded++
		s.add(s.added, &Change{})
	}
}

func (s *Summary) rank(t *Transaction) {
	const listed = 5
	large := Large{Seqno: t.Seqno, Unnumbered: t.Ordinal > 0, At: t.At}
	for i := range t.Changes {
		large.Rows += t.Changes[i].Count
	}
	at, _ := slices.BinarySearchFunc(s.Largest, large, func(a, b Large) int {
		return cmp.Or(b.Rows-a.Rows, cmp.Compare(a.Seqno, b.Seqno))
	})
	if large.Rows == 0 || at == listed {
		return
	}
	large.Table, large.Operation = t.Changes[0].Table.String(), t.Changes[0].Operation
	s.Largest = slices.Insert(s.Largest[:min(len(s.Largest), listed-1)], at, large)
}

func (c *Count) add(transaction int, change *Change) {
	if c.last != transaction {
		c.last = transaction
		c.Transactions++
	}
	c.Bytes += len(change.Data)
	switch change.Operation {
	case Insert:
		c.Inserted += change.Count
	case Update:
		c.Updated += change.Count
	case Delete:
		c.Deleted += change.Count
	}
}

// Finish sorts the counts by their bytes. Privacy masks account names.
func (s *Summary) Finish(private bool) {
	sorted := func(all counts, name func(string) string) []*Count {
		list := make([]*Count, 0, len(all.kept)+1)
		for key, c := range all.byName {
			c.Name = model.Printable(name(key), 0)
			list = append(list, c)
		}
		if others := all.others; others.Transactions > 0 {
			others.Name = "(others)"
			others.Transactions = min(others.Transactions, s.Transactions) // they may share some
			list = append(list, &others)
		}
		slices.SortFunc(list, func(a, b *Count) int { return cmp.Or(b.Bytes-a.Bytes, cmp.Compare(a.Name, b.Name)) })
		return list
	}
	statement := strings.TrimSpace
	if private {
		statement = privacy.Form
	}
	s.Tables, s.Statements = sorted(s.tables, strings.TrimSpace), sorted(s.statements, statement)
	s.Nodes = sorted(s.nodes, func(origin string) string {
		return cmp.Or(s.names[origin], fmt.Sprintf("%.4x", origin), "(not recorded)")
	})
	if s.tables.others.Transactions+s.statements.others.Transactions > 0 {
		s.Notes = append(s.Notes, "(others) sums the smallest, and may have the first writes of some that are listed.")
	}
	if s.undecoded > 0 {
		s.Notes = append(s.Notes, "Some rows of "+humanize.Count(s.undecoded, "transaction")+" could not be decoded.")
	}
	if s.local > 0 {
		s.Notes = append(s.Notes, "Counted, but written on this node only: "+humanize.Count(s.local, "transaction")+".")
	}
}

// Line is the summary for a choice between sides.
func (s *Summary) Line() string {
	const named = 4
	if s.Transactions == 0 {
		return "no transactions"
	}
	var tables []string
	for _, c := range s.Tables[:min(len(s.Tables), named)] {
		var counts []string
		for i, rows := range []int{c.Inserted, c.Deleted, c.Updated} {
			if rows > 0 {
				counts = append(counts, fmt.Sprintf([]string{"+%d", "%d deleted", "%d changed"}[i], rows))
			}
		}
		tables = append(tables, strings.TrimSpace(c.Name+" "+strings.Join(counts, " and ")))
	}
	if len(s.Tables) > named {
		tables = append(tables, humanize.Count(len(s.Tables)-named, "more table"))
	}
	return s.period(time.Local) + "; " + strings.Join(tables, ", ")
}

func (s *Summary) period(zone *time.Location) string {
	from, to := s.From.In(zone).Format(time.DateTime), s.To.In(zone).Format(time.DateTime)
	to = strings.TrimPrefix(to, from[:len(time.DateOnly)+1])
	return humanize.Count(s.Transactions, "transaction") + ", " + from + " to " + to
}

// coverage says which seqnos were read. That the oldest are gone is usual, and must not read like damage.
func (s *Summary) coverage() string {
	text, gaps := "Seqnos read: "+s.Has.String()+".", s.Lacks
	if len(gaps) > 0 && gaps[0].Last < s.Has.Span().First {
		text, gaps = text+" The files do not reach further back.", gaps[1:]
	}
	if len(gaps) > 0 {
		text += " Missing: " + gaps.String() + "."
	}
	return text
}

// Text renders the first of each list.
func (s *Summary) Text(zone *time.Location, width int) string {
	const listed, format, figures = 15, "%7v %8v %8v %8v %9v  ", 46
	title := "No transactions."
	if s.Transactions > 0 {
		title = s.period(zone) + s.To.In(zone).Format(" MST.")
	}
	var out strings.Builder
	for _, line := range append([]string{title, s.coverage()}, s.Notes...) {
		out.WriteString(humanize.Hanging("", line, width))
	}
	for i, list := range [][]*Count{s.Nodes, s.Tables, s.Statements} {
		if len(list) > 0 {
			fmt.Fprintf(&out, "\n"+format+"%s\n", "trx", "inserted", "updated", "deleted", "bytes",
				[]string{"written on", "table", "statement"}[i])
		}
		for _, c := range list[:min(len(list), listed)] {
			label := fmt.Sprintf(format, c.Transactions, c.Inserted, c.Updated, c.Deleted, humanize.Bytes(int64(c.Bytes)))
			out.WriteString(humanize.Hanging(label, model.Printable(sqltext.Brief(c.Name), 3*max(width-figures, 1)), width))
		}
		if len(list) > listed {
			fmt.Fprintf(&out, "%*sand %d more\n", figures, "", len(list)-listed)
		}
	}
	s.writeLargest(&out, zone, width)
	return out.String()
}

func (s *Summary) writeLargest(out *strings.Builder, zone *time.Location, width int) {
	const format = "%14v %9v  %-19v  "
	if len(s.Largest) > 0 {
		fmt.Fprintf(out, "\n"+format+"largest transactions\n", "seqno", "rows", "committed")
	}
	for _, t := range s.Largest {
		seqno := strconv.FormatInt(t.Seqno, 10)
		if t.Unnumbered {
			seqno = "after " + seqno
		}
		label := fmt.Sprintf(format, seqno, t.Rows, t.At.In(zone).Format(time.DateTime))
		out.WriteString(humanize.Hanging(label, string(t.Operation)+" "+t.Table, width))
	}
}
