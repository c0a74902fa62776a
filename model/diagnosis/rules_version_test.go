package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

// runsVersions returns a change that sets the servers' versions.
func runsVersions(flavour model.Flavour, versions ...string) change {
	return func(_ int, a, b, c *model.Node) {
		for i, n := range []*model.Node{a, b, c} {
			version := versions[i%len(versions)]
			n.Sample.Server.Flavour, n.Sample.Server.Version, n.Sample.Server.Release = flavour, version, model.ParseRelease(version)
		}
	}
}

func TestSeriousBugsOfTheRunningVersionAreNamed(t *testing.T) {
	both := func(changes ...change) change {
		return func(tick int, a, b, c *model.Node) {
			for _, change := range changes {
				change(tick, a, b, c)
			}
		}
	}
	checkRules(t, []ruleCase{
		{
			rule: "known-bug", name: "MariaDB", facts: "MariaDB 10.11.14 10.11.19 MDEV-38843 2", level: model.LevelNotice,
			bad: runsVersions(model.FlavourMariaDB, "10.11.14-MariaDB"), near: runsVersions(model.FlavourMariaDB, "10.11.19-MariaDB"),
		},
		{
			rule: "known-bug", name: "depends on settings", facts: "MariaDB 11.8.6 11.8.9 MDEV-38843 4", level: model.LevelNotice,
			bad: both(runsVersions(model.FlavourMariaDB, "11.8.6-MariaDB"), func(_ int, a, _, _ *model.Node) {
				modeltest.Set(a, "wsrep_notify_cmd", "/bin/n")
				modeltest.Set(a, "wsrep_provider_options", "socket.ssl = YES")
			}),
			near: runsVersions(model.FlavourMariaDB, "11.8.6-5-MariaDB-enterprise"), // patched and numbered separately
		},
		{
			rule: "known-bug", name: "PXC", facts: "PXC 8.4.7 8.4.10 PXC-4844 1", level: model.LevelNotice,
			bad: runsVersions(model.FlavourPXC, "8.4.7-7.1"), near: runsVersions(model.FlavourPXC, "9.7.2-2.1"),
		},
	})
}

func TestASeriesIsReportedOnceItReachesEndOfLife(t *testing.T) {
	day := func(year, month, day int) time.Time {
		return time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	}
	for _, c := range []struct {
		flavour model.Flavour
		version string
		at      time.Time
		facts   string
	}{
		{model.FlavourMariaDB, "10.6.27-MariaDB", day(2026, 7, 5), ""},
		{model.FlavourMariaDB, "10.6.27-MariaDB", day(2026, 7, 6), "MariaDB 10.6 6 July 2026"},
		{model.FlavourPXC, "8.0.42-33.1", day(2026, 12, 17), "PXC 8.0 30 April 2026"},
		{model.FlavourPXC, "9.7.2-3.1", day(2046, 1, 1), ""}, // not announced
		{model.FlavourMariaDB, "99.1.1-MariaDB", day(2046, 1, 1), ""},
	} {
		n := modeltest.Synced("db1", "db1")
		n.Sample.Server = model.Server{Flavour: c.flavour, Version: c.version, Release: model.ParseRelease(c.version)}
		s := &model.Snapshot{At: c.at, Nodes: []*model.Node{n}}
		got := findBy("end-of-life", s)
		if (len(got) == 1) != (c.facts != "") {
			t.Errorf("%s on %s: %+v", c.version, c.at, got)
		} else if len(got) == 1 {
			got[0].Rule = "end-of-life"
			checkTitle(t, c.version, &got[0], c.facts)
		}
	}
}

func TestCommitsThatAreNotOnDiskAreANoticeForAll(t *testing.T) {
	const flushing = "innodb_flush_log_at_trx_commit"
	all := func(value string) change {
		return func(_ int, a, b, c *model.Node) {
			for _, n := range []*model.Node{a, b, c} {
				modeltest.Set(n, flushing, value)
			}
		}
	}
	checkRules(t, []ruleCase{
		{rule: "durability", name: "all nodes", facts: "db1 db2 db3", level: model.LevelNotice, bad: all("2"), near: all("1")},
		{rule: "durability", name: "one node", facts: "db2", level: model.LevelNotice, bad: sets(flushing, "0")},
	})
}
