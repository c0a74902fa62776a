package salvage

import (
	"slices"

	"github.com/galeratop/galeratop/collector/writeset"
)

// decoder gives rows the definitions of their tables, or else guessed ones.
type decoder struct {
	tables  map[writeset.Name]*Definition
	guesses map[string]*Definition
	defined map[*writeset.Table]*Definition
	scratch *entry // for glance
}

func (s *Reading) newDecoder() decoder {
	return decoder{
		tables: s.tables, guesses: map[string]*Definition{}, defined: map[*writeset.Table]*Definition{},
		scratch: &entry{side: &side{}},
	}
}

// side decodes all transactions of one.
func (d decoder) side(transactions []*writeset.Transaction, numbers *keyNumbers) *side {
	s := &side{entries: make([]*entry, len(transactions)), numbers: numbers, unread: map[*entry]error{}}
	for index, t := range transactions {
		e := &entry{Transaction: t, side: s, index: index}
		for i := range t.Changes {
			rows, err := d.rows(e, &t.Changes[i])
			if err != nil {
				s.unread[e] = err
			}
			for k := range rows {
				s.add(&rows[k])
			}
		}
		s.entries[index], e.rows = e, slices.Clip(e.rows)
	}
	findRuns(s.entries)
	return s
}

// glance returns rows without keys, which are valid until the next call. It leaves out those that cannot be decoded.
func (d decoder) glance(c *writeset.Change) []row {
	d.scratch.side.offsets.Clear()
	rows, _ := d.rows(d.scratch, c) // the plan holds back a transaction of which some are missing
	return rows
}

// rows returns them without keys. They all have the same table.
func (d decoder) rows(e *entry, c *writeset.Change) ([]row, error) {
	decoded, err := c.Rows()
	if len(decoded) == 0 {
		return nil, err
	}
	if d.defined[c.Table] == nil {
		d.defined[c.Table] = d.define(c, decoded[0])
	}
	rows, table := make([]row, len(decoded)), d.defined[c.Table]
	keep := func(offsets writeset.Image) image {
		if offsets == nil {
			return none
		}
		for _, at := range offsets[:len(table.Columns)] {
			e.side.offsets.Add(at)
		}
		return image{end: small(e.side.offsets.Len())}
	}
	for i, images := range decoded {
		rows[i] = row{entry: e, change: c, table: table, Before: keep(images.Before), After: keep(images.After)}
	}
	return rows, err
}

func (d decoder) define(c *writeset.Change, sample writeset.Row) *Definition {
	t, values := c.Table, c.Values(sample.After)
	if c.Operation == writeset.Delete {
		values = c.Values(sample.Before)
	}
	if known := d.tables[t.Name]; known != nil && known.fits(values) {
		return known
	}
	layout := t.String() + "\x00" + string(t.Types)
	if d.guesses[layout] == nil {
		d.guesses[layout] = guess(t.Name, values)
	}
	return d.guesses[layout]
}
