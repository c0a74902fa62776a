package safe

import "iter"

// Ahead runs a sequence in another goroutine, so that making the items and using them take a core each. They are passed
// on in batches of that size, so the sequence must not reuse their memory. It has ended when the loop does.
func Ahead[T any](items iter.Seq[T], size int) iter.Seq[T] {
	return func(yield func(T) bool) {
		batches, stop := make(chan []T, 1), make(chan struct{})
		var maker Group
		defer maker.Wait()
		defer close(stop)
		maker.Go(func() {
			defer close(batches)
			sendBatches(items, size, batches, stop)
		})
		for batch := range batches {
			for _, item := range batch {
				if !yield(item) {
					return
				}
			}
		}
	}
}

func sendBatches[T any](items iter.Seq[T], size int, to chan<- []T, stop <-chan struct{}) {
	batch := make([]T, 0, size)
	send := func() bool {
		select {
		case to <- batch:
			batch = make([]T, 0, size)
			return true
		case <-stop:
			return false
		}
	}
	for item := range items {
		if batch = append(batch, item); len(batch) == size && !send() {
			return
		}
	}
	send()
}
