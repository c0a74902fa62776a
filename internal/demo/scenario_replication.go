package demo

// replicationScenarios cover asynchronous replication into and out of the cluster.
var replicationScenarios = []Scenario{
	{
		Name: "replicas", About: "servers outside the cluster replicate from db1, and only db1 knows them", Every: 120 * second,
		Steps: []Step{
			{0, Action{Do: Feed, Node: "db1", Text: "report-db"}, "report-db replicates from db1"},
			{20 * second, Action{Do: Feed, Node: "db1", Text: "backup-db"}, "backup-db replicates from db1 too"},
			{60 * second, Action{Do: Abandon, Node: "db1", Text: "backup-db"}, "backup-db is taken out of service"},
		},
	},
	{
		Name: "broken-link", About: "the link from the old master into the cluster breaks: a duplicate key", Every: 90 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{0, Action{Do: Follow, Node: "db2", Text: "old-master"}, "db2: replicates from the old master, as during a migration"},
			{10 * second, Action{Do: BreakLink, Node: "db2", Value: 1062}, "db2: somebody wrote the same order into the cluster: the link breaks"},
			{60 * second, Action{Do: Follow, Node: "db2", Text: "old-master"}, "db2: the row is corrected and the link restarted"},
			{70 * second, Action{Do: BreakLink, Node: "db2", Value: 2003}, "the old master dies"},
			{85 * second, Action{Do: Follow, Node: "db2", Text: "old-master"}, "the old master is back"},
		},
	},
	{
		Name: "lagging-link", About: "the link into the cluster falls behind, alerts after a minute, and catches up", Every: 160 * second,
		Steps: []Step{
			{0, Action{Do: Follow, Node: "db2", Text: "old-master"}, "db2: replicates from the old master"},
			{second, Action{Do: PaceLink, Node: "db2", Value: 0.02}, "db2: a batch job on the old master writes more than the link can apply"},
			{100 * second, Action{Do: PaceLink, Node: "db2", Value: 3}, "db2: the job is over, and the link catches up"},
		},
	},
	{
		Name: "errant-write", About: "db3 leaves the cluster to serve as a MariaDB replica, and somebody writes to it",
		Steps: []Step{
			{6 * second, Action{Do: Stop, Node: "db3"}, "db3: is stopped"},
			{10 * second, Action{Do: Demote, Node: "db3"}, "db3: starts without Galera, as a replica of db1"},
			{25 * second, Action{Do: Errant, Node: "db3"}, "db3: a client writes to it"},
		},
	},
}
