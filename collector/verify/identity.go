package verify

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
)

// chooseIdentity finds the columns that tell rows apart. Usually they are those of the index that splits the table. A
// unique index on prefixes or hashes, or an invisible one, cannot split it: a range of a prefix index may lack rows, since
// a collation can order two values otherwise than their beginnings.
func (t *table) chooseIdentity() {
	if t.key != nil && t.key.unique {
		t.identity = t.key.columns
		return
	}
	for i := range t.defs[0].indexes {
		x := t.defs[0].current(i)
		// Finding a row by another index than the primary key may take a scan.
		if primary := x.name == "PRIMARY"; t.identifies(&x) && (primary || (t.identity == nil && t.rows <= smallTable)) {
			t.identity = x.columns
		}
	}
}

// identifies reports whether no two rows on any server have the same values in the columns of an index.
func (t *table) identifies(x *index) bool {
	for _, d := range t.defs {
		if o := d.index(x.name); o == nil || !o.unique || !slices.Equal(o.columns, x.columns) {
			return false
		}
	}
	return !slices.ContainsFunc(x.columns, func(name string) bool {
		return !slices.Contains(t.columns, name) || t.nullable(name) || t.defs[0].column(name).versionDependent()
	})
}

// splitByIdentity reports whether the index that splits the table also tells its rows apart.
func (t *table) splitByIdentity() bool { return t.key != nil && t.key.unique }

// maxKeyChars is the longest TEXT or BLOB by which a row is looked up.
const maxKeyChars = 2000

// keyOf returns the values that a row begins with. It is nil if one is too long to be read.
func keyOf(row db.Row, columns int) key {
	k := make(key, columns)
	for i := range k {
		if row[i] == nil {
			return nil
		}
		k[i] = strings.Clone(row.Raw(i))
	}
	return k
}
