package salvage

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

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
	row        *row
	made       *id   // the first of the side's new ids with this value
	gone       int32 // the number of the first with this value that the other side has removed
}

var (
	// digits matches words that have some, and whole dates, times, fractions and lengths of PHP's serialize.
	digits = lazy.Regexp(`\d{4}-\d\d-\d\d(T\d\d)?|\d\d:\d\d(:\d\d)?\b|\d+(\.\d+)+|\b[saO]:\d+:|` +
		`[[:alnum:]]*\d[[:alnum:]]*`)
	leading    = lazy.Regexp(`([\pL_]+[^\pL\d\x{fffd}]{1,5}id|[\pL_]*)[^\pL\d\x{fffd}]{0,3}$`)
	trailing   = lazy.Regexp(`^[^\pL\d\x{fffd}]{0,3}\pL{0,16}`)
	serialized = lazy.Regexp(`\bs:\d+:"`)
)

// mayRefer is false for fractions, times, ENUMs and generated columns.
func (c *Column) mayRefer() bool {
	return (c.integer || c.class == writeset.String || c.parent != nil) && !c.generated()
}

func (r *row) eachMention(image image, each func(mention)) {
	for _, c := range r.columnsOf(image) {
		r.eachMentionIn(image, c, each)
	}
}

// eachMentionIn leaves out numbers within binary data.
func (r *row) eachMentionIn(image image, c *Column, each func(mention)) {
	v := r.at(image, c.index)
	if !c.mayRefer() || len(v.Data) == 0 {
		return
	}
	m := mention{place: r.placeOf(c, image), row: r, text: c.text(v)}
	const longestKey = 3072
	if len(m.text) <= longestKey {
		m.value, m.end = fold(m.text), len(m.text)
		each(m)
	}
	if c.class == writeset.String && c.isText(m.text) {
		m.eachNumber(each)
	}
}

func (r *row) placeOf(c *Column, image image) place {
	if c.kind == nil {
		return place{column: c}
	}
	return place{column: c, kind: *cmp.Or(c.kind.shown(r.at(image, c.kind.index)), new(string))}
}

func (c *Column) isText(value string) bool {
	return strings.ContainsAny(value, "123456789") && (c.Charset != "" || utf8.ValidString(value))
}

const allDigits = "0123456789"

// wordsWithDigits yields the start and end of each match of digits. The pattern is slow, and matches no spaces, so it
// sees only the stretches between spaces that have both a digit and something else.
func wordsWithDigits(text string) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		for done := 0; ; {
			at := strings.IndexAny(text[done:], allDigits)
			if at < 0 {
				return
			}
			from := done + strings.LastIndexByte(text[done:done+at], ' ') + 1
			field, _, _ := strings.Cut(text[from:], " ")
			done = from + len(field)
			words := [][]int{{0, len(field)}}
			if strings.Trim(field, allDigits) != "" {
				words = digits().FindAllStringIndex(field, -1)
			}
			for _, word := range words {
				if !yield(from+word[0], from+word[1]) {
					return
				}
			}
		}
	}
}

// finalNumber returns the digits at the end of a word that has only letters before them, and so is no hash.
func finalNumber(word string) (number string, ok bool) {
	const longest = 19
	number = strings.TrimLeftFunc(word, unicode.IsLetter)
	return number, len(number) <= longest && strings.Trim(number, allDigits) == ""
}

// patternAfter returns the pattern of a number that follows a text. That is idMark alone if the text has no words.
var patternAfter = remembered(func(text string) string { return leading().FindString(text) + idMark })

func (m mention) eachNumber(each func(mention)) {
	const context = 32
	hasLengths := strings.Contains(m.text, "s:") && serialized().MatchString(m.text)
	for start, end := range wordsWithDigits(m.text) {
		number, ok := finalNumber(m.text[start:end])
		if !ok {
			continue
		}
		m.start, m.end, m.value = end-len(number), end, strings.TrimLeft(number, "0")
		if m.value == m.text {
			continue
		}
		before := m.text[max(m.start-context, 0):m.start]
		// A pattern has no digits. Without them, most rows have the same text there.
		m.pattern = patternAfter(before[strings.LastIndexAny(before, allDigits)+1:])
		padded, inString := m.value != number, hasLengths && m.pattern != "i:"+idMark
		if m.pattern == idMark {
			m.pattern += trailing().FindString(m.text[m.end:])
		}
		m.rigid = padded || inString
		each(m)
	}
}

// written reports whether the change stores the value, as opposed to finding it there.
func (m *mention) written(r *row) bool { return !m.before && r.sets(m.column.index) }

// What names say of the values in a place.
var (
	namesID     = nameTest(`(?i)(id|ref|parent|owner|author|user|buyer|seller|customer|creator|_by)$`)
	namesAmount = nameTest(`(?i)(stock|(^|[^c])count($|[^er])|qty|quantity|` +
		`total|sales|balance|views|hits)`)
	namesSerial = nameTest(`(?i)(^_?|(invoice|receipt|ticket|order|serial|doc|document)_?)` +
		`(no|nr|num|number)$|invoice$`)
	namesNumbering = nameTest(`(?i)(counter|sequence|seq\b|next|last|number|invoice)`)
	namesMeasure   = nameTest(`(?i)(price|amount|tax|len|size|status|type|flag|version|weight|level|time|` +
		`seconds|minutes|hours|days|priority|rating|score|percent|position|sort)(_|$)`)
)

// label is what says most about the meaning of a place.
func (p place) label() string { return cmp.Or(p.kind, p.column.Name) }

func (p place) isWhole() bool { return p.pattern == "" }

// isSerial reports whether the place is named like a number that people are told, as that of an invoice.
func (p place) isSerial() bool { return p.isWhole() && namesSerial(p.label()) }

// isNumbering reports whether the place, or its table, is named like a source of numbers.
func (p place) isNumbering() bool {
	return namesNumbering(p.column.table.Table + " " + p.label())
}

func (p place) isQuantity() bool {
	named := namesAmount(p.label()) || namesMeasure(p.label())
	return named && !namesID(p.label())
}

// names reports whether the text before a number has the last word of a table's name, as in "order 17".
func (p place) names(d *Definition) bool {
	table := words(d.Table)
	return len(table) > 0 && slices.Contains(words(strings.Replace(p.pattern, idMark, " ", 1)), table[len(table)-1])
}
