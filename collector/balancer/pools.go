package balancer

import (
	"slices"
	"strings"
	"unicode"

	"github.com/galeratop/galeratop/model"
)

// Bounds on what a balancer can make us hold.
const (
	maxAnswer = 8 << 20 // bytes; an HAProxy with 20,000 servers stays below it
	maxName   = 128
	maxReason = 200
)

// NamesPools reports whether the configuration says which pools lead to the cluster.
func (s *Settings) NamesPools() bool { return len(s.Writes)+len(s.Reads) > 0 }

// roleOf returns the role of a pool, and whether the pool is wanted. Where the configuration names none, all are, and the
// name tells the role.
func (s *Settings) roleOf(pool string) (role model.PoolRole, wanted bool) {
	switch {
	case slices.Contains(s.Writes, pool):
		return model.PoolWrites, true
	case slices.Contains(s.Reads, pool), !s.NamesPools() && soundsReadOnly(pool):
		return model.PoolReads, true
	}
	return model.PoolWrites, !s.NamesPools()
}

func soundsReadOnly(pool string) (reads bool) {
	for word := range strings.FieldsFuncSeq(strings.ToLower(pool), func(r rune) bool { return !unicode.IsLetter(r) }) {
		switch word {
		case "write", "writes", "writer", "rw":
			return false
		case "read", "reads", "reader", "readers", "readonly", "ro", "replica", "replicas", "slave", "slaves", "secondary":
			reads = true
		}
	}
	return reads
}

// refusal returns an Error of the kind FailOther.
func refusal(text string) error {
	return &Error{Kind: model.FailOther, Text: model.Printable(text, 300)}
}
