// Package source finds a cluster's last backup: in the history table of the backup tools, in a directory on the nodes'
// hosts, and in an operator's resources.
package source

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/model"
)

// Sources are the places that may know of a cluster's backups.
type Sources struct {
	Driver   func(address string) (*mysql.Config, error)
	Hosts    actions.Hosts
	Dir      string                                        // backup_dir, or ""
	Operator func(context.Context) ([]model.Backup, error) // nil without one
	Expected bool                                          // backup_max_age is set
}

// Read asks all sources at once: the history on one member, since it replicates, and the directory on each.
func (s *Sources) Read(ctx context.Context, members []*model.Node) model.Backups {
	var (
		reading sync.WaitGroup
		mutex   sync.Mutex
		all     []model.Backup
		unread  []string
	)
	add := func(found []model.Backup, err error) {
		mutex.Lock()
		defer mutex.Unlock()
		all = append(all, found...)
		if err != nil {
			unread = append(unread, model.Printable(err.Error(), 500))
		}
	}
	reading.Go(func() { add(s.history(ctx, members)) })
	if s.Operator != nil {
		reading.Go(func() { add(s.Operator(ctx)) })
	}
	for _, n := range members {
		if s.Dir != "" && !n.Defunct() {
			reading.Go(func() { add(Directory(ctx, &s.Hosts, n, s.Dir)) })
		}
	}
	reading.Wait()
	slices.Sort(unread)
	return model.Backups{Last: newest(all, time.Now()), Unread: unread}
}

const (
	// maxAhead allows for a change to winter time. A later date is wrong, and would hide every missed backup until then.
	maxAhead = time.Hour
	// sameWithin is how far two sources may differ on the end of one backup.
	sameWithin = 2 * time.Second
)

// newest returns the last backup, or nil. It has a node if the sources agree on one: all hosts see a shared directory.
func newest(all []model.Backup, now time.Time) *model.Backup {
	all = slices.DeleteFunc(all, func(b model.Backup) bool { return b.Ended.IsZero() || b.Ended.Sub(now) > maxAhead })
	if len(all) == 0 {
		return nil
	}
	last := slices.MaxFunc(all, func(a, b model.Backup) int { return a.Ended.Compare(b.Ended) })
	votes := map[string]int{}
	for _, b := range all {
		if b.Node != "" && last.Ended.Sub(b.Ended) <= sameWithin {
			votes[b.Node]++
		}
	}
	most := 0
	for node, count := range votes {
		if count > most {
			last.Node, most = node, count
		} else if count == most {
			last.Node = ""
		}
	}
	return &last
}

// logOf returns the file in a binlog_pos: filename 'binlog.000002', position '344', ...
func logOf(position string) string {
	rest, found := strings.CutPrefix(position, "filename '")
	if !found {
		return ""
	}
	name, _, _ := strings.Cut(rest, "'")
	return model.Printable(path.Base(name), 256)
}
