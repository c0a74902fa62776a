package config

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/statefile"
)

// A member of the package's group has two configuration files: their own, and that of the services. The own one comes
// first, and the other adds its clusters.

// teamFile returns the services' file if this user can share it, or "".
func teamFile() string {
	team := statefile.Package
	if _, err := os.Stat(team.Config); err != nil || !team.HasMember() {
		return ""
	}
	return team.Config
}

// IsTeamFile reports whether a path is that of the services' file.
func IsTeamFile(path string) bool {
	return path != "" && filepath.Clean(path) == statefile.Package.Config
}

// readFiles returns the file that the user has named, or else their own and that of the services, where they exist.
// last are those of an earlier call. There is always one.
func readFiles(env Env, named string, last []*savedFile) ([]*savedFile, error) {
	own, err := readFile(env, named, last)
	if err != nil || named != "" || teamFile() == "" {
		return []*savedFile{own}, err
	}
	shared, err := readFile(env, teamFile(), last)
	switch {
	case own.path == "":
		return []*savedFile{shared}, err
	case err != nil: // it must not keep the user from their own clusters
		return []*savedFile{own}, nil //nolint:nilerr // see NotShared
	}
	return []*savedFile{own, shared}, nil
}

// clusters lists its clusters, including those whose own sections have a mistake.
func (f *savedFile) clusters() (names []string) {
	if f.doc != nil {
		return f.doc.names
	}
	for _, s := range f.sections {
		if s.cluster != "" {
			names = append(names, s.cluster)
		}
	}
	return names
}

// fileFor returns the first file that has a cluster. If none does, that is the first with any cluster.
func fileFor(files []*savedFile, cluster string) *savedFile {
	has := func(f *savedFile) bool { return slices.Contains(f.clusters(), cluster) }
	hasAny := func(f *savedFile) bool { return f.mistake != nil || len(f.clusters()) > 0 }
	for _, fits := range []func(*savedFile) bool{has, hasAny} {
		if at := slices.IndexFunc(files, fits); at >= 0 {
			return files[at]
		}
	}
	return files[0]
}

// withOwnKeys returns a document of the services' file with the keys above the first section of the user's own one.
func withOwnKeys(d *document, files []*savedFile) (*document, error) {
	if d.path == files[0].path {
		return d, nil
	}
	own, err := files[0].alone("")
	both := *d
	both.own = own
	return &both, err
}

// topLayers returns the keys above the first section, by precedence. What either file has made read-only or private
// stays so.
func (d *document) topLayers() layer {
	top := d.topLayer()
	if d.own == nil {
		return top
	}
	strict := layer{}
	for _, name := range []string{"read-only", "privacy"} {
		if on, _ := top.flag(name); on {
			strict[name] = top[name]
		}
	}
	return merge(strict, d.own.topLayer(), top)
}

// commands returns the keys for programs. The user's own replace those of the services' file.
func (d *document) commands() []Command {
	if d.own != nil && d.own.config.Commands != nil {
		return d.own.config.Commands
	}
	return d.config.Commands
}

// paging returns the file that says whom a watcher tells, and when: the user's own if that names a program.
func (d *document) paging() *document {
	if d.own != nil && d.own.config.OnFinding != nil {
		return d.own
	}
	return d
}

// teamRecording returns the recording that the services have of the cluster, or "". A cluster of the user's own file
// is the same one if it has the same name, and an address in common.
func (r *resolver) teamRecording() string {
	path := statefile.Package.Recording(r.name)
	if _, err := os.Stat(path); r.name == "" || err != nil || teamFile() == "" {
		return ""
	}
	if IsTeamFile(r.doc.path) {
		return path
	}
	shared, err := new(Fleet).load(r.env, teamFile(), r.name)
	if err != nil || shared.config.Clusters[r.name] == nil {
		return ""
	}
	addresses := func(c *clusterConfig) []string { return slices.Concat(c.Seeds, c.Nodes) }
	isOurs := func(address string) bool { return slices.Contains(addresses(r.cluster), address) }
	if !slices.ContainsFunc(addresses(shared.config.Clusters[r.name]), isOurs) {
		return ""
	}
	return path
}

// othersCanRead reports whether anybody but the owner and the package's group can read a file.
func othersCanRead(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	others := fs.FileMode(0o077)
	if statefile.Package.IsGroupOf(info) {
		others = 0o007
	}
	return info.Mode().Perm()&others != 0
}

// howToHide returns the command that keeps others from reading the file, and lets the services go on.
func (d *document) howToHide() string {
	if filepath.Dir(d.path) == filepath.Dir(statefile.Package.Config) {
		return ShareCommand(d.path, "640")
	}
	return "chmod 600 " + d.path
}

// ShareCommand returns the command that gives a file to the package's group, with a mode.
func ShareCommand(path, mode string) string {
	file := quote.ShellLine([]string{path})
	return "sudo chown root:" + statefile.Package.Account + " " + file + " && sudo chmod " + mode + " " + file
}

// NotShared says why this user does not see the clusters of the services, if there are services; otherwise it is "".
func NotShared() string {
	team := statefile.Package
	if _, err := os.Stat(team.Config); err != nil {
		return ""
	}
	if !team.HasMember() {
		return "to use the clusters of " + team.Config + ", " + team.HowToJoin()
	}
	if _, err := readFile(Env{}, team.Config, nil); err != nil {
		return err.Error()
	}
	return ""
}

// PathsInUse returns the user's own file and that of the services, as far as they exist. There is always one.
func PathsInUse(env Env) []string {
	own, shared := Path(env), teamFile()
	if _, err := os.Stat(own); shared != "" && err != nil {
		return []string{shared}
	}
	return slices.Compact([]string{own, cmp.Or(shared, own)})
}

// Recording returns the file that is recorded for a cluster of config.toml, or "".
func Recording(env Env, named, cluster string) string {
	d, err := new(Fleet).load(env, named, cluster)
	if err != nil || d.config.Clusters[cluster] == nil {
		return ""
	}
	return (&resolver{env: env, doc: d, name: cluster, cluster: d.config.Clusters[cluster]}).recording()
}

func (r *resolver) recording() string {
	if named := deref(r.cluster.Recording); named != "" {
		return r.env.expand(named, filepath.Dir(r.doc.path))
	}
	return r.teamRecording()
}
