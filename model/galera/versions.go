package galera

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// This file holds the package's version-specific facts, each with its source. Last reviewed on 17 December 2026:
// MariaDB up to 12.3, Galera up to 26.4.27, PXC up to 9.7.2.

// protocolBumps lists the libraries that raised the maximum GCS or replication protocol version. Sources: GCS_PROTO_MAX
// (gcs_act_proto.hpp) and MAX_PROTO_VER (replicator_smm_params.cpp) in 25.3.27 to 26.4.20; release notes of 26.4.18,
// 26.4.19 and 26.4.21.
var protocolBumps = []Library{{3, 27}, {4, 1}, {4, 3}, {4, 17}, {4, 18}, {4, 19}, {4, 21}, {4, 27}}

// groupProtocols has the highest GCS protocol of newer libraries. 26.4.23 and 26.4.27 were run. Release notes have
// left out a new protocol before, so a library that is not listed may have any.
var groupProtocols = map[Library]int64{{4, 21}: 5, {4, 22}: 5, {4, 23}: 5, {4, 27}: 6}

// oldestRun is where groupProtocols begins.
var oldestRun = Library{4, 21}

// pxcProtocol5 maps each PXC series to its first release with GCS protocol 5 (release notes of PXC 8.0.41-32, known
// issues; 9.7.1, the first of its series, inherits it from 8.4).
var pxcProtocol5 = map[model.Release]model.Release{800: 80041, 804: 80404, 907: 90701}

// firstReleases has the release in which each series got a change, oldest first. Later series have it too.
type firstReleases []model.Release

func (all firstReleases) have(r model.Release) bool {
	i := slices.IndexFunc(all, func(first model.Release) bool { return first/100 == r/100 })
	if i >= 0 {
		return r >= all[i]
	}
	return r > all[len(all)-1]
}

// serverProtocol5 raised MariaDB's own protocol from 4 (MDEV-41028; wsrep_max_protocol_version in wsrep_mysqld.cc).
// 13.0.2 and 13.1.1 lack it, and their successors get it by the usual merge.
var serverProtocol5 = firstReleases{101120, 110414, 110810, 120304, 130003, 130102}

// strictSST made the SST scripts abort where they cannot encrypt; before, they sent in clear text (MDEV-28233).
var strictSST = firstReleases{100628, 101119, 110413, 110809, 120303, 130002}

// InsistsOnEncryption reports whether MariaDB's SST scripts of a release abort where they cannot encrypt. An unknown
// release, as the one after an upgrade, is taken for a new one.
func InsistsOnEncryption(r model.Release) bool { return r == 0 || strictSST.have(r) }

// separateGalera is the first MariaDB release that packages Galera support separately. Without mariadb-server-galera
// the service can neither bootstrap nor send or receive an SST (release notes of MariaDB 12.3.2).
const separateGalera model.Release = 120300

// RequiredPackage returns the extra package that a server needs to join a cluster, or "".
func RequiredPackage(f model.Flavour, r model.Release) string {
	if f == model.FlavourMariaDB && r >= separateGalera {
		return "mariadb-server-galera"
	}
	return ""
}
