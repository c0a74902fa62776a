package host

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// noHistory is the UUID of a node that has no history, or does not know its own.
const noHistory = "00000000-0000-0000-0000-000000000000"

var uuidForm = lazy.Regexp(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// Gvwstate is what gvwstate.dat says: the last Primary view of a node that did
// not stop gracefully. The node rebuilds it when all its members come back.
type Gvwstate struct {
	Me      string   `json:"me"`
	ViewID  string   `json:"view_id"`
	Members []string `json:"members"` // gcomm UUIDs
}

// ParseGvwstate reads gvwstate.dat.
func ParseGvwstate(text string) (Gvwstate, error) {
	var g Gvwstate
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(line, ":")
		fields := strings.Fields(value)
		switch key = strings.TrimSpace(key); {
		case key == "my_uuid" && len(fields) > 0:
			g.Me = fields[0]
		case key == "view_id":
			g.ViewID = strings.Join(fields, " ")
		case key == "member" && len(fields) > 0:
			g.Members = append(g.Members, fields[0])
		}
	}
	if g.Me == "" || len(g.Members) == 0 {
		return g, errors.New("gvwstate.dat has no my_uuid or no member")
	}
	return g, nil
}

// Alone reports whether the view had no other member: such a node makes itself
// Primary at its next start.
func (g *Gvwstate) Alone() bool { return len(g.Members) == 1 && g.Members[0] == g.Me }

// RestoresPrimary reports whether a normal start makes the node Primary on its own.
func (s *State) RestoresPrimary() bool { return s.Gvwstate.Value != nil && s.Gvwstate.Value.Alone() }

var recoveredForm = lazy.Regexp(`(?:Recovered position:?|--wsrep_start_position=)\s*([0-9a-f-]{36}):(-?\d+)`)

// ParseRecovered finds the position that the server or galera_recovery printed;
// the last one counts.
func ParseRecovered(text string) (history.Position, error) {
	all := recoveredForm().FindAllStringSubmatch(text, -1)
	if all == nil {
		return history.Position{Seqno: -1}, errors.New("the output names no recovered position")
	}
	last := all[len(all)-1]
	seqno, err := strconv.ParseInt(last[2], 10, 64)
	if err != nil || !uuidForm().MatchString(last[1]) {
		return history.Position{Seqno: -1}, fmt.Errorf("the recovered position %s:%s cannot be read", last[1], last[2])
	}
	return history.Position{UUID: last[1], Seqno: seqno}, nil
}

// Disk is the space of the file system that holds a directory, in bytes.
type Disk struct {
	Size  int64  `json:"size"`
	Free  int64  `json:"free"` // available to non-root users
	mount string // where its file system is mounted
}

// Full reports whether the disk has too little room for a server to start, or to serve a joiner.
func (d Disk) Full() bool { return model.NoRoom(d.Free, d.Size) }

// ParseDF reads the output of df -Pk for one directory.
func ParseDF(text string) (Disk, error) {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	fields := strings.Fields(lines[len(lines)-1])
	// File system names may contain spaces, so count back from the percentage.
	for i := 3; i < len(fields); i++ {
		if !strings.HasSuffix(fields[i], "%") {
			continue
		}
		size, errSize := strconv.ParseInt(fields[i-3], 10, 64)
		free, errFree := strconv.ParseInt(fields[i-1], 10, 64)
		if errSize == nil && errFree == nil && size >= 0 {
			return Disk{Size: size << 10, Free: max(free, 0) << 10, mount: strings.Join(fields[i+1:], " ")}, nil
		}
	}
	return Disk{}, errors.New("df printed no line with sizes")
}
