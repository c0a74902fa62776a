package salvage

import (
	"bufio"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/internal/writeset"
	"github.com/galeratop/galeratop/internal/writeset/sides"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
	"github.com/galeratop/galeratop/privacy"
	"github.com/galeratop/galeratop/sqltext"
)

// List is the transactions that are held back.
type List struct {
	Version  int         `json:"version"`
	Lost     *sides.Side `json:"lost"`
	Kept     *sides.Side `json:"kept"`
	Restored []int64     `json:"in_sql"` // seqnos
	Held     []Held      `json:"held_back"`
}

// Held is one of them.
type Held struct {
	Seqno      int64     `json:"seqno"`
	At         time.Time `json:"at"`
	Reason     Reason    `json:"reason"`
	Why        string    `json:"why"`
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
	l := &List{Version: 1, Lost: p.Lost, Kept: p.Kept, Restored: []int64{}, Held: []Held{}}
	for _, e := range p.Restored {
		l.Restored = append(l.Restored, e.Seqno)
	}
	for _, e := range p.Held {
		h := Held{Seqno: e.Seqno, At: e.At.UTC(), Reason: e.Reason, Why: e.Why, Statements: slices.Clone(e.Statements)}
		for _, c := range e.Changes {
			h.Statements = append(h.Statements, cmp.Or(c.Statement, "(not recorded)"))
		}
		h.Statements = slices.Compact(h.Statements)
		for i := 0; private && i < len(h.Statements); i++ {
			h.Statements[i] = privacy.Form(sqltext.Normalise(h.Statements[i]))
		}
		for i := range e.rows {
			h.Rows = append(h.Rows, e.rows[i].listed(private))
		}
		for _, r := range slices.Compact(slices.Clone(e.conflicts)) {
			h.KeptRows = append(h.KeptRows, r.listed(private))
		}
		l.Held = append(l.Held, h)
	}
	return l
}

func (r *row) listed(private bool) HeldRow {
	h := HeldRow{Table: r.change.Table.String(), Operation: r.change.Operation}
	if private {
		return h
	}
	h.Before, h.After = map[string]*string{}, map[string]*string{}
	for i := range r.last() {
		c := &Column{Name: fmt.Sprint("@", i+1)}
		if r.table != nil {
			c = &r.table.Columns[i]
		}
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
	line("Held back: " + phrase.Count(len(l.Held), "transaction") + ". Decide on each by hand.")
	line("Lost, on " + l.Lost.Node + ": " + l.Lost.Line())
	line("Kept, on " + l.Kept.Node + ": " + l.Kept.Line())
	for _, h := range l.Held {
		line("")
		line(fmt.Sprintf("seqno %d, %s, %s: %s", h.Seqno, h.At.Format(time.DateTime+" MST"), h.Reason, h.Why))
		for _, text := range h.Statements {
			line("  statement: " + text)
		}
		for _, r := range h.Rows {
			line("  " + string(r.Operation) + " " + r.Table + r.values())
		}
		for _, r := range h.KeptRows {
			line("  on " + l.Kept.Node + ": " + string(r.Operation) + " " + r.Table + r.values())
		}
	}
}

func (r *HeldRow) values() string {
	const longest = 200 // the JSON has all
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
	return out.String()
}
