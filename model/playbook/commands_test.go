package playbook

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func eachCommand(m model.Manager, do func(Command)) {
	n := &model.Node{Name: "db1", Manager: &m}
	for _, m.Kind = range model.ManagerKinds {
		for task := Look; task <= wake; task++ {
			for _, c := range Commands(task, n) {
				do(c)
			}
		}
	}
}

func TestKnownNamesAreFilledIn(t *testing.T) {
	known := model.Manager{Resource: "db", Primitive: "galera", Member: "db-0", Namespace: "shop", Context: "prod"}
	eachCommand(known, func(c Command) {
		for _, open := range []string{"RESOURCE", "NODE", "POD", "NAMESPACE", "NUMBER", "{node", "{member", "{kubectl"} {
			if strings.Contains(c.Line, open) || strings.Contains(c.Why, "{") {
				t.Errorf("%s is left in %+v", open, c)
			}
		}
	})
}

func TestNamesThatAShellOrAProgramCouldMisreadAreLeftOut(t *testing.T) {
	for _, odd := range []string{"odd name", "odd'", `odd"`, "odd;", "--odd", "$odd", "a\nodd"} {
		eachCommand(model.Manager{Resource: odd, Primitive: odd, Member: odd + "-", Namespace: odd}, func(c Command) {
			if strings.Contains(c.Line, "odd") {
				t.Errorf("%q: %s", odd, c.Line)
			}
		})
	}
}

func TestAContextIsQuoted(t *testing.T) {
	n := &model.Node{Manager: &model.Manager{Kind: model.ManagerPerconaOperator, Member: "db-pxc-0", Namespace: "shop", Context: "Ann's lab"}}
	if got, want := Line(Restart, n), `kubectl --context='Ann'\''s lab' -n shop delete pod db-pxc-0`; got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}

func TestARebuildLeavesNoOrderToBootstrapBehind(t *testing.T) {
	n := &model.Node{Manager: &model.Manager{Kind: model.ManagerMariaDBOperator, Member: "db-0", Namespace: "shop"}}
	if line := Line(Rebuild, n); !strings.Contains(line, " storage-db-0 galera-db-0 ") {
		t.Error(line)
	}
}

func TestARebuildFirstFreesTheClaim(t *testing.T) {
	m := &model.Manager{Kind: model.ManagerMariaDBOperator, Member: "db-0", Namespace: "shop"}
	free := Commands(Rebuild, &model.Node{Manager: m, Pod: &model.Pod{}})
	held := Commands(Rebuild, &model.Node{Manager: m, Pod: &model.Pod{Holders: "nightly-1 nightly-2"}})
	if len(free) != 1 || len(held) != 2 || !strings.HasSuffix(held[0].Line, " nightly-1 nightly-2") || held[1] != free[0] {
		t.Errorf("%+v, and while it is held %+v", free, held)
	}
}
