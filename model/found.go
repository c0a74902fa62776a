package model

import (
	"time"

	"github.com/galeratop/galeratop/internal/heavy"
)

// Found is what the checks of collector/source have found on one node. Readings say which of them could not tell. Of
// the fields that are not recorded, findings carry what matters.
type Found struct {
	Readings []SourceReading `json:"readings,omitempty"`
	Work     *NodeWork       `json:"work,omitempty"`
	// Segment is the gmcast.segment that is remembered of a node which has not answered yet, or nil.
	Segment *int64 `json:"-"`
	// StoppedCleanly is set if its error log shows that its last run as a member ended with a normal shutdown.
	StoppedCleanly bool `json:"-"`
	// Stopped is when it last took its leave of the group as a working member. It is zero after any other absence.
	Stopped time.Time `json:"-"`
	// Outvoted is set if the others were seen to keep their quorum when they lost it.
	Outvoted bool `json:"-"`
	// Standing is where the node stands in its cluster. Earlier releases have not recorded it.
	Standing Standing `json:"standing,omitzero"`
	Stops    int      `json:"-"` // how often it has done so lately

	HostLimits    []ResourceLimit `json:"host_limits,omitempty"`
	Disks         []ResourceLimit `json:"disks,omitempty"` // by SQL
	ServerLimits  []ResourceLimit `json:"server_limits,omitempty"`
	IDs           []ResourceLimit `json:"ids,omitempty"`
	AccountLimits []UserLimit     `json:"account_limits,omitempty"`

	Shares      Shares         `json:"-"`
	OwnTables   []string       `json:"-"` // whose unreplicated writes config.toml accepts
	SSTPassword *bool          `json:"-"` // whether its option files have one; nil if they were not read
	Zone        *Zone          `json:"-"`
	StartFaults []StartFault   `json:"-"` // of the next start, or of the next SST
	Files       *FileSettings  `json:"-"` // nil if its option files were not read
	RetireLeft  bool           `json:"-"`
	Unwritable  []string       `json:"-"` // in the data directory
	Copies      []KeptCopy     `json:"-"` // beside the data directory, the oldest first
	Limited     []AccountLimit `json:"-"` // by galeratop, in its cluster
	Baselines   []Baseline     `json:"-"` // that an earlier process has stored

	// These follow a symptom.
	Limits    []ResourceLimit `json:"-"` // those of the host that are reached, or nearly
	Largest   string          `json:"-"` // what takes the room of the data directory, if that is tight
	Start     *StartFault     `json:"-"`
	Port      Port            `json:"-"`
	Errors    *ClientErrors   `json:"-"`
	TraceLeft bool            `json:"-"`
	// Stored is nil unless writes seem to stay on the node, and until its tables are read.
	Stored *StoredRows `json:"-"`
	// Procedures is nil while no statement is slow, and until they are read.
	Procedures *Procedures `json:"-"`
	// Origins are by the host and port that the server sees.
	Origins map[string]ClientOrigin `json:"-"`
}

// FileSettings is what a node's option files would make of its next start.
type FileSettings struct {
	Written []string          // the variables and provider options that they set
	Next    map[string]string // the values of those, and of all others that are known
	Changes []SettingChange   // of running values
	Hiding  []HidingLine
}

// SettingChange is a running value that a restart would change.
type SettingChange struct{ Name, Now, Next string }

// HidingLine is an option in a file of galeratop's that overrides a line in another file.
type HidingLine struct{ Option, File string }

// MostOtherTables is how many tables of other engines than InnoDB are listed.
const MostOtherTables = 20

// StoredRows is what became of a node's tables of other engines than InnoDB within some seconds.
type StoredRows struct {
	Changed []string // have gained or lost rows
	Full    []string
	Whole   bool // no such table has escaped the reading
}

// Nothing reports whether it is known that no table has gained a row. s may be nil.
func (s *StoredRows) Nothing() bool { return s != nil && s.Whole && len(s.Changed) == 0 }

// UserLimit is the MAX_USER_CONNECTIONS of an account.
type UserLimit struct {
	User string `json:"user"`
	Most int64  `json:"limit"`
	// Used is set for accounts that share a name, which the samples cannot tell apart.
	Used *int64 `json:"used,omitempty"`
}

// Zone is a server's offset from UTC in January and in July.
type Zone [2]time.Duration

// StartFault is why a node would not join if it were started now.
type StartFault struct {
	Text string
	Do   []string
}

// Port is where a server that does not answer us answers on its own host.
type Port uint8

// The answers.
const (
	PortUnknown  Port = iota
	PortOwn           // at the address that we use
	PortLoopback      // only there
)

// ClientErrors is what clients were told in some seconds, the most frequent first.
type ClientErrors struct {
	At   time.Time
	Span time.Duration // 0 if the source keeps only the last few
	From string        // the source, for the evidence
	List []ClientError

	forgotten int // errors of kinds for which List had no room
	credit    heavy.Credit
}

// ClientError is one kind of error, with its last occurrence. Its texts come from clients and servers.
type ClientError struct {
	Code, Count                    int
	Message, User, Host, Statement string
	credit                         heavy.Credit
}
