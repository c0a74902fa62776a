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
func (s *Study) RowsSchema() string {
	sum := crc32.NewIEEE()
	for _, e := range s.lost.entries {
		_, _ = sum.Write([]byte(e.ledgerID()))
	}
	return fmt.Sprintf("galeratop_lost_%08x", sum.Sum32())
}

// WriteRows writes SQL that loads all lost rows, with their fate. Errors are those of the writer's Flush.
func (p *Plan) WriteRows(out *bufio.Writer) {
	schema := p.RowsSchema()
	_, _ = fmt.Fprintf(out, rowsPreamble, humanize.Count(len(p.lost.entries), "transaction"), quote.Name(schema))
	var tables lists.Groups[*Definition, *row]
	log := newLoader(out, quote.Name(schema, "transactions"),
		"_number BIGINT PRIMARY KEY, "+fateColumns+", why TEXT, connection BIGINT UNSIGNED, statements LONGTEXT")
	for i, e := range p.lost.entries {
		c := p.reasonOf(e)
		log.add(fmt.Sprintf("%d, %s, %s, %d, %s", i+1, p.fate(e, c.reason), quote.Literal(c.why), e.Client.Connection,
			quote.Literal(excerpt(e.statements()))))
		for _, r := range e.rows {
			if !r.table.Sequence {
				tables.Add(r.table, r)
			}
		}
	}
	log.end()
	used := map[string]bool{}
	for _, d := range tables.Keys {
		table := newLoader(out, quote.Name(schema, d.unusedName(used)), definitionOf(d.Columns))
		for _, r := range tables.Of[d] {
			reason := p.reasonOf(r.entry).reason
			if p.leavesOut(r) {
				reason = Skipped
			}
			for k, image := range [][]writeset.Value{r.Before, r.After} {
				if image != nil {
					table.add(fmt.Sprintf("%d, '%s', '%s', %s%s", r.order+1, []string{"before", "after"}[k],
						r.change.Operation, p.fate(r.entry, reason), portableValues(d.Columns, image)))
				}
			}
		}
		table.end()
	}
}

func (p *Plan) fate(e *entry, reason Reason) string {
	at := e.At.UTC().Format(time.DateTime)
	return fmt.Sprintf("%d, '%s', %d, '%s'", e.Seqno, at, p.pieceOf[e.index].name(), reason)
}

// WriteRows does the same for transactions that were not lost, so that nothing is decided.
func (s *Study) WriteRows(out *bufio.Writer) {
	p := &Plan{Study: s, causes: make([]cause, len(s.lost.entries))}
	for _, e := range s.lost.entries {
		p.pieceOf = append(p.pieceOf, &piece{entries: []*entry{e}})
	}
	p.WriteRows(out)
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
	asText     = lazy.Regexp(`^(enum|set|uuid|inet|json)`)
	unicodeSet = lazy.Regexp(`^(utf|ucs)\w+$`)
	ownName    = lazy.Regexp(`(?i)^_+(row|image|operation|seqno|at|piece|reason)$`)
)

// portableType is one that MariaDB and MySQL both have, without defaults, checks or keys.
func (c *Column) portableType() string {
	full := strings.Replace(c.Type, "timestamp", "datetime", 1)
	switch plain := strings.TrimSpace(portable().FindString(full)); {
	case asText().MatchString(full):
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

func portableValues(columns []*Column, image []writeset.Value) string {
	var out strings.Builder
	for i, c := range columns {
		switch v := image[i]; {
		case v.Absent || v.Null:
			out.WriteString(", NULL")
		case asText().MatchString(c.Type):
			out.WriteString(", " + quote.Literal(*c.shown(v)))
		default:
			out.WriteString(", " + c.literal(v))
		}
	}
	return out.String()
}

func (e *entry) statements() []string {
	all := slices.Clone(e.Statements)
	for _, c := range e.Changes {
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

func (l *loader) add(values string) {
	if l.bytes+len(values) > blockBytes {
		l.end()
	}
	start := ",\n  ("
	if l.bytes == 0 {
		start = "REPLACE INTO " + l.table + " VALUES\n  ("
	}
	_, _ = l.out.WriteString(start + values + ")")
	l.bytes += len(values)
}

func (l *loader) end() {
	if l.bytes > 0 {
		_, _ = l.out.WriteString(";\n")
	}
	l.bytes = 0
}
