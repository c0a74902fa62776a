package configuration

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// maintained holds the announced end of life of each series. Sources: MariaDB's release notes; for PXC, the dates of
// the matching MySQL series and the release notes of 8.0.46-37. None is announced yet for PXC 9.7.
var maintained = map[model.Flavour]map[model.Release]time.Time{
	model.FlavourMariaDB: {
		1001: day(2020, 10, 17), 1002: day(2022, 5, 23), 1003: day(2023, 5, 25), 1004: day(2024, 6, 18), 1005: day(2025, 6, 24),
		1006: day(2026, 7, 6), 1007: day(2023, 2, 9), 1008: day(2023, 5, 20), 1009: day(2023, 8, 22), 1010: day(2023, 11, 17),
		1011: day(2028, 2, 16), 1100: day(2024, 6, 6), 1101: day(2024, 8, 21), 1102: day(2024, 11, 21), 1103: day(2024, 5, 29),
		1104: day(2029, 5, 29), 1105: day(2024, 11, 21), 1106: day(2025, 2, 13), 1107: day(2025, 5, 12), 1108: day(2028, 6, 4),
		1200: day(2025, 11, 18), 1201: day(2026, 2, 13), 1202: day(2026, 5, 28), 1203: day(2029, 6, 12),
	},
	model.FlavourPXC:   {507: day(2023, 10, 31), 800: day(2026, 4, 30), 804: day(2032, 4, 30)},
	model.FlavourMySQL: {507: day(2023, 10, 31), 800: day(2026, 4, 30), 804: day(2032, 4, 30)},
}

func day(year, month, day int) time.Time {
	return time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
}

// A bug is a serious server defect that a later release fixes.
type bug struct {
	ticket  string
	flavour model.Flavour
	fixed   []model.Release // first fixed release per series; other series are unknown
	// matters reports whether a node's configuration is affected; nil means always.
	matters func(*model.Node) bool
	what    string
}

// bugs comes from the release notes of MariaDB 10.6.27, 10.6.28, 10.11.18, 10.11.19 and their siblings, and PXC
// 8.0.46-37, 8.4.8-8, 8.4.10-10 and 9.7.1-1.
var bugs = []bug{
	{
		ticket: "MDEV-38843", flavour: model.FlavourMariaDB, fixed: []model.Release{100628, 101119, 110413, 110809, 120303},
		what: "after a write-set it cannot apply, a node may stay in the cluster and block all writes until killed",
	},
	{
		ticket: "MDEV-39681", flavour: model.FlavourMariaDB, fixed: []model.Release{101119, 110413, 110809, 120303},
		what: "a transaction aborted by an applier may leave its lock wait behind: the node hangs or crashes",
	},
	{
		ticket: "MDEV-40629", flavour: model.FlavourMariaDB, fixed: []model.Release{100628, 101119, 110413, 110809, 120303},
		what: "an account with the FILE privilege can plant a file that makes the next restart bootstrap a second cluster",
	},
	{
		ticket: "MDEV-28233", flavour: model.FlavourMariaDB, fixed: []model.Release{100628, 101119, 110413, 110809, 120303}, matters: encrypted,
		what: "an SST meant to be encrypted is sent in clear text if stunnel or the certificate is missing",
	},
	{
		ticket: "CVE-2026-49261", flavour: model.FlavourMariaDB, fixed: []model.Release{100627, 101118, 110412, 110808}, matters: notifies,
		what: "anyone who can join the cluster can run commands on this host through wsrep_notify_cmd",
	},
	{
		ticket: "CVE-2026-49261", flavour: model.FlavourPXC, fixed: []model.Release{80046, 80410, 90701}, matters: notifies,
		what: "anyone who can join the cluster can run commands on this host through wsrep_notify_cmd",
	},
	{
		ticket: "PXC-4844", flavour: model.FlavourPXC, fixed: []model.Release{80046, 80410, 90701},
		what: "an inconsistency vote under load may pause all writes forever",
	},
	{
		ticket: "PXC-4845", flavour: model.FlavourPXC, fixed: []model.Release{80408},
		what: "a node whose IST failed may stay up and block the others",
	},
}

// encrypted reports whether group traffic is encrypted, in which case SSTs are expected to be too.
func encrypted(n *model.Node) bool {
	value, _ := n.Running("socket.ssl")
	return on(n, value)
}

func notifies(n *model.Node) bool {
	value, _ := n.Running("wsrep_notify_cmd")
	return value != ""
}
