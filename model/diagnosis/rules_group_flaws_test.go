package diagnosis

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/galera"
)

func TestDamagedRowsAreNotCalledAnIndexAndAreCopiedBeforeTheRepair(t *testing.T) {
	const line = `mariadbd: Got error '127 "Table file is corrupted"' for './app/y.MAI'`
	n := modeltest.Synced("db1", "db1")
	n.Flaws = []model.Flaw{{Kind: model.FlawDamaged, At: n.Sample.At, Proof: line}}
	f := findingOf(diagnoseGroup(2, n), "damaged")
	checkTitle(t, "rows of Aria", f, "table db1 copy")
	before, _, repairs := strings.Cut(strings.Join(f.Do, "\n"), "REPAIR")
	if !repairs || !strings.Contains(before, "cp -a") {
		t.Errorf("got %q, want a copy and then a repair", f.Do)
	}
}

func TestTheStateOfANodesDataEndsTheOK(t *testing.T) {
	const badPage = "mariadbd: Index for table 'orders' is corrupt; try to repair it"
	for rule, change := range map[string]func(*model.Node){
		"damaged": func(n *model.Node) {
			n.Flaws = []model.Flaw{{Kind: model.FlawDamaged, At: n.Sample.At, Proof: badPage}}
		},
		"unequal": func(n *model.Node) {
			n.Flaws = []model.Flaw{{Kind: model.FlawUnequal, At: n.Sample.At, Proof: "shop.orders"}}
		},
		"held": func(n *model.Node) { n.Hold = "/usr/local/lib/systemd/system/mariadb.service.d/galeratop-hold.conf" },
	} {
		var nodes []*model.Node
		for _, name := range []string{"db1", "db2", "db3"} {
			nodes = append(nodes, modeltest.Synced(name, "db1", "db2", "db3"))
		}
		change(nodes[2])
		s := diagnoseGroup(2, nodes...)
		if f := findingOf(s, rule); f == nil || f.About != nodes[2].ID || ids(s) != "warning "+rule {
			t.Errorf("%s: %s", rule, ids(s))
		}
	}
}

func TestLostWritesEndTheOKAndCountOnceForASide(t *testing.T) {
	diagnose := func(lost ...model.LostWrites) *model.Snapshot {
		var nodes []*model.Node
		for _, name := range []string{"db1", "db2", "db3"} {
			nodes = append(nodes, modeltest.Synced(name, "db1", "db2", "db3"))
		}
		s := &model.Snapshot{At: modeltest.Noon, Nodes: nodes, LostWrites: lost}
		modeltest.MarkListed(s)
		galera.Complete(s)
		newDiagnosis(membership.Rules).Next(s)
		return s
	}
	at := modeltest.Noon
	saved := model.LostWrites{
		ID: "a", Node: "db3", First: "13-fc", Transactions: 125, By: "alice@ws", At: at,
		File: "/home/alice/.local/state/galeratop/lost-writes/20270105T151544Z-70115800.gtw",
	}
	sameSide := saved
	sameSide.ID, sameSide.Node, sameSide.Transactions = "b", "db2", 120
	for words, lost := range map[string][]model.LostWrites{
		"125 db3 salvage":     {saved},
		"125 db2 db3 salvage": {sameSide, saved},
		"db3 salvage":         {{ID: "c", Node: "db3", Incomplete: true, By: "alice@ws", At: at}},
	} {
		s := diagnose(lost...)
		if ids(s) != "warning lost-writes" {
			t.Errorf("%s: got %s, want one warning", words, ids(s))
		}
		checkTitle(t, words, findingOf(s, "lost-writes"), words)
	}
}
