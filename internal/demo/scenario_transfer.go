package demo

// transferScenarios cover state transfers and lagging nodes.
var transferScenarios = []Scenario{
	{
		Name: "sst", About: "a node without a position gets a full copy, with its port closed meanwhile", Every: 100 * second,
		RestartAfter: 60 * second, SST: 50 * second, Config: fromDB2,
		Steps: joining(),
	},
	probeKillsSST,
	{
		Name: "desync-left", About: "wsrep_desync was left on: a node falls behind without slowing anyone", Every: 100 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{8 * second, Action{Do: Desync, Node: "db3"}, "db3: is desynced for a backup, which reads all of its disk"},
			{8 * second, Action{Do: Slow, Node: "db3", Value: 0.02}, "db3: applies slowly meanwhile; nobody turns wsrep_desync off"},
			{75 * second, Action{Do: Slow, Node: "db3", Value: 1}, "db3: the backup is over"},
			{82 * second, Action{Do: Resync, Node: "db3"}, "db3: wsrep_desync is turned off, now that the queue is short"},
		},
	},
	{
		Name: "slow-network", About: "one node's slow network delays the whole group's writes", Every: 90 * second,
		RestartAfter: 20 * second,
		Steps: []Step{
			{8 * second, Action{Do: Lag, Node: "db3", Value: 1.1}, "db3: its switch drops packets, messages take a second"},
			{65 * second, Action{Do: Lag, Node: "db3"}, "db3: its switch is replaced"},
		},
	},
}
