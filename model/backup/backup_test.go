package backup

import (
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestOnlyTheLogsOfTheBackupsNodeCount(t *testing.T) {
	nodes := modeltest.Healthy(0)
	for _, n := range nodes {
		modeltest.With(n, "log_bin", "ON", "log_slave_updates", "ON")
		n.Sample.Slow.BinaryLogs = &model.BinaryLogs{Oldest: "log.000005", Newest: "log.000009"}
	}
	modeltest.Set(nodes[1], "log_bin", "OFF")
	modeltest.Set(nodes[0], "log_slave_updates", "OFF") // MariaDB logs all the same
	modeltest.Set(nodes[2], "log_slave_updates", "OFF")
	nodes[2].Sample.Server.Flavour = model.FlavourPXC
	for last, want := range map[model.Backup]Reach{
		{Node: nodes[0].ID, BinaryLog: "log.000005"}: Reaches,
		{Node: nodes[0].ID, BinaryLog: "log.000004"}: LogsPurged,
		{Node: nodes[0].ID, BinaryLog: "log.000010"}: ReachUnknown,
		{Node: nodes[0].ID, BinaryLog: "bin.000005"}: ReachUnknown,
		{Node: nodes[1].ID, BinaryLog: "log.000005"}: LogsOff,
		{Node: nodes[2].ID, BinaryLog: "log.000005"}: LogsPartial,
		{BinaryLog: "log.000005"}:                    ReachUnknown,
	} {
		if got := LogsReach(&model.Snapshot{Nodes: nodes, Backups: &model.Backups{Last: &last}}); got != want {
			t.Errorf("%+v: %v, want %v", last, got, want)
		}
	}
}

func TestAWritersOrAFlushsLockIsNoBackup(t *testing.T) {
	for mode, want := range map[string]bool{"BACKUP_WAIT_DDL": true, "BACKUP_TRANS_DML": false, "BACKUP_FTWRL2": false} {
		n := modeltest.Healthy(0)[0]
		n.Sample.Slow.Locks = &model.Locks{Reading: model.Reading{At: n.Sample.At}, Known: []model.Lock{{Kind: model.LockBackup, Mode: mode}}}
		if Running(n) != want {
			t.Errorf("%s: want %v", mode, want)
		}
	}
}
