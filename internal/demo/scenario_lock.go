package demo

// lockScenarios cover locks that block the group.
var lockScenarios = []Scenario{
	{
		Name: "backup-lock", About: "a backup's global read lock stops one node's clients and appliers", Every: 90 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{8 * second, Action{Do: Freeze, Node: "db2"}, "db2: a backup runs FLUSH TABLES WITH READ LOCK and keeps reading"},
			{65 * second, Action{Do: Calm, Node: "db2"}, "db2: the backup is done"},
		},
	},
	{
		Name: "ddl-stall", About: "an ALTER TABLE waits for LOCK TABLES on one node, all nodes wait for the ALTER", Every: 100 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{6 * second, Action{Do: LockTables, Node: "db2"}, "db2: a report runs LOCK TABLES and sleeps"},
			{9 * second, Action{Do: Alter, Node: "db1"}, "db1: an admin adds a column to shop.orders"},
			{65 * second, Action{Do: Calm, Node: "db2"}, "db2: the report unlocks its tables"},
		},
	},
	{
		Name: "lock-chain", About: "a forgotten row lock in one schema blocks a job, which blocks the sales in another", Every: 90 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{6 * second, Action{Do: ChainRows, Node: "db1"}, "db1: an admin corrects an order and leaves the transaction open"},
			{70 * second, Action{Do: Calm, Node: "db1"}, "db1: the admin commits"},
		},
	},
	{
		Name: "metadata-lock", About: "an idle transaction blocks an ALTER TABLE on one node, which blocks everyone who needs the table", Every: 90 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{4 * second, Action{Do: ReadIdle, Node: "db2"}, "db2: a report reads shop.orders in a transaction and stays idle"},
			{8 * second, Action{Do: AlterRSU, Node: "db2"}, "db2: an admin adds an index to shop.orders, with wsrep_OSU_method=RSU"},
			{65 * second, Action{Do: Calm, Node: "db2"}, "db2: the report ends its transaction"},
		},
	},
	{
		Name: "deadlocks", About: "deadlocks on one node, then conflicts between nodes: one error, two cures", Every: 150 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{4 * second, Action{Do: Deadlock, Node: "db1", Value: 16}, "db1: a delivery job locks stock and orders in the wrong order"},
			{45 * second, Action{Do: Calm, Node: "db1"}, "db1: the job is done"},
			{60 * second, Action{Do: Contend, Value: 0.12}, "a flash sale: every node sells the same product"},
			{90 * second, Action{Do: Contend}, "the product is sold out"},
		},
	},
}
