package host

// Part is a value read from a host, or the reason it is unknown. Unreadable is never confused with absent.
type Part[T any] struct {
	Value   T      `json:"value"`
	Unknown string `json:"unknown,omitempty"` // why it is not known
}

// Known reports whether the value may be relied on.
func (p *Part[T]) Known() bool { return p.Unknown == "" }

func known[T any](value T) Part[T] { return Part[T]{Value: value} }

func unknown[T any](why string) Part[T] { return Part[T]{Unknown: why} }

func unknownErr[T any](err error) Part[T] { return Part[T]{Unknown: err.Error()} }
