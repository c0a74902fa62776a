package transport

import (
	"bytes"
	"cmp"
	"context"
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
	return Transport{Prefix: w.Prefix[:max(at, 0)], Through: w.Through, Proxy: w.Proxy, Logins: w.Logins}, target
}

// InContainer reports whether commands run inside a container.
func (w Transport) InContainer() bool {
	_, target := w.container()
	return len(target) > 0
}

// ViaKubernetes reports whether commands pass through kubectl exec or oc exec.
func (w Transport) ViaKubernetes() bool {
	runtime, _ := w.container()
	return runtime.last("kubectl", "oc") >= 0
}

// NamesContainers reports whether {host} stands for the name of a container or pod, which no name server need know.
func (w Transport) NamesContainers() bool {
	_, target := w.container()
	return slices.ContainsFunc(target, NamesHost)
}

// containerLogs runs the runtime's logs for a node's container. Podman takes options only before its name.
func (w Transport) containerLogs(ctx context.Context, name string, before []string, options ...string) (*Output, error) {
	if why := CheckName(name); why != "" {
		return nil, &Error{Host: name, Kind: BadName, Text: why}
	}
	runtime, target := w.container()
	argv, at := append([]string{"logs"}, before...), name
	for _, word := range target {
		argv = append(argv, w.fill(word, name, DefaultTimeout))
	}
	if !runtime.PerHost() {
		at = "" // the runtime is on this host
	}
	return runtime.Run(ctx, at, Reading(append(argv, options...)...))
}

// ContainerEnd returns about the last lines of the container's output. With --tail, podman 4 shuffles the parts of
// lines that were not written at once, which turns a view into another one. So that only tells since when to read.
// Podman may go by the name of docker.
func (w Transport) ContainerEnd(ctx context.Context, name string, count int, options ...string) (*Output, error) {
	end := "--tail=" + strconv.Itoa(count)
	if w.Engine(name) == nil {
		return w.containerLogs(ctx, name, []string{end}, options...)
	}
	stamped, err := w.containerLogs(ctx, name, []string{"--timestamps", end})
	if err != nil {
		return nil, err
	}
	var first time.Time
	for line := range strings.Lines(string(stamped.Stdout) + "\n" + string(stamped.Stderr)) {
		if at := runtimeStamp(line); !at.IsZero() && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	if !first.IsZero() {
		end = "--since=" + first.Add(-time.Microsecond).UTC().Format(time.RFC3339Nano)
	}
	out, err := w.containerLogs(ctx, name, []string{end}, options...)
	if err != nil || len(out.Stdout) == 0 || len(out.Stderr) == 0 {
		return out, err
	}
	// The runtime parts the two streams. Its stamps only serve to order them, since podman puts them inside lines too.
	stamped, err = w.containerLogs(ctx, name, []string{"--timestamps", end}, options...)
	if err != nil {
		return nil, err
	}
	lines := slices.Concat(withStamps(out.Stdout, stamped.Stdout), withStamps(out.Stderr, stamped.Stderr))
	slices.SortStableFunc(lines, func(a, b stampedLine) int { return a.at.Compare(b.at) })
	out.Stdout, out.Stderr = nil, nil
	for _, line := range lines {
		out.Stdout = append(out.Stdout, line.text...)
	}
	return out, nil
}

type stampedLine struct {
	at   time.Time
	text []byte
}

// withStamps gives each line of a stream the time that it has in a later reading of the same stream.
func withStamps(plain, stamped []byte) (lines []stampedLine) {
	stamps := slices.Collect(bytes.Lines(stamped))
	var at time.Time
	for text := range bytes.Lines(plain) {
		if i := len(lines); i < len(stamps) {
			at = cmp.Or(runtimeStamp(string(stamps[i])), at)
		}
		lines = append(lines, stampedLine{at, text})
	}
	return lines
}

// ContainerTail asks the runtime. That parts the container's two streams; its time stamps put them in order again.
func (w Transport) ContainerTail(name string) func(context.Context, int) (*Output, error) {
	return func(ctx context.Context, lines int) (*Output, error) {
		if e := w.Engine(name); e != nil && path.Base(e.program[0]) == "podman" { // it stamps each part of a line
			out, err := w.ContainerEnd(ctx, name, lines)
			if err == nil {
				out.Stdout = append(out.Stdout, out.Stderr...)
			}
			return out, err
		}
		out, err := w.containerLogs(ctx, name, []string{"--timestamps", "--tail=" + strconv.Itoa(lines)})
		if err != nil {
			return nil, err
		}
		all := slices.AppendSeq(slices.Collect(strings.Lines(string(out.Stdout))), strings.Lines(string(out.Stderr)))
		// the runtime's own remarks
		all = slices.DeleteFunc(all, func(line string) bool { return runtimeStamp(line).IsZero() })
		slices.SortStableFunc(all, func(a, b string) int { return runtimeStamp(a).Compare(runtimeStamp(b)) })
		out.Stdout = []byte(strings.Join(all, ""))
		return out, nil
	}
}

func runtimeStamp(line string) time.Time {
	word, _, _ := strings.Cut(line, " ")
	at, _ := time.Parse(time.RFC3339Nano, word)
	return at
}
