package salvage

import (
	"bufio"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/model/sqltext"
)

// List is the transactions that are held back.
type List struct {
	Version  int         `json:"version"`
	Lost     *sides.Side `json:"lost"`
	Kept     *sides.Side `json:"kept"`
	Restored []int64     `json:"in_sql"` // seqnos
	Held     []Held      `json:"held_back"`
	Causes   []Cause     `json:"causes"` // the one that holds most back first

	reasons map[int64][]cause // by piece
}

// Cause is what has first held back some pieces of work, and with them those that need them.
type Cause struct {
	Reason       Reason `json:"reason"`
	Why          string `json:"why"`
	Pieces       int    `json:"pieces"`
	Transactions int    `json:"transactions"`
	Example      int64  `json:"example"` // the seqno of a transaction that has this cause
}

// Held is one transaction.
type Held struct {
	Seqno      int64     `json:"seqno"`
	Piece      int64     `json:"piece"` // the seqno of its first transaction
	At         time.Time `json:"at"`
	Reason     Reason    `json:"reason"`
	Why        string    `json:"why"`
	Also       []string  `json:"also,omitempty"` // its further reasons
	Statements []string  `json:"statements"`
	Rows       []HeldRow `json:"rows"`
	KeptRows   []HeldRow `json:"kept_rows,omitempty"` // the kept side's last changes to the same keys
}

// HeldRow has values by the names of their columns, or else by @1, @2 and so on.
type HeldRow struct {
	Table     string             `json:"table"`
	Operation writeset.Operation `json:"operation"`
	Before    map[string]*string `json:"before,omitempty"`
	After     map[string]*string `json:"after,omitempty"`
	columns   []string
}

// List leaves out all values if it is private.
func (p *Plan) List(private bool) *List {
	l := &List{Version: 1, Lost: p.Lost, Kept: p.Kept, Restored: []int64{}, Held: []Held{}, Causes: p.Causes()}
	l.reasons = map[int64][]cause{}
	for _, w := range p.pieces {
		l.reasons[w.name()] = append(l.reasons[w.name()], p.reasonsOf(w)...)
	}
	for _, e := range p.lost.entries {
		c := p.reasonOf(e)
		if c.reason == "" {
			l.Restored = append(l.Restored, e.Seqno)
			continue
		}
		h := Held{
			Seqno: e.Seqno, Piece: p.pieceOf[e.index].name(), At: e.At.UTC(), Reason: c.reason, Why: c.why,
			Statements: e.statements(),
		}
		for _, also := range p.further[e] {
			h.Also = append(h.Also, string(also.reason)+": "+also.why)
		}
		for i := 0; private && i < len(h.Statements); i++ {
			h.Statements[i] = privacy.Form(sqltext.Normalise(h.Statements[i]))
		}
		for _, r := range e.rows {
			h.Rows = append(h.Rows, r.listed(private))
			if theirs := p.clashes[r]; theirs != nil {
				h.KeptRows = append(h.KeptRows, theirs.listed(private))
			}
		}
		l.Held = append(l.Held, h)
	}
	return l
}

// Causes groups the pieces that are held back.
func (p *Plan) Causes() []Cause {
	var groups lists.Groups[cause, *piece]
	for _, w := range p.pieces {
		if w.blamed != nil && w.cause.reason != Skipped {
			groups.Add(w.cause, w)
		}
	}
	causes := make([]Cause, len(groups.Keys))
	for i, c := range groups.Keys {
		causes[i] = Cause{Reason: c.reason, Why: c.why, Pieces: len(groups.Of[c]), Example: groups.Of[c][0].blamed.Seqno}
		for _, w := range groups.Of[c] {
			causes[i].Transactions += len(w.entries)
		}
	}
	slices.SortStableFunc(causes, func(a, b Cause) int { return b.Transactions - a.Transactions })
	return causes
}

// causeTable has the number of pieces for each of the first causes.
func causeTable(causes []Cause, most, width int) string {
	var out strings.Builder
	for _, c := range causes[:min(len(causes), most)] {
		text := fmt.Sprintf("%s: %s (as in seqno %d)", c.Reason, c.Why, c.Example)
		out.WriteString(humanize.Hanging(fmt.Sprintf("%7s  ", humanize.Int(int64(c.Pieces))), model.Printable(text, 0),
			width))
	}
	if len(causes) > most {
		fmt.Fprintf(&out, "%7s  and %s\n", "", humanize.Count(len(causes)-most, "more cause"))
	}
	return out.String()
}

func (r *row) listed(private bool) HeldRow {
	h := HeldRow{Table: r.change.Table.String(), Operation: r.change.Operation}
	if private {
		return h
	}
	h.Before, h.After = map[string]*string{}, map[string]*string{}
	for i, c := range r.table.Columns {
		h.columns = append(h.columns, c.Name)
		if r.Before != nil && !r.Before[i].Absent {
			h.Before[c.Name] = c.shown(r.Before[i])
		}
		if r.After != nil && !r.After[i].Absent {
			h.After[c.Name] = c.shown(r.After[i])
		}
	}
	return h
}

// WriteText writes the list for a person. Errors are those of the writer's Flush.
func (l *List) WriteText(out *bufio.Writer) {
	line := func(text string) { _, _ = out.WriteString(model.Printable(text, 0) + "\n") }
	var held lists.Groups[int64, Held]
	for _, h := range l.Held {
		if h.Reason != Skipped {
			held.Add(h.Piece, h)
		}
	}
	line("Lost, on " + l.Lost.Node + ": " + l.Lost.Line())
	line("Kept, on " + l.Kept.Node + ": " + l.Kept.Line())
	line("")
	if held.Keys == nil {
		line("Nothing is held back.")
		return
	}
	line("Held back: " + pieces(len(held.Keys)) + ". By first cause:")
	const listed, width = 12, 120
	_, _ = out.WriteString(causeTable(l.Causes, listed, width) + "\n")
	line("Each piece follows. lost-rows.sql has its rows and statements (not written with privacy on).")
	for _, name := range held.Keys {
		all := held.Of[name]
		line("")
		line(fmt.Sprintf("piece %d: %s, %s", name, humanize.Count(len(all), "transaction"),
			all[0].At.Format(time.DateTime+" MST")))
		for _, c := range l.reasons[name] {
			line("  " + string(c.reason) + ": " + c.why)
		}
		l.writeRows(line, all)
	}
}

// writeRows sums up what a piece changes, and shows the first rows of the kept side that are in its way.
func (l *List) writeRows(line func(string), held []Held) {
	const mostKept = 3
	var changes lists.Groups[string, HeldRow]
	var kept []HeldRow
	for _, h := range held {
		for _, r := range h.Rows {
			changes.Add(string(r.Operation)+" "+r.Table, r)
		}
		kept = append(kept, h.KeptRows...)
	}
	for _, change := range changes.Keys {
		rows := changes.Of[change]
		count := humanize.Count(len(rows), "row")
		if len(rows) > 1 {
			count += " (all are in held-back.json), the first"
		}
		line("  " + change + ", " + count + rows[0].values())
	}
	for _, r := range kept[:min(len(kept), mostKept)] {
		line("  on " + l.Kept.Node + ": " + string(r.Operation) + " " + r.Table + r.values())
	}
	if changes.Keys == nil && held[0].Statements != nil {
		line("  statement: " + model.Printable(held[0].Statements[0], longestLine))
	}
}

// longestLine bounds the values of a row. The JSON has all.
const longestLine = 160

func (r *HeldRow) values() string {
	const longest = 40
	var out strings.Builder
	for _, name := range r.columns {
		var values []string
		for _, image := range []map[string]*string{r.Before, r.After} {
			if value, present := image[name]; value != nil {
				values = append(values, quote.Shown(model.Printable(*value, longest)))
			} else if present {
				values = append(values, "NULL")
			}
		}
		out.WriteString("  " + name + "=" + strings.Join(slices.Compact(values), " -> "))
	}
	if out.Len() == 0 {
		return ""
	}
	return ": " + model.Printable(strings.TrimSpace(out.String()), longestLine)
}
