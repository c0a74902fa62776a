package ddl

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/galeratop/galeratop/model"
)

// validate looks for what a server refuses in the new definition.
func (e *edit) validate() {
	t := e.after
	if len(t.Columns) == 0 {
		e.reject(Invalid, "the table would have no columns")
	}
	for i, c := range t.Columns {
		e.duplicate(position(t.Columns, c.Name) == i, "column", c.Name)
		if c.AutoIncrement && slices.ContainsFunc(t.Columns[:i], func(other Column) bool { return other.AutoIncrement }) {
			e.reject(Invalid, "%s would be a second AUTO_INCREMENT column", c.Name)
		}
		if c.AutoIncrement && t.Engine == "innodb" && !t.serves([]string{c.Name}) {
			e.reject(Needed, "the AUTO_INCREMENT column %s needs an index", c.Name)
		}
	}
	for i := range t.Indexes {
		x := &t.Indexes[i]
		e.duplicate(position(t.Indexes, x.Name) == i, "index", x.Name)
		e.fitIndex(x)
	}
	e.validateForeignKeys()
	e.validateNames()
	e.validateColumns()
	e.validateDefaults()
	e.validateStorage()
	for _, old := range e.before.Columns {
		uses := func(c Column) bool { return c.Generated.mentions(old.Name) }
		if t.Column(old.Name) == nil && slices.ContainsFunc(t.Columns, uses) {
			e.reject(Needed, "a generated column needs the column %s", old.Name)
		}
	}
}

func (e *edit) validateNames() {
	const longest = 64
	t := e.after
	for _, name := range slices.Concat([]string{t.Name.Table}, namesOf(t.Columns), namesOf(t.Indexes), namesOf(e.newForeign)) {
		if utf8.RuneCountInString(name) > longest {
			e.reject(Invalid, "the name %s has more than %d characters", name, longest)
		}
	}
}

func namesOf[T named](list []T) []string {
	names := make([]string, len(list))
	for i, item := range list {
		names[i] = item.name()
	}
	return names
}

func (e *edit) validateColumns() {
	const longestRow = 65535
	e.validateCollation(e.after.Collation)
	var bytes int64
	for _, c := range e.after.Columns {
		e.validateCollation(c.Collation)
		if v, constant := c.Constant(); constant && !c.canHold(v) {
			e.reject(Invalid, "the DEFAULT of %s does not fit its type or character set", c.Name)
		}
		if c.class() == stringClass && !c.virtual() {
			bytes += c.maxBytes()
		}
	}
	if bytes > longestRow && e.server.Strict() && e.convert == nil { // otherwise the server may make a TEXT of it
		e.reject(Invalid, "its CHAR and VARCHAR columns could hold more than %d bytes together", longestRow)
	}
}

func (e *edit) validateDefaults() {
	for _, c := range e.columns {
		if c.defaultNull && !c.Nullable && !c.AutoIncrement {
			e.reject(Invalid, "%s is NOT NULL, and has DEFAULT NULL", c.Name)
		}
		if now := e.after.Column(cmp.Or(c.Name, c.old)); now != nil {
			v, constant := now.Constant()
			zero := now.class() == timeClass && strings.HasPrefix(v.Text, "0000-") && e.server.Strict() && e.server.mode("no_zero_date")
			if constant && (zero || now.Refuses(v)) {
				e.reject(Invalid, "the DEFAULT of %s does not fit its type", now.Name)
			}
		}
	}
}

func (e *edit) validateStorage() {
	t, s := e.after, e.server
	if t.Engine != "innodb" {
		return
	}
	if !t.has(Primary) && (s.on("sql_require_primary_key", false) || (s.on("innodb_force_primary_key", false) && !t.has(Unique))) {
		e.reject(Invalid, "this server is set to require a primary key")
	}
	if !s.on("innodb_strict_mode", true) {
		return
	}
	format := cmp.Or(t.Options["row_format"], t.RowFormat, s.value("innodb_default_row_format", "dynamic"))
	if among(e.options["row_format"], "fixed", "page") {
		e.reject(Invalid, "InnoDB has no ROW_FORMAT=%s", strings.ToUpper(format))
	}
	most := s.longestRow()
	if len(t.Columns) > len(e.before.Columns) && t.bytesInPage(among(format, "compact", "redundant")) >= most {
		e.reject(Invalid, "a row could need more than the %d bytes that InnoDB allows: make some columns TEXT", most)
	}
}

// longestRow is such that two fit into a page.
func (s Server) longestRow() int64 {
	return min(model.ParseNum(s.value("innodb_page_size", "16384")).V/2-66, 16383)
}

// Roomy reports whether a table is far from all that innodb_strict_mode forbids.
func (t *Table) Roomy(s Server) bool {
	return t.rowFormat() == "dynamic" && t.bytesInPage(false) < s.longestRow()/2
}

// bytesInPage returns the size of the longest row, with each long value stored elsewhere. Old formats keep its start.
func (t *Table) bytesInPage(old bool) int64 {
	const header, pointer, start = 18, 21, 768
	bytes := int64(header)
	for _, c := range t.Columns {
		switch size := c.maxBytes(); {
		case c.virtual():
		case c.class() != blobClass && size <= 255:
			bytes += size + either[int64](c.varying(), 1, 0)
		case old:
			bytes += min(size, start+pointer)
		default:
			bytes += pointer
		}
	}
	return bytes
}

// validateCollation knows the collations that dumps carry from one family of servers to the other.
func (e *edit) validateCollation(name string) {
	ofMySQL := strings.Contains(name, "_0900_") && !e.server.since(110405, 80000)
	if ofMySQL || (strings.Contains(name, "_uca1400_") && !e.server.since(101000, never)) {
		e.reject(Invalid, "this release has no collation %s", name)
	}
}

func (e *edit) validateVector(x *Index) {
	const longestKey = 256
	key := e.clustered(e.after)
	other := func(o Index) bool { return o.Kind == Vector && o.Name != x.Name }
	c := e.after.Column(x.Parts[0].Column)
	isVector := c != nil && c.Type == "vector" && !c.Nullable
	switch {
	case !e.server.since(vectorsSince, never):
		e.reject(Invalid, "this release has no VECTOR index")
	case !isVector, len(x.Parts) > 1:
		e.reject(Invalid, "the VECTOR index %s needs one column of the type VECTOR NOT NULL", x.Name)
	case slices.ContainsFunc(e.after.Indexes, other):
		e.reject(Invalid, "a table can have only one VECTOR index")
	case e.after.Partitioning != nil:
		e.reject(Invalid, "a partitioned table cannot have a VECTOR index")
	case key != nil && e.after.keyBytes(key.Parts...) > longestKey:
		e.reject(Invalid, "beside a VECTOR index, the primary key can have only %d bytes", longestKey)
	}
}

func (e *edit) validateFulltext(x *Index) {
	lacksText := func(c Column) bool { return among(c.Name, x.Columns()...) && !c.holdsText() }
	if slices.ContainsFunc(e.after.Columns, lacksText) {
		e.reject(Invalid, "the FULLTEXT index %s would have a column without text", x.Name)
	}
	if len(e.after.collationsOf(x.Columns())) > 1 {
		e.reject(Invalid, "the columns of the FULLTEXT index %s need the same collation", x.Name)
	}
}

// fitIndex does what the server does about an index that is too long.
func (e *edit) fitIndex(x *Index) {
	t := e.after
	if x.Kind == Vector {
		e.validateVector(x)
		return
	}
	if x.Kind == Fulltext {
		e.validateFulltext(x)
		return
	}
	maxKeyBytes := either(t.Engine == "myisam", 1000, 3072)
	tooLong := func(p Part) bool { return t.keyBytes(p) > 767 && t.keyBytes(x.Parts...) <= 3072 }
	if t.Engine == "innodb" && x.unique() && among(cmp.Or(t.declaredFormat(), t.RowFormat), "compact", "redundant") &&
		slices.ContainsFunc(x.Parts, tooLong) {
		e.reject(Invalid, "in this ROW_FORMAT, a column of the index %s can have only 767 bytes", x.Name)
	}
	switch {
	case t.keyBytes(x.Parts...) <= int64(maxKeyBytes):
	case e.server.mariaDB() && x.Kind == Unique:
		x.Using = "hash"
	case (e.server.mariaDB() || !e.server.Strict()) && x.Kind == Plain && len(x.Parts) == 1:
		x.Parts[0].Prefix = maxKeyBytes / charBytes(t.Column(x.Parts[0].Column).Charset)
	default:
		e.reject(Invalid, "the index %s would be longer than %d bytes", x.Name, maxKeyBytes)
	}
}
