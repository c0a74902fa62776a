package host

import (
	"path"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/host/transport"
)

// engineDirs are the options that give InnoDB or Aria a directory of their own.
var engineDirs = []string{
	"aria_log_dir_path", "innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory",
}

const dumpMethod = "mysqldump"

// sstEffects is what a node's method of SST does to its files.
type sstEffects struct {
	// empties has the directories besides that of the data in which it may delete anything, also what it does not know.
	empties []string
	// bringsFiles is false if the server must start on its old files, as with mysqldump.
	bringsFiles bool
}

// sstEffects assumes the worst of a script that it does not know.
func (s *State) sstEffects() sstEffects {
	options := s.nextOptions()
	method := options["wsrep_sst_method"]
	if method == dumpMethod {
		return sstEffects{}
	}
	var dirs []string
	for _, name := range engineDirs {
		dirs = append(dirs, options[name])
	}
	known := []string{"", "rsync", "rsync_wan", "mariabackup", "xtrabackup-v2"}
	return sstEffects{empties: s.notInside(dirs), bringsFiles: slices.Contains(known, method)}
}

// whyExposed says why the SST would delete a copy, or returns "".
func (r *Reader) whyExposed(s *State) string {
	parent := s.Data.Value.Parent()
	for _, dir := range s.sstEffects().empties {
		resolved, _ := r.Exec(transport.Command{Argv: []string{"readlink", "-f", dir}, OnlyReads: true, AnyUser: true})
		if isBelow(parent, dir) || isBelow(parent, strings.TrimSpace(resolved)) {
			return "the copy would be in " + dir + ", which an SST empties"
		}
	}
	return ""
}

func isBelow(file, dir string) bool { return path.IsAbs(dir) && strings.HasPrefix(file+"/", dir+"/") }
