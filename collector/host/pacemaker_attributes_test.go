package host

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestTheAgentsNotesAreReadAlsoInABundle(t *testing.T) {
	s, _ := parsePacemaker(`<resources><bundle id="galera-bundle"><resource id="galera" resource_agent="ocf:heartbeat:galera"/></bundle></resources>
<node_attributes>
<node name="db1"><attribute name="galera-last-committed" value="17"/><attribute name="galera-bootstrap" value="true"/></node>
<node name="db2"><attribute name="galera-last-committed" value="9"/><attribute name="galera-safe-to-bootstrap" value="1"/></node>
<node name="db3"><attribute name="galera-last-committed" value="18446744073709551615"/></node>
<node name="db4"><attribute name="master-galera" value="100"/><attribute name="other-last-committed" value="5"/></node>
</node_attributes>`)
	for member, want := range map[string]model.ManagerRecord{
		"db1": {Seqno: model.N(17), Chosen: true}, "db2": {Seqno: model.N(9), Safe: true}, "db3": {Seqno: model.N(-1)},
	} {
		if m := s.Manager(member); m.Primitive != "galera" || m.Record == nil || *m.Record != want {
			t.Errorf("%s: %+v, %+v", member, m, m.Record)
		}
	}
	if r := s.Manager("db4").Record; r != nil {
		t.Errorf("a node that runs: %+v", r)
	}
}
