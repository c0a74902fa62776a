package host

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/collector/hostnotes"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/internal/safe"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// Facts holds what is known about a node before inspecting its host, mostly from its last sample. Empty fields are
// unknown.
type Facts struct {
	Flavour      model.Flavour
	DataDir      string // @@datadir
	LogError     string // @@log_error; may be relative to DataDir
	Provider     string // @@wsrep_provider
	DefaultsFile string // --defaults-file
	User         string // the OS user the server runs as; mysql if empty
	Unit         string // the server's service unit; the flavour's defaults if empty
	GroupSuffix  string // --defaults-group-suffix, for several instances on one host
	// CopyDir takes the copies of the data directory; if empty, its parent does.
	CopyDir string
	// Arguments are other options on the server's command line.
	Arguments []string
	// ReadAs is the user to read the option files as; "" for the current one.
	ReadAs string
	// CachedData is an earlier scan to reuse while polling. Rescanning every file would compete with the server for
	// I/O.
	CachedData *Data
	// Earlier is the state of the poll before, if any. What cannot have changed unnoticed is taken from it.
	Earlier *State
	// Environ is this process's environment if it runs inside the unit, as in ExecStartPre; otherwise nil.
	Environ []string
	// ByHand means that, if there is no unit, the running server's command line is taken for that of its next start.
	ByHand bool

	// Contained means that Arguments are those of a container's command.
	Contained bool
}

// State is what can be seen of a node on its host, whether its server runs or not.
type State struct {
	Host    string        `json:"host"`
	Took    time.Duration `json:"took_ns"`
	Options Part[Options] `json:"options"`
	DataDir Part[DataDir] `json:"data_dir"`

	Server      Part[Server]       `json:"server"`      // the one on this data directory
	Arbitrators Part[[]Arbitrator] `json:"arbitrators"` // garbd processes of any cluster

	Grastate Part[*Grastate] `json:"grastate"` // nil: there is no such file, which counts as safe to bootstrap
	Gvwstate Part[*Gvwstate] `json:"gvwstate"` // nil: there is no such file, as after a graceful stop
	// Empty says that the data directory has no database, as before the first SST.
	Empty     bool           `json:"empty,omitempty"`
	Leftovers Part[[]string] `json:"leftovers"` // files left by a failed state transfer

	Disk Part[Disk] `json:"disk"` // the data directory's file system
	Data Part[Data] `json:"data"`
	Log  Part[Log]  `json:"log"`
	// Failed is why a stopped server did not start.
	Failed Part[Failure] `json:"failed"`

	Library Part[galera.Library] `json:"library"` // the Galera library that the next start loads
	Unit    Part[Unit]           `json:"unit"`    // what the service manager passes to the server
	// Bootstraps is why a normal start would bootstrap a new cluster; "" if it would not.
	Bootstraps Part[string] `json:"founds"`
	// EmptyAddresses are the places, as FILE:LINE, at which option files have an address that bootstraps, if it counts.
	EmptyAddresses []string `json:"-"`
	// StartDelay is for how long the unit goes on refusing to start a server without a seqno; see StartRefused.
	StartDelay Part[time.Duration] `json:"start_delay_ns,omitzero"`
	// OneWay is why the node's container could not be read and started again after a stop; "" if it could, or there is none.
	OneWay string `json:"one_way,omitempty"`
	// Notes are what other consoles have left in the data directory.
	Notes []hostnotes.Note `json:"-"`
	// Hold names the files with which a console keeps the server from starting; "" if none was seen.
	Hold string `json:"-"`
	// HoldGap is why the server may be started in spite of them; "" if systemd has confirmed the hold.
	HoldGap string `json:"-"`
	// Backup says that the data directory was filled from a backup, and has not been in a cluster since.
	Backup bool `json:"-"`
	// SetAside names the files to which a console has renamed grastate.dat, in order to force an SST.
	SetAside []string `json:"-"`
	// Flavour is that of the facts.
	Flavour model.Flavour `json:"-"`
}

// DataDir is the server's data directory.
type DataDir struct {
	Path string `json:"path"`
	From string `json:"from"` // how it is known
}

// Log is the end of the error log.
type Log struct {
	Source string   `json:"source"` // a path, or the journal of a unit
	Lines  []string `json:"lines"`  // printable, the newest last

	journal bool
}

// Inspect reads a node's state from its host, without changing anything or touching the server's locks. Unreadable
// parts are marked unknown, with the reason. It returns an error only if the host cannot be queried at all.
func Inspect(ctx context.Context, w transport.Transport, name string, facts Facts) (*State, error) {
	r := Reader{ctx: ctx, transport: w.Visiting(), host: name, facts: facts}
	return r.inspect()
}

// Changed reports whether the server's process or Galera's state files differ from an earlier inspection. It takes about
// three commands, so it suits frequent polls.
func Changed(ctx context.Context, w transport.Transport, name string, facts Facts, before *State) bool {
	r := Reader{ctx: ctx, transport: w, host: name, facts: facts}
	now := *before
	var both safe.Group
	both.Go(func() { now.Server, now.Arbitrators = r.Processes(before.DataDir) })
	both.Go(func() { r.Files(&now) })
	both.Wait()
	return !reflect.DeepEqual(&now, before)
}

// UnknownState returns a state whose parts are all unknown for the given reason.
func UnknownState(name string, why error) *State {
	r := Reader{ctx: context.Background(), host: name, fatal: why}
	s, _ := r.inspect()
	return s
}

func (r *Reader) inspect() (*State, error) {
	begin := time.Now()
	s := &State{Host: r.host, Options: r.options(), Flavour: r.facts.Flavour}
	s.DataDir = r.dataDir(s.Options)
	// Logins dominate, so run in parallel, but stay below sshd's limit of ten concurrent logins.
	var all safe.Group
	for _, part := range []func(){
		func() { s.Server, s.Arbitrators = r.Processes(s.DataDir) },
		func() { r.Files(s) },
		func() { s.Disk, s.Data = r.disk(s.DataDir), r.data(s.DataDir) },
		func() { s.Log, s.EmptyAddresses = r.log(s.Options, s.DataDir), r.emptyAddresses(s.Options) },
		func() { s.Unit = r.unit(); s.Bootstraps = r.bootstraps(s.Options, s.Unit, s.DataDir) },
		func() { s.Library = r.library(s.Options); s.Hold, s.HoldGap = r.Hold() },
	} {
		all.Go(part)
	}
	all.Wait()
	r.checkContainer(s)
	r.survey(s)
	s.Failed = r.failure(s)
	s.StartDelay = r.startDelay(s)
	s.Took = time.Since(begin)
	return s, r.fatalErr()
}

// Reader runs read-only commands on one host. Its exported methods serve the checks of package operations.
type Reader struct {
	ctx       context.Context //nolint:containedctx // it lives as long as one inspection
	transport transport.Transport
	host      string
	facts     Facts
	// If stopped is set, each command runs in a helper for that container, which has volume too.
	stopped *container.Container
	volume  string

	mutex    sync.Mutex
	fatal    error // once set, no more commands are tried
	answered bool  // a command has completed
}

// NewReader returns a reader for one look at a host.
func NewReader(ctx context.Context, w transport.Transport, name string, facts Facts) *Reader {
	return &Reader{ctx: ctx, transport: w, host: name, facts: facts}
}

// UseHelper makes later commands run in a helper for a stopped container. volume is as in Command.
func (r *Reader) UseHelper(stopped *container.Container, volume string) {
	r.stopped, r.volume = stopped, volume
}

func (r *Reader) fatalErr() error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.fatal
}

func (r *Reader) giveUp(up error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.fatal = cmp.Or(r.fatal, up)
}

// hangs reports whether every command so far has timed out. A persistent ssh connection hangs with its host, and so
// does everything sent over it.
func (r *Reader) hangs(kind transport.Kind) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.answered = r.answered || kind != transport.TimeOut
	return !r.answered
}

// run is Exec for a command that changes nothing.
func (r *Reader) run(argv ...string) (string, error) { return r.Exec(transport.Reading(argv...)) }

// asServer runs a command as the server's user, who could have planted symlinks in its directories.
func (r *Reader) asServer(argv ...string) (string, error) {
	return r.Exec(transport.ReadingAs(r.facts.Account(), argv...))
}

// Account returns the OS user that the server runs as.
func (f *Facts) Account() string { return cmp.Or(f.User, "mysql") }

// Exec returns a command's stdout. It fails fast once the host is unreachable.
func (r *Reader) Exec(c transport.Command) (string, error) {
	if err := r.fatalErr(); err != nil {
		return "", err
	}
	c.Stopped, c.Volume = r.stopped, r.volume
	out, err := r.transport.Run(r.ctx, r.host, c)
	kind := transport.KindOf(err)
	hangs := r.hangs(kind)
	switch {
	case err == nil && out.Truncated:
		return "", &transport.Error{
			Host: r.host, Kind: transport.Failed, Command: quote.ShellLine(c.Argv), Text: "output too long",
		}
	case err == nil:
		return string(out.Stdout), nil
	case kind == transport.NoTransport, kind == transport.Unreachable, kind == transport.ContainerStopped, kind == "",
		kind == transport.BadName && !r.transport.PerHost(), kind == transport.BadName && transport.CheckName(r.host) != "",
		kind == transport.Missing && r.prefixMissing(err), hangs:
		r.giveUp(err)
	}
	return "", err
}

// prefixMissing reports whether the missing program is the transport's own.
func (r *Reader) prefixMissing(err error) bool {
	e, ok := errors.AsType[*transport.Error](err)
	return ok && len(r.transport.Prefix) > 0 && e.Command == r.transport.Prefix[0]
}

func (r *Reader) options() Part[Options] {
	text, source, err := r.printOptions()
	if err != nil {
		return unknownErr[Options](err)
	}
	return known(Options{
		Values: ParseOptions(text), Source: source, All: fileOptionsOf(text, source), decoders: decodersOf(text),
	})
}

// printOptions returns the output and the command line of the first option reader that exists.
func (r *Reader) printOptions() (text, source string, err error) {
	err = errors.New("the server type is not known")
	facts, given := r.facts, ""
	if c, _ := r.container(); c != nil { // its command is as lasting as a file, and wins
		u := containerUnit(c)
		own := Facts{}.WithUnit(&u)
		facts, given = facts.WithUnit(&u), "\n"+strings.Join(own.Arguments, "\n")
		if own.DataDir != "" {
			given += "\n--datadir=" + own.DataDir
		}
	}
	for _, argv := range optionReaders[r.facts.Flavour] {
		argv = WithDefaults(argv, &facts)
		if text, err = r.run(argv...); transport.KindOf(err) != transport.Missing {
			return text + given, quote.ShellLine(argv), err
		}
	}
	return "", "", err
}

// FindDataDir reads the option files, and returns the data directory.
func (r *Reader) FindDataDir() Part[DataDir] { return r.dataDir(r.options()) }

// dataDir finds the data directory. That of a stopped container must be in a volume: a helper would see the image's.
func (r *Reader) dataDir(options Part[Options]) Part[DataDir] {
	dir := r.namedDataDir(options)
	if c, _ := r.container(); c != nil && c.Status != container.Running && dir.Known() && c.MountOf(dir.Value.Path) == nil {
		return unknown[DataDir](dir.Value.Path + " is not in a volume, and its container is " + string(c.Status))
	}
	return dir
}

// namedDataDir combines the server's and the option files' datadir. If they disagree, it is unknown.
func (r *Reader) namedDataDir(options Part[Options]) Part[DataDir] {
	said, written := cleanPath(r.facts.DataDir), cleanPath(options.Value.Values["datadir"])
	switch {
	case said != "" && written != "" && said != written:
		return unknown[DataDir]("the server last said " + said + ", its option files say " + written)
	case said != "":
		return known(DataDir{said, "the server said so"})
	case written != "":
		return known(DataDir{written, "option files"})
	case options.Known():
		return r.builtInDataDir()
	}
	return unknown[DataDir]("the server never reported it, and its option files cannot be read: " + options.Unknown)
}

func (r *Reader) disk(dir Part[DataDir]) Part[Disk] {
	if !dir.Known() {
		return unknown[Disk](dir.Unknown)
	}
	text, err := r.run("df", "-Pk", dir.Value.Path)
	if err != nil {
		return unknownErr[Disk](err)
	}
	d, err := ParseDF(text)
	if err != nil {
		return unknownErr[Disk](err)
	}
	return known(d)
}
