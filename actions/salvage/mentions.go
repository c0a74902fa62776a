package salvage

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"
	"unique"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lazy"
)

// idMark stands for the number in the pattern of a place.
const idMark = "{id}"

// place is where values of one meaning are: a column, perhaps only in rows of one kind, and perhaps within a text.
type place struct {
	column  *Column
	kind    string // the value of column.kind
	pattern string // as in "?p={id}"; empty for the whole value
}

// mention is a value, or a number within one, that may stand for a row.
type mention struct {
	place
	value      string // folded
	text       string // the whole value
	start, end int    // of the number in it
	before     bool   // in the row's image before the change
	rigid      bool   // another number cannot simply be put in its place
	ids        []*id  // the new rows that had this value then
	gone       []*id  // the rows with this value that the other side has removed
}

// match is what a row keeps of a mention that equals some ids. Rows have many, so it is a third of the size.
type match struct {
	place         unique.Handle[place]
	ids           []*id // the new ones, and then those that are gone
	made          int32 // how many are new
	start, end    int32
	before, rigid bool
}

//nolint:gosec // a write-set is smaller than 2 GiB
func (m *mention) match() match {
	return match{
		place: unique.Make(m.place), ids: slices.Concat(m.ids, m.gone), made: int32(len(m.ids)),
		start: int32(m.start), end: int32(m.end), before: m.before, rigid: m.rigid,
	}
}

// mentions yields those that equal some ids. Each is valid until the next.
func (r *row) mentions() iter.Seq[*mention] { return r.mentionsIn(nil) }

// mentionsIn does so for one column, or with nil for all.
func (r *row) mentionsIn(c *Column) iter.Seq[*mention] {
	return func(yield func(*mention) bool) {
		var m mention
		for _, kept := range r.matches {
			at := kept.place.Value()
			if c != nil && c != at.column {
				continue
			}
			if at.column != m.column || kept.before != m.before {
				m.text = at.column.text(r.at(r.image(kept.before), at.column.index))
			}
			m = mention{
				place: at, value: kept.ids[0].value, text: m.text, start: int(kept.start), end: int(kept.end),
				before: kept.before, rigid: kept.rigid, ids: kept.ids[:kept.made], gone: kept.ids[kept.made:],
			}
			if !yield(&m) {
				return
			}
		}
	}
}

var (
	// digits matches words that have some, and whole dates, times, fractions and lengths of PHP's serialize.
	digits = lazy.Regexp(`\d{4}-\d\d-\d\d(T\d\d)?|\d\d:\d\d(:\d\d)?\b|\d+(\.\d+)+|\b[saO]:\d+:|` +
		`[[:alnum:]]*\d[[:alnum:]]*`)
	// numbered matches those words that are no hashes.
	numbered   = lazy.Regexp(`^[[:alpha:]]*(\d{1,19})$`)
	leading    = lazy.Regexp(`([\pL_]+[^\pL\d\x{fffd}]{1,5}id|[\pL_]*)[^\pL\d\x{fffd}]{0,3}$`)
	trailing   = lazy.Regexp(`^[^\pL\d\x{fffd}]{0,3}\pL{0,16}`)
	serialized = lazy.Regexp(`\bs:\d+:"`)
)

// eachMention leaves out fractions, times, ENUMs, generated columns, and numbers within binary data.
func (r *row) eachMention(image writeset.Image, each func(mention)) {
	for i := range image {
		c, v := r.table.Columns[i], r.at(image, i)
		mayRefer := c.integer || c.class == writeset.String || c.parent != nil
		if !mayRefer || c.generated() || len(v.Data) == 0 {
			continue
		}
		m := mention{place: r.placeOf(c, image), text: c.text(v)}
		const longestKey = 3072
		if len(m.text) <= longestKey {
			m.value, m.end = fold(m.text), len(m.text)
			each(m)
		}
		if c.class == writeset.String && c.isText(m.text) {
			m.eachNumber(each)
		}
	}
}

func (r *row) placeOf(c *Column, image writeset.Image) place {
	if c.kind == nil {
		return place{column: c}
	}
	return place{column: c, kind: *cmp.Or(c.kind.shown(r.at(image, c.kind.index)), new(string))}
}

func (c *Column) isText(value string) bool {
	return strings.ContainsAny(value, "123456789") && (c.Charset != "" || utf8.ValidString(value))
}

func (m mention) eachNumber(each func(mention)) {
	const context = 32
	hasLengths := serialized().MatchString(m.text)
	for _, word := range digits().FindAllStringIndex(m.text, -1) {
		found := numbered().FindStringSubmatch(m.text[word[0]:word[1]])
		if found == nil {
			continue
		}
		m.start, m.end, m.value = word[1]-len(found[1]), word[1], strings.TrimLeft(found[1], "0")
		if m.value == m.text {
			continue
		}
		before := leading().FindString(m.text[max(m.start-context, 0):m.start])
		m.pattern = before + idMark
		if before == "" {
			m.pattern += trailing().FindString(m.text[m.end:])
		}
		padded, inString := m.value != found[1], hasLengths && before != "i:"
		m.rigid = padded || inString
		each(m)
	}
}

// written reports whether the change stores the value, as opposed to finding it there.
func (m *mention) written(r *row) bool { return !m.before && r.sets(m.column.index) }

// What names say of the values in a place.
var (
	identifier = lazy.Regexp(`(?i)(id|ref|parent|owner|author|user|buyer|seller|customer|creator|_by)$`)
	amount     = lazy.Regexp(`(?i)(stock|(^|[^c])count($|[^er])|qty|quantity|` +
		`total|sales|balance|views|hits)`)
	serial = lazy.Regexp(`(?i)(^_?|(invoice|receipt|ticket|order|serial|doc|document)_?)` +
		`(no|nr|num|number)$|invoice$`)
	numbering = lazy.Regexp(`(?i)(counter|sequence|seq\b|next|last|number|invoice)`)
	measure   = lazy.Regexp(`(?i)(price|amount|tax|len|size|status|type|flag|version|weight|level|time|` +
		`seconds|minutes|hours|days|priority|rating|score|percent|position|sort)(_|$)`)
)

// label is what says most about the meaning of a place.
func (p place) label() string { return cmp.Or(p.kind, p.column.Name) }

func (p place) isWhole() bool { return p.pattern == "" }

// isSerial reports whether the place is named like a number that people are told, as that of an invoice.
func (p place) isSerial() bool { return p.isWhole() && serial().MatchString(p.label()) }

// isNumbering reports whether the place, or its table, is named like a source of numbers.
func (p place) isNumbering() bool {
	return numbering().MatchString(p.column.table.Table + " " + p.label())
}

func (p place) isQuantity() bool {
	named := amount().MatchString(p.label()) || measure().MatchString(p.label())
	return named && !identifier().MatchString(p.label())
}

// names reports whether the text before a number has the last word of a table's name, as in "order 17".
func (p place) names(d *Definition) bool {
	table := words(d.Table)
	return len(table) > 0 && slices.Contains(words(strings.Replace(p.pattern, idMark, " ", 1)), table[len(table)-1])
}
