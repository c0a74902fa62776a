package diagnosis

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func naming(names ...string) change {
	return func(_ int, a, b, c *model.Node) {
		for i, n := range []*model.Node{a, b, c} {
			n.Name, n.Sample.Server.NodeName = names[i], names[i]
			modeltest.Set(n, "wsrep_node_name", names[i])
		}
	}
}

func TestSharedNamesAreFound(t *testing.T) {
	replica := func(i int, a, b, c *model.Node) {
		naming("db1", "db2", "db1")(i, a, b, c)
		c.Sample.Status, c.Sample.Server.WsrepOn = model.Status{}, model.Off
	}
	empty := func(_ int, a, b, _ *model.Node) {
		modeltest.Set(a, "wsrep_node_name", "")
		modeltest.Set(b, "wsrep_node_name", "")
	}
	checkRules(t, []ruleCase{
		{rule: "name-shared", name: "all", facts: "3 galera", level: model.LevelNotice, bad: naming("galera", "galera", "galera")},
		{rule: "name-shared", name: "two", facts: "2 db1", level: model.LevelNotice, bad: naming("db1", "db2", "db1"), near: replica},
		{rule: "name-shared", name: "case", facts: "2 db1", level: model.LevelNotice, bad: naming("db1", "DB1", "db3")},
		{rule: "name-shared", name: "empty", facts: "2", level: model.LevelNotice, bad: empty, near: sets("wsrep_node_name", "")},
	})
}

func TestSharedNamesLeaveTheStateOnTheFirstLine(t *testing.T) {
	s := diagnosed(ownRules(), 1, naming("galera", "galera", "galera"))
	if findingOf(s, "name-shared") == nil || LeadOf(s.Findings).Finding != nil || s.Headline.Level != model.LevelOK {
		t.Errorf("%+v, %+v", s.Headline, s.Findings)
	}
}
