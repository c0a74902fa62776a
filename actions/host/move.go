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

// movePlan sorts the entries of a data directory.
type movePlan struct {
	renamed, copied []string
	// resumes is the copy that an interrupted move has begun to fill, or "".
	resumes string
}

// Movable reports whether Move can keep the data.
func (d *Data) Movable() bool { return len(d.move.renamed) > 0 && d.Reusable == "" }

// Move keeps the data where Copy would, and leaves the server without it. It requires Movable.
func (d *Data) Move(stamp string) Change {
	to := d.MovePath(stamp)
	c := Change{
		Argv: slices.Concat([]string{"mv", "-n", "-t", to}, inDir(d.Dir, d.move.renamed)),
		dir:  d.Dir, limit: copyTimeout, elsewhere: d.Elsewhere, move: &d.move,
	}
	if d.move.resumes == "" {
		c.creates = to
	}
	return c
}

// MovePath returns where Move puts the data.
func (d *Data) MovePath(stamp string) string { return cmp.Or(d.move.resumes, d.CopyPath(stamp)) }

func inDir(dir string, names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, path.Join(dir, name))
	}
	return paths
}

// copyEntries returns the command that copies entries of the data directory into the directory of a move.
func (c *Change) copyEntries(to string, names []string) Command {
	argv := slices.Concat([]string{"cp", "-a", "-n", "--reflink=auto"}, inDir(c.dir, names), []string{to})
	return Command{Argv: argv, Timeout: copyTimeout}
}

// beforeMove returns the commands that keep what is not renamed. They change nothing in the data directory.
func (c *Change) beforeMove(owner string) []Command {
	if c.move.resumes != "" {
		return nil
	}
	create := Command{Argv: []string{"install", "-d", "-m", "700", "-o", owner, c.creates}}
	return append([]Command{create, c.copyEntries(c.creates, c.move.copied)}, c.elsewhereCommands(owner)...)
}

// applyMove renames last, so that a later run can recognise the directory by the files that were copied.
func (c *Change) applyMove(r *reader, rename Command) error {
	to := cmp.Or(c.move.resumes, c.creates)
	files, err := r.listData(c.dir)
	if err != nil {
		return err
	}
	for _, command := range c.beforeMove(r.facts.account()) {
		if _, err := r.transport.Run(r.ctx, r.host, command); err != nil {
			return err
		}
	}
	if _, err := r.transport.Run(r.ctx, r.host, rename); err != nil {
		// mv goes on after an entry that cannot be renamed, such as a schema on a disk of its own.
		left, _ := r.listDir(c.dir)
		left = slices.DeleteFunc(left, func(name string) bool { return !slices.Contains(c.move.renamed, name) })
		if kindOf(err) != Failed || len(left) == 0 {
			return err
		}
		if _, err := r.transport.Run(r.ctx, r.host, c.copyEntries(to, left)); err != nil {
			return err
		}
	}
	return c.compare(r, files, to)
}

// mayMove reports whether a rename is possible, and leaves a directory in which the server can start.
func (s *State) mayMove(files listing) bool {
	d := &s.Data.Value
	isEngines := func(file string) bool { return path.Dir(file) != "/" && engineFile.MatchString(path.Base(file)) }
	switch {
	case s.flavour != model.FlavourMariaDB, s.Unit.Value.Contained: // their scripts may initialise a new database
		return false
	case d.ParentDisk.mount == "", d.ParentDisk.mount != s.Disk.Value.mount:
		return false
	case len(d.Outside) > 0, len(d.Missed) > 0:
		return false
	case slices.ContainsFunc(slices.AppendSeq(slices.Clone(d.Elsewhere), maps.Keys(files)), isEngines):
		return false // InnoDB does not start with only some of its files
	}
	return usualTablespace.MatchString(s.nextOptions()["innodb_data_file_path"])
}

// planMove returns the zero plan if the data must be copied.
func (r *reader) planMove(s *State, files listing) (plan movePlan) {
	if !s.mayMove(files) {
		return movePlan{}
	}
	renames, staying := map[string]bool{}, maps.Clone(files)
	for file := range files {
		renames[topEntry(file)] = renames[topEntry(file)] || s.comesWithSST(file, files)
	}
	for _, name := range slices.Sorted(maps.Keys(renames)) {
		switch {
		case !entryForm.MatchString(name):
			return movePlan{}
		case name == grastateFile: // it goes first, so that no start takes a part of the data for the whole
			plan.renamed = slices.Insert(plan.renamed, 0, name)
		case renames[name]:
			plan.renamed = append(plan.renamed, name)
		default:
			plan.copied = append(plan.copied, name)
		}
	}
	if len(renames) > mostElsewhere || !slices.Contains(plan.copied, "mysql") {
		return movePlan{}
	}
	maps.DeleteFunc(staying, func(file string, _ listedFile) bool { return renames[topEntry(file)] })
	if newest := r.newestCopyWith(&s.Data.Value, staying); newest != "" {
		kept, err := r.listData(newest)
		clashes := func(file string) bool { return renames[topEntry(file)] }
		if err == nil && !slices.ContainsFunc(slices.Collect(maps.Keys(kept)), clashes) {
			plan.resumes = newest
		}
	}
	return plan
}

// topEntry returns the entry of the data directory that a listed file is, or is in.
func topEntry(file string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(file, "/"), "/")
	return name
}

// comesWithSST reports whether a listed file is of the databases, or of their logs. The schema mysql stays, since
// the units of some packages refuse to start without it.
func (s *State) comesWithSST(file string, files listing) bool {
	if name := file[1:]; engineFile.MatchString(name) || galeraFile.MatchString(name) {
		return true
	}
	if path.Dir(file) != "/" {
		return schemaFile.MatchString(file) && topEntry(file) != "mysql"
	}
	stem := strings.TrimSuffix(file, path.Ext(file))
	_, indexed := files[stem+".index"]
	isRelayLog := strings.Contains(stem, "relay") || stem[1:] == path.Base(s.nextOptions()["relay_log"])
	return indexed && !isRelayLog && binlogSuffix.MatchString(file)
}
