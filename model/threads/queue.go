package threads

// Queues maps each waiting thread to the client at the root of its wait chain. Threads in a cycle have none, and a
// chain ends before a guess.
func Queues(list []Thread) map[ThreadKey]ThreadKey {
	waits, holds := make(map[ThreadKey]ThreadKey), make(map[ThreadKey]bool)
	for i := range list {
		switch t := &list[i]; {
		case t.Wait != nil && !t.Wait.Guessed:
			waits[t.Key()] = ThreadKey{t.Node.ID, t.Wait.Blocker}
		case t.Blocks > 0 && !t.System():
			holds[t.Key()] = true
		}
	}
	out := make(map[ThreadKey]ThreadKey, len(waits))
	for waiter, by := range waits {
		for range waits {
			next, waiting := waits[by]
			if !waiting {
				break
			}
			by = next
		}
		if holds[by] {
			out[waiter] = by
		}
	}
	return out
}
