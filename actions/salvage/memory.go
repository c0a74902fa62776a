package salvage

import (
	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/collector/writeset/sides"
)

// UsualMemory is the heap that is safe in 4 GB, even if that is a limit of addresses: Go reserves 1.2 GB of those.
const UsualMemory = 2500 << 20

// costs are the bytes that a study, its plans and their files take at most for each such thing. They were measured.
type costs struct{ transaction, row, key, mention int64 }

var (
	lostCosts = costs{transaction: 900, row: 250, key: 300, mention: 64}
	keptCosts = costs{transaction: 450, row: 170, key: 300}
)

// Memory estimates the heap that it takes to plan, with the sides themselves. It takes none to find that out.
func (s *Reading) Memory() int64 {
	live := s.memoryOf(s.Lost, lostCosts) + s.memoryOf(s.Kept, keptCosts)
	return live + live/3 // with less room for garbage, the collector takes most of the time
}

func (s *Reading) memoryOf(side *sides.Side, each costs) (bytes int64) {
	decode := s.newDecoder()
	for _, t := range side.Transactions {
		bytes += each.transaction
		for i := range t.Changes {
			c := &t.Changes[i]
			rows, _ := decode.rows(c) // the others take nothing
			for _, r := range rows {
				bytes += each.row + r.memoryOf(r.Before, each) + r.memoryOf(r.After, each)
				bytes += each.key * int64(len(r.table.Keys))
			}
		}
		bytes += sizeOf(t)
	}
	return bytes
}

func sizeOf(t *writeset.Transaction) int64 {
	const change = 100
	bytes := 0
	for _, text := range statementsOf(t) {
		bytes += len(text)
	}
	for _, c := range t.Changes {
		bytes += change + len(c.Data) + len(c.Data)/8 // Go rounds up
	}
	return int64(bytes)
}

// memoryOf takes each value, and each number in a text, for one that equals a new id.
func (r *row) memoryOf(image writeset.Image, each costs) (bytes int64) {
	const offset = 4
	for i := range image {
		c, data := r.table.Columns[i], r.at(image, i).Data
		if bytes += offset; len(data) == 0 {
			continue
		}
		if c.inKey() {
			bytes += 2 * int64(len(data))
		}
		if c.integer || c.class == writeset.String {
			bytes += each.mention
		}
		if each.mention > 0 && c.class == writeset.String && c.isText(string(data)) {
			bytes += each.mention * numbersIn(data)
		}
	}
	return bytes
}

// numbersIn counts the words that end in a digit. The patterns of eachNumber are too slow for an estimate.
func numbersIn(text []byte) (count int64) {
	isDigit := func(b byte) bool { return b >= '0' && b <= '9' }
	isInWord := func(b byte) bool { return isDigit(b) || (b|0x20 >= 'a' && b|0x20 <= 'z') }
	for i, b := range text {
		if isDigit(b) && (i+1 == len(text) || !isInWord(text[i+1])) {
			count++
		}
	}
	return count
}
