package recovery

// A sentence that ends in a command has no full stop, which would be copied with the command.

const (
	checkAgain  = "When that is done, press Enter to check again."
	fixAndRetry = "Fix the reported error, and press Enter."
)

// quoted sets the words that a person is to type apart from their sentence.
func quoted(words string) string { return `"` + words + `"` }

func lostWithout(n *node) string {
	return "If you go on without " + n.Name + ", the writes that only it has are lost."
}

func lostOrSplit(n *node) string {
	return lostWithout(n) + " If " + n.Name + " still runs, there will be two clusters."
}

func dataStays(who string) string { return "The data of " + who + " stays where it is." }

func declareIfStopped(n *node) string {
	return "If you know that the server of " + n.Name + " is stopped and will stay stopped, type " +
		quoted(n.deadWords) + "."
}

func declareIfBeyondRepair(n *node) string {
	return "If " + n.Name + " cannot be fixed, and you accept the loss of its writes, type " + quoted(n.deadWords) + "."
}
