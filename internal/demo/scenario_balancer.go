package demo

import "github.com/galeratop/galeratop/internal/demo/group"

// balancerScenarios cover what goes wrong between the application and the nodes.
var balancerScenarios = []Scenario{
	{
		Name: "two-writers", About: "after a failback, pooled connections stay on the backup: two nodes write the same rows",
		Every: 150 * second, RestartAfter: 20 * second,
		Balancing: group.Balancing{Balancers: 2, OneWriter: true, Pooled: true, AllowDonors: true},
		Steps: []Step{
			{5 * second, Action{Do: Contend, Value: 0.12}, "a flash sale: its hot rows do no harm while one node takes all writes"},
			{6 * second, Action{Do: Stop, Node: "db1"}, "db1: is restarted; the balancers turn to their backup, db2"},
			{10 * second, Action{Do: Launch, Node: "db1"}, "db1: starts; once it is Synced it gets the new clients, and db2 keeps the old"},
			{130 * second, Action{Do: Reconnect, Node: "db2"}, "db2: the application's pools renew their connections"},
		},
	},
}
