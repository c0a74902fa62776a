package indexadvice

import (
	"cmp"
	"database/sql" //nolint:depguard // only NullString
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/ddl"
)

// filter is a condition on one column, or several that are joined by OR.
type filter struct {
	column     *ddl.Column // nil if it has branches
	role       Role        // "" if no index can serve it
	list       int         // the number of values, if its range is a list
	branches   [][]filter
	descending bool                      // in a sort key
	from       *step                     // the table that a join takes the value from
	test       func(sql.NullString) bool // nil if the value is not known
	passed     *big.Int                  // the sampled rows that pass the test
	share      float64                   // of the rows that pass
}

func columnsOf(filters []filter) (names []string) {
	for _, f := range filters {
		if f.column != nil {
			names = append(names, f.column.Name)
		}
		names = append(names, columnsOf(slices.Concat(f.branches...))...)
	}
	return names
}

var comparisons = map[string][]int{"=": {0}, "<=>": {0}, "<": {-1}, "<=": {-1, 0}, ">": {1}, ">=": {0, 1}, "<>": {-1, 1}}

var operators = []string{"=", "<=>", "<", "<=", ">", ">=", "<>", "in", "between", "like", "is", "not"}

// resolve returns a column and its step, or two nils.
func (b *block) resolve(ref columnRef) (*step, *ddl.Column) {
	if s := b.step(ref.alias); s != nil && s.table != nil {
		if c := s.table.Definition.Column(ref.name); c != nil && familyOf(c) != unindexable {
			return s, c
		}
	}
	return nil, nil
}

// readFilters turns the conditions and index lookups of a step into filters.
func (a *Analysis) readFilters(b *block, s *step) {
	for _, ts := range s.conditions {
		a.readCondition(b, s, ts, false)
	}
	for i, ref := range s.refs[:min(len(s.refs), len(s.keyParts))] {
		own, other := columnRef{s.alias, s.keyParts[i]}, tokenize(ref).column()
		_, c := b.resolve(own)
		if other.alias != "" {
			a.join(b, own, other)
			a.join(b, other, own)
		} else if c != nil && !slices.ContainsFunc(s.filters, func(f filter) bool { return f.column == c && f.role == Equal }) {
			s.filters = append(s.filters, filter{column: c, role: Equal}) // plans leave out the value of a lookup
		}
	}
}

// readCondition adds a condition to the filters. One that is within an OR says nothing about other tables.
func (a *Analysis) readCondition(b *block, s *step, ts tokens, withinOr bool) {
	sides := []tokens{ts.before("=").bare(), ts.after("=").bare()}
	left, right := sides[0].columns(), sides[1].columns()
	if len(left) == 1 && len(right) == 1 && left[0].alias != right[0].alias && !ts.has("or") {
		for i, other := range []columnRef{right[0], left[0]} {
			if !withinOr || sides[i].columns()[0].alias == s.alias {
				a.readJoin(b, sides[i], other)
			}
		}
		return
	}
	read := a.readComparison
	if ts.find("or") < len(ts) {
		read = a.readAlternatives
	}
	if f, ok := read(b, s, ts); ok {
		s.filters = append(s.filters, f)
	} else if ts.find("is") != len(ts)-3 || ts.before("is").column().alias == "" { // IS NOT NULL on the column of a join keeps most
		broad := ts.find("<", "<=", ">", ">=", "<>", "not", "!") < len(ts) || ts.has("exists")
		s.opaque, s.narrowed = true, s.narrowed || !broad
	}
}

// readJoin reads one side of an equality between two tables.
func (a *Analysis) readJoin(b *block, side tokens, other columnRef) {
	switch own := side.columns()[0]; {
	case side.column() == own:
		a.join(b, own, other)
	case side.has("using", "collate"):
		a.obstacle(Collation, b, own)
	default:
		a.obstacle(Function, b, own)
	}
}

func (a *Analysis) join(b *block, own, other columnRef) {
	s, c := b.resolve(own)
	from := b.step(other.alias)
	if from == nil || !slices.Contains(b.steps, s) {
		return
	}
	_, source := b.resolve(other)
	switch text := source != nil && familyOf(c) == textual; {
	case text && familyOf(source) != textual:
		a.obstacle(Conversion, b, own)
	case text && yields(c, source):
		a.obstacle(Collation, b, own)
	case !slices.ContainsFunc(s.filters, func(f filter) bool { return f.column == c && f.from == from }):
		s.filters = append(s.filters, filter{column: c, role: Join, from: from})
	}
}

// yields reports whether the server may convert c to compare it with other. Unicode wins, and then a binary collation.
func yields(c, other *ddl.Column) bool {
	if c.Charset != other.Charset {
		return !strings.HasPrefix(c.Charset, "utf8") || other.Charset == "utf8mb4"
	}
	return c.Collation != other.Collation && strings.HasSuffix(other.Collation, "_bin")
}

// readAlternatives reads conditions that are joined by OR. Servers merge an index for each.
func (a *Analysis) readAlternatives(b *block, s *step, ts tokens) (out filter, ok bool) {
	others, parts := s.filters, ts.split("or")
	defer func() { s.filters = others }()
	for _, part := range parts[:min(len(parts), mostConditions)] {
		s.filters = nil
		for _, condition := range conjuncts(part) {
			a.readCondition(b, s, condition, true)
		}
		if len(s.filters) == 0 {
			if named := ts.columns(); slices.ContainsFunc(named, func(ref columnRef) bool { return ref.alias != named[0].alias }) {
				a.obstacle(Alternatives, b, named[0])
			}
			return out, false
		}
		out.branches, out.from = append(out.branches, s.filters), cmp.Or(out.from, s.filters[0].from)
	}
	all := slices.Concat(out.branches...)
	differs := func(f filter) bool { return f.column != all[0].column || f.test == nil || f.role == "" }
	if len(all) > len(out.branches) || slices.ContainsFunc(all, differs) {
		return out, len(parts) <= mostConditions
	}
	out = filter{column: all[0].column, role: Range}
	out.test = func(v sql.NullString) bool { return slices.ContainsFunc(all, func(f filter) bool { return f.test(v) }) }
	if !slices.ContainsFunc(all, func(f filter) bool { return f.role != Equal }) {
		out.list = len(all)
	}
	return out, len(parts) <= mostConditions
}

// negated returns the opposite of a filter. It hardly ever keeps so few rows that an index would be used.
func negated(f filter, ok bool) (filter, bool) {
	return filter{column: f.column, test: func(v sql.NullString) bool { return v.Valid && !f.test(v) }}, ok && f.test != nil
}

func (a *Analysis) readComparison(b *block, s *step, ts tokens) (filter, bool) {
	if ts.is(0, "isnull") && ts.enclosed(1) { // MySQL 5.7
		ts = slices.Concat(ts[1:].bare(), tokenize("is null"))
	}
	at, named := ts.find(operators...), ts.columns()
	switch {
	case ts.is(at, "not"):
		defer func(known []Reason) { a.obstacles[s] = known }(a.obstacles[s]) // without them, no index would serve it either
		return negated(a.readComparison(b, s, slices.Concat(ts[:at], ts[at+1:]).bare()))
	case at == len(ts) || len(named) != 1:
		return filter{}, false
	}
	left, operator, right := ts[:at].bare(), strings.ToLower(ts[at].text), ts[at+1:]
	if len(left.columns()) == 0 && comparisons[operator] != nil {
		left, right = right.bare(), left
		operator = strings.NewReplacer("<=>", "<=>", "<>", "<>", "<", ">", ">", "<").Replace(operator)
	}
	owner, c := b.resolve(named[0])
	if owner != s || len(left.columns()) == 0 {
		return filter{}, false
	}
	if left.column() != named[0] {
		a.obstacle(Function, b, named[0])
		return filter{}, false
	}
	f, code := a.compared(c, operator, right)
	if code != "" && code != NoAdvice {
		a.obstacle(code, b, named[0])
	}
	return f, code == "" || code == Wildcard
}

// compared returns the filter for a column and what it is compared with, or the code of the reason why there is none.
func (a *Analysis) compared(c *ddl.Column, operator string, right tokens) (filter, Code) {
	f, operands := filter{column: c, role: Range}, []tokens{right}
	switch operator {
	case "is":
		return nullFilter(c, right)
	case "=", "<=>":
		f.role = Equal
	case "in":
		operands = right.bare().split(",")
		f.list = len(operands)
	case "between":
		operands = []tokens{right.before("and"), right.after("and")}
	}
	values := make([]string, len(operands))
	for i, operand := range operands {
		value, known := constant(operand, a.now)
		switch {
		case !known && (f.role == Equal || f.list > 1) && !right.has("rand", "uuid", "sysdate", "collate"):
			return f, ""
		case !known, value.kind == number && c.Type == "enum":
			return f, NoAdvice
		case value.kind == number && familyOf(c) == textual:
			return f, Conversion
		}
		values[i] = familyOf(c).spelling(value)
	}
	test, code := valueTest(familyOf(c), operator, values)
	f.test = func(v sql.NullString) bool { return v.Valid && test(v.String) }
	if code == Wildcard {
		f.role = ""
	}
	return f, code
}

func nullFilter(c *ddl.Column, right tokens) (filter, Code) {
	switch {
	case right.is(0, "null"):
		return filter{column: c, role: Equal, test: func(v sql.NullString) bool { return !v.Valid }}, ""
	case right.is(1, "null"):
		return filter{column: c, role: Range, test: func(v sql.NullString) bool { return v.Valid }}, ""
	}
	return filter{}, NoAdvice
}

func valueTest(f family, operator string, values []string) (func(string) bool, Code) {
	switch operator {
	case "in":
		slices.SortFunc(values, f.compare)
		return func(v string) bool {
			_, found := slices.BinarySearchFunc(values, v, f.compare)
			return found
		}, ""
	case "between":
		return func(v string) bool { return f.compare(v, values[0]) >= 0 && f.compare(v, values[1]) <= 0 }, ""
	case "like":
		prefix := values[0][:strings.IndexAny(values[0]+"%", "%_")]
		switch {
		case f != textual:
			return nil, Conversion
		case prefix == "":
			pattern, err := regexp.Compile("(?is)^" + strings.NewReplacer("%", ".*", "_", ".").Replace(regexp.QuoteMeta(values[0])) + "$")
			return func(v string) bool { return err == nil && pattern.MatchString(v) }, Wildcard
		}
		prefix = strings.ToLower(strings.TrimSuffix(prefix, `\`))
		return func(v string) bool { return strings.HasPrefix(strings.ToLower(v), prefix) }, ""
	}
	return func(v string) bool { return slices.Contains(comparisons[operator], f.compare(v, values[0])) }, ""
}
