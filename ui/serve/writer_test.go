package serve

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestAWriterThatRestartedDoesNotGetItsRoleBack(t *testing.T) {
	w := newWorld(3)
	v := w.watch().look()
	stored := v.writer
	w.db("db1").running = false
	w.pass(30, v)
	w.form(true, w.names()...)
	w.pass(30, v)
	wasOff := w.watch()
	wasOff.writer = stored
	expectWriter(t, "db2", v, w.watch().look(), wasOff.look())
}

// failedOver has db2 as the writer after db1 was away without a restart.
func failedOver() (*world, *watcher) {
	w := newWorld(3)
	v := w.watch().look()
	v.disabled = []string{"db1"}
	w.pass(1, v)
	v.disabled = nil
	w.pass(30, v)
	return w, v
}

func TestALaterInstanceFindsTheWriterByItsFileOrByTheWrites(t *testing.T) {
	w, v := failedOver()
	restarted, early := w.watch(), w.watch().look()
	restarted.writer = v.writer
	expectWriter(t, "db2", v, restarted.look())
	expectWriter(t, "db1", early) // it has nothing to go by
	w.db("db2").writes = 20
	expectWriter(t, "db2", w.watch().look())
	w.pass(6, v, early)
	expectWriter(t, "db2", v, early)
}

func TestInstancesThatEachHaveClientsSettleOnTheLaterWriter(t *testing.T) {
	w, v := failedOver()
	missed := w.watch().look()
	w.db("db1").writes, w.db("db2").writes = 50, 5
	w.pass(30, v, missed)
	expectWriter(t, "db2", v, missed)
}

func TestHeartbeatsBurstsAndWritesEverywhereDoNotMoveTheWriter(t *testing.T) {
	w, v := failedOver()
	for _, c := range []struct{ db1, others, seconds int64 }{{1, 0, 30}, {500, 0, 4}, {0, 0, 1}, {50, 50, 30}} {
		w.db("db1").writes, w.db("db2").writes, w.db("db3").writes = c.db1, c.others, c.others
		w.pass(int(c.seconds), v)
		expectWriter(t, "db2", v)
	}
}

func TestAWriterOutOfSightStaysWhileItsWritesArrive(t *testing.T) {
	w := newWorld(3)
	v, cold := w.watch().look(), w.watch()
	v.broken["db1"], cold.broken["db1"], w.db("db1").writes = model.FailTimeout, model.FailTimeout, 20
	w.pass(60, v)
	expectWriter(t, "db1", v, cold.look())
	w.db("db1").writes = 0
	w.pass(11, v)
	expectWriter(t, "db2", v)
}

func TestHoweverItIsOutOfSightAMemberThatWritesPasses(t *testing.T) {
	for _, kind := range []model.FailureKind{model.FailTimeout, model.FailRefused, model.FailAccess, model.FailTLS} {
		w := newWorld(3)
		w.db("db1").writes = 20
		v := w.watch().look()
		v.broken["db1"] = kind
		for range 30 {
			w.pass(1, v)
			v.expect(t, everyNode)
			expectWriter(t, "db1", v)
		}
		w.form(true, "db2", "db3")
		v.look().expect(t, "db2 db3")
	}
}
