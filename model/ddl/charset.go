package ddl

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/encoding/charmap"

	"github.com/galeratop/galeratop/internal/collation"
	"github.com/galeratop/galeratop/internal/lists"
)

// Other character sets have one byte a character, and a default collation that ends in general_ci.
var charsets = map[string]struct {
	bytes     int
	collation string
}{
	"latin1": {1, "swedish_ci"}, "dec8": {1, "swedish_ci"}, "swe7": {1, "swedish_ci"}, "hp8": {1, "english_ci"},
	"latin5": {1, "turkish_ci"}, "tis620": {1, "thai_ci"}, "euckr": {2, "korean_ci"},
	"big5": {2, "chinese_ci"}, "gb2312": {2, "chinese_ci"}, "gbk": {2, "chinese_ci"}, "gb18030": {4, "chinese_ci"},
	"sjis": {2, "japanese_ci"}, "cp932": {2, "japanese_ci"}, "ujis": {3, "japanese_ci"}, "eucjpms": {3, "japanese_ci"},
	"ucs2": {bytes: 2}, "utf8mb3": {bytes: 3}, "utf8mb4": {bytes: 4},
	"utf16": {bytes: 4}, "utf16le": {bytes: 4}, "utf32": {bytes: 4},
}

func charBytes(charset string) int { return max(1, charsets[charset].bytes) }

// charset reads the name of a character set or a collation.
func (p *parser) charset() string {
	p.accept("=")
	p.require(!p.at("default"))
	name := strings.ToLower(p.value())
	if name == "utf8" || strings.HasPrefix(name, "utf8_") {
		return "utf8mb3" + name[len("utf8"):]
	}
	return name
}

// collate completes a character set and a collation, either of which may be missing, from the table's defaults.
func (s Server) collate(charset, collation string, t *Table) (string, string) {
	switch {
	case collation == "bin" || strings.HasPrefix(collation, "uca1400_"):
		charset = cmp.Or(charset, t.Charset)
		return charset, charset + "_" + collation
	case collation != "":
		charset, _, _ = strings.Cut(collation, "_")
		return charset, collation
	case charset != "":
		return charset, s.defaultCollation(charset)
	}
	return t.Charset, t.Collation
}

// MappedCollation returns the collation that an ALTER gives a whole table only by character_set_collations, or "".
func (s *Statement) MappedCollation(server Server) string {
	if s.Kind != AlterTable {
		return ""
	}
	named := Column{Charset: s.clauses.charset, Collation: s.clauses.collation}
	for _, c := range []*Column{s.clauses.convert, &named} {
		if c == nil || c.Charset == "" || c.Collation != "" {
			continue
		}
		if mapped := server.defaultCollation(c.Charset); mapped != server.With("character_set_collations", "").defaultCollation(c.Charset) {
			return mapped
		}
	}
	return ""
}

func (s Server) defaultCollation(charset string) string {
	pairs, known := s.Variables["character_set_collations"]
	for pair := range strings.SplitSeq(pairs, ",") {
		if collation, ok := strings.CutPrefix(pair, charset+"="); ok {
			return collation
		}
	}
	switch {
	case charset == "binary":
		return charset
	case !known && s.since(110500, never) && among(charset, "utf8mb3", "utf8mb4", "ucs2", "utf16", "utf32"):
		return charset + "_uca1400_ai_ci"
	case s.since(never, 80000) && charset == "utf8mb4":
		return "utf8mb4_0900_ai_ci"
	}
	return charset + "_" + cmp.Or(charsets[charset].collation, "general_ci")
}

// canHold looks only at the characters of a text, and at the bytes of a vector.
func (c *Column) canHold(v Value) bool {
	switch {
	case v.Kind != String:
		return true
	case c.Type == "vector":
		return len(v.Text) == c.Bytes()
	case c.Charset == "latin1":
		_, err := charmap.Windows1252.NewEncoder().String(v.Text)
		return err == nil
	}
	highest, isLimited := map[string]rune{"ascii": unicode.MaxASCII, "utf8mb3": 0xFFFF, "ucs2": 0xFFFF}[c.Charset]
	return !isLimited || !strings.ContainsFunc(v.Text, func(r rune) bool { return r > highest })
}

// collationsOf returns those of the text columns among some names, each once.
func (t *Table) collationsOf(names []string) (all []string) {
	for _, c := range t.Columns {
		if c.holdsText() && among(c.Name, names...) {
			all = lists.AppendNew(all, c.Collation)
		}
	}
	return all
}

// doubtCollations is for what depends on the rules of a new collation, which only the server has.
func (p *plan) doubtCollations() {
	for _, c := range p.after.Columns {
		old := p.before.Column(p.oldName(c.Name))
		if old == nil || old.Collation == c.Collation {
			continue
		}
		mixes := func(x Expression) bool { return x.mentions(c.Name) && len(p.after.collationsOf(x)) > 1 }
		p.raise(slices.ContainsFunc(p.after.storedExpressions(), mixes), unknown,
			"an expression would mix the collation of "+c.Name+" with another, which the server may refuse")
		members := map[string]bool{}
		for _, v := range c.Values {
			members[collation.Loose(v)] = true
		}
		p.raise(len(members) < len(c.Values) && collation.IgnoresAccents(c.Collation), unknown,
			"two members of "+c.Name+" may be equal in its new collation, which the server refuses")
	}
}
