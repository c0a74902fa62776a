package diagnosis

import (
	"fmt"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestUnevenDelaysAreTheNetworkOnlyIfAllHostsHaveSpareCPU(t *testing.T) {
	for _, c := range []struct {
		name string
		want model.Cause
		host func(*model.Node)
	}{
		{"idle hosts", model.CauseNetwork, func(*model.Node) {}},
		{"a host is not read", model.CauseUndecided, func(n *model.Node) { n.Host = nil }},
		{"a quota on a busy machine", model.CauseUndecided, func(n *model.Node) { n.Host.Throttled = model.R(0.3) }},
	} {
		s := diagnosed(Rules(), 12, func(i int, db1, db2, db3 *model.Node) {
			measured(db1, db2, db3)
			runOn(db3, 20, inCommit, "COMMIT")
			db3.Sample.Status.EVSReplLatency = fmt.Sprint("0.0003/0.2/0.9/0.1/", 50*(i+1))
			c.host(db1)
		})
		f := findingOf(s, "latency")
		if f == nil || f.Cause != c.want {
			t.Fatalf("%s: %+v", c.name, f)
		}
		checkTitle(t, c.name, f, "db3 200")
		if pile := findingOf(s, "clients-pile-up"); (pile != nil) != c.want.Decided() {
			t.Errorf("%s: %+v", c.name, pile)
		}
	}
}
