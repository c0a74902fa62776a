package model

// ProcessFinder returns n.Process for a caller that will look up so many threads. An index pays off for more than a
// few.
func (n *Node) ProcessFinder(lookups int) func(id uint64) *Process {
	const few = 30
	if lookups <= few {
		return n.Process
	}
	rows := n.Sample.Processes.Rows
	index := make(map[uint64]*Process, len(rows))
	for i := range rows {
		index[rows[i].ID] = &rows[i]
	}
	return func(id uint64) *Process { return index[id] }
}
