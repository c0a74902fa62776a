package collector

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// partingsWait is how long after the start a verdict waits for the record of diverged data. A test shortens it.
var partingsWait = 6 * time.Second

// partingsFlushTimeout bounds the wait at exit for a split brain to be stored.
const partingsFlushTimeout = 3 * time.Second

// fillPartings adds what is known of diverged data, without waiting for the disk.
func (a *assembler) fillPartings(s *model.Snapshot) {
	store := a.c.options.Apart
	s.Looking = s.Looking || (!store.Loaded() && s.At.Sub(a.began) < partingsWait)
	store.FillKnown(s)
	store.FillExits(s)
	store.FillFlaws(s)
	store.FillFounded(s)
	a.logs.fillOutages(s)
	err := store.Trouble()
	if err != nil && !a.partingsFailed {
		a.diagnosis.Note(s.At, "split brains are known only to this console for now: "+model.Printable(err.Error(), 300))
	}
	a.partingsFailed = err != nil
}
