package salvage

import (
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/lists"
)

// compoundReference is one to a key of several columns.
type compoundReference struct {
	columns []int
	parent  tableKey
}

var (
	wordStart    = lazy.Regexp(`([a-z0-9])([A-Z])`)
	notInWord    = lazy.Regexp(`[^a-z0-9]+`)
	pluralEnd    = lazy.Regexp(`(ies|y|es|e|s)$`)
	plural       = lazy.Regexp(`(?i)[^su]s$`)
	valueColumn  = lazy.Regexp(`(?i)(value|(^|_)(val|v))$`)
	anyReference = lazy.Regexp(`(?i)(object|entity|target|subject|record|resource|model|ref|related|able)` +
		`_?(id|pk)$`)
	typeColumn = lazy.Regexp(`(?i)(type|kind|class|model|table|entity)(_?id|_name)?$`)
	kindColumn = lazy.Regexp(`(?i)(key|name|field|attribute|property|kind|(^|_)k)$`)
)

// words splits a name, and reduces singular and plural to one stem.
func words(name string) []string {
	spaced := strings.ToLower(wordStart().ReplaceAllString(name, "$1 $2"))
	parts := strings.Fields(notInWord().ReplaceAllString(spaced, " "))
	for i, part := range parts {
		parts[i] = pluralEnd().ReplaceAllString(strings.Replace(part, "sses", "s", 1), "")
	}
	return parts
}

// relate finds the references that the schema shows: its foreign keys, and columns that are named after a table.
func relate(tables []*Definition, byName map[writeset.Name]*Definition) {
	var named lists.Groups[string, *Column]
	for _, d := range tables {
		d.prepare()
	}
	for _, d := range tables {
		for _, k := range d.ForeignKeys {
			d.declare(k, byName[k.Parent])
		}
		if key := d.identity(); key != nil {
			target := d.Columns[key[len(key)-1]]
			for _, name := range target.aliases() {
				named.Add(d.Schema+"."+name, target)
			}
		}
	}
	for _, d := range tables {
		for _, c := range d.Columns {
			c.kind = c.findKind()
			if !c.declared && !c.automatic() && c.kind == nil {
				c.referByName(named.Of)
			}
		}
	}
}

func (d *Definition) declare(k ForeignKey, parent *Definition) {
	if parent == nil {
		return
	}
	pairs := map[int]int{}
	for i, name := range k.Columns {
		c, target := d.column(name), parent.column(k.Targets[i])
		if c == nil || target == nil {
			return
		}
		pairs[target.index] = c.index
		if len(k.Columns) == 1 || target.identifies() {
			c.parent, c.declared = target, true
		}
	}
	d.addCompound(parent, func(target *Column) *Column {
		if i, paired := pairs[target.index]; paired {
			return d.Columns[i]
		}
		return nil
	})
}

// addCompound adds the keys of the parent for which the table has all columns.
func (d *Definition) addCompound(parent *Definition, columnFor func(target *Column) *Column) {
	for index := range small(len(parent.Keys)) {
		key := parent.Keys[index]
		var columns []int
		for _, i := range key {
			if c := columnFor(parent.Columns[i]); c != nil {
				columns = append(columns, c.index)
			}
		}
		if len(key) > 1 && len(columns) == len(key) {
			d.compound = append(d.compound, compoundReference{columns, tableKey{parent, index}})
		}
	}
}

// aliases returns how the names of columns end that refer to this one: item_id and order_item for order_items.id.
func (c *Column) aliases() (names []string) {
	table, own := words(c.table.Table), words(c.Name)
	afterOtherTable := len(own) > 1 && !c.automatic() && !slices.Contains(table, own[0])
	if len(own) == 0 || afterOtherTable {
		return nil
	}
	for i := range table {
		name := strings.Join(table[i:], "_")
		names = append(names, name+"_"+own[len(own)-1])
		if c.automatic() {
			names = append(names, name)
		}
	}
	if len(own) > 1 {
		names = lists.AppendNew(names, strings.Join(own, "_"))
	}
	return names
}

// referByName takes the longest end of the column's name that stands for a table. Of several, as with two
// installations in one schema, it takes the one whose name begins most like that of its own table.
func (c *Column) referByName(named map[string][]*Column) {
	own := words(c.Name)
	if isCount := plural().MatchString(c.Name); isCount {
		return
	}
	for i := range own {
		end := c.table.Schema + "." + strings.Join(own[i:], "_")
		targets := slices.DeleteFunc(slices.Clone(named[end]), func(t *Column) bool {
			flag := strings.HasPrefix(c.Type, "tinyint") && !strings.HasPrefix(t.Type, "tinyint")
			ownKey := t.table == c.table && i == 0 // order_article.article_id is not about another such row
			return t.class != c.class || t.integer != c.integer || flag || (ownKey && t != c)
		})
		if len(targets) == 0 {
			continue
		}
		c.named = slices.DeleteFunc(slices.Clone(targets), func(t *Column) bool { return t == c || !t.identifies() })
		target := slices.MaxFunc(targets, func(a, b *Column) int { return c.closeness(a) - c.closeness(b) })
		tied := func(t *Column) bool { return t != target && c.closeness(t) == c.closeness(target) }
		switch {
		case target == c || slices.ContainsFunc(targets, tied):
		case target.identifies():
			c.parent = target
		default:
			c.table.addCompound(target.table, func(part *Column) *Column {
				if part == target {
					return c
				}
				return c.table.column(part.Name)
			})
		}
		return
	}
}

// sameName outweighs any likeness of the tables' names.
const sameName = 1000

func (c *Column) closeness(target *Column) (score int) {
	own, theirs := words(c.table.Table), words(target.table.Table)
	for score < min(len(own), len(theirs)-1) && own[score] == theirs[score] {
		score++
	}
	if score *= 2; target.automatic() {
		score++
	}
	if strings.EqualFold(c.Name, target.Name) {
		score += sameName
	}
	return score
}

// findKind knows tables of names and values, and pairs such as entity_type and entity_id.
func (c *Column) findKind() *Column {
	if c.automatic() || c.declared {
		return nil
	}
	named := func(name *regexp.Regexp) *Column {
		return c.table.firstColumn(func(other *Column) bool { return other != c && name.MatchString(other.Name) })
	}
	switch stem, isID := strings.CutSuffix(strings.ToLower(c.Name), "id"); {
	case isID && c.table.column(stem+"type") != nil && stem != "":
		return c.table.column(stem + "type")
	case anyReference().MatchString(c.Name):
		return named(typeColumn())
	case valueColumn().MatchString(c.Name):
		return named(kindColumn())
	}
	return nil
}

// owner returns the column that most likely says what a row belongs to, or nil. A flag owns nothing.
func (d *Definition) owner() *Column {
	mayOwn := func(c *Column) bool {
		return c.parent != nil || c.integer && !c.identifies() && !strings.HasPrefix(c.Type, "tinyint")
	}
	for _, i := range d.identity() {
		if mayOwn(d.Columns[i]) {
			return d.Columns[i]
		}
	}
	return d.firstColumn(mayOwn)
}
