// Package backups finds a cluster's last backup: in the history table of the backup tools, in a directory on the nodes'
// hosts, in a file that a job touches, and in an operator's resources.
package backups

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
)

// Sources are the places that may know of a cluster's backups.
type Sources struct {
	Driver   func(address string) (*mysql.Config, error)
	Hosts    inventory.Hosts
	Dir      string                                        // backup_dir, or ""
	Stamp    string                                        // backup_stamp, or ""
	Operator func(context.Context) ([]model.Backup, error) // nil without one
	Expected bool                                          // backup_max_age is set
}

// Read asks all sources at once: the history on one member, since it replicates, and the paths on each.
func (s *Sources) Read(ctx context.Context, members []*model.Node) model.Backups {
	var (
		reading safe.Group
		mutex   sync.Mutex
		all     []model.Backup
		unread  []string
	)
	asked, absent := map[string]int{}, map[string]int{} // by path
	read := func(path string, source func() ([]model.Backup, error)) {
		asked[path]++
		reading.Go(func() {
			found, err := source()
			mutex.Lock()
			defer mutex.Unlock()
			all = append(all, found...)
			if path != "" && errors.Is(err, fs.ErrNotExist) { // usually only one host has it
				absent[path]++
			} else if err != nil {
				unread = append(unread, model.Printable(err.Error(), 500))
			}
		})
	}
	read("", func() ([]model.Backup, error) { return s.history(ctx, members) })
	if s.Operator != nil {
		read("", func() ([]model.Backup, error) { return s.Operator(ctx) })
	}
	if s.Stamp != "" && !s.Hosts.Known() {
		read(s.Stamp, func() ([]model.Backup, error) { return localStamp(s.Stamp) })
	}
	for _, n := range members {
		if s.Dir != "" && !n.Defunct() {
			read(s.Dir, func() ([]model.Backup, error) { return Directory(ctx, &s.Hosts, n, s.Dir) })
		}
		if s.Stamp != "" && s.Hosts.Known() && !n.Defunct() {
			read(s.Stamp, func() ([]model.Backup, error) { return Stamp(ctx, &s.Hosts, n, s.Stamp) })
		}
	}
	reading.Wait()
	slices.Sort(unread)
	state := func(path string) model.BackupPath {
		return model.BackupPath{Path: path, Missing: absent[path] > 0 && absent[path] == asked[path]}
	}
	last, flawed := choose(all, time.Now())
	return model.Backups{Last: last, NotCounted: flawed, Unread: unread, Dir: state(s.Dir), Stamp: state(s.Stamp)}
}

const (
	// maxAhead allows for a change to winter time. A later date is wrong, and would hide every missed backup until then.
	maxAhead = time.Hour
	// sameWithin is how far two sources may differ on the end of one backup.
	sameWithin = 2 * time.Second
)

// choose returns the last backup that counts, and a later one that does not. Either may be nil.
func choose(all []model.Backup, now time.Time) (last, notCounted *model.Backup) {
	var good, flawed []model.Backup
	for _, b := range all {
		if b.Ended.Sub(now) > maxAhead {
			b.Flaw = "it is dated " + humanize.Roughly(b.Ended.Sub(now)) + " ahead: a clock or a time zone is wrong"
		}
		switch {
		case b.Ended.IsZero():
		case b.Flaw == "":
			good = append(good, b)
		default:
			flawed = append(flawed, b)
		}
	}
	last, notCounted = newest(good), newest(flawed)
	if last != nil && notCounted != nil && notCounted.Ended.Sub(last.Ended) <= sameWithin {
		return last, nil
	}
	return last, notCounted
}

// newest returns the last backup, or nil. It has a node if the sources agree on one: all hosts see a shared directory.
func newest(all []model.Backup) *model.Backup {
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
