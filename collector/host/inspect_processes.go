package host

import (
	"cmp"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// Server is the server's process.
type Server struct {
	Running bool     `json:"running"`
	PID     string   `json:"pid,omitempty"`
	Frozen  bool     `json:"frozen,omitempty"`  // stopped by a signal or a debugger
	Others  []string `json:"others,omitempty"`  // PIDs of servers on other data directories
	Scripts []string `json:"scripts,omitempty"` // PIDs of state transfer scripts, possibly another server's
	// Since is when its container last started. In a container, each run has the same PID.
	Since string `json:"since,omitempty"`
	// Loops means that its container ends soon after each start, and that the runtime starts it again.
	Loops bool `json:"loops,omitempty"`
	// Starting means that systemd is starting it, and that it is not ready yet. It may not have a process.
	Starting bool `json:"starting,omitempty"`
	// Awaited means that it is Starting, and has no process yet.
	Awaited bool `json:"-"`
	// Recovering means that the process only recovers the position, as the unit has it do before a start.
	Recovering bool `json:"recovering,omitempty"`
	// Holder is who has locked the data directory; zero if nobody has.
	Holder Holder `json:"holder,omitzero"`
	// Copier is a process that copies the data; zero if there is none.
	Copier Holder `json:"copier,omitzero"`
	// Leader is who leads a procedure that includes this node; zero if nobody does.
	Leader Holder `json:"leader,omitzero"`
}

// SameRun reports whether both are one process.
func (s *Server) SameRun(other *Server) bool { return s.PID == other.PID && s.Since == other.Since }

// Arbitrator is a garbd process.
type Arbitrator struct {
	PID   string `json:"pid"`
	Group string `json:"group"` // the cluster's name; "" if its arguments do not say
	Name  string `json:"name"`
}

// serverNames are the servers' names in the process table.
var serverNames = []string{"mariadbd", "mysqld", "mysqld-debug"}

const arbitratorName = "garbd"

// processLists print the process table with procps, with busybox (which always lists all), or with neither, as in
// server images. The last fails if a process exits meanwhile.
var processLists = [][]string{
	{"ps", "-A", "-o", "pid,stat,comm,args"},
	{"ps", "-o", "pid,stat,comm,args"},
	{"find", "/proc", "-maxdepth", "2", "(", "-name", "comm", "-o", "-name", "cmdline", ")", "-exec", "grep", "-asH", ".", "{}", "+"},
}

// process is a row of the process table. For a script, name is the script's.
type process struct {
	pid, name string
	data      string // the --datadir of a state transfer script, or the directory of a lock
	holder    Holder // of that lock
	leads     bool   // that holder only shows itself; see LeadArgv
	copies    bool   // that holder is a copy of the data, and has no lock
	frozen    bool
	recovers  bool
	phase     model.Phase // of a program that receives or prepares an SST
}

// parseProcesses parses the process table, skipping zombies. whole is false without PID 1, which means other users'
// processes are hidden.
func parseProcesses(text string) (list []process, whole bool) {
	for line := range strings.Lines(text) {
		if rest, ok := strings.CutPrefix(line, "/proc/"); ok {
			line = strings.Replace(rest, "/comm:", " ? ", 1)
			if pid, args, ok := strings.Cut(rest, "/cmdline:"); ok {
				line = pid + " ? args " + strings.ReplaceAll(args, "\x00", " ")
			}
		}
		fields := strings.Fields(line)
		if len(fields) < 3 || strings.Trim(fields[0], "0123456789") != "" {
			continue
		}
		whole = whole || fields[0] == "1"
		p := process{pid: fields[0], name: path.Base(fields[2]), frozen: strings.HasPrefix(strings.ToUpper(fields[1]), "T")}
		if script := scriptOf(fields[3:]); script != "" {
			p.name = script
		} else if fields[1] == "?" && fields[2] == "args" {
			continue // comm has it
		}
		p.readArguments(fields[3:])
		// Our own readings have the server print its version and its options, which touches no data.
		onlyPrints := slices.Contains(fields[3:], noDataDir) ||
			slices.Equal(fields[min(4, len(fields)):], []string{"--version"})
		if !strings.HasPrefix(fields[1], "Z") && !onlyPrints {
			list = append(list, p)
		}
	}
	return list, whole
}

// readArguments finds out which data directory a process works on.
func (p *process) readArguments(args []string) {
	p.phase = transferPhase(p.name, args)
	switch i := slices.Index(args, "--datadir"); {
	case i >= 0 && i+1 < len(args) && strings.HasPrefix(p.name, scriptPrefix):
		p.data = cleanPath(args[i+1])
	case slices.Contains(args, "--wsrep_recover"), slices.Contains(args, "--wsrep-recover"):
		p.recovers = true
	case p.name == LockProgram:
		p.data, p.holder = parseLock(args)
		p.leads = slices.Contains(args, leaderOption)
	default:
		p.data, p.holder = parseCopy(p.pid, args)
		p.copies = p.data != ""
	}
}

// scriptOf returns the script a shell is running. State transfer scripts re-execute themselves, so their process is
// named bash. A shell run with -c is only a waiting parent.
func scriptOf(args []string) string {
	if len(args) > 0 && strings.HasPrefix(args[0], "{") {
		args = args[1:] // busybox prepends {comm} if it differs from argv[0]
	}
	if len(args) == 0 || !slices.Contains(shells, path.Base(args[0])) {
		return ""
	}
	for _, word := range args[1:] {
		switch {
		case word == "-c":
			return ""
		case !strings.HasPrefix(word, "-"):
			return path.Base(word)
		}
	}
	return ""
}

const scriptPrefix = "wsrep_sst_"

var shells = []string{"sh", "bash", "dash"}

// A server that is starting or exiting cannot be identified for a moment, so retry.
const processAttempts = 5

// retryPause separates those attempts. Tests shorten it.
var retryPause = 300 * time.Millisecond

// Processes finds the node's server and any arbitrators. It retries for servers it cannot identify, unless they exit;
// servers that start meanwhile are ignored.
func (r *Reader) Processes(dir Part[DataDir]) (Part[Server], Part[[]Arbitrator]) {
	if c, err := r.container(); err != nil {
		return unknownErr[Server](err), unknownErr[[]Arbitrator](err)
	} else if c != nil {
		return r.containerServer(c, dir), known([]Arbitrator(nil))
	}
	return r.hostProcesses(dir)
}

func (r *Reader) hostProcesses(dir Part[DataDir]) (Part[Server], Part[[]Arbitrator]) {
	list, err := r.processList()
	for i := 1; i < processAttempts && transport.KindOf(err) == transport.Failed && r.Pause(); i++ {
		list, err = r.processList()
	}
	switch {
	case transport.KindOf(err) == transport.ContainerStopped && !transport.IsSuspended(err):
		return known(Server{}), known([]Arbitrator(nil))
	case err != nil:
		return unknownErr[Server](err), unknownErr[[]Arbitrator](err)
	}
	s, servers, garbds := r.classify(list, dir)
	out := r.identifyServer(s, servers, dir)
	for i := 1; i < processAttempts && !out.Known() && dir.Known() && r.Pause(); i++ {
		if list, err = r.processList(); err != nil {
			continue
		}
		servers = slices.DeleteFunc(servers, func(p process) bool {
			return !slices.ContainsFunc(list, func(now process) bool { return now.pid == p.pid })
		})
		out = r.identifyServer(s, servers, dir)
	}
	return out, known(garbds)
}

// Pause waits, then reports whether to retry.
func (r *Reader) Pause() bool {
	select {
	case <-time.After(retryPause):
	case <-r.ctx.Done():
	}
	return r.ctx.Err() == nil && r.fatalErr() == nil
}

// classify picks out servers, transfer scripts and arbitrators.
func (r *Reader) classify(list []process, dir Part[DataDir]) (s Server, servers []process, garbds []Arbitrator) {
	for _, p := range list {
		switch {
		case slices.Contains(serverNames, p.name):
			servers = append(servers, p)
		case strings.HasPrefix(p.name, scriptPrefix) && r.mayWorkOn(p.data, dir):
			s.Scripts = append(s.Scripts, p.pid)
		case p.copies && r.mayWorkOn(p.data, dir):
			s.Copier = p.holder
		case p.leads && p.data == dir.Value.Path:
			s.Leader = p.holder
		case p.holder != Holder{} && p.data == dir.Value.Path:
			if s.Holder == (Holder{}) || p.holder.Since.Before(s.Holder.Since) { // a later one is only trying
				s.Holder = p.holder
			}
		case p.name == arbitratorName:
			garbds = append(garbds, r.arbitrator(p.pid))
		}
	}
	return s, servers, garbds
}

// mayWorkOn reports whether a script may belong to the node: true unless its data directory is provably different.
func (r *Reader) mayWorkOn(data string, dir Part[DataDir]) bool {
	if data == "" || !dir.Known() || data == dir.Value.Path {
		return true
	}
	theirs, err := r.run("readlink", "-f", data)
	ours, err2 := r.run("readlink", "-f", dir.Value.Path)
	return err != nil || err2 != nil || theirs == ours
}

func (r *Reader) processList() ([]process, error) {
	var text string
	var err error
	var first error
	for _, argv := range processLists {
		text, err = r.run(argv...)
		if kind := transport.KindOf(err); kind != transport.Failed && kind != transport.Missing {
			break
		}
		if first == nil {
			first = err
		}
	}
	switch kind := transport.KindOf(err); {
	case kind == transport.Failed, kind == transport.Missing:
		return nil, first
	case err != nil:
		return nil, err
	}
	list, whole := parseProcesses(text)
	if !whole {
		return nil, &transport.Error{
			Host: r.host, Kind: transport.Denied, Command: quote.ShellLine(processLists[0]),
			Text: "the processes of other users are hidden; put sudo -n at the end of host_command",
		}
	}
	return list, nil
}

// identifyServer finds the node's server by its working directory, which becomes the data directory shortly after
// startup.
func (r *Reader) identifyServer(s Server, servers []process, dir Part[DataDir]) Part[Server] {
	if len(servers) == 0 {
		return known(s)
	}
	if !dir.Known() {
		return unknown[Server]("process " + servers[0].pid + " is a server, perhaps with other data: " + dir.Unknown)
	}
	ours := []string{dir.Value.Path}
	if resolved, err := r.run("readlink", "-f", dir.Value.Path); err == nil {
		ours = append(ours, strings.TrimSpace(resolved))
	}
	inode := r.inode(dir.Value.Path)
	var doubt string
	for _, p := range servers {
		own, err := r.worksIn(p, ours, inode, len(servers) == 1)
		switch {
		case own:
			s.Running, s.PID, s.Frozen, s.Recovering = true, p.pid, p.frozen, p.recovers
			return known(s)
		case err != nil:
			doubt = cmp.Or(doubt, "process "+p.pid+" is a server, but which data it uses cannot be read: "+err.Error())
		default:
			s.Others = append(s.Others, p.pid)
		}
	}
	if doubt != "" {
		return unknown[Server](doubt)
	}
	return known(s)
}

// worksIn reports whether a server works in the directory with these paths and this inode. A path proves little: a
// container has a /var/lib/mysql of its own, and may have ours under another name. It decides only where the host does
// not let the inodes be read.
func (r *Reader) worksIn(p process, paths []string, inode string, only bool) (bool, error) {
	cwd := "/proc/" + p.pid + "/cwd"
	at, err := r.run("readlink", cwd)
	if err != nil {
		return only && r.ownsContainer(p), err
	}
	at = strings.TrimSpace(at)
	theirs, samePath := r.inode(cwd), slices.Contains(paths, at)
	switch {
	case theirs == "" && samePath, theirs != "" && theirs == inode:
		return true, nil
	case samePath && inode == "":
		return false, errors.New("its " + at + " may be that of a container")
	case samePath:
		return false, nil
	}
	if _, err = r.run("ls", "-d", path.Join(at, "mysql")); err != nil && theirs != "" {
		_, err = r.run("ls", "-d", cwd+"/mysql") // in a container
	}
	// It may have been frozen before changing to its data directory: retrying will not help.
	return err != nil && only && (p.frozen || r.ownsContainer(p)), err
}

// ownsContainer reports whether commands run in the container of a server, where even root may not look at it.
func (r *Reader) ownsContainer(p process) bool {
	if p.pid == "1" || r.transport.InContainer() {
		return true
	}
	if !r.facts.ByHand || !r.insideContainer() {
		return false
	}
	// This container may be the host of others.
	theirs, err := r.run("cat", "/proc/"+p.pid+"/mountinfo")
	ours, err2 := r.run("cat", "/proc/self/mountinfo")
	return err == nil && err2 == nil && theirs == ours
}

var inodeForm = regexp.MustCompile(`^\d+:\d+$`)

// inode returns the device and the inode of a directory, or "" if they cannot be read.
func (r *Reader) inode(dir string) string {
	text, _ := r.run("stat", "-L", "-c", "%d:%i", dir)
	return inodeForm.FindString(strings.TrimSpace(text))
}

// arbitrator reads a garbd's cluster and name from its arguments.
func (r *Reader) arbitrator(pid string) Arbitrator {
	a := Arbitrator{PID: pid}
	text, err := r.run("cat", "/proc/"+pid+"/cmdline")
	if err != nil {
		return a
	}
	words := strings.Split(text, "\x00")
	for i, word := range words {
		name, value, attached := strings.Cut(word, "=")
		if !attached && i+1 < len(words) {
			value = words[i+1]
		}
		switch value = model.Printable(value, lineLimit); name {
		case "--group", "-g":
			a.Group = value
		case "--name", "-n":
			a.Name = value
		}
	}
	return a
}
