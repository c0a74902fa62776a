package backups

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
)

// errNoFile refuses a directory, whose time changes when a job begins.
var errNoFile = errors.New("it is not a regular file")

// Stamp returns the backup that a job has reported by touching a file on a node's host. It may have been taken from any node.
func Stamp(ctx context.Context, hosts *inventory.Hosts, n *model.Node, file string) ([]model.Backup, error) {
	name, _ := hosts.Of(n)
	argv := []string{"find", "-H", file, "-maxdepth", "0", "-type", "f", "-printf", "%Ts"}
	out, err := hosts.Transport.Run(ctx, name, transport.Command{Argv: argv, OnlyReads: true})
	if err != nil {
		return nil, onHost(err, file, n)
	}
	seconds, err := strconv.ParseInt(string(out.Stdout), 10, 64)
	if err != nil {
		return nil, onHost(errNoFile, file, n)
	}
	return []model.Backup{{Source: file, Ended: time.Unix(seconds, 0)}}, nil
}

// localStamp is Stamp on this machine.
func localStamp(file string) ([]model.Backup, error) {
	info, err := os.Stat(file)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "read", Path: file, Err: errNoFile}
	}
	return []model.Backup{{Source: file, Ended: info.ModTime()}}, nil
}
