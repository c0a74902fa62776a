package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

// These are commands that sudoers can name. They follow no link below the directory.
const (
	search = "grep -rHwF --include=xtrabackup_info --include=xtrabackup_checkpoints " +
		"--include=mariadb_backup_info --include=mariadb_backup_checkpoints " +
		"-e start_time -e end_time -e partial -e tool_command -e binlog_pos -e backup_type"
	fileTimes = "-regex .+backup_info -printf %Ts -print -o -regex .+backup_checkpoints -printf %Ts -print"
)

// Directory returns the backups below dir on a node's host. The error is fs.ErrNotExist if that host has no such directory.
func Directory(ctx context.Context, hosts *inventory.Hosts, n *model.Node, dir string) ([]model.Backup, error) {
	name, _ := hosts.Of(n)
	run := func(argv ...string) (string, error) {
		out, err := hosts.Transport.Run(ctx, name, transport.Command{Argv: argv, OnlyReads: true})
		if err == nil && out.Truncated {
			err = errors.New("it has too many backups to read")
		}
		return string(out.Stdout), err
	}
	// Both are tried in any case: doctor lists the commands that sudo refuses.
	lines, err := run(append(strings.Fields(search), dir)...)
	times, errTimes := run(append([]string{"find", "-H", dir}, strings.Fields(fileTimes)...)...)
	if e, ok := errors.AsType[*transport.Error](err); ok && e.Kind == transport.Failed && e.Exit == 1 { // no line matches
		return nil, nil
	}
	if err := cmp.Or(err, errTimes); err != nil {
		return nil, onHost(err, dir, n)
	}
	offset, err := run("date", "+%z")
	if err != nil {
		return nil, err
	}
	zone, err := time.ParseInLocation("-0700", strings.TrimSpace(offset), time.UTC)
	if err != nil {
		return nil, fmt.Errorf("the time zone of %s: %w", n.Name, err)
	}
	return backupsIn(lines, times, zone.Location(), n.ID), nil
}

// onHost names the path and the node in an error.
func onHost(err error, file string, n *model.Node) error {
	absent := regexp.MustCompile(regexp.QuoteMeta(file) + `\S?: No such file`) // find puts the name in quotes
	if e, ok := errors.AsType[*transport.Error](err); ok && absent.MatchString(e.Text) {
		err = fs.ErrNotExist
	}
	return fmt.Errorf("%s on %s: %w", file, n.Name, err)
}

var (
	infoLine = regexp.MustCompile(`(?m)^(.*?)/(?:xtra|mariadb_)backup_(?:info|checkpoints):(\w+) = (.*)$`)
	timeLine = regexp.MustCompile(`(?m)^(\d+)(/.*)/(?:xtra|mariadb_)backup_(info|checkpoints)$`)
)

// backupsIn counts the directories that have both files, which the tools write last.
func backupsIn(lines, times string, hostZone *time.Location, node string) (found []model.Backup) {
	dirs, written := map[string]map[string]string{}, map[[2]string]time.Time{}
	for _, match := range infoLine.FindAllStringSubmatch(lines, -1) {
		dir, key, value := path.Clean(match[1]), match[2], match[3]
		if dirs[dir] == nil {
			dirs[dir] = map[string]string{}
		}
		dirs[dir][key] = strings.TrimSpace(value)
	}
	for _, match := range timeLine.FindAllStringSubmatch(times, -1) {
		written[[2]string{path.Clean(match[2]), match[3]}] = time.Unix(model.ParseNum(match[1]).V, 0)
	}
	for dir, info := range dirs {
		zone := zoneOf(info["end_time"], written[[2]string{dir, "info"}], hostZone)
		began, noStart := time.ParseInLocation(time.DateTime, info["start_time"], zone)
		ended, noEnd := time.ParseInLocation(time.DateTime, info["end_time"], zone)
		b := model.Backup{
			Source: model.Printable(dir, 256), Ended: ended, Took: ended.Sub(began), Node: node,
			Incremental: info["backup_type"] == "incremental", BinaryLog: logOf(info["binlog_pos"]),
		}
		switch {
		case noStart != nil || noEnd != nil:
			b.Ended, b.Took = written[[2]string{dir, "checkpoints"}], 0
			b.Flaw = "its info file is missing, compressed or encrypted; --extra-lsndir writes a plain one"
		case info["backup_type"] == "":
			b.Flaw = "its checkpoints file is missing"
		case info["partial"] != "N":
			b.Flaw = whyPartial(info["tool_command"])
		}
		found = append(found, b)
	}
	return found
}

// zoneOf returns the time zone of the job, which the tools do not record. They write the file right after its end_time, so the
// two differ by the zone. If they differ by anything else, the file was copied later, and the host's zone is the best guess.
func zoneOf(end string, written time.Time, hostZone *time.Location) *time.Location {
	const westmost, eastmost, toWrite = -12 * time.Hour, 14 * time.Hour, 5 * time.Second
	asUTC, err := time.Parse(time.DateTime, end)
	gap := asUTC.Sub(written)
	offset := gap.Round(15 * time.Minute)
	if err != nil || offset < westmost || offset > eastmost || (gap-offset).Abs() > toWrite {
		return hostZone
	}
	return time.FixedZone("", int(offset.Seconds()))
}
