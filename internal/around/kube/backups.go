package kube

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// backup is a backup resource of either operator.
type backup struct {
	Metadata struct {
		Name              string
		CreationTimestamp time.Time
	}
	Spec struct {
		PXCCluster string
		MariaDBRef struct{ Name string }
		Databases  []string // empty: all
		Schedule   struct{ Cron string }
	}
	Status struct {
		State      string
		Completed  time.Time
		Conditions []struct {
			Type, Status, Reason string
			LastTransitionTime   time.Time
		}
	}
}

type cronJob struct {
	Status struct{ LastSuccessfulTime time.Time }
}

// Backups returns a function that lists the operator's finished backups of the cluster, or nil if there is no operator.
// The function may return some together with an error.
func (c *Cluster) Backups() func(context.Context) ([]model.Backup, error) {
	switch c.kind {
	case model.ManagerPerconaOperator:
		return func(ctx context.Context) ([]model.Backup, error) {
			return c.backups(ctx, "/apis/pxc.percona.com/v1", "perconaxtradbclusterbackups")
		}
	case model.ManagerMariaDBOperator:
		return func(ctx context.Context) ([]model.Backup, error) {
			const group = "/apis/k8s.mariadb.com/v1alpha1"
			logical, logicalErr := c.backups(ctx, group, "backups")
			physical, physicalErr := c.backups(ctx, group, "physicalbackups")
			return append(logical, physical...), cmp.Or(logicalErr, physicalErr)
		}
	}
	return nil
}

func (c *Cluster) backups(ctx context.Context, group, plural string) (found []model.Backup, err error) {
	all, err := get[list[backup]](ctx, c.kubectl, c.kubectl.path(group, plural))
	if err != nil {
		if strings.Contains(err.Error(), "(NotFound)") { // an older operator lacks the kind
			return nil, nil
		}
		return nil, err
	}
	for _, b := range all.Items {
		if cmp.Or(b.Spec.PXCCluster, b.Spec.MariaDBRef.Name) != c.name || len(b.Spec.Databases) > 0 || !IsName(b.Metadata.Name) {
			continue
		}
		one := model.Backup{Source: plural + "/" + b.Metadata.Name, Ended: b.succeeded()}
		switch {
		case b.Spec.Schedule.Cron == "":
			one.Took = one.Ended.Sub(b.Metadata.CreationTimestamp)
		case plural == "backups": // it tells only of its latest run; its CronJob remembers the last good one
			job, failed := get[cronJob](ctx, c.kubectl, c.kubectl.path("/apis/batch/v1", "cronjobs/"+b.Metadata.Name))
			if failed != nil {
				err = failed
				continue
			}
			one.Ended = job.Status.LastSuccessfulTime
		}
		if !one.Ended.IsZero() {
			found = append(found, one)
		}
	}
	return found, err
}

// succeeded returns when it did, or the zero time. mariadb-operator calls a failed job Complete too.
func (b *backup) succeeded() time.Time {
	if b.Status.State == "Succeeded" {
		return b.Status.Completed
	}
	for _, c := range b.Status.Conditions {
		if c.Type == "Complete" && c.Status == "True" && slices.Contains([]string{"JobComplete", "SnapshotComplete"}, c.Reason) {
			return c.LastTransitionTime
		}
	}
	return time.Time{}
}
