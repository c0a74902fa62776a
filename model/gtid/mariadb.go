package gtid

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ID is a MariaDB GTID: domain-server-number.
type ID struct {
	Domain, Server uint32
	Number         uint64
}

func (id ID) String() string { return fmt.Sprintf("%d-%d-%d", id.Domain, id.Server, id.Number) }

// Position is the last ID of each domain.
type Position []ID

// Parse parses a MariaDB position, skipping malformed IDs.
func Parse(text string) Position {
	var out Position
	for part := range strings.SplitSeq(text, ",") {
		words := strings.Split(strings.TrimSpace(part), "-")
		if len(words) != 3 {
			continue
		}
		domain, err := strconv.ParseUint(words[0], 10, 32)
		server, err2 := strconv.ParseUint(words[1], 10, 32)
		number, err3 := strconv.ParseUint(words[2], 10, 64)
		if err == nil && err2 == nil && err3 == nil {
			out = append(out, ID{uint32(domain), uint32(server), number})
		}
	}
	return out
}

// In returns the last ID of a domain.
func (p Position) In(domain uint32) (id ID, ok bool) {
	i := slices.IndexFunc(p, func(id ID) bool { return id.Domain == domain })
	if i < 0 {
		return ID{}, false
	}
	return p[i], true
}

// Holds reports whether a binary log contains id, where p is the log's last ID per domain and server.
func (p Position) Holds(id ID) bool {
	return slices.ContainsFunc(p, func(o ID) bool { return o.Domain == id.Domain && o.Server == id.Server && o.Number >= id.Number })
}

func (p Position) String() string {
	parts := make([]string, len(p))
	for i, id := range p {
		parts[i] = id.String()
	}
	return strings.Join(parts, ",")
}
