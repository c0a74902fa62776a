package host

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/container"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/secret"
)

// container returns the node's container if docker or podman runs the server as its command, and else nil.
func (r *Reader) container() (*container.Container, error) {
	return r.transport.ServerContainer(r.ctx, r.host)
}

// containerServer returns the server of a container. Its process is not always there to see: the entrypoint may be at work
// still, or the restart policy about to start it. So only a stopped container has a stopped server.
func (r *Reader) containerServer(c *container.Container, dir Part[DataDir]) Part[Server] {
	e := r.transport.Engine(r.host)
	if c.Status == container.Stopped && c.Restarts {
		// Podman calls a container stopped between two turns of a crash loop.
		r.Pause()
		now, err := e.Inspect(r.ctx)
		if err != nil {
			return unknownErr[Server](err)
		}
		if now.Started != c.Started {
			now.Status = container.Restarting
		}
		c = now
	}
	if c.Status == container.Stopped {
		users, err := r.usersOf(e, c.MountOf(dir.Value.Path))
		if err != nil {
			return unknownErr[Server](err)
		}
		if slices.Contains(users, c.Name) { // the next turn has begun since
			again := *c
			again.Status, c = container.Restarting, &again
		} else if why := r.otherServer(e, users); why != "" {
			return unknown[Server](why)
		}
	}
	s := Server{Running: c.Status != container.Stopped, Frozen: c.Status == container.Paused, Since: c.Started}
	s.Loops = c.Loops(time.Now())
	switch c.Status {
	case container.Stopped:
	case container.Running:
		list, _ := r.processList()
		found, _, _ := r.classify(list, dir)
		s.PID, s.Scripts = "1", found.Scripts
		if i := slices.IndexFunc(list, func(p process) bool { return slices.Contains(serverNames, p.name) }); i >= 0 {
			s.PID, s.Frozen = list[i].pid, list[i].frozen
		}
	default:
		s.PID = "1 of a container that is " + string(c.Status)
	}
	return known(s)
}

// usersOf returns the names of the running containers that have a volume, which may be nil.
func (r *Reader) usersOf(e *transport.Engine, m *container.Mount) ([]string, error) {
	if m == nil {
		return nil, nil
	}
	names, err := e.Run(r.ctx, "ps", "--filter=volume="+cmp.Or(m.Name, m.Source), "--format={{.Names}}")
	return strings.Fields(string(names)), err
}

// otherServer returns why a server in one of these containers may be using the data, or "". That is how people bootstrap by hand.
func (r *Reader) otherServer(e *transport.Engine, names []string) string {
	for _, name := range names {
		if strings.HasPrefix(name, transport.ReaderPrefix) || transport.CheckName(name) != "" {
			continue
		}
		table, err := e.Run(r.ctx, "top", name)
		runs := slices.ContainsFunc(strings.Fields(string(table)), func(word string) bool {
			return slices.Contains(serverNames, path.Base(word))
		})
		kind := transport.KindOf(err)
		if runs || (err != nil && kind != transport.ContainerStopped && kind != transport.Unreachable) {
			return "the container " + name + " has the volume of its data, and may run a server on it"
		}
	}
	return ""
}

// unitOf describes what a command line and its environment pass to the server.
func unitOf(command []string, env map[string]string, whose string) Unit {
	options, known := container.Options(command, env)
	u := Unit{Command: whose}
	if !known {
		u.Script = model.Printable(strings.Join(command[:min(len(command), 2)], " "), lineLimit)
		u.Script, _, _ = strings.Cut(u.Script, " -")
	}
	for _, o := range options {
		from := "the command of " + whose
		if o.Variable != "" {
			from = o.Variable + " in the environment of " + whose
		}
		if !secret.InArgument(o.Text) {
			u.Arguments = append(u.Arguments, Argument{Text: model.Printable(o.Text, valueLimit), From: from, variable: o.Variable})
		}
	}
	return u
}

func containerUnit(c *container.Container) Unit {
	u := unitOf(c.Command, c.Env, "the container "+c.Name)
	u.Contained = true
	return u
}

// runningUnit reads the command line and the environment of a server that nothing but its own command is known to start:
// the first process of a container that no runtime is asked about, or one that was started by hand.
func (r *Reader) runningUnit() Unit {
	contained := r.transport.InContainer() && r.transport.Engine(r.host) == nil // else it is used like a host
	if !contained && !r.facts.ByHand {
		return Unit{}
	}
	list, _ := r.processList()
	server, _ := r.Processes(r.dataDir(r.options()))
	pid := server.Value.PID
	if pid == "" || r.isWrapped(pid, list) {
		return Unit{}
	}
	text, err := r.run("cat", "/proc/"+pid+"/cmdline")
	if err != nil {
		return Unit{}
	}
	// Root in a container may not read the environment of another user's process, but gets the same.
	contained = contained || pid == "1" || (slices.ContainsFunc(list, process.isShim) && r.insideContainer())
	whose, environ := "the running server", "/proc/"+pid+"/environ"
	if contained {
		whose, environ = "its container", "/proc/self/environ"
	}
	variables, _ := r.run("grep", "-azE", "^("+strings.Join(container.Variables, "|")+")=", environ)
	u := unitOf(strings.Split(text, "\x00"), container.Environment(strings.Split(variables, "\x00")), whose)
	u.Contained, u.Script = contained, ""
	return u
}

// isWrapped reports whether a server may be the child of mysqld_safe. Init scripts and Pacemaker start it that way, and decide
// anew each time.
func (r *Reader) isWrapped(pid string, list []process) bool {
	wrappers := slices.DeleteFunc(slices.Clone(list), func(p process) bool { return p.pid == "1" || !strings.HasSuffix(p.name, "safe") })
	if len(wrappers) == 0 {
		return false
	}
	line, err := r.run("grep", "^PPid:", "/proc/"+pid+"/status")
	parent := strings.TrimSpace(strings.TrimPrefix(line, "PPid:"))
	return err != nil || slices.ContainsFunc(wrappers, func(p process) bool { return p.pid == parent })
}

// shims are the first process of a container whose command is the server. Under any other, it was started by hand.
var shims = []string{"tini", "docker-init", "podman-init", "catatonit", "dumb-init"}

func (p process) isShim() bool { return p.pid == "1" && slices.Contains(shims, p.name) }

// insideContainer reports whether commands run in a container, by the files that docker, podman and Kubernetes put there.
func (r *Reader) insideContainer() bool {
	found, _ := r.run("sh", "-c", "ls -d /.dockerenv /run/.containerenv /run/secrets/kubernetes.io 2>/dev/null; :")
	return found != ""
}

// ownOptionFile returns an option file that was changed inside the container, where no helper sees it; or "".
func (r *Reader) ownOptionFile(c *container.Container) (string, error) {
	if container.IsBitnami(c.Env) {
		return "", nil
	}
	changes, err := r.transport.Engine(r.host).Run(r.ctx, "diff", c.ID)
	for line := range strings.Lines(string(changes)) {
		_, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		if path.Ext(file) == ".cnf" && !strings.HasPrefix(file, "/tmp/") && c.MountOf(file) == nil {
			return model.Printable(file, lineLimit), nil
		}
	}
	return "", err
}

// checkContainer adds what stopping the node's container would cost.
func (r *Reader) checkContainer(s *State) {
	c, err := r.container()
	switch {
	case err != nil:
		s.OneWay = err.Error()
		return
	case c == nil:
		if r.transport.Engine(r.host) == nil && s.Unit.Value.Contained && r.transport.InContainer() {
			s.OneWay = "its container cannot be read once it is stopped: only those of docker and podman can"
		}
		return
	}
	if s.Data.Known() && c.MountOf(s.Data.Value.Parent()) == nil {
		s.Data.Value.Container = c.Name
	}
	s.OneWay = r.whyOneWay(c, s.DataDir)
	if s.OneWay != "" && c.Status != container.Running && s.Bootstraps.Value == "" {
		s.Bootstraps = unknown[string](s.OneWay)
	}
}

// whyOneWay returns why a container could not be read or started after a stop, or "".
func (r *Reader) whyOneWay(c *container.Container, dir Part[DataDir]) string {
	file, err := r.ownOptionFile(c)
	const unreadable = "its container cannot be read once it is stopped: "
	switch {
	case c.Disposable != "":
		return "its container is gone once it stops: " + c.Disposable
	case transport.NoHelper(c) != "":
		return unreadable + transport.NoHelper(c)
	case dir.Known() && c.MountOf(dir.Value.Path) == nil:
		return unreadable + dir.Value.Path + " is not in a volume"
	case err != nil:
		return unreadable + err.Error()
	case file != "":
		return unreadable + file + " was changed inside it; mount that file instead"
	}
	if _, err := r.transport.Engine(r.host).Run(r.ctx, "image", "inspect", "--format={{.Id}}", c.Image); err != nil {
		return unreadable + "its image is gone, so create the container again: " + err.Error()
	}
	return ""
}

// containerLines returns the end of the container's output.
func (r *Reader) containerLines() Part[Log] {
	out, err := r.transport.ContainerEnd(r.ctx, r.host, logLines)
	if err != nil {
		return unknownErr[Log](err)
	}
	l := Log{Source: "the container's log"}
	for line := range strings.Lines(string(out.Stdout) + string(out.Stderr)) {
		l.Lines = append(l.Lines, model.Printable(strings.TrimRight(line, "\r\n"), lineLimit))
	}
	return known(l)
}
