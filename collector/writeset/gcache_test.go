package writeset

import (
	"testing"
	"time"
)

func TestAWriteSetIsDatedByItsCommit(t *testing.T) {
	var c clock
	for i, step := range []struct {
		origin             string
		began, stamp, want int64
	}{
		{"a", 100, 10, 100},
		{"a", 101, 40, 130},  // by the clock of its origin
		{"b", 105, 900, 130}, // by its predecessor
		{"b", 131, 901, 131},
		{"c", 9000, 5, 9000}, // a wrong clock reaches no further than the next
		{"a", 132, 42, 9000},
		{"a", 133, 43, 133},
	} {
		got := &Transaction{Seqno: int64(i), Origin: step.origin, At: time.Unix(step.began, 0)}
		c.date(got, time.Duration(step.stamp)*time.Second)
		if got.At.Unix() != step.want {
			t.Errorf("%d: %d, not %d", i, got.At.Unix(), step.want)
		}
	}
	older := &Transaction{Seqno: 1, Origin: "a", At: time.Unix(50, 0)}
	c.date(older, time.Hour)
	if older.At.Unix() != 50 {
		t.Errorf("the older part of the ring is dated by the newer: %d", older.At.Unix())
	}
}

func TestLosersAreFoundOnlyInTheQueueOfAJoiner(t *testing.T) {
	table := &Table{Types: []byte{typeTiny}, Meta: []uint16{0}}
	var j joiner
	j.begin([]byte("0,11,4,8da46252-049f-11f2-8c5a-6268bce07d5e:19,5,-1"))
	for i, step := range []struct {
		origin        string
		from, to      byte
		marked, fails bool
	}{
		{origin: "a", from: 1, to: 2},
		{origin: "b", from: 1, to: 3, fails: true},
		{origin: "b", from: 2, to: 1},
		{origin: "b", from: 1, to: 2}, // that version is back
		{origin: "b", from: 1, to: 2}, // a table without a key can have it twice
		{origin: "a", marked: true},
		{origin: "a", from: 1, to: 2},
	} {
		update := Change{Table: table, Operation: Update, Data: []byte{1, 1, 0, step.from, 0, step.to}}
		set := &Transaction{Seqno: 20 + int64(i), Origin: step.origin, Changes: []Change{update}}
		if j.failed(set, step.marked) != step.fails {
			t.Errorf("step %d", i)
		}
	}
}
