package host

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
)

// A node's data is all that an SST deletes or replaces. Options and links can put much of it outside the data
// directory.

// placeOptions say where those files are. gcache.dir and gcache.name do too.
var placeOptions = []string{
	"aria_log_dir_path", "innodb_data_file_path", "innodb_data_home_dir", "innodb_directories",
	"innodb_log_group_home_dir", "innodb_undo_directory", "log_bin", "log_bin_index",
	"early_plugin_load", "keyring_encrypted_file_data", "keyring_file_data",
}

// nextOptions returns the options of the next start: those of the files, and those that the unit passes.
func (s *State) nextOptions() map[string]string {
	values := map[string]string{}
	maps.Copy(values, s.Options.Value.Values)
	maps.Copy(values, ParseOptions(strings.Join(Facts{}.WithUnit(&s.Unit.Value).Arguments, "\n")))
	return values
}

// places returns a pattern for each kind of file that the options put outside the data directory.
func (s *State) places() []string {
	is := s.nextOptions()
	redo, binlog := is["innodb_log_group_home_dir"], strings.TrimSuffix(is["log_bin"], path.Ext(is["log_bin"]))
	all := []string{
		binlog + ".*", is["log_bin_index"] + "*", path.Join(redo, "ib_logfile*"), path.Join(redo, "#innodb_redo"),
		path.Join(is["innodb_undo_directory"], "undo*"), path.Join(is["aria_log_dir_path"], "aria_log*"),
		s.cacheIn(model.ProviderOptions(is["wsrep_provider_options"])), keyringOf(is), is["keyring_encrypted_file_data"],
	}
	for entry := range strings.SplitSeq(cmp.Or(is["innodb_data_file_path"], "ibdata1"), ";") {
		file, _, _ := strings.Cut(entry, ":")
		all = append(all, path.Join(is["innodb_data_home_dir"], file))
	}
	for dir := range strings.SplitSeq(is["innodb_directories"], ";") { // MySQL 8 has no link files
		all = append(all, path.Join(dir, "*"))
	}
	return s.notInside(all)
}

// keyringOf returns the file of MySQL's plugin keyring_file, or "". PXC's SST replaces it, and with it the keys of the
// old data.
func keyringOf(options map[string]string) string {
	if strings.Contains(options["early_plugin_load"], "keyring_file") {
		return cmp.Or(options["keyring_file_data"], "/var/lib/mysql-keyring/keyring") // the default of the packages
	}
	return options["keyring_file_data"]
}

// notInside makes paths absolute as the server does, and drops those that a copy of the data directory covers.
func (s *State) notInside(paths []string) (outside []string) {
	dir := s.Data.Value.Dir
	for _, file := range paths {
		if !path.IsAbs(file) {
			file = path.Join(dir, file)
		}
		file = path.Clean(file)
		isCopyOrParent := strings.HasPrefix(file, dir+copyMark) || strings.HasPrefix(dir, file+"/")
		if !isBelow(file, dir) && !isBelow(file, s.DataDir.Value.Path) && !isCopyOrParent {
			outside = append(outside, file)
		}
	}
	slices.Sort(outside)
	return slices.Compact(outside)
}

// linkCommand prints where the symbolic links in a data directory lead, and the link files of DATA DIRECTORY.
func linkCommand(dir, owner string) transport.Command {
	return transport.ReadingAs(owner, "find", dir, "-name", "lost+found", "-prune", "-o", "-type", "l",
		"-exec", "readlink", "-f", "{}", "+", "-o", "-name", "*.isl", "-exec", "grep", "-h", "^/", "{}", "+")
}

// findElsewhere returns the files and directories outside the data directory that belong to the data.
func (r *Reader) findElsewhere(s *State) (found []string, err error) {
	for _, pattern := range s.places() {
		names, err := r.asServer("ls", "-1A", path.Dir(pattern))
		if err != nil {
			return nil, err
		}
		for name := range strings.SplitSeq(names, "\n") {
			if matches, _ := path.Match(path.Base(pattern), name); matches && name != "" && name != "lost+found" {
				found = append(found, path.Join(path.Dir(pattern), name))
			}
		}
	}
	if len(s.Data.Value.Outside) > 0 {
		targets, err := r.Exec(linkCommand(s.Data.Value.Dir, r.facts.Account()))
		if err != nil {
			return nil, err
		}
		found = append(found, strings.Split(targets, "\n")...)
	}
	return s.notInside(found), nil
}

// mostElsewhere keeps the command line of a copy within what a host accepts.
const mostElsewhere = 1500

// addElsewhere notes which files outside the data directory a copy takes along, or else which ones it would miss.
func (r *Reader) addElsewhere(s *State) {
	d := &s.Data.Value
	d.Elsewhere, d.ElsewhereSize, d.Missed = nil, 0, slices.Concat(s.places(), d.Outside)
	if !s.Options.Known() {
		d.Missed = append(d.Missed, "what its option files, which cannot be read, put elsewhere")
		return
	}
	if !s.Unit.Known() {
		d.Missed = append(d.Missed, "what its unit, which cannot be read, puts elsewhere")
		return
	}
	if len(d.Missed) == 0 || s.Unit.Value.Contained { // a helper could not keep them anywhere
		return
	}
	found, err := r.findElsewhere(s)
	if err != nil {
		return
	}
	if d.Missed = found; len(found) == 0 || len(found) > mostElsewhere {
		return
	}
	if files, err := r.list(r.facts.Account(), "", found...); err == nil {
		d.Elsewhere, d.ElsewhereSize, d.Missed = found, files.size(), nil
	}
}
