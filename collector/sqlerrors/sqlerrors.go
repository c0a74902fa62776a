// Package sqlerrors reads the file in which MariaDB's plugin sql_errlog has the errors that clients get.
package sqlerrors

import (
	"cmp"
	"context"
	"errors"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/dialect"
)

const (
	// span is how long errors are collected.
	span      = 3 * time.Second
	tailBytes = "262144"
	rotations = 9
)

// File is the log of one node.
type File struct {
	hosts *inventory.Hosts
	node  *model.Node
	path  string
}

// Of returns the log of a node.
func Of(hosts *inventory.Hosts, n *model.Node) File { return File{hosts, n, dialect.TracePath(n)} }

// Next returns the log that the plugin will write once it is installed. Until then, only the option files name it.
func Next(ctx context.Context, hosts *inventory.Hosts, n *model.Node) File {
	f := Of(hosts, n)
	if !hosts.Known() {
		return f
	}
	name, facts := hosts.Of(n)
	switch file := host.ReadFileOptions(ctx, hosts.Transport, name, facts).Value.Values["sql_error_log_filename"]; {
	case path.IsAbs(file):
		f.path = file
	case file != "":
		f.path = path.Join(path.Dir(f.path), file)
	}
	return f
}

func (f File) run(ctx context.Context, onlyReads bool, argv ...string) (string, error) {
	name, facts := f.hosts.Of(f.node)
	command := transport.Command{Argv: argv, As: cmp.Or(facts.User, "mysql"), OnlyReads: onlyReads}
	out, err := f.hosts.Transport.Run(ctx, name, command)
	if err != nil {
		return "", err
	}
	return string(out.Stdout), nil
}

var errNoData = errors.New("its data directory is not on that host")

// Exists reports whether the data directory has the file, or one that it was rotated to.
func (f File) Exists(ctx context.Context) (bool, error) {
	dir, name := path.Split(f.path)
	if !path.IsAbs(dir) {
		return false, errors.New("its datadir has not been read")
	}
	hostName, _ := f.hosts.Of(f.node)
	list := transport.Command{Argv: []string{"ls", "-1A", path.Clean(dir)}, OnlyReads: true}
	out, err := f.hosts.Transport.Run(ctx, hostName, list)
	switch {
	case err != nil:
		return false, err
	case len(out.Stdout) == 0:
		return false, errNoData
	}
	return strings.Contains("\n"+string(out.Stdout), "\n"+name), nil
}

// Remove deletes the file, and those that it was rotated to.
func (f File) Remove(ctx context.Context) error {
	file := f.path
	argv := append(make([]string, 0, 4+rotations), "rm", "-f", "--", file)
	for i := range rotations {
		argv = append(argv, file+"."+strconv.Itoa(i+1))
	}
	_, err := f.run(ctx, false, argv...)
	return err
}

// Watch returns the errors of the next few seconds, or of less if stop is closed.
func (f File) Watch(ctx context.Context, stop <-chan struct{}) (*model.ClientErrors, error) {
	tail := func() (string, error) { return f.run(ctx, true, "tail", "-c", tailBytes, f.path) }
	before, err := tail()
	if err != nil {
		return nil, err
	}
	began := time.Now()
	select {
	case <-time.After(span):
	case <-stop:
	}
	text, err := tail()
	if err != nil {
		return nil, err
	}
	found := Parse(addedTo(before, text))
	found.At, found.Span = time.Now(), time.Since(began)
	return found, nil
}

// addedTo returns what follows the end of an earlier tail. If that is gone, all is new.
func addedTo(before, now string) string {
	if added, found := strings.CutPrefix(now, before); found {
		return added
	}
	const enough = 4096
	if _, added, found := strings.Cut(now, before[max(len(before)-enough, 0):]); found {
		return added
	}
	return now
}
