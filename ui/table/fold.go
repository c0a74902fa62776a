package table

import "slices"

// FoldTo sets how many rows there is room for. See Foldable.
func (t *Table[T]) FoldTo(rows int) {
	if rows != t.room {
		t.room = rows
		t.arrange()
		t.follow(true)
	}
}

// fold takes out the foldable rows that do not fit: the highest rank first, and within it the last.
func (t *Table[T]) fold() {
	clear(t.Folded) // it would keep an old snapshot alive
	t.Folded = t.Folded[:0]
	if t.Foldable == nil || len(t.Rows) <= t.room {
		return
	}
	ranks, highest := make([]int, len(t.Rows)), 0
	for i, row := range t.Rows {
		if !t.IsSelected(row) && !t.Tagged(row) {
			ranks[i] = t.Foldable(row)
			highest = max(highest, ranks[i])
		}
	}
	excess := len(t.Rows) - t.room + 1 // for the Remark that counts them
	for rank := highest; rank > 0; rank-- {
		for i := len(t.Rows) - 1; i >= 0 && len(t.Folded) < excess; i-- {
			if ranks[i] == rank {
				t.Folded, t.Rows[i] = append(t.Folded, t.Rows[i]), nil
			}
		}
	}
	t.Rows = slices.DeleteFunc(t.Rows, func(row *T) bool { return row == nil })
}

// nest puts each row below its parent, and keeps the order among siblings. Rows of a cycle come last.
func (t *Table[T]) nest() {
	if t.Parent == nil {
		return
	}
	listed, children := make(map[RowKey]bool, len(t.Rows)), map[RowKey][]*T{}
	for _, row := range t.Rows {
		listed[t.Key(row)] = true
	}
	var roots []*T
	for _, row := range t.Rows {
		if parent := t.Parent(row); listed[parent] {
			children[parent] = append(children[parent], row)
		} else {
			roots = append(roots, row)
		}
	}
	flat := slices.Clone(t.Rows)
	t.Rows, t.lasts = t.Rows[:0], make(map[RowKey][]bool, len(flat))
	var add func(row *T, lasts []bool)
	add = func(row *T, lasts []bool) {
		key := t.Key(row)
		if _, added := t.lasts[key]; added {
			return
		}
		t.Rows, t.lasts[key] = append(t.Rows, row), lasts
		for i, child := range children[key] {
			add(child, append(slices.Clone(lasts), i == len(children[key])-1))
		}
	}
	for _, row := range slices.Concat(roots, flat) {
		add(row, nil)
	}
}

// Ancestry says of each ancestor below the root, and of the row itself, whether it is the last of its siblings.
func (t *Table[T]) Ancestry(row *T) []bool {
	if t.Parent == nil {
		return nil
	}
	return t.lasts[t.Key(row)]
}
