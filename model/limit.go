package model

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"
)

// Resource is what a Limit bounds. Its values are in recordings and metrics.
type Resource string

// The resources.
const (
	Tasks              Resource = "tasks"         // of the server's cgroup
	UserProcesses      Resource = "processes"     // of the server's user
	Descriptors        Resource = "descriptors"   // open files and connections
	AddressSpace       Resource = "address_space" // in bytes
	Inodes             Resource = "inodes"
	Room               Resource = "disk"      // in bytes
	Directory          Resource = "directory" // that does not exist
	Connections        Resource = "connections"
	AccountConnections Resource = "account_connections"
	Prepared           Resource = "prepared_statements"
	AutoIDs            Resource = "ids" // of an AUTO_INCREMENT column
)

// ResourceLimit is how much of a resource is in use.
type ResourceLimit struct {
	Of      Resource      `json:"resource"`
	Used    int64         `json:"used"`
	Most    int64         `json:"limit"`
	In      Dir           `json:"directory,omitzero"` // for what belongs to a file system
	Name    string        `json:"name,omitempty"`     // of the account or table
	Largest string        `json:"-"`                  // what takes the room, if that is tight
	Lasts   time.Duration `json:"lasts_ns,omitempty"` // at the recent growth; 0 if unknown
	WarnsAt float64       `json:"-"`                  // the site's own share, or 0

	earlier *[]point // the oldest first; shared, and never changed
}

// Shares has the use, from 0 to 1, at which a site wants a warning for some resources.
type Shares map[Resource]float64

// Dir is a directory of a server, with the variable that names it.
type Dir struct {
	Variable string `json:"variable"`
	Path     string `json:"path"`
}

type point struct {
	at   time.Time
	used int64
}

const (
	// TightShare is the use at which any resource is running out.
	TightShare = 0.9
	// From growingShare on, growth counts too. Below it, an import or a day's binary logs would raise alarms.
	growingShare = 0.7
	// Far from the limit, a trend has to outlast a backup.
	shortestTrend, lastingTrend, longestTrend = 15 * time.Minute, 2 * time.Hour, 3 * time.Hour
)

// Share returns the part that is in use.
func (l *ResourceLimit) Share() float64 {
	if l.Most <= 0 {
		return 1
	}
	return float64(l.Used) / float64(l.Most)
}

// Tight reports whether the resource is running out.
func (l *ResourceLimit) Tight() bool {
	left, known := l.TimeLeft()
	soon := known && left < 24*time.Hour && l.Share() >= growingShare
	return soon || l.Share() >= cmp.Or(l.WarnsAt, TightShare)
}

// Reached reports whether a limit of the host explains failures. It allows some slack: threads and connections come and
// go between two refusals. The room of the data directory has rules of its own.
func (l *ResourceLimit) Reached() bool {
	const hundredth, littleRoom, fewInodes = 100, 64 << 20, 1000
	switch free := l.Most - l.Used; l.Of {
	case Inodes:
		return free < min(l.Most/hundredth, fewInodes)
	case Room:
		return l.In.Variable != "datadir" && free < min(l.Most/hundredth, littleRoom)
	default:
		return l.Share() >= TightShare
	}
}

// TimeLeft returns how long the rest will last.
func (l *ResourceLimit) TimeLeft() (left time.Duration, known bool) { return l.Lasts, l.Lasts > 0 }

// forecast goes by the slower half of the recent past, so that one jump is no trend.
func (l *ResourceLimit) forecast() time.Duration {
	all := *l.earlier
	if len(all) < 3 {
		return 0
	}
	if l.Share() >= TightShare { // near the limit, only the present growth matters
		recent := func(p point) bool { return all[len(all)-1].at.Sub(p.at) <= 2*shortestTrend }
		all = all[min(slices.IndexFunc(all, recent), len(all)-3):]
	}
	first, middle, last := all[0], all[len(all)/2], all[len(all)-1]
	rate := func(a, b point) float64 { return float64(b.used-a.used) / b.at.Sub(a.at).Seconds() }
	slower := min(rate(first, middle), rate(middle, last))
	const year = 365 * 24 * time.Hour
	seconds := float64(max(l.Most-l.Used, 0)) / slower
	needed := lastingTrend
	if l.Share() >= TightShare {
		needed = shortestTrend
	}
	if last.at.Sub(first.at) < needed || slower <= 0 || seconds > year.Seconds() {
		return 0
	}
	return max(time.Duration(seconds), 1) * time.Second
}

// Grew reports whether the use has been seen to grow.
func (l *ResourceLimit) Grew() bool { return l.earlier != nil && (*l.earlier)[0].used < l.Used }

// Follow gives a new reading the past of the one before, for the resources that fill up and do not follow the load.
func Follow(now, before []ResourceLimit, at time.Time) {
	for i := range now {
		l := &now[i]
		if l.Of != Room && l.Of != Inodes && l.Of != AutoIDs {
			continue
		}
		var points []point
		for _, b := range before {
			if b.Of == l.Of && b.In == l.In && b.Name == l.Name && b.earlier != nil {
				points = slices.Clone(*b.earlier)
			}
		}
		points = slices.DeleteFunc(points, func(p point) bool { return at.Sub(p.at) > longestTrend || !p.at.Before(at) })
		l.earlier = new(append(points, point{at, l.Used}))
		l.Lasts = l.forecast()
	}
}

// DescriptorCounters are the status variables that add up to a server's descriptors. Open_files lacks InnoDB's.
var DescriptorCounters = []string{"Open_files", "Innodb_num_open_files", "Threads_connected"}

var largestSigned = map[string]float64{
	"tinyint": math.MaxInt8, "smallint": math.MaxInt16, "mediumint": 1<<23 - 1, "int": math.MaxInt32,
	"bigint": math.MaxInt64,
}

// LargestID returns the largest value of a column type such as "int(10) unsigned"; 0 if that is no integer.
func LargestID(columnType string) float64 {
	columnType = strings.ToLower(columnType)
	kind, _, _ := strings.Cut(strings.ReplaceAll(columnType, "(", " "), " ")
	most := largestSigned[kind]
	if most > 0 && strings.Contains(columnType, "unsigned") {
		return most*2 + 1
	}
	return most
}

// NearLargestID reports whether a counter may be running out, whatever the type of its column.
func NearLargestID(next float64) bool {
	const stride = 16 // by which the next value may lie beyond the last
	for _, signed := range largestSigned {
		for _, most := range []float64{signed, signed*2 + 1} {
			if next >= growingShare*most && next <= most+stride {
				return true
			}
		}
	}
	return false
}

// NoRoom reports whether the file system of a data directory counts as full. A start alone creates a temporary
// tablespace of 12 MiB, and InnoDB extends large files by up to 64 MiB.
func NoRoom(free, size int64) bool { return size > 0 && free < min(max(size/100, 16<<20), 64<<20) }

// DataDirFull reports whether the server itself shows no room for its data directory.
func (f *Found) DataDirFull() bool {
	full := func(l ResourceLimit) bool { return l.In.Variable == "datadir" && NoRoom(l.Most-l.Used, l.Most) }
	return slices.ContainsFunc(f.Disks, full)
}
