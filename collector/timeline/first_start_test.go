package timeline

import "testing"

func TestThePositionRecoveredBeforeAFirstStartIsNoCrash(t *testing.T) {
	l := logOf("db1").say("Note", "WSREP: Recovered position %s:-1", stateID).at(1).start(-1).synced()
	if got := conclusionsOf(t, l.String(), Options{}, TopicKilled); len(got) != 0 {
		t.Errorf("%+v", got)
	}
}
