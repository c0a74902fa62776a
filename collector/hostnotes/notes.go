// Package hostnotes is the format of what galeratop leaves on the hosts for a colleague's galeratop: JSON lines in a
// file of the data directory. They are only ever appended, so two writers lose nothing.
package hostnotes

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

const (
	// File is the name of the notes in a data directory.
	File    = "galeratop.notes"
	version = 1
)

// Note is one line.
type Note struct {
	Version int       `json:"v"`
	At      time.Time `json:"time"`
	GivenUp *GivenUp  `json:"given_up,omitempty"`
	// Lost opens the problem of lost writes, or ends it.
	Lost *model.LostWrites `json:"lost_writes,omitempty"`
	// Journal has a procedure and its newest run, as in the journal of the state directory.
	Journal json.RawMessage `json:"journal,omitempty"`
	Retired *Retired        `json:"retired,omitempty"`
}

// Retired is a person's decision that a node has left for good. It holds until the node is a member again.
type Retired struct {
	Name      string   `json:"name"`      // wsrep_node_name
	Addresses []string `json:"addresses"` // host:port for clients
	Hosts     []string `json:"hosts"`     // all names of its host, also as wsrep_cluster_address spells them
}

// Is reports whether the note is about a node. A name does not count, since a new node may have taken it.
func (r *Retired) Is(n *model.Node) bool { return slices.ContainsFunc(r.Addresses, n.HasAddress) }

// GivenUp is a person's decision that some nodes may rejoin by SST only. It replaces any earlier one.
type GivenUp struct {
	Nodes   [][]string `json:"nodes"` // all names of each
	Kept    []string   `json:"kept"`  // wsrep_node_name of the others
	History string     `json:"history"`
	By      string     `json:"by,omitempty"` // user@machine
	// Presumed has the places in Nodes of those that did not answer then.
	Presumed []int `json:"presumed,omitempty"`
	// After is the time of the last view in this host's log, by this host's clock.
	After time.Time `json:"after"`
}

// Line returns the note as it is appended. It begins a new line, since a full disk may have cut the last.
func (n Note) Line() string {
	n.Version = version
	text, _ := json.Marshal(n) // plain data
	return "\n" + string(text) + "\n"
}

// Parse returns the notes in the end of a file, the oldest first. It skips lines that are cut, or of another version.
func Parse(text string) (all []Note) {
	for line := range strings.Lines(text) {
		var n Note
		if json.Unmarshal([]byte(line), &n) == nil && n.Version == version {
			all = append(all, n)
		}
	}
	return all
}
