package demo

// diskScenarios show a bottleneck being named.
var diskScenarios = []Scenario{{
	Name: "slow-disk", About: "one node waits for its disk, and more appliers do not help", Every: 110 * second,
	RestartAfter: 20 * second,
	Steps: []Step{
		{6 * second, Action{Do: Slow, Node: "db2", Value: 0.02}, "db2: its cloud volume has used up its burst credits"},
		{40 * second, Action{Do: Set, Node: "db2", Text: "wsrep_slave_threads=16"}, "db2: somebody gives it more appliers, to no avail"},
		{75 * second, Action{Do: Slow, Node: "db2", Value: 1}, "db2: its volume gets provisioned IOPS"},
		{85 * second, Action{Do: Set, Node: "db2", Text: "wsrep_slave_threads=4"}, "db2: the appliers are set back"},
	},
}}
