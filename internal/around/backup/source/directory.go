package source

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/model"
)

// search is one command that sudoers can name. It follows no link below the directory.
const search = "grep -rHwF --include=xtrabackup_info --include=xtrabackup_checkpoints " +
	"--include=mariadb_backup_info --include=mariadb_backup_checkpoints " +
	"-e start_time -e end_time -e partial -e binlog_pos -e backup_type"

// Directory returns the finished backups below dir on a node's host. A host without that directory has none.
func Directory(ctx context.Context, hosts *actions.Hosts, n *model.Node, dir string) ([]model.Backup, error) {
	name, _ := hosts.Of(n)
	lines, err := hosts.Transport.Run(ctx, name, host.Command{Argv: append(strings.Fields(search), dir), OnlyReads: true})
	switch {
	case foundNothing(err, dir):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("%s on %s: %w", dir, n.Name, err)
	case lines.Truncated:
		return nil, fmt.Errorf("%s on %s has too many backups to read", dir, n.Name)
	}
	offset, err := hosts.Transport.Run(ctx, name, host.Command{Argv: []string{"date", "+%z"}, OnlyReads: true})
	if err != nil {
		return nil, err
	}
	zone, err := time.ParseInLocation("-0700", strings.TrimSpace(string(offset.Stdout)), time.UTC)
	if err != nil {
		return nil, fmt.Errorf("the time zone of %s: %w", n.Name, err)
	}
	return finished(string(lines.Stdout), zone.Location(), n.ID), nil
}

func foundNothing(err error, dir string) bool {
	e, ok := errors.AsType[*host.Error](err)
	return ok && ((e.Kind == host.Failed && e.Exit == 1) || strings.Contains(e.Text, dir+": No such file"))
}

var infoLine = regexp.MustCompile(`(?m)^(.*?)/(?:xtra|mariadb_)backup_(?:info|checkpoints):(\w+) = (.*)$`)

// finished takes the directories that have both files, which the tools write last. Their times are local.
func finished(lines string, zone *time.Location, node string) (found []model.Backup) {
	dirs := map[string]map[string]string{}
	for _, match := range infoLine.FindAllStringSubmatch(lines, -1) {
		dir, key, value := match[1], match[2], match[3]
		if dirs[dir] == nil {
			dirs[dir] = map[string]string{}
		}
		dirs[dir][key] = strings.TrimSpace(value)
	}
	for dir, info := range dirs {
		began, noStart := time.ParseInLocation(time.DateTime, info["start_time"], zone)
		ended, noEnd := time.ParseInLocation(time.DateTime, info["end_time"], zone)
		if noStart != nil || noEnd != nil || info["backup_type"] == "" || info["partial"] != "N" {
			continue
		}
		found = append(found, model.Backup{
			Source: model.Printable(dir, 256), Ended: ended, Took: ended.Sub(began), Node: node,
			Incremental: info["backup_type"] == "incremental", BinaryLog: logOf(info["binlog_pos"]),
		})
	}
	return found
}
