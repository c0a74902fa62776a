package kube

import (
	"cmp"
	"context"
	"errors"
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
		Storage    struct{ VolumeSnapshot *struct{} }
	}
	Status struct {
		State            string
		Completed        time.Time // Percona's operator copies it from the Job
		LastScheduleTime time.Time
		Conditions       []condition
	}
}

// backupRun is a Job or a VolumeSnapshot. mariadb-operator stamps its own condition anew whenever it looks again, so only
// these tell when a backup was made.
type backupRun struct {
	Metadata metadata
	Status   struct {
		StartTime, CompletionTime time.Time // a Job has the second only if it has succeeded
		CreationTime              time.Time
		ReadyToUse                bool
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
	runs := &runLists{kubectl: c.kubectl, read: map[string][]*backupRun{}}
	for _, b := range all.Items {
		if cmp.Or(b.Spec.PXCCluster, b.Spec.MariaDBRef.Name) != c.name || len(b.Spec.Databases) > 0 || !IsName(b.Metadata.Name) {
			continue
		}
		var one model.Backup
		switch {
		case b.Status.State == "Succeeded":
			one = model.Backup{Ended: b.Status.Completed, Took: b.Status.Completed.Sub(b.Metadata.CreationTimestamp)}
		case c.kind == model.ManagerPerconaOperator:
		case plural == "backups" && b.Spec.Schedule.Cron != "": // its CronJob remembers the last good run
			job, failed := get[cronJob](ctx, c.kubectl, c.kubectl.path("/apis/batch/v1", "cronjobs/"+b.Metadata.Name))
			if failed != nil {
				err = failed
				continue
			}
			one.Ended = job.Status.LastSuccessfulTime
		default:
			one = runs.last(ctx, b, map[string]string{"backups": "Backup", "physicalbackups": "PhysicalBackup"}[plural])
		}
		if !one.Ended.IsZero() {
			one.Source = plural + "/" + b.Metadata.Name
			found = append(found, one)
		}
	}
	return found, cmp.Or(err, runs.err)
}

// runLists reads each list of runs once.
type runLists struct {
	kubectl *kubectl
	read    map[string][]*backupRun // by path
	err     error
}

func (l *runLists) at(ctx context.Context, path string) []*backupRun {
	if _, done := l.read[path]; !done {
		all, err := get[list[backupRun]](ctx, l.kubectl, path)
		l.read[path], l.err = cmp.Or(all, &list[backupRun]{}).Items, errors.Join(l.err, err)
	}
	return l.read[path]
}

// last returns the latest good run of a resource of mariadb-operator; zero if there is none.
func (l *runLists) last(ctx context.Context, b *backup, kind string) (last model.Backup) {
	path := l.kubectl.path("/apis/batch/v1", "jobs")
	if b.Spec.Storage.VolumeSnapshot != nil {
		path = l.kubectl.path("/apis/snapshot.storage.k8s.io/v1", "volumesnapshots")
	}
	for _, r := range l.at(ctx, path) {
		one := model.Backup{Ended: r.Status.CompletionTime, Took: r.Status.CompletionTime.Sub(r.Status.StartTime)}
		if r.Status.ReadyToUse {
			one = model.Backup{Ended: r.Status.CreationTime}
		}
		owner := cmp.Or(r.Metadata.ownedBy(kind), r.Metadata.Labels["physicalbackup.k8s.mariadb.com/name"])
		if owner == b.Metadata.Name && one.Ended.After(last.Ended) {
			last = one
		}
	}
	if last.Ended.IsZero() && b.complete() { // its runs are gone, or may not be listed: its start is never too young
		last.Ended = cmp.Or(b.Status.LastScheduleTime, b.Metadata.CreationTimestamp)
	}
	return last
}

// complete reports whether all runs have succeeded. mariadb-operator calls a failed job Complete too.
func (b *backup) complete() bool {
	c := conditionOf(b.Status.Conditions, "Complete")
	return c.Status == "True" && slices.Contains([]string{"JobComplete", "SnapshotComplete"}, c.Reason)
}
