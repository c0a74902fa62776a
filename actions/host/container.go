package host

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A server in a container usually logs to stderr. The runtime keeps that output even while the container is stopped and
// cannot run commands.

// execValues lists the options of docker exec that take a value.
var execValues = []string{"-u", "--user", "-e", "--env", "--env-file", "-w", "--workdir", "--detach-keys"}

// container splits the prefix into a transport to the runtime and the arguments that name the container. target is
// empty if there is no container.
func (w Transport) container() (runtime Transport, target []string) {
	at := slices.Index(w.Prefix, "exec")
	runs := func(programs ...string) bool {
		return slices.ContainsFunc(w.Prefix[:max(at, 0)], func(word string) bool { return slices.Contains(programs, path.Base(word)) })
	}
	rest := w.Prefix[at+1:]
	switch {
	case runs("kubectl", "oc"):
		target = slices.DeleteFunc(slices.Clone(rest[:max(0, slices.Index(rest, "--"))]), func(word string) bool {
			return slices.Contains([]string{"-i", "--stdin", "-q", "--quiet"}, word)
		})
	case runs("docker", "podman", "nerdctl"):
		for i := 0; i < len(rest) && target == nil; i++ {
			if slices.Contains(execValues, rest[i]) {
				i++
			} else if !strings.HasPrefix(rest[i], "-") {
				target = []string{rest[i]}
			}
		}
	}
	if target != nil && runs("compose") {
		target = append([]string{"--no-log-prefix"}, target...)
	}
	return Transport{Prefix: w.Prefix[:max(at, 0)], Through: w.Through}, target
}

// InContainer reports whether commands run inside a container.
func (w Transport) InContainer() bool {
	_, target := w.container()
	return len(target) > 0
}

// containerLog returns the tail of the container's output, or nil if unavailable.
func (r *reader) containerLog(options ...string) *History {
	runtime, target := r.transport.container()
	if len(target) == 0 || CheckName(r.host) != "" {
		return nil
	}
	for i := range target {
		target[i] = fill(target[i], r.host, DefaultTimeout)
	}
	at := r.host
	if !runtime.PerHost() {
		at = "" // the runtime is on this host
	}
	for lines := tailLines; lines > 100; lines /= 4 {
		out, err := runtime.Run(r.ctx, at, Command{Argv: slices.Concat([]string{"logs", "--tail=" + strconv.Itoa(lines)}, target, options)})
		if err != nil {
			return nil
		}
		if out.Truncated {
			continue // the newest lines are missing
		}
		h := &History{Text: string(out.Stdout) + string(out.Stderr), Zone: time.UTC} // the default in common images
		h.Truncated = strings.Count(h.Text, "\n") >= lines
		if zone, err := r.run("date", "+%z"); err == nil {
			if told, err := historyOf("", zone); err == nil {
				h.Zone = told.Zone
			}
		}
		return h
	}
	return nil
}
