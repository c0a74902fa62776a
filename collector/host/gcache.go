package host

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// CachePath returns the gcache file that the next start opens. reported is the server's last wsrep_provider_options, or
// "". The path is unknown if it is unsafe, if the option files and the server disagree, or if Galera keeps its state
// outside the data directory.
func (s *State) CachePath(reported string) Part[string] {
	if why := cmp.Or(s.Data.Unknown, s.Options.Unknown); why != "" {
		return unknown[string](why)
	}
	values := s.Options.Value.Values
	written := model.ProviderOptions(values["wsrep_provider_options"])
	said := model.ProviderOptions(keptProviderOptions(reported))
	for _, home := range []string{cmp.Or(written["base_dir"], values["wsrep_data_home_dir"]), said["base_dir"]} {
		if s.resolveDir(home) != s.Data.Value.Dir {
			return unknown[string]("Galera keeps its state in " + home + ", outside the data directory")
		}
	}
	file := s.cacheIn(written)
	switch {
	case !dirForm.MatchString(file) || UnsafeDir(path.Dir(file)) != "":
		return unknown[string]("gcache.name and gcache.dir give no plain path")
	case said["gcache.name"] != "" && s.cacheIn(said) != file:
		return unknown[string]("the server last said " + s.cacheIn(said) + ", its option files say " + file)
	}
	return known(file)
}

// cacheIn returns the gcache file that the provider options name.
func (s *State) cacheIn(options map[string]string) string {
	file := cmp.Or(options["gcache.name"], CacheFile)
	if !path.IsAbs(file) {
		file = cmp.Or(options["gcache.dir"], ".") + "/" + file
	}
	dir, name := path.Split(file)
	return s.resolveDir(dir) + "/" + name
}

// resolveDir resolves a directory as the server does, which runs in its data directory. A path with ".." is left as it
// is: where it leads depends on links.
func (s *State) resolveDir(dir string) string {
	switch {
	case slices.Contains(strings.Split(dir, "/"), ".."):
		return dir
	case !path.IsAbs(dir):
		return path.Join(s.Data.Value.Dir, dir)
	case path.Clean(dir) == s.DataDir.Value.Path:
		return s.Data.Value.Dir
	}
	return path.Clean(dir)
}
