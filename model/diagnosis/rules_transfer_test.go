package diagnosis

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestStateTransfersAreReportedAndWatched(t *testing.T) {
	joins := func(n *model.Node) {
		n.Sample.Status.LocalState, n.Sample.Status.LastCommitted = model.N(int64(model.StateJoining)), model.N(-1)
	}
	// full makes the gcache of all nodes one that has been filled and holds so many
	// write-sets of a kilobyte.
	full := func(writesets int64, nodes ...*model.Node) {
		for _, n := range nodes {
			st := &n.Sample.Status
			st.CachedDownto = model.N(st.LastCommitted.V - writesets)
			modeltest.Set(n, "wsrep_provider_options", "gcache.size = 16M")
		}
	}
	checkRules(t, []ruleCase{
		{
			rule: "transfer", name: "IST", facts: "db3 db1 IST", level: model.LevelNotice,
			bad: func(_ int, a, _, c *model.Node) {
				modeltest.Donate(a)
				joins(c)
			},
			near: func(_ int, a, _, _ *model.Node) { modeltest.Donate(a) },
		},
		{
			rule: "donor-stuck", name: "not a manual desync", facts: "db1 39s", level: model.LevelWarning, seconds: 40,
			bad: func(_ int, a, _, _ *model.Node) { modeltest.Donate(a) },
			near: func(_ int, a, _, _ *model.Node) {
				modeltest.Donate(a)
				modeltest.Set(a, "wsrep_desync", "ON")
			},
		},
		{
			rule: "donor-stuck", name: "no hidden joiner", facts: "db1 39s", level: model.LevelWarning, seconds: 40,
			bad: func(_ int, a, _, _ *model.Node) { modeltest.Donate(a) },
			near: func(_ int, a, _, c *model.Node) {
				modeltest.Donate(a)
				modeltest.Down(c)
			},
		},
		{
			rule: "donor-stuck", name: "joiner outside the group", facts: "db1 39s", level: model.LevelWarning, seconds: 40,
			bad: func(_ int, a, _, c *model.Node) {
				modeltest.Donate(a)
				s := &c.Sample.Status // it came back, and cannot get a donor
				s.ClusterStatus, s.LocalState, s.IncomingAddrs, s.ClusterSize = model.NonPrimary, model.N(int64(model.StateInitialized)), "db3:3306", model.N(1)
			},
			near: func(_ int, a, _, c *model.Node) {
				modeltest.Donate(a)
				modeltest.Down(c)
			},
		},
		{
			rule: "transfer", name: "writer waits for the lock", facts: "db1 db3 SST 1", level: model.LevelWarning,
			bad: func(_ int, a, _, c *model.Node) {
				modeltest.Donate(a)
				modeltest.Down(c)
				modeltest.AddThreads(a, model.Process{ID: 7, User: "app", Command: "Query", State: "Waiting for backup lock", Query: "INSERT INTO t VALUES (1)", Time: 3 * time.Second})
			},
			near: func(_ int, a, _, _ *model.Node) {
				modeltest.AddThreads(a, model.Process{ID: 7, User: "app", Command: "Query", State: "Waiting for backup lock", Query: "INSERT INTO t VALUES (1)", Time: 3 * time.Second})
			},
		},
		{
			rule: "transfer", name: "commit waits", facts: "db1 db3 SST 1", level: model.LevelWarning, seconds: 12,
			bad: func(i int, a, b, c *model.Node) {
				modeltest.Donate(a)
				modeltest.Down(c)
				b.Sample.Status.LastCommitted = model.N(200_000 + int64(i))
				modeltest.AddThreads(a, model.Process{ID: 7, User: "app", Command: "Query", State: "Waiting for certification", Query: "COMMIT", Time: 11 * time.Second})
			},
			near: func(_ int, a, _, _ *model.Node) {
				modeltest.AddThreads(a, model.Process{ID: 7, User: "app", Command: "Query", State: "Waiting for certification", Query: "COMMIT", Time: 11 * time.Second})
			},
		},
		{
			rule: "transfer", name: "whole group stalled", facts: "db3 db1 SST", level: model.LevelNotice, seconds: 12,
			bad: func(_ int, a, b, c *model.Node) { // the whole group is stalled, so the SST is not the cause
				modeltest.Donate(a)
				modeltest.Down(c)
				b.Sample.Status.LastCommitted = a.Sample.Status.LastCommitted
				modeltest.AddThreads(a, model.Process{ID: 7, User: "app", Command: "Query", State: "Waiting for certification", Query: "COMMIT", Time: 11 * time.Second})
			},
			near: func(_ int, a, _, _ *model.Node) { modeltest.Donate(a) },
		},
		{
			rule: "joiner-stuck", facts: "db3 1m", level: model.LevelWarning, seconds: 70,
			bad: func(_ int, _, _, c *model.Node) { joins(c) },
			near: func(_ int, a, _, c *model.Node) {
				joins(c)
				modeltest.Donate(a)
			},
		},
		{
			rule: "ist-impossible", facts: "db3 IST", level: model.LevelWarning,
			bad: func(_ int, a, b, c *model.Node) {
				modeltest.Down(c)
				c.Sample.Status.LastCommitted = model.N(1000)
				full(20_000, a, b)
			},
			near: func(_ int, a, b, c *model.Node) {
				modeltest.Down(c)
				c.Sample.Status.LastCommitted = model.N(99_990)
				full(20_000, a, b)
			},
		},
		{
			rule: "ist-window", name: "small", facts: "3 SST", level: model.LevelNotice, seconds: 50,
			bad:  func(_ int, a, b, c *model.Node) { full(20_000, a, b, c) },
			near: func(_ int, a, b, c *model.Node) { full(2_000, a, b, c) }, // not filled yet
		},
		{
			rule: "ist-window", name: "tiny", facts: "1m", level: model.LevelWarning, seconds: 50,
			bad:  func(_ int, a, b, c *model.Node) { full(10_000, a, b, c) },
			near: func(_ int, a, b, c *model.Node) { full(90_000, a, b, c) },
		},
	})
}

func TestTransfersPairDonorsWithJoiners(t *testing.T) {
	for name, c := range map[string]struct {
		do   change
		want []model.Transfer
	}{
		"none": {func(int, *model.Node, *model.Node, *model.Node) {}, nil},
		"an SST to a new member": {func(_ int, a, b, c *model.Node) {
			modeltest.Donate(a)
			for _, n := range []*model.Node{a, b, c} {
				n.Sample.Status.IncomingAddrs += ",new:3306"
				n.Sample.Slow.Members = &model.Members{Rows: []model.Member{{Name: "db4", Address: "new:3306"}}}
			}
		}, []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db4", Kind: model.SST}}},
		"what it lacked is gone": {func(_ int, a, b, c *model.Node) {
			modeltest.Donate(a)
			modeltest.Down(c)
			c.Sample.Status.LastCommitted = model.N(500)
			b.Sample.Status.CachedDownto = model.N(90_000)
		}, []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306", Kind: model.SST}}},
		"what it lacked is there": {func(_ int, a, _, c *model.Node) {
			modeltest.Donate(a)
			modeltest.Down(c)
		}, []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306"}}},
		"IST": {func(_ int, a, _, c *model.Node) {
			modeltest.Donate(a)
			c.Sample.Status.LocalState = model.N(int64(model.StateJoining))
		}, []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306", Kind: model.IST}}},
		"a dump needs the port too": {func(_ int, a, _, c *model.Node) {
			modeltest.Donate(a)
			modeltest.Set(c, "wsrep_sst_method", "mysqldump")
			c.Sample.Status.LocalState = model.N(int64(model.StateJoining))
		}, []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306"}}},
		"IST with progress": {func(_ int, a, _, c *model.Node) {
			modeltest.Donate(a)
			c.Sample.Status.LocalState, c.Sample.Status.ISTStatus = model.N(int64(model.StateJoining)), "37% complete, received seqno 5 of 1-9"
		}, []model.Transfer{{Donor: "db1", DonorID: "db1:3306", Joiner: "db3", JoinerID: "db3:3306", Kind: model.IST, Progress: model.R(37)}}},
		"by hand": {func(_ int, a, _, _ *model.Node) {
			modeltest.Donate(a)
			modeltest.Set(a, "wsrep_desync", "ON")
		}, nil},
		"a donor while every member answers": {func(_ int, a, _, _ *model.Node) { modeltest.Donate(a) }, nil},
		"a read lock beside a transfer": {func(i int, a, b, c *model.Node) {
			heldReadLock(i, a)
			modeltest.Donate(b)
			modeltest.Down(c)
		}, []model.Transfer{{Donor: "db2", DonorID: "db2:3306", Joiner: "db3", JoinerID: "db3:3306"}}},
		"a backup": {func(_ int, a, _, _ *model.Node) {
			modeltest.Donate(a)
			modeltest.AddThreads(a, model.Process{ID: 3, User: "x", Command: "Query", State: "Waiting for global read lock"})
		}, nil},
		"a member that is down is no joiner": {func(_ int, _, _, c *model.Node) { modeltest.Down(c) }, nil},
	} {
		s := diagnosed(nil, 1, c.do)
		if len(s.Transfers) != len(c.want) {
			t.Errorf("%s: %+v", name, s.Transfers)
			continue
		}
		for i, got := range s.Transfers {
			if got.Joiner != "" && got.Why == "" {
				t.Errorf("%s: no reason", name)
			}
			got.Why, got.Since = "", time.Time{}
			if got != c.want[i] {
				t.Errorf("%s: %+v, not %+v", name, got, c.want[i])
			}
		}
	}
}
