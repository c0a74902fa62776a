package kube

import (
	"fmt"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyTheClustersSuccessfulBackupsAreListed(t *testing.T) {
	install(t, "physicalbackups.err", "Error from server (NotFound): the server could not find the requested resource",
		"backups", `{"items": [{"metadata": {"name": "good"}, "spec": {"mariaDbRef": {"name": "db"}, "schedule": {"cron": "0 2 * * *"}}},
		{"metadata": {"name": "failed"}, "spec": {"mariaDbRef": {"name": "db"}}, "status": {"conditions": [
			{"type": "Complete", "status": "True", "reason": "JobFailed", "lastTransitionTime": "2026-01-03T00:00:00Z"}]}}]}`,
		"jobs", `{"items": []}`, "good", `{"status": {"lastSuccessfulTime": "2026-01-02T00:00:00Z"}}`,
		"perconaxtradbclusterbackups", `{"items": [
		{"metadata": {"name": "a"}, "spec": {"pxcCluster": "db"}, "status": {"state": "Succeeded", "completed": "2026-01-02T00:00:00Z"}},
		{"metadata": {"name": "b"}, "spec": {"pxcCluster": "db"}, "status": {"state": "Failed", "completed": "2026-01-03T00:00:00Z"}},
		{"metadata": {"name": "c"}, "spec": {"pxcCluster": "x"}, "status": {"state": "Succeeded", "completed": "2026-01-03T00:00:00Z"}}]}`)
	for _, kind := range []model.ManagerKind{model.ManagerMariaDBOperator, model.ManagerPerconaOperator} {
		c := &Cluster{workload: &workload{kind: kind, name: "db"}, kubectl: &kubectl{program: "kubectl", namespace: "shop"}}
		if found, err := c.Backups()(t.Context()); err != nil || len(found) != 1 || found[0].Ended.Day() != 2 {
			t.Errorf("%s: %+v, %v", kind, found, err)
		}
	}
}

func TestAPhysicalBackupIsAsOldAsItsLastGoodRun(t *testing.T) {
	const (
		resource = `{"items": [{"metadata": {"name": "nightly"}, "spec": {"mariaDbRef": {"name": "db"}, "storage": {%s}}, "status": {
			"lastScheduleTime": "2026-01-01T00:00:00Z",
			"conditions": [{"type": "Complete", "status": %q, "reason": %q, "lastTransitionTime": "2026-01-09T00:00:00Z"}]}}]}`
		owned = `"metadata": {"ownerReferences": [{"kind": "PhysicalBackup", "name": "nightly"}]}`
		jobs  = `{"items": [{` + owned + `, "status": {"startTime": "2026-01-05T00:00:00Z"}},
			{` + owned + `, "status": {"startTime": "2026-01-01T00:00:00Z", "completionTime": "2026-01-02T00:00:00Z"}},
			{"status": {"completionTime": "2026-01-08T00:00:00Z"}}]}`
		snapshots = `{"items": [{"metadata": {"labels": {"physicalbackup.k8s.mariadb.com/name": "nightly"}},
			"status": {"readyToUse": true, "creationTime": "2026-01-03T00:00:00Z"}}]}`
	)
	for name, c := range map[string]struct {
		storage, status, reason, jobs string
		day                           int
	}{
		"stamped anew":            {"", "True", "JobComplete", "jobs", 2},
		"during an outage":        {"", "False", "MariaDBNotReady", "jobs", 2},
		"beside a failed run":     {"", "True", "JobFailed", "jobs", 2},
		"jobs may not be listed":  {"", "True", "JobComplete", "jobs.err", 1},
		"a snapshot, not its job": {`"volumeSnapshot": {}`, "True", "SnapshotComplete", "jobs", 3},
	} {
		install(t, "backups", `{"items": []}`, "physicalbackups", fmt.Sprintf(resource, c.storage, c.status, c.reason),
			c.jobs, jobs, "volumesnapshots", snapshots)
		k := &Cluster{workload: &workload{kind: model.ManagerMariaDBOperator, name: "db"}, kubectl: &kubectl{program: "kubectl"}}
		found, err := k.Backups()(t.Context())
		if (err != nil) != (c.jobs == "jobs.err") || len(found) != 1 || found[0].Ended.Day() != c.day {
			t.Errorf("%s: %+v, %v", name, found, err)
		}
	}
}
