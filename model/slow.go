package model

import "time"

// Slow holds data that is read rarely or on demand. Each part has its own timestamp and is nil until first read.
type Slow struct {
	Variables    *Variables    `json:"variables,omitempty"`
	Members      *Members      `json:"members,omitempty"`
	View         *GroupView    `json:"view,omitempty"`
	Transactions *Transactions `json:"transactions,omitempty"`
	Digests      *Digests      `json:"digests,omitempty"`
	Clock        *Clock        `json:"clock,omitempty"`
	Locks        *Locks        `json:"locks,omitempty"`
	Settings     *Settings     `json:"settings,omitempty"`
	Files        *Files        `json:"files,omitempty"`
	Replication  *Replication  `json:"replication,omitempty"`
	Registry     *Registry     `json:"registry,omitempty"`
	Disks        *Disks        `json:"disks,omitempty"`
	BinaryLogs   *BinaryLogs   `json:"binary_logs,omitempty"`
	Usage        *Usage        `json:"usage,omitempty"`
	Deadlocks    *Deadlocks    `json:"deadlocks,omitempty"`
	Conflicts    *Conflicts    `json:"conflicts,omitempty"`
	CausalRead   *CausalRead   `json:"causal_read,omitempty"`
	OSThreads    *OSThreads    `json:"os_threads,omitempty"`
	Indexes      *Indexes      `json:"-"` // findings carry what matters of them
	Tallies      *Tallies      `json:"-"` // findings carry what matters of them
	Grants       *Grants       `json:"-"` // only plans need them

	Events *ScheduledEvents `json:"-"` // findings carry what matters of them

	Accounts *AccountCounts `json:"-"` // the recorder's summary has what matters of them

	// The summaries are not stored: Top queries samples the threads of the past.
	ByAccount *Summary `json:"-"`
	ByHost    *Summary `json:"-"`
	BySchema  *Summary `json:"-"`
	ByTable   *Summary `json:"-"`
	Profile   *Profile `json:"-"`
}

// Reading records when a slow subject was read, and any error.
type Reading struct {
	At    time.Time     `json:"at"`      // when the answer was complete
	Took  time.Duration `json:"took_ns"` // network and connecting included
	Error string        `json:"error,omitempty"`
	Grant string        `json:"grant,omitempty"` // the privilege that was missing
}

// CausalRead is how long a read with wsrep_sync_wait=1 waited for the node to apply what the cluster had committed.
type CausalRead struct {
	Reading
	Waited time.Duration `json:"waited_ns"` // without the round trip to the server
}

// ScheduledEvents are a server's events that repeat.
type ScheduledEvents struct {
	Reading
	// Enabled is by schema.name. It is neither On nor Off for one that is left to another server.
	Enabled map[string]Flag
}

// Subject identifies a part of Slow; panes declare the ones they need.
type Subject uint32

// The slow subjects; a set of them is a bit mask.
const (
	SubjectVariables Subject = 1 << iota
	SubjectMembers
	SubjectTransactions
	SubjectDigests
	// SubjectProcesses requests the full process list on every tick, with whole statements, milliseconds, rows and
	// memory.
	SubjectProcesses
	SubjectClock
	SubjectLocks
	SubjectSettings
	SubjectFiles
	SubjectView
	SubjectReplication
	SubjectDisks
	SubjectBinaryLogs
	SubjectRegistry
	SubjectTallies
	SubjectUsage
	SubjectDeadlocks
	SubjectConflicts
	SubjectByAccount
	SubjectByHost
	SubjectBySchema
	SubjectByTable
	SubjectIndexes
	// SubjectLiveVariables requests the variables after every sample, for a health check: they say if clients are let in.
	SubjectLiveVariables
	SubjectGrants
	SubjectCausalRead
	SubjectProfile
	SubjectOSThreads
	SubjectEvents
	SubjectAccounts
	// SubjectHistory requests a rare reading of what a later comparison with the past needs.
	SubjectHistory
)

// slowFields maps each subject to its field.
var slowFields = map[Subject]slowField{
	SubjectVariables:    fieldAt(func(s *Slow) **Variables { return &s.Variables }),
	SubjectMembers:      fieldAt(func(s *Slow) **Members { return &s.Members }),
	SubjectView:         fieldAt(func(s *Slow) **GroupView { return &s.View }),
	SubjectTransactions: fieldAt(func(s *Slow) **Transactions { return &s.Transactions }),
	SubjectDigests:      fieldAt(func(s *Slow) **Digests { return &s.Digests }),
	SubjectClock:        fieldAt(func(s *Slow) **Clock { return &s.Clock }),
	SubjectLocks:        fieldAt(func(s *Slow) **Locks { return &s.Locks }),
	SubjectSettings:     fieldAt(func(s *Slow) **Settings { return &s.Settings }),
	SubjectFiles:        fieldAt(func(s *Slow) **Files { return &s.Files }),
	SubjectReplication:  fieldAt(func(s *Slow) **Replication { return &s.Replication }),
	SubjectRegistry:     fieldAt(func(s *Slow) **Registry { return &s.Registry }),
	SubjectDisks:        fieldAt(func(s *Slow) **Disks { return &s.Disks }),
	SubjectBinaryLogs:   fieldAt(func(s *Slow) **BinaryLogs { return &s.BinaryLogs }),
	SubjectDeadlocks:    fieldAt(func(s *Slow) **Deadlocks { return &s.Deadlocks }),
	SubjectConflicts:    fieldAt(func(s *Slow) **Conflicts { return &s.Conflicts }),
	SubjectTallies:      fieldAt(func(s *Slow) **Tallies { return &s.Tallies }),
	SubjectIndexes:      fieldAt(func(s *Slow) **Indexes { return &s.Indexes }),
	SubjectGrants:       fieldAt(func(s *Slow) **Grants { return &s.Grants }),
	SubjectCausalRead:   fieldAt(func(s *Slow) **CausalRead { return &s.CausalRead }),
	SubjectProfile:      fieldAt(func(s *Slow) **Profile { return &s.Profile }),
	SubjectOSThreads:    fieldAt(func(s *Slow) **OSThreads { return &s.OSThreads }),
	SubjectEvents:       fieldAt(func(s *Slow) **ScheduledEvents { return &s.Events }),
	SubjectAccounts:     fieldAt(func(s *Slow) **AccountCounts { return &s.Accounts }),
	SubjectUsage:        fieldAt(func(s *Slow) **Usage { return &s.Usage }),
	SubjectByAccount:    fieldAt(func(s *Slow) **Summary { return &s.ByAccount }),
	SubjectByHost:       fieldAt(func(s *Slow) **Summary { return &s.ByHost }),
	SubjectBySchema:     fieldAt(func(s *Slow) **Summary { return &s.BySchema }),
	SubjectByTable:      fieldAt(func(s *Slow) **Summary { return &s.ByTable }),
}

// Reading returns a subject's read status, or nil if it has not been read.
func (s *Slow) Reading(subject Subject) *Reading {
	if f, ok := slowFields[subject]; ok {
		return f.reading(s)
	}
	return nil
}

// CopySubject copies one subject from another Slow.
func (s *Slow) CopySubject(subject Subject, from *Slow) {
	if f, ok := slowFields[subject]; ok {
		f.assign(s, from)
	}
}

// Detach replaces each part by a shallow copy, since parts are shared between samples, and lets edit change its Reading.
func (s *Slow) Detach(edit func(*Reading)) {
	for _, f := range slowFields {
		if f.reading(s) != nil {
			f.detach(s)
			edit(f.reading(s))
		}
	}
}

// slowField accesses one field of Slow, whatever its type.
type slowField struct {
	reading func(*Slow) *Reading
	assign  func(to, from *Slow)
	detach  func(*Slow)
}

// slowPart is a pointer to a struct that embeds Reading.
type slowPart[T any] interface {
	*T
	reading() *Reading
}

func (r *Reading) reading() *Reading { return r }

func fieldAt[T any, P slowPart[T]](field func(*Slow) *P) slowField {
	return slowField{
		reading: func(s *Slow) *Reading {
			if part := *field(s); part != nil {
				return part.reading()
			}
			return nil
		},
		assign: func(to, from *Slow) { *field(to) = *field(from) },
		detach: func(s *Slow) { *field(s) = new(**field(s)) },
	}
}
