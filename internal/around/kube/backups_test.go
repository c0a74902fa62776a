package kube

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestOnlyTheClustersSuccessfulBackupsAreListed(t *testing.T) {
	install(t, "physicalbackups.err", "Error from server (NotFound): the server could not find the requested resource",
		"backups", `{"items": [{"metadata": {"name": "good"}, "spec": {"mariaDbRef": {"name": "db"}, "schedule": {"cron": "0 2 * * *"}}},
		{"metadata": {"name": "failed"}, "spec": {"mariaDbRef": {"name": "db"}}, "status": {"conditions": [
			{"type": "Complete", "status": "True", "reason": "JobFailed", "lastTransitionTime": "2026-01-03T00:00:00Z"}]}}]}`,
		"good", `{"status": {"lastSuccessfulTime": "2026-01-02T00:00:00Z"}}`,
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
