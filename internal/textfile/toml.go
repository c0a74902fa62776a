package textfile

import (
	"errors"
	"fmt"

	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/galeratop/galeratop/internal/bounded"
)

// MaxTOML is the limit of a TOML file, in bytes.
const MaxTOML = 4 << 20

// The time and memory of decoding grow faster than these.
const (
	maxEntries  = 50_000 // each part of a dotted key counts, and each item of a list
	maxDepth    = 32     // parts of a key, and the lists and tables within its value
	maxKeyBytes = 1024   // of those parts together
)

// Why a TOML file is refused. Like ErrNUL, they follow the name of the file.
var (
	ErrTooMany = errors.New("has more than the limit of 50,000 keys and list items")
	ErrTooDeep = errors.New("has a key or value past the limit of 32 levels, or a key past that of 1 KiB")
)

// TOML is Text for a file that goes to the TOML decoder. It refuses one that is too large or too deep for that, and
// leaves mistakes of syntax to the decoder.
func TOML(data []byte) ([]byte, error) {
	if len(data) > MaxTOML {
		return nil, fmt.Errorf("is %w", &bounded.TooLargeError{Limit: MaxTOML})
	}
	text, err := Text(data)
	if err != nil {
		return nil, err
	}
	var p unstable.Parser
	entries := 0
	for p.Reset(text); p.NextExpression(); {
		if err := checkNode(p.Expression(), 0, 0, &entries); err != nil {
			return nil, err
		}
	}
	return text, nil
}

// checkNode gets the levels and the bytes of the keys above a node, and adds its entries to a count.
func checkNode(n *unstable.Node, depth, keyBytes int, entries *int) error {
	if n.Kind == unstable.Array {
		depth++
	}
	for it := n.Children(); it.Next(); {
		if child := it.Node(); child.Kind == unstable.Key {
			depth, keyBytes = depth+1, keyBytes+len(child.Data)
			*entries++
		} else if n.Kind == unstable.Array {
			*entries++
		}
	}
	if depth > maxDepth || keyBytes > maxKeyBytes {
		return ErrTooDeep
	}
	if *entries > maxEntries {
		return ErrTooMany
	}
	for it := n.Children(); it.Next(); {
		if err := checkNode(it.Node(), depth, keyBytes, entries); err != nil {
			return err
		}
	}
	return nil
}
