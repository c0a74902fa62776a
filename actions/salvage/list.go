package salvage

import (
	"bufio"
	"bytes"
	"encoding/json"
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

// List is the transactions that are held back. It is written in portions, and never held whole.
type List struct {
	Version  int         `json:"version"`
	Lost     *sides.Side `json:"lost"`
	Kept     *sides.Side `json:"kept"`
	Restored []int64     `json:"in_sql"` // seqnos
	Held     []Held      `json:"held_back"`
	Causes   []Cause     `json:"causes"` // the one that holds most back first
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
	KeptRows   []HeldRow `json:"kept_rows,omitzero"` // the kept side's last changes to the same keys
}

// HeldRow has values by the names of their columns, or else by @1, @2 and so on.
type HeldRow struct {
	Table     string             `json:"table"`
	Operation writeset.Operation `json:"operation"`
	Before    map[string]*string `json:"before,omitempty"`
	After     map[string]*string `json:"after,omitempty"`
	columns   []string
}

// writeJSON writes the List. It leaves out all values if that is private.
func (p *Plan) writeJSON(out *bufio.Writer, private bool) {
	l := &List{Version: 1, Lost: p.Lost, Kept: p.Kept, Restored: []int64{}, Held: []Held{}, Causes: p.Causes()}
	var held []*entry
	for _, e := range p.lost.entries {
		if p.reasonOf(e).reason == "" {
			l.Restored = append(l.Restored, e.Seqno)
		} else {
			held = append(held, e)
		}
	}
	writeRow := func(r *row) { _, _ = out.Write(encoded(r.listed(private))) }
	rest := fill(out, encoded(l), "held_back", held, func(e *entry) {
		kept := p.keptRows(e)
		rest := fill(out, encoded(p.listed(e, len(kept) > 0, private)), "rows", e.rows, writeRow)
		_, _ = out.Write(fill(out, rest, "kept_rows", kept, writeRow))
	})
	_, _ = out.Write(append(rest, '\n'))
}

func encoded[T *List | Held | HeldRow](value T) []byte {
	text, _ := json.Marshal(value) //nolint:errchkjson // these types have nothing that JSON refuses
	return text
}

// fill writes JSON up to the empty list of a key, and the items into that. It returns what is left to write.
func fill[T any](out *bufio.Writer, text []byte, key string, items []T, write func(T)) (rest []byte) {
	if len(items) == 0 {
		return text
	}
	start := `"` + key + `":[` // no string can have this, since its quotes are escaped
	before, rest, _ := bytes.Cut(text, []byte(start))
	_, _ = out.WriteString(string(before) + start)
	for i, item := range items {
		if i > 0 {
			_ = out.WriteByte(',')
		}
		write(item)
	}
	return rest
}

// listed has empty lists where there are rows to fill in.
func (p *Plan) listed(e *entry, clashes, private bool) Held {
	c := p.reasonOf(e)
	h := Held{
		Seqno: e.Seqno, Piece: p.pieceOf[e.index].name(), At: e.At.UTC(), Reason: c.reason, Why: c.why,
		Statements: e.shownStatements(private),
	}
	for i, also := range p.causes[e.index] {
		if i > 0 {
			h.Also = append(h.Also, string(also.reason)+": "+also.why)
		}
	}
	if len(e.rows) > 0 {
		h.Rows = []HeldRow{}
	}
	if clashes {
		h.KeptRows = []HeldRow{}
	}
	return h
}

func (e *entry) shownStatements(private bool) []string {
	all := statementsOf(e.Transaction)
	for i := 0; private && i < len(all); i++ {
		all[i] = privacy.Form(sqltext.Normalise(all[i]))
	}
	return all
}

func (p *Plan) keptRows(e *entry) (kept []*row) {
	for _, r := range e.rows {
		if !r.table.Sequence && p.clashes[r.order] != nil {
			kept = append(kept, p.clashes[r.order])
		}
	}
	return kept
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
		if r.Before != none && !r.at(r.Before, i).Absent {
			h.Before[c.Name] = c.shown(r.at(r.Before, i))
		}
		if r.After != none && !r.at(r.After, i).Absent {
			h.After[c.Name] = c.shown(r.at(r.After, i))
		}
	}
	return h
}

// writeText writes the list for a person.
func (p *Plan) writeText(out *bufio.Writer, private bool) {
	line := func(text string) { _, _ = out.WriteString(model.Printable(text, 0) + "\n") }
	var held lists.Groups[int64, *entry]
	for _, e := range p.lost.entries {
		if reason := p.reasonOf(e).reason; reason != "" && reason != Skipped {
			held.Add(p.pieceOf[e.index].name(), e)
		}
	}
	var named lists.Groups[int64, *piece] // transactions without a seqno of their own share a name
	for _, w := range p.pieces {
		named.Add(w.name(), w)
	}
	line("Lost, on " + p.Lost.Node + ": " + p.Lost.Line())
	line("Kept, on " + p.Kept.Node + ": " + p.Kept.Line())
	line("")
	if held.Keys == nil {
		line("Nothing is held back.")
		return
	}
	line("Held back: " + pieces(len(held.Keys)) + ". By first cause:")
	const listed, width = 12, 120
	_, _ = out.WriteString(causeTable(p.Causes(), listed, width) + "\n")
	line("Each piece follows. lost-rows.sql has its rows and statements (not written with privacy on).")
	for _, name := range held.Keys {
		all := held.Of[name]
		line("")
		line(fmt.Sprintf("piece %d: %s, %s", name, humanize.Count(len(all), "transaction"),
			all[0].At.UTC().Format(time.DateTime+" MST")))
		for _, w := range named.Of[name] {
			for _, c := range p.reasonsOf(w) {
				line("  " + string(c.reason) + ": " + c.why)
			}
		}
		p.sumUp(line, all, private)
	}
}

// sumUp says what a piece changes, and shows the first rows of the kept side that are in its way.
func (p *Plan) sumUp(line func(string), held []*entry, private bool) {
	const mostKept = 3
	var changes lists.Groups[string, *row]
	kept := make([]*row, 0, len(held))
	for _, e := range held {
		for _, r := range e.rows {
			changes.Add(r.action(), r)
		}
		kept = append(kept, p.keptRows(e)...)
	}
	for _, change := range changes.Keys {
		rows := changes.Of[change]
		count := humanize.Count(len(rows), "row")
		if len(rows) > 1 {
			count += " (all are in held-back.json), the first"
		}
		line("  " + change + ", " + count + rows[0].listed(private).values())
	}
	for _, r := range kept[:min(len(kept), mostKept)] {
		line("  on " + p.Kept.Node + ": " + r.action() + r.listed(private).values())
	}
	if changes.Keys != nil {
		return
	}
	if statements := held[0].shownStatements(private); statements != nil {
		line("  statement: " + model.Printable(statements[0], longestLine))
	}
}

func (r *row) action() string { return string(r.change.Operation) + " " + r.change.Table.String() }

// longestLine bounds the values of a row. The JSON has all.
const longestLine = 160

func (r HeldRow) values() string {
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
