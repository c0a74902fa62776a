package config

import (
	"context"
	"slices"
	"strings"
	"sync"
)

// Fleet resolves many clusters, and parses each version of config.toml once for all of them. A mistake in one
// cluster's section does not affect the others. The zero value is ready for use.
type Fleet struct {
	mutex sync.Mutex
	last  []*savedFile
}

func (fl *Fleet) read(env Env, named string) ([]*savedFile, error) {
	fl.mutex.Lock()
	defer fl.mutex.Unlock()
	files, err := readFiles(env, named, fl.last)
	fl.last = files
	return files, err
}

func (fl *Fleet) load(env Env, named, cluster string) (*document, error) {
	files, err := fl.read(env, named)
	if err != nil {
		return nil, err
	}
	d, err := fileFor(files, cluster).alone(cluster)
	if err != nil {
		return nil, err
	}
	return withOwnKeys(d, files)
}

// Names lists the clusters in alphabetical order, including those whose own sections have a mistake.
func (fl *Fleet) Names(env Env, named string) ([]string, error) {
	files, err := fl.read(env, named)
	if err != nil {
		return nil, err
	}
	d, err := files[0].alone("")
	if err != nil {
		return nil, err
	}
	names := slices.Clone(d.names)
	for _, file := range files {
		names = append(names, file.clusters()...)
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// Resolve is the package's Resolve for a named cluster.
func (fl *Fleet) Resolve(ctx context.Context, f Flags, env Env, cluster string) (*Target, error) {
	f.Args = []string{cluster}
	return resolveRenewably(ctx, f, env, func() (*document, error) {
		d, err := fl.load(env, f.ConfigFile, cluster)
		if err != nil {
			return nil, err
		}
		if d.config.Clusters[cluster] == nil { // it would be taken for a host
			return nil, &Error{Where: cluster, What: "is no cluster in " + d.path}
		}
		return d, d.checkNotStray(cluster)
	})
}

// loadFor loads config.toml for a command. If that names a cluster, a mistake in another one's section is only a warning.
func loadFor(env Env, f *Flags) (d *document, warnings []string, err error) {
	files, err := readFiles(env, f.ConfigFile, nil)
	if err != nil {
		return nil, nil, err
	}
	d, warnings, err = fileFor(files, strings.Join(f.Args, " ")).forCommand(f)
	if err != nil {
		return nil, nil, err
	}
	d, err = withOwnKeys(d, files)
	return d, warnings, err
}

func (f *savedFile) forCommand(flags *Flags) (d *document, warnings []string, err error) {
	if f.mistake == nil || len(flags.Args) != 1 {
		return f.doc, nil, f.mistake
	}
	d, err = f.alone(flags.Args[0])
	switch {
	case err != nil:
		return nil, nil, err
	case d.config.Clusters[flags.Args[0]] == nil: // it may be the cluster whose header is wrong
		return nil, nil, f.mistake
	}
	return d, []string{f.mistake.Error()}, nil
}
