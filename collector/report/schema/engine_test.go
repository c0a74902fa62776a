package schema

import "testing"

func TestATableWhoseRowsDifferGetsNoConversion(t *testing.T) {
	for _, differ := range []bool{false, true} {
		local := table("t")
		local.Engine, local.CountsDiffer = "MyISAM", differ
		found := Run(&Scope{Schema: Schema{Name: "shop", Tables: []*Table{local}}, Cluster: true})
		if len(found) != 1 || found[0].Rule != "not-replicated" || (found[0].SQL == "") != differ {
			t.Errorf("rows differ: %t: %+v", differ, found)
		}
	}
}
