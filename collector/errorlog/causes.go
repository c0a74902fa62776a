package errorlog

import (
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Cause is a reason why a server does not start, does not join or has ended.
type Cause struct {
	ID          string
	Traces      []Trace
	Side        Side
	Rank        Rank
	Lasting     bool   // a server may live on with it for hours
	Running     bool   // a server that logs it may go on, and fail its clients
	Interrupted bool   // a stop of the node or of its donor leaves it too
	Meaning     string // a short clause, true of the node whose log has the trace
	Cure        string // sentences
	// Effect is set if the cure can hurt. Otherwise is then the part of it that holds if the judge objects, if any.
	Effect    model.Effect
	Otherwise string
	// Rivals leave the same trace. A cause that has some is worded as a possibility, and its cure cannot hurt.
	Rivals []model.Rival
}

// Grade says whether a trace proves the meaning.
func (c *Cause) Grade() model.Grade { return model.GradeOf(c.Rivals) }

// IsKill reports whether the cause says only that something ended the server.
func (c *Cause) IsKill() bool {
	return slices.Contains([]string{model.CauseKilled, model.CauseSSTKilled, causeStopCutShort}, c.ID)
}

// Trace is what a cause leaves in a line.
type Trace struct {
	Words  string // at least four bytes
	Also   string // must be in the line too
	Level  Level  // the line's is at least this
	OfFile bool   // the line must name a file: the system has the same words for a port
}

// fits reports whether a line that has the words has the rest too.
func (t *Trace) fits(text string) bool {
	return strings.Contains(text, t.Also) && (!t.OfFile || namesFile(text)) && !misleads(text, t.Words)
}

var (
	// speaker is the path of the program that writes a line, or a place in its source.
	speaker  = regexp.MustCompile(`^\S+d: |\S+\.[ch](?:c|pp)?:`)
	fileName = regexp.MustCompile(`(?i)(?:^|['"(= ])\.?/\w|file|director|unix socket`)
)

func namesFile(text string) bool { return fileName.MatchString(speaker.ReplaceAllString(text, "")) }

// Side says whose log may have the trace.
type Side uint8

// The sides.
const (
	Own         Side = iota // the node's
	JoinerDonor             // the node's or its donor's, with those of the backup tool
	AnyMember               // the node's or a member's; it explains only why the node did not get as far as a donor
)

// Rank says how much a trace explains. The lowest wins.
type Rank uint8

// The ranks.
const (
	Root      Rank = iota // it is what has to be mended
	Likely                // it may follow from a root
	unmatched             // an error that is not in the table
	Vague                 // it says where things went wrong; an error before it, or in another log, says more
)

// The causes that only this package tells apart. The others are in package model.
const (
	causeFrozen       = "frozen"
	causeSSTVersion   = "sst-version"
	causeEarlierSST   = "sst-earlier"
	causeDataVersion  = "data-version"
	causeDonorFailed  = "donor-failed"
	causeTLSOneSide   = "tls-one-side"
	causeLoopback     = "loopback-address"
	causeStopCutShort = "stop-cut-short"
)

// Causes returns the table, in the order in which it is tried on a line.
func Causes() []Cause { return slices.Clone(causes) }

// CauseByID returns nil if there is no such cause.
func CauseByID(id string) *Cause {
	if i := slices.IndexFunc(causes, func(c Cause) bool { return c.ID == id }); i >= 0 {
		return &causes[i]
	}
	return nil
}

// Match returns the cause of which a line is a trace, or nil.
func Match(l Line) *Cause {
	_, cause := allWanted().find(&l)
	return cause
}

func containsAny(text string, fragments []string) bool {
	return slices.ContainsFunc(fragments, func(f string) bool { return strings.Contains(text, f) })
}

// misleading lines are traces only where the table names them. They are harmless, or they print the exit code of a
// script as if it were an errno: rsync's 12 reads "Cannot allocate memory".
var misleading = []string{
	"Process completed with error", "State transfer to ", "State transfer from ", "SST failed: ", "SST script aborted", "SST sending failed",
	"Requesting state transfer failed", "State transfer request failed", "Command did not run", "Failed to read from: ",
	"check sector file", "closed the table properly", "is marked as crashed", "logger not in path", "pv not found", "'pv' not found",
	"Incorrect definition of table mysql.", "Native table 'performance_schema'", "mysql_upgrade", "mariadb-upgrade", "Slave I/O", "Slave SQL",
	"Replica I/O", "Replica SQL", "Event Scheduler", "Aborted connection", "io_uring", "ib_buffer_pool", "mbind", "test file",
	"permissive=1", "table or database name 'lost+found",
	"action fragment: -12", // Galera says "Cannot allocate memory" whatever has kept the gcache from making a page
}

// consequences are in errors that explain nothing: they follow from an earlier one, or do no harm.
var consequences = append([]string{
	"Broken pipe", "You can remove all files", "Do you already have another", "Failed to prepare for incremental",
	"FATAL ERROR", "*****", "-----", "Cleanup after exit", "Failed to read uuid:seqno", "failed to establish connection with cluster",
	"wsrep::connect(", "gcs connect failed", "Failed to open backend connection", "Failed to open channel", "sst_received failed",
	"as a STORAGE ENGINE failed", "init function returned error", "Unknown/unsupported storage engine", "Plugin initialization aborted",
	"Failed to initialize plugins", "Failed to initialize DD Storage", "Failed to prepare for '", "file due to signal", "Line ",
	"Connection reset by peer", "Failed to get current position", "Parent mysqld process", "STATE EXCHANGE: failed", "Terminated",
	"Application received wrong state", "Application state transfer failed", "SST request callback failed", "Failed to create a new provider",
	"Failed to load provider", "wsrep::init() failed", "SST failed", "SST preparation failed", "exiting on signal",
	"xb_stream_write_data() failed", "failed to copy datafile", "Could not open mysql.plugin table", "rbr write fail",
	"Can't find record in",
}, misleading...)

// isConsequence reports whether an error explains nothing. One that only ends in "Aborting" gives its reason first.
func isConsequence(text string) bool {
	return strings.HasPrefix(text, "Aborting") || (containsAny(text, consequences) && !strings.Contains(text, byApplier))
}

// byApplier tells an applier's error from that of asynchronous replication, which has the same words and does not end a
// node. It stands for the name of the binlog, which a write-set does not have.
const byApplier = " log FIRST"

// misleads reports whether a line has the words of a trace without being one.
func misleads(text, words string) bool {
	_, rest, _ := strings.Cut(text, words)
	longerNumber := isDigit(words[len(words)-1]) && rest != "" && isDigit(rest[0])
	repeated := strings.HasPrefix(strings.TrimSpace(text), "at ") // Galera's backtrace has a part of the line before
	harmless := containsAny(text, misleading) && !containsAny(words, misleading) && !strings.Contains(text, byApplier)
	return longerNumber || repeated || harmless
}

func anywhere(fragments ...string) []Trace { return traces(Plain, "", fragments) }

func inErrors(fragments ...string) []Trace { return traces(Error, "", fragments) }

// beside returns the traces of lines that have also in them.
func beside(also string, fragments ...string) []Trace { return traces(Plain, also, fragments) }

func traces(level Level, also string, fragments []string) []Trace {
	all := make([]Trace, len(fragments))
	for i, words := range fragments {
		all[i] = Trace{Words: words, Also: also, Level: level}
	}
	return all
}
