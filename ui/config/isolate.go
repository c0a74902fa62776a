package config

import (
	"cmp"
	"context"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/statefile"
)

// ClusterNames lists the clusters of config.toml, including those whose own sections have a mistake.
func ClusterNames(env Env, file string) ([]string, error) {
	d, others, err := loadAlone(env, file, "")
	if err != nil {
		return nil, err
	}
	return slices.Compact(slices.Sorted(slices.Values(append(others, d.clusterNames()...)))), nil
}

// ResolveAlone is Resolve for a named cluster. It overlooks mistakes in the sections of other clusters.
func ResolveAlone(ctx context.Context, f Flags, env Env, cluster string) (*Target, error) {
	f.Args = []string{cluster}
	return resolveRenewably(ctx, f, env, func() (*document, error) {
		d, _, err := loadAlone(env, f.ConfigFile, cluster)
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
	d, mistake := loadDocument(env, f.ConfigFile)
	if mistake == nil || len(f.Args) != 1 {
		return d, nil, mistake
	}
	d, _, err = loadAlone(env, f.ConfigFile, f.Args[0])
	switch {
	case err != nil:
		return nil, nil, err
	case d.config.Clusters[f.Args[0]] == nil: // it may be the cluster whose header is wrong
		return nil, nil, mistake
	}
	return d, []string{mistake.Error()}, nil
}

// sectionHeader has the name of a cluster in one of its groups, or in none for another section.
var sectionHeader = regexp.MustCompile(`^\s*\[+\s*(?:clusters\s*\.\s*(?:"([^"]+)"|'([^']+)'|([\w-]+))|\w)`)

// loadAlone loads config.toml. If that fails, it tries without the sections of the other clusters, which it names.
func loadAlone(env Env, file, cluster string) (d *document, others []string, err error) {
	d, err = loadDocument(env, file)
	path := cmp.Or(env.expand(file, ""), Path(env))
	if err == nil || statefile.CheckOwner(path) != nil {
		return d, nil, err
	}
	saved, unread := os.ReadFile(path)
	data, notText := plainText(path, saved)
	if unread != nil || notText != nil {
		return nil, nil, err
	}
	lines, section := strings.Split(string(data), "\n"), ""
	for i, line := range lines {
		if m := sectionHeader.FindStringSubmatch(line); m != nil {
			section = cmp.Or(m[1:]...)
		}
		if section != "" && section != cluster {
			lines[i], others = "", append(others, section) // the line numbers stay
		}
	}
	d, err = parseDocument(path, []byte(strings.Join(lines, "\n")))
	if err != nil {
		return nil, nil, err
	}
	d.readable, d.saved = othersCanRead(path), saved
	return d, others, nil
}
