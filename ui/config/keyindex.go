package config

import (
	"bytes"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
)

// keyIndex says where the keys of a document are. The parts of a key are joined by keySep.
type keyIndex struct {
	lines   map[string]int   // where a key first appears
	headers map[string][]int // the lines of each [[key]]
}

// keyWalk counts the lines as it goes through a document.
type keyWalk struct {
	keyIndex
	text         []byte
	offset, line int
}

// indexKeys walks the document once more, since the decoder keeps no positions.
func indexKeys(text []byte) keyIndex {
	w := keyWalk{keyIndex: keyIndex{map[string]int{}, map[string][]int{}}, text: text, line: 1}
	var p unstable.Parser
	var table []string
	for p.Reset(text); p.NextExpression(); {
		switch n := p.Expression(); n.Kind {
		case unstable.Table:
			table = w.noteKey(nil, n)
		case unstable.ArrayTable:
			table = w.noteKey(nil, n)
			joined := strings.Join(table, keySep)
			w.headers[joined] = append(w.headers[joined], w.line)
		case unstable.KeyValue:
			w.noteValue(table, n)
		}
	}
	return w.keyIndex
}

// noteKey notes the line of a table or key and returns its full path.
func (w *keyWalk) noteKey(table []string, n *unstable.Node) []string {
	path := slices.Clone(table)
	for it := n.Key(); it.Next(); {
		part := it.Node()
		w.line += bytes.Count(w.text[w.offset:part.Raw.Offset], []byte("\n"))
		w.offset = int(part.Raw.Offset)
		path = append(path, string(part.Data))
		if joined := strings.Join(path, keySep); w.lines[joined] == 0 {
			w.lines[joined] = w.line
		}
	}
	return path
}

// noteValue notes the keys of a pair or a value, also those in inline tables and lists.
func (w *keyWalk) noteValue(table []string, n *unstable.Node) {
	if n.Kind == unstable.KeyValue {
		table, n = w.noteKey(table, n), n.Value()
	}
	for it := n.Children(); it.Next(); {
		w.noteValue(table, it.Node())
	}
}
