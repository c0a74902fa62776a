package host

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Before an SST that is certain, the databases are renamed into the copy, which takes no time. The data directory
// itself stays, and so does every file that is not known to come with the SST, such as a key: those are copied.

var (
	engineFile   = regexp.MustCompile(`^(ibdata\d+|ib_logfile\d+|undo\d+|aria_log_control|aria_log\.\d+)$`)
	galeraFile   = regexp.MustCompile(`^(grastate\.dat|gvwstate\.dat|galera\.cache|gcache\.page\.\d+)$`)
	schemaFile   = regexp.MustCompile(`^/[^/]+/(db\.opt|[^/]+\.frm)$`)
	binlogSuffix = regexp.MustCompile(`\.(\d{6,}|index)$`)
	// usualTablespace matches an innodb_data_file_path whose files engineFile knows.
	usualTablespace = regexp.MustCompile(`^(ibdata\d+:[^;]*;?)*$`)
	// entryForm matches the names that the sudo rules allow.
	entryForm = regexp.MustCompile(`^\.?[^ /.][^ /]*$`)
)

// MovePlan sorts the entries of a data directory.
type MovePlan struct {
	// Renamed and Copied are the entries that go to the copy in either way.
	Renamed, Copied []string
	// Resumes is the copy that an earlier move has begun to fill, or "".
	Resumes  string
	complete bool // that move has ended
}

// Movable reports whether a move can keep the data.
func (d *Data) Movable() bool { return len(d.MovePlan.Renamed) > 0 && d.Reusable == "" }

// Moved reports whether an earlier move has taken the data, or a part of it.
func (d *Data) Moved() bool { return d.MovePlan.Resumes != "" }

// ToTakeBack returns the copy that could become the data again, or "". The data directory must have none of its own,
// and the copy must be known to be whole: by the files, or because the caller has compared it, which is then proved.
func (s *State) ToTakeBack(proved func(dir string) bool) string {
	d := &s.Data.Value
	if d.MovePlan.complete {
		return d.MovePlan.Resumes
	}
	isOverwritten := s.Empty || slices.Contains(s.Leftovers.Value, transferMark) ||
		slices.Contains(s.Leftovers.Value, transferDir)
	if saved := s.Grastate.Value; !isOverwritten || len(d.Copies) == 0 || !s.mayRename() ||
		(saved != nil && saved.Exact()) {
		return ""
	}
	if newest := strings.TrimSuffix(d.Copies[len(d.Copies)-1], ElsewhereSuffix); proved(newest) {
		return newest
	}
	return ""
}

// MovePath returns where a move puts the data.
func (d *Data) MovePath(stamp string) string { return cmp.Or(d.MovePlan.Resumes, d.CopyPath(stamp)) }

// mayRename reports whether all files of the engines can be renamed between the data directory and a copy.
func (s *State) mayRename() bool {
	d := &s.Data.Value
	switch {
	case s.Flavour != model.FlavourMariaDB, s.Unit.Value.Contained: // their scripts may initialise a new database
		return false
	case d.ParentDisk.mount == "", d.ParentDisk.mount != s.Disk.Value.mount:
		return false
	case len(d.Outside) > 0, len(d.Missed) > 0, len(s.sstEffects().empties) > 0,
		slices.ContainsFunc(d.Elsewhere, isOfEngine):
		return false // InnoDB does not start with only some of its files
	}
	return usualTablespace.MatchString(s.nextOptions()["innodb_data_file_path"])
}

// isOfEngine reports whether a file in a directory other than the root is one of InnoDB or Aria.
func isOfEngine(file string) bool {
	return path.Dir(file) != "/" && engineFile.MatchString(path.Base(file))
}

// planMove returns the zero plan if the data must be copied.
func (r *Reader) planMove(s *State, files Listing) (plan MovePlan) {
	if !s.mayRename() || len(files.only(isOfEngine)) > 0 {
		return MovePlan{}
	}
	renames := map[string]bool{}
	for file := range files {
		renames[topEntry(file)] = renames[topEntry(file)] || s.comesWithSST(file, files)
	}
	for _, name := range slices.Sorted(maps.Keys(renames)) {
		switch {
		case !entryForm.MatchString(name):
			return MovePlan{}
		case name == GrastateFile: // it goes first, so that no start takes a part of the data for the whole
			plan.Renamed = slices.Insert(plan.Renamed, 0, name)
		case renames[name]:
			plan.Renamed = append(plan.Renamed, name)
		default:
			plan.Copied = append(plan.Copied, name)
		}
	}
	if len(renames) > mostElsewhere || !slices.Contains(plan.Copied, "mysql") {
		return MovePlan{}
	}
	plan.Resumes, plan.complete = r.earlierMove(&s.Data.Value, files, renames)
	if !s.sstEffects().bringsFiles { // the server could not start; a move before a change of the method still counts
		plan.Renamed, plan.Copied = nil, nil
	}
	return plan
}

// earlierMove returns the copy into which this data has been moved, or "", and whether all of it is there.
func (r *Reader) earlierMove(d *Data, files Listing, renames map[string]bool) (dir string, complete bool) {
	isRenamed := func(file string) bool { return renames[topEntry(file)] }
	staying := files.only(func(file string) bool { return !isRenamed(file) })
	if newest := r.newestCopyWith(d, staying); newest != "" {
		if kept, err := r.ListData(newest); err == nil && len(kept.only(isRenamed)) == 0 {
			return newest, len(files.only(isRenamed)) == 0
		}
	}
	if len(files.only(isInSchema)) > 0 {
		return "", false
	}
	// A start that has failed since has made new files of InnoDB, which have no rows, and touched the tables of mysql.
	// Their definitions still tell which data this was: every SST gives them a new time.
	if definitions := files.only(schemaFile.MatchString); len(definitions) > 0 {
		dir = r.newestCopyWith(d, definitions)
	}
	return dir, dir != ""
}

func (l Listing) only(wanted func(file string) bool) Listing {
	some := maps.Clone(l)
	maps.DeleteFunc(some, func(file string, _ listedFile) bool { return !wanted(file) })
	return some
}

// isInSchema leaves out the schema mysql, since the units of some packages refuse to start without it.
func isInSchema(file string) bool { return schemaFile.MatchString(file) && topEntry(file) != "mysql" }

// topEntry returns the entry of the data directory that a listed file is, or is in.
func topEntry(file string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(file, "/"), "/")
	return name
}

// comesWithSST reports whether a listed file is of the databases, or of their logs.
func (s *State) comesWithSST(file string, files Listing) bool {
	if name := file[1:]; engineFile.MatchString(name) || galeraFile.MatchString(name) {
		return true
	}
	if path.Dir(file) != "/" {
		return isInSchema(file)
	}
	stem := strings.TrimSuffix(file, path.Ext(file))
	_, indexed := files[stem+".index"]
	isRelayLog := strings.Contains(stem, "relay") || stem[1:] == path.Base(s.nextOptions()["relay_log"])
	return indexed && !isRelayLog && binlogSuffix.MatchString(file)
}

// LacksFilesForSST reports whether a move has taken the files that the server needs for its method of SST.
func (s *State) LacksFilesForSST() bool {
	return s.Data.Value.MovePlan.complete && s.nextOptions()["wsrep_sst_method"] == dumpMethod
}
