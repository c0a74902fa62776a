package top

import (
	"cmp"
	"hash/maphash"

	"github.com/galeratop/galeratop/model/sqltext"
)

// formText is a normal form, and the same with folded tables.
type formText struct{ form, key string }

// formID has the hashes of a formText.
type formID struct{ form, key uint64 }

// formIDs normalises each shape of statement once. It keeps only hashes, so that it has room for all shapes of a large
// application: to make a form costs as much as to count dozens of calls.
type formIDs struct {
	forms   sqltext.Forms
	byShape map[uint64]formID
	keys    map[uint64]uint64 // by form, which lists of any length share
}

// maxShapes take some 20 MB.
const maxShapes = 400_000

var seed = maphash.MakeSeed()

// of also returns the text, if it had to make that.
func (f *formIDs) of(sql string) (id formID, text formText) {
	shape := maphash.Bytes(seed, f.forms.Shape(sql))
	id, known := f.byShape[shape]
	if known {
		return id, text
	}
	if f.byShape == nil || len(f.byShape) == maxShapes {
		f.byShape, f.keys = map[uint64]formID{}, map[uint64]uint64{}
	}
	form := f.formOf(sql)
	id.form = maphash.String(seed, form)
	if id.key, known = f.keys[id.form]; !known {
		text = formText{form, foldTables(form)}
		id.key = maphash.String(seed, text.key)
	}
	f.byShape[shape], f.keys[id.form] = id, id.key
	return id, text
}

func (f *formIDs) formOf(sql string) string { return cmp.Or(f.forms.Of(sql), "(only a comment)") }

func (f *formIDs) textOf(sql string) formText {
	form := f.formOf(sql)
	return formText{form, foldTables(form)}
}
