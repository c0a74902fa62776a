package resources

import (
	"context"
	"maps"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sockets"
	"github.com/galeratop/galeratop/model/threads"
)

// Server is what tells a node's server from others on its host.
type Server struct {
	DataDir     string
	Uptime      model.Num // seconds, now
	Connected   time.Time // of the connection to it; after a new one it may be another process
	Running     bool      // if not, no process is looked for: it would be another server's
	StandsStill bool      // so what its threads wait for is read too

	byThread   bool   // someone looks at what its threads use
	groupPorts *[]int // its own and its peers', or nil; a pointer keeps Server comparable
	view       sockets.View
	sqlPort    int64
	arbitrated bool // its view has a member without an address
}

// osThreadsExpire is a little more than the time between two readings of a server that answers quickly.
const osThreadsExpire = 15 * time.Second

// ServerOf returns what a node has told of its server.
func ServerOf(n *model.Node, now time.Time) Server {
	s := Server{Running: n.Up() || n.Hangs(), StandsStill: threads.StandsStill(n)}
	s.DataDir, _ = n.Running("datadir")
	if n.Sample == nil {
		return s
	}
	s.Connected = n.Sample.Server.Connected
	if status := n.Status(); status.Galera() && status.ClusterSize.V <= model.MostLinked {
		s.groupPorts, s.view = new(groupPorts(n)), sockets.View{ID: status.ConfID.V, Size: status.ClusterSize.V}
		addresses, _ := status.Members()
		s.sqlPort, s.arbitrated = n.Sample.Server.Port.V, int64(len(addresses)) < s.view.Size
	}
	if ids := n.Sample.Slow.OSThreads; ids != nil {
		s.byThread = now.Sub(ids.At) < osThreadsExpire
	}
	if up := n.Sample.Status.Uptime; up.Known {
		s.Uptime = model.N(up.V + int64(now.Sub(n.Sample.At).Seconds()))
	}
	return s
}

// Gap is a reason why figures are missing.
type Gap uint8

// The gaps.
const (
	NoProcess    Gap = iota + 1 // no server is visible: hidepid, or it runs elsewhere
	OtherServers                // some are, but none is known to be the node's
	NoDevice                    // the data directory is not on a block device with statistics
	NoPressure                  // the kernel does not track it
	NoSpace                     // df has not answered
)

// process is one run of a server.
type process struct {
	pid     string
	started model.Num // in ticks since boot; a reused pid has another
}

func (p process) file(name string) string { return "/proc/" + p.pid + "/" + name }

// The columns of /proc/PID/stat, counted from the one after the name.
const (
	statMajorFaults = 9
	statUser        = 11
	statSystem      = 12
	statStarted     = 19
)

// ticksPerSecond is USER_HZ, which is the same wherever the servers run.
const ticksPerSecond = 100

func (p process) stat(f files) []string {
	lines := f[p.file("stat")]
	if len(lines) == 0 {
		return nil
	}
	return strings.Fields(lines[0][strings.LastIndexByte(lines[0], ')')+1:])
}

const (
	maxServers = 64
	// startTolerance is how much later than its process a server may begin to count its uptime.
	startTolerance = 3 * time.Second
)

// findProcess returns the server's process, or why there is none.
func (r *Reader) findProcess(ctx context.Context, server Server) (process, Gap) {
	names := r.search(ctx, transport.Search{Pattern: "^(mariadbd|mysqld)(-debug)?$", Glob: "/proc/[0-9]*/comm"})
	var all []process
	asked := []string{uptimeFile}
	for _, file := range slices.Sorted(maps.Keys(names)) {
		p := process{pid: path.Base(path.Dir(file))}
		if _, err := strconv.ParseUint(p.pid, 10, 32); err == nil && len(all) < maxServers {
			all, asked = append(all, p), append(asked, p.file("stat"))
		}
	}
	stats := r.grep(ctx, ".", asked...)
	for i, p := range all {
		if stat := p.stat(stats); len(stat) > 0 && stat[0] != "Z" {
			all[i].started = numberAt(stat, statStarted)
		}
	}
	// A run that only prints the options, such as our own, works in the data directory too.
	isPassing := func(p process) bool {
		return p.age(uptime(stats).V) < min(time.Minute.Seconds(), float64(server.Uptime.V)/2)
	}
	all = slices.DeleteFunc(all, func(p process) bool { return !p.started.Known || (len(names) > 1 && isPassing(p)) })
	if len(all) == 0 {
		return process{}, NoProcess
	}
	return r.choose(ctx, all, server, uptime(stats).V)
}

// age is in seconds.
func (p process) age(sinceBoot float64) float64 {
	return sinceBoot - float64(p.started.V)/ticksPerSecond
}

// choose picks the node's process. A server works in its data directory, but the path may be hidden, a symbolic link, or the
// same in several containers; and its uptime follows a clock that can be set.
func (r *Reader) choose(ctx context.Context, all []process, server Server, sinceBoot float64) (process, Gap) {
	dirs := map[string]string{}
	for _, p := range all {
		if r.err == nil {
			dirs[p.pid], r.err = r.session.Link(ctx, p.file("cwd"))
		}
	}
	if len(all) == 1 && (dirs[all[0].pid] == "" || server.DataDir == "") {
		return all[0], 0
	}
	// A server with a root of its own sees only the end of the path.
	inDataDir := func(p process) bool { return strings.HasSuffix(dirs[p.pid], path.Clean(server.DataDir)) }
	startedThen := func(p process) bool {
		return server.Uptime.Known && math.Abs(p.age(sinceBoot)-float64(server.Uptime.V)) <= startTolerance.Seconds()
	}
	toldBySudo := func(p process) bool {
		if dirs[p.pid] == "" {
			dirs[p.pid] = r.readLink(ctx, p.file("cwd"))
		}
		return inDataDir(p)
	}
	target := sync.OnceValue(func() string { return r.readLink(ctx, "-f", path.Clean(server.DataDir)) })
	behindLink := func(p process) bool {
		return isPlainPath(server.DataDir) && dirs[p.pid] != "" && dirs[p.pid] == target()
	}
	// One that has hung since before we came has told us nothing. It may be in uninterruptible sleep, or stopped.
	hangs := func(p process) bool {
		return server.StandsStill && server.DataDir == "" &&
			len(r.search(ctx, transport.Search{Pattern: "^State:.[DTt]", Glob: p.file("task/*/status")})) > 0
	}
	for _, fits := range []func(process) bool{inDataDir, startedThen, toldBySudo, behindLink, hangs} {
		fitting := slices.DeleteFunc(slices.Clone(all), func(p process) bool { return !fits(p) })
		if len(fitting) == 1 {
			return fitting[0], 0
		}
		if len(fitting) > 1 {
			all = fitting
		}
	}
	return process{}, OtherServers
}

// readLink asks with the whole host_command, and so through sudo. One refusal is enough.
func (r *Reader) readLink(ctx context.Context, args ...string) string {
	if r.err != nil || r.refused {
		return ""
	}
	out, err := r.transport.Run(ctx, r.name,
		transport.Command{Argv: append([]string{"readlink"}, args...), OnlyReads: true})
	if err != nil {
		r.refused = true
		return ""
	}
	return strings.TrimSpace(string(out.Stdout))
}

const uptimeFile = "/proc/uptime"

// uptime is the host's clock, in seconds. Rates use it, so that a slow link does not distort them.
func uptime(f files) model.Real {
	words := f.words(uptimeFile, "")
	if len(words) == 0 {
		return model.Real{}
	}
	seconds, err := strconv.ParseFloat(words[0], 64)
	if err != nil || seconds < 0 || seconds > math.MaxUint32 {
		return model.Real{}
	}
	return model.R(seconds)
}
