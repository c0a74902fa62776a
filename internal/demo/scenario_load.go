package demo

import "github.com/galeratop/galeratop/internal/demo/group"

// loadScenarios cover workload and disk problems in a healthy group.
var loadScenarios = []Scenario{
	{
		Name: "calm", About: "a healthy shop with its daily ups and downs", Every: 120 * second, RestartAfter: 20 * second,
		Balancing: group.Balancing{OneWriter: true}, brief: true, Config: map[string]string{"log_bin": "ON"},
		Steps: []Step{
			{40 * second, Action{Do: Load, Value: 1.6}, "a newsletter brings visitors"},
			{80 * second, Action{Do: Load, Value: 1}, "the visitors leave"},
		},
	},
	{
		Name: "flow-control", About: "one node's slow disk pauses all writes, again and again", Every: 75 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{8 * second, Action{Do: Slow, Node: "db3", Value: 0.036}, "db3: its disk becomes slow, its queue grows"},
			{25 * second, Action{Do: Slow, Node: "db3", Value: 0.014}, "db3: its disk becomes slower still"},
			{45 * second, Action{Do: Slow, Node: "db3", Value: 1}, "db3: its disk is fast again"},
		},
	},
	{
		Name: "runaway", About: "a runaway report and a forgotten transaction on one node", Every: 90 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{6 * second, Action{Do: Runaway, Node: "db1"}, "db1: somebody starts a report"},
			{9 * second, Action{Do: LockRows, Node: "db1"}, "db1: an admin leaves a transaction open over lunch"},
			{75 * second, Action{Do: Calm, Node: "db1"}, "db1: the admin comes back, the report is killed"},
		},
	},
	{
		Name: "storm", About: "150 copies of one statement overload a node, and return when killed", Every: 120 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{7 * second, Action{Do: DropIndex, Node: "!"}, "a migration drops the index of cart_items"},
			{8 * second, Action{Do: DropIndex, Node: "db1", Value: 150}, "db1: a release has every page scan the carts"},
			{105 * second, Action{Do: Calm, Node: "!"}, "the release is rolled back"},
		},
	},
	{
		Name: "idle-transaction", About: "a forgotten transaction sleeps on row locks that others wait for", Every: 100 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{8 * second, Action{Do: LockRows, Node: "db2"}, "db2: an admin updates a lot of stock and goes to lunch without a COMMIT"},
			{85 * second, Action{Do: Calm, Node: "db2"}, "db2: the admin comes back and rolls back"},
		},
	},
	{
		Name: "conflict-storm", About: "all nodes write the same hot rows: certification failures, brute-force aborts", Every: 80 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{8 * second, Action{Do: Contend, Value: 0.12}, "a flash sale: every node sells the same product"},
			{65 * second, Action{Do: Contend}, "the product is sold out"},
		},
	},
	{
		Name: "connections", About: "a leaking pool takes one node to the edge of max_connections", Every: 80 * second,
		RestartAfter: 20 * second, Config: map[string]string{"max_connections": "151"},
		Steps: []Step{
			{8 * second, Action{Do: Leak, Node: "db1", Value: 0.8}, "db1: a new release leaks connections"},
			{20 * second, Action{Do: Leak, Node: "db1", Value: 0.97}, "db1: nearly all of max_connections is taken"},
			{65 * second, Action{Do: Calm, Node: "db1"}, "db1: the release is rolled back"},
		},
	},
	badDeployment,
	{
		Name: "unserved", About: "all nodes stay Synced while clients wait, are locked out and lose writes", Every: 150 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{6 * second, Action{Do: Stick, Node: "db2", Value: 14, Text: "Opening tables"}, "db2: its table cache hangs"},
			{35 * second, Action{Do: Calm, Node: "db2"}, "db2: its table cache works again"},
			{40 * second, Action{Do: LockOut, Node: "db1", Value: 5}, "db1: a worker still has last month's password"},
			{65 * second, Action{Do: Calm, Node: "db1"}, "db1: the worker gets the new password"},
			{70 * second, Action{Do: WriteLocal, Node: "db3", Value: 4}, "db3: an import fills a MyISAM table"},
			{85 * second, Action{Do: Calm, Node: "db3"}, "db3: the import is done"},
		},
	},
}
