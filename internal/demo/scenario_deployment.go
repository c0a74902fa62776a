package demo

var badDeployment = Scenario{
	Name: "bad-deployment", About: "a release drops an index, and one statement saturates every node", Every: 100 * second,
	RestartAfter: 20 * second,
	Steps: []Step{
		{8 * second, Action{Do: DropIndex, Node: "!", Value: 24}, "the migration of a new release drops the index of cart_items"},
		{75 * second, Action{Do: Calm, Node: "!"}, "the release is rolled back, and the index with it"},
	},
}
