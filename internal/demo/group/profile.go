package group

import (
	"maps"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// The flavours that can be simulated.
const (
	MariaDB = model.FlavourMariaDB
	PXC     = model.FlavourPXC
)

// Profile holds what differs between the simulated flavours.
type Profile struct {
	Flavour  model.Flavour
	Version  string // @@version
	release  model.Release
	Greeting string // in the handshake
	Comment  string
	Provider string // wsrep_provider_version
	banner   string // startup message in the error log
	Program  string
	fcLimit  float64
	appliers int
	States   map[string]string // thread states, by what the client waits for
	// Applier states; %d stands for the seqno.
	applierBusy, ApplierIdle string
	applierCommits           string
	rollbackerIdle           string
}

// The keys of Profile.States.
const (
	WaitFlow    = "flow control"
	WaitCertify = "certification"
	waitRow     = "row lock"
	waitCommit  = "commit"
	waitTurn    = "its turn in total order isolation"
	WaitTOI     = "DDL in total order isolation"
	WaitLock    = "global read lock"
)

// Profiles holds the profile of each flavour.
var Profiles = map[model.Flavour]*Profile{
	// performance_schema is ON here, unlike MariaDB's default, so that the demo
	// has digests to show.
	MariaDB: {
		Flavour: MariaDB, Version: "10.11.19-MariaDB-log", release: 101119, Greeting: "5.5.5-10.11.19-MariaDB-log",
		Comment: "mariadb.org binary distribution",
		banner:  "MariaDB 10.11.19-MariaDB-log source revision 053f9bcb5b147bf00edb99e1310bae9125b7f125", Program: "/usr/sbin/mariadbd",
		Provider: "26.4.23(r9d3a2e1)", fcLimit: 16, appliers: 4,
		// Under flow control a MariaDB client shows the certification state, which it enters before the provider blocks
		// it.
		States: map[string]string{
			WaitFlow: "Waiting for certification", WaitCertify: "Waiting for certification",
			waitRow: "Updating", waitCommit: "Commit", waitTurn: "Waiting to execute in isolation",
			WaitTOI: "Waiting for TOI DDL", WaitLock: "Waiting for backup lock",
		},
		applierBusy: "Update_rows_log_event::ha_update_row(%d)", ApplierIdle: "wsrep applier committed",
		applierCommits: "Waiting for certification", rollbackerIdle: "wsrep aborter idle",
	},
	PXC: {
		Flavour: PXC, Version: "8.0.42-33.1", release: 80042, Greeting: "8.0.42-33.1",
		Comment: "Percona XtraDB Cluster (GPL), Release rel33, Revision 6673f8e, WSREP version 26.1.4.3",
		banner:  "/usr/sbin/mysqld (mysqld 8.0.42-33.1)", Program: "/usr/sbin/mysqld",
		Provider: "4.22(e5dd7cd)", fcLimit: 100, appliers: 4,
		States: map[string]string{
			WaitFlow: "wsrep: replicating and certifying write set", WaitCertify: "wsrep: replicating and certifying write set",
			waitRow: "updating", waitCommit: "waiting for handler commit", waitTurn: "wsrep: preparing for TO isolation",
			WaitTOI: "Waiting for table metadata lock", WaitLock: "Waiting for global read lock",
		},
		applierBusy: "wsrep: updating rows", ApplierIdle: "wsrep: committed write set",
		applierCommits: "wsrep: committing write set", rollbackerIdle: "wsrep: aborter idle",
	},
}

// Is reports whether the profile is of the given flavour; "" matches all.
func (f *Profile) Is(flavour model.Flavour) bool { return flavour == "" || f.Flavour == flavour }

// ProfileOf returns a flavour's profile, as another release if one is given.
func ProfileOf(flavour model.Flavour, release model.Release) *Profile {
	if release == 0 {
		return Profiles[flavour]
	}
	f := *Profiles[flavour]
	renumber := strings.NewReplacer(f.release.String(), release.String())
	f.release = release
	f.Version, f.Greeting, f.banner = renumber.Replace(f.Version), renumber.Replace(f.Greeting), renumber.Replace(f.banner)
	if f.PXCBefore(80000) {
		f.as57()
	}
	return &f
}

// as57 takes the words of a real PXC 5.7.18.
func (f *Profile) as57() {
	f.Provider = "3.20(ra05cf92)"
	f.States = maps.Clone(f.States)
	f.States[WaitFlow] = "wsrep: initiating replication for write set (-1)"
	f.States[WaitCertify] = "wsrep: initiating pre-commit for write set (1)"
	f.applierBusy, f.ApplierIdle = "wsrep: updating row for write-set (%d)", "wsrep: committed write set (%d)"
	f.applierCommits = "wsrep: committing write set (%d)"
}

// PXCBefore reports whether the profile is of PXC, and older than a release.
func (f *Profile) PXCBefore(release model.Release) bool {
	return f.Flavour == PXC && f.release < release
}

// PXCSince reports whether the profile is of PXC, and no older than a release.
func (f *Profile) PXCSince(release model.Release) bool {
	return f.Flavour == PXC && f.release >= release
}
