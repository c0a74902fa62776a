package host

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lazy"
)

// A lock is flock(1) on the data directory itself, so it leaves no file. Its child copies its input, and so ends with
// galeratop or the connection. The holder is an argument, which any console can read in the process table.
const (
	LockProgram  = "flock" // is how a lock is found in the process table
	leaderOption = "-s"
	holderMark   = "galeratop"
	holderTime   = "20060102T150405.000Z"
)

// Holder is who holds the lock of a data directory.
type Holder struct {
	Who   string    `json:"who"`  // user@machine
	What  string    `json:"what"` // the operation
	Since time.Time `json:"since"`
}

func (h Holder) String() string {
	return h.Who + " runs " + h.What + " since " + h.Since.Local().Format(time.TimeOnly)
}

func (h Holder) label() string {
	return strings.Join([]string{holderMark, h.Who, h.What, h.Since.Format(holderTime)}, "+")
}

// LockArgv returns the command with which the holder locks a data directory.
func (h Holder) LockArgv(dir string) []string {
	return []string{LockProgram, "-n", dir, "env", "-u", h.label(), "cat"}
}

// LeadArgv returns the command with which the holder shows that it leads a procedure for a data directory.
func (h Holder) LeadArgv(dir string) []string {
	return []string{LockProgram, leaderOption, "/", "env", "-u", dir, "-u", h.label(), "cat"}
}

var lockForm = lazy.Regexp(
	` -[nu] (/.*?)(?: env)? -u ` + holderMark + `\+([\w.@-]+)\+([\w-]+)\+([0-9TZ.]+) cat$`)

// parseLock reads the command line of a flock. The holder is zero if it is not that of a lock.
func parseLock(args []string) (dir string, h Holder) {
	found := lockForm().FindStringSubmatch(strings.Join(args, " "))
	if found == nil {
		return "", Holder{}
	}
	since, _ := time.Parse(holderTime, found[4])
	return found[1], Holder{Who: found[2], What: found[3], Since: since}
}

// Holder returns who has locked a data directory; zero if nobody has, or if that cannot be read.
func (r *Reader) Holder(dir string) Holder {
	list, _ := r.processList()
	s, _, _ := r.classify(list, known(DataDir{Path: dir}))
	return s.Holder
}

// Leaders returns all who show that they lead a procedure for a data directory.
func (r *Reader) Leaders(dir string) (all []Holder, _ error) {
	list, err := r.processList()
	for _, p := range list {
		if p.leads && p.data == dir {
			all = append(all, p.holder)
		}
	}
	return all, err
}
