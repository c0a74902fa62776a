package salvage

import (
	"bufio"
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
)

const rowsPreamble = `-- The rows of %s, before and after their change, in a schema of their own.
-- It loads into any MariaDB or MySQL, touches no other schema, and may be loaded again:
--     mariadb --binary-mode < FILE
-- Each table is named after the one that was changed. Times are UTC. Rows that a foreign key changed by cascade are in
-- no write-set, and so not here.

SET NAMES utf8mb4;
SET SESSION sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00';
CREATE DATABASE IF NOT EXISTS %[2]s CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci;
`

const (
	fateColumns = "_seqno BIGINT, _at DATETIME, _piece BIGINT, _reason VARCHAR(20)"
	rowColumns  = "_row BIGINT NOT NULL, _image ENUM('before', 'after') NOT NULL, _operation VARCHAR(6), " + fateColumns
)

// RowsSchema is the same for the same transactions.
func (s *Saved) RowsSchema() string {
	sum := crc32.NewIEEE()
	for _, t := range s.Lost.Transactions {
		_, _ = sum.Write([]byte((&entry{Transaction: t}).ledgerID()))
	}
	return fmt.Sprintf("galeratop_lost_%08x", sum.Sum32())
}

// fate has the SQL values of _piece and _reason, and that of why.
type fate struct{ columns, why string }

// fateFinder is asked by the index of a transaction, and the order of one of its rows or else -1.
type fateFinder func(index, order int) fate

// undecided is for the time before there is a plan. An empty reason would say that a row is restored.
func undecided(_, _ int) fate { return fate{"NULL, NULL", "NULL"} }

// WriteRows writes SQL that loads all lost rows, with their fate. Errors are those of the writer's Flush.
func (p *Plan) WriteRows(out *bufio.Writer) {
	p.writeRows(out, func(index, order int) fate {
		c := p.reasonOf(p.lost.entries[index])
		if order >= 0 && p.leavesOut(p.lost.rows[order]) {
			c.reason = Skipped
		}
		return fate{fmt.Sprintf("%d, '%s'", p.pieceOf[index].name(), c.reason), quote.Literal(c.why)}
	})
}

// WriteRows does the same for transactions that were not lost, so that nothing is decided.
func (s *Reading) WriteRows(out *bufio.Writer) {
	s.writeRows(out, func(index, _ int) fate { return fate{fmt.Sprint(s.Lost.Transactions[index].Seqno, ", ''"), "''"} })
}

// WriteUndecidedRows is for lost rows without a plan.
func (s *Reading) WriteUndecidedRows(out *bufio.Writer) { s.writeRows(out, undecided) }

// batch is a change, with the index of its transaction and the order of its first row.
type batch struct {
	change       *writeset.Change
	index, order int
}

// writeRows decodes one change at a time: once to find its table, and again when it is that table's turn.
func (s *Reading) writeRows(out *bufio.Writer, fateOf fateFinder) {
	schema, all, decode := s.RowsSchema(), s.Lost.Transactions, s.newDecoder()
	_, _ = fmt.Fprintf(out, rowsPreamble, humanize.Count(len(all), "transaction"), quote.Name(schema))
	var tables lists.Groups[*Definition, batch]
	log := newLoader(out, quote.Name(schema, "transactions"),
		"_number BIGINT PRIMARY KEY, "+fateColumns+", why TEXT, connection BIGINT UNSIGNED, statements LONGTEXT")
	order := 0
	for index, t := range all {
		f := fateOf(index, -1)
		log.add(fmt.Sprintf("%d, %s, %s, %s, %d, %s", index+1, seqnoAndTime(t), f.columns, f.why, t.Client.Connection,
			quote.Literal(excerpt(statementsOf(t)))))
		for i := range t.Changes {
			if rows := decode.glance(&t.Changes[i]); len(rows) > 0 && !rows[0].table.Sequence {
				tables.Add(rows[0].table, batch{&t.Changes[i], index, order})
				order += len(rows)
			}
		}
	}
	log.end()
	used := map[string]bool{}
	for _, d := range tables.Keys {
		table := newLoader(out, quote.Name(schema, d.unusedName(used)), definitionOf(d.Columns))
		for _, b := range tables.Of[d] {
			for i, r := range decode.glance(b.change) {
				r.order = b.order + i
				table.addImages(&r, seqnoAndTime(all[b.index])+", "+fateOf(b.index, r.order).columns)
			}
		}
		table.end()
	}
}

func seqnoAndTime(t *writeset.Transaction) string {
	return fmt.Sprintf("%d, '%s'", t.Seqno, t.At.UTC().Format(time.DateTime))
}

func excerpt(statements []string) string {
	const most = 100
	return strings.Join(statements[:min(len(statements), most)], ";\n")
}

// unusedName numbers a table whose name is too long, or whose rows are from before and after an ALTER.
func (d *Definition) unusedName(used map[string]bool) string {
	name := d.String()
	if !fitsAsName(name) || used[strings.ToLower(name)] {
		start, suffix := []rune(name), fmt.Sprint("~", len(used))
		for !fitsAsName(string(start) + suffix) {
			start = start[:len(start)-1]
		}
		name = string(start) + suffix
	}
	used[strings.ToLower(name)] = true
	return name
}

var plainInFile = lazy.Regexp(`\w`)

// fitsAsName also counts the bytes of the table's file name, where other characters than these take five.
func fitsAsName(name string) bool {
	const mostCharacters, mostBytes, escaped = 64, 240, 5
	all, plain := utf8.RuneCountInString(name), len(plainInFile().FindAllString(name, -1))
	return all <= mostCharacters && plain+escaped*(all-plain) <= mostBytes
}

var (
	portable = lazy.Regexp(`^((tiny|small|medium|big)?int|decimal|float|double|year|date|datetime|time|` +
		`(var)?(char|binary)|(tiny|medium|long)?(text|blob))(\(\d+(,\d+)?\))?( unsigned)?( |$)`)
	isShownAsText = nameTest(`^(enum|set|uuid|inet|json)`)
	unicodeSet    = lazy.Regexp(`^(utf|ucs)\w+$`)
	ownName       = lazy.Regexp(`(?i)^_+(row|image|operation|seqno|at|piece|reason)$`)
)

// portableType is one that MariaDB and MySQL both have, without defaults, checks or keys.
func (c *Column) portableType() string {
	full := strings.Replace(c.Type, "timestamp", "datetime", 1)
	switch plain := strings.TrimSpace(portable().FindString(full)); {
	case isShownAsText(full):
		return "longtext"
	case strings.HasPrefix(full, "bit"):
		return "bigint unsigned"
	case plain == "":
		return "longblob"
	case unicodeSet().MatchString(c.Charset): // its default collation differs between a client and an applier
		return plain + " CHARACTER SET " + c.Charset + " COLLATE " + c.Charset + "_general_ci"
	case charsetName().MatchString(c.Charset):
		return plain + " CHARACTER SET " + c.Charset
	default:
		return plain
	}
}

func definitionOf(columns []*Column) string {
	parts := []string{rowColumns}
	for _, c := range columns {
		name := c.Name
		if ownName().MatchString(name) {
			name = "_" + name
		}
		parts = append(parts, quote.Name(name)+" "+c.portableType())
	}
	return strings.Join(append(parts, "PRIMARY KEY (_row, _image)"), ",\n  ")
}

func (r *row) portableValues(image image) string {
	var out strings.Builder
	for i, c := range r.table.Columns {
		switch v := r.at(image, i); {
		case v.Absent || v.Null:
			out.WriteString(", NULL")
		case !c.integer && isShownAsText(c.Type):
			out.WriteString(", " + quote.Literal(*c.shown(v)))
		default:
			out.WriteString(", " + c.literal(v))
		}
	}
	return out.String()
}

func statementsOf(t *writeset.Transaction) []string {
	all := slices.Clone(t.Statements)
	for _, c := range t.Changes {
		all = append(all, cmp.Or(c.Statement, "(not recorded)"))
	}
	return slices.Compact(all)
}

// loader creates a table, and fills it with statements of a moderate size.
type loader struct {
	out   *bufio.Writer
	table string
	bytes int
}

func newLoader(out *bufio.Writer, table, columns string) *loader {
	_, _ = fmt.Fprintf(out, "\nCREATE TABLE IF NOT EXISTS %s (\n  %s\n) ENGINE = InnoDB;\n", table, columns)
	return &loader{out: out, table: table}
}

func (l *loader) addImages(r *row, fate string) {
	for k, image := range []image{r.Before, r.After} {
		if image != none {
			l.add(fmt.Sprintf("%d, '%s', '%s', %s%s", r.order+1, []string{"before", "after"}[k], r.change.Operation, fate,
				r.portableValues(image)))
		}
	}
}

func (l *loader) add(values string) {
	if l.bytes+len(values) > blockBytes {
		l.end()
	}
	start := ",\n  ("
	if l.bytes == 0 {
		start = "REPLACE INTO " + l.table + " VALUES\n  ("
	}
	writeAll(l.out, start, values, ")")
	l.bytes += len(values)
}

func (l *loader) end() {
	if l.bytes > 0 {
		_, _ = l.out.WriteString(";\n")
	}
	l.bytes = 0
}
