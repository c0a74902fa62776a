package lists

const pageSize = 1 << 14

// Paged is a list for millions of items. It grows a page at a time, where a slice would need room for a second copy.
// The zero value is empty.
type Paged[T any] struct{ pages [][]T }

// Len returns the number of items.
func (p *Paged[T]) Len() int {
	if len(p.pages) == 0 {
		return 0
	}
	last := len(p.pages) - 1
	return last*pageSize + len(p.pages[last])
}

// Add appends an item.
func (p *Paged[T]) Add(item T) {
	switch last := len(p.pages) - 1; {
	case last < 0:
		p.pages = [][]T{{item}} // most lists stay small
	case len(p.pages[last]) == pageSize:
		p.pages = append(p.pages, append(make([]T, 0, pageSize), item))
	default:
		p.pages[last] = append(p.pages[last], item)
	}
}

// At returns the item with an index below Len.
func (p *Paged[T]) At(index int) T { return p.pages[index/pageSize][index%pageSize] }

// All yields the items in order.
func (p *Paged[T]) All(yield func(T) bool) {
	for i := range p.Len() {
		if !yield(p.At(i)) {
			return
		}
	}
}

// Clear removes all items, and keeps the first page for the next.
func (p *Paged[T]) Clear() {
	if len(p.pages) > 0 {
		p.pages = append(p.pages[:0], p.pages[0][:0])
	}
}
