package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/host/sudoers"
	"github.com/galeratop/galeratop/collector/tunnel"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/access"
)

// The placeholders of a prefix.
const (
	hostMark  = "{host}"  // the name of the node's host
	limitMark = "{limit}" // how long the command may take, in whole seconds
)

// ContainerMark stands for the name of a node's container in a prefix that galeratop has made itself.
const ContainerMark = "{container}"

// Placeholders lists the placeholders allowed in a prefix or service command.
var Placeholders = []struct{ Mark, Meaning string }{
	{hostMark, "the node's host"},
	{limitMark, "how long the command may take, in seconds"},
}

// Transport runs commands on a node's host by prepending a prefix such as ssh. An empty prefix runs them locally; a nil
// prefix means no transport is configured.
type Transport struct {
	Prefix []string
	// Through, if set, runs commands instead of a child process.
	Through Through
	// OnDenied, if set, is told of each command that the host would not start. Calls may be concurrent.
	OnDenied func(Command)
	// Containers maps a host to the name of its container, which replaces ContainerMark in the prefix.
	Containers map[string]string
	// Proxy is the ProxyCommand for a prefix that begins with ssh and names no jump host of its own; "" for none.
	Proxy string
	// Logins, if set, stand in for the ssh and the sudo -n with which the prefix begins.
	Logins *tunnel.Logins
	// Admit, if set, is asked before anything runs on a host. It returns the name of the login that leads there, or an
	// *Error if none has shown to.
	Admit func(ctx context.Context, name string) (login string, err error)

	pool     *shellPool // if nil, each command logs in separately
	visit    *visit     // if nil, each command enters the container separately
	suspects *suspects  // if nil, each command finds out for itself that a host is silent
	exact    bool       // no helper stands in for a stopped container

	tryLayers *int // see measureWrapper
}

// Through runs a command in-process, for simulators. It receives only commands that the Transport accepts, without the
// prefix; name is "" if the command names its own host. Exit code and output are interpreted as for a real process:
// with ssh, 255 is a failed connection. It must return promptly when ctx ends. An error means a failure other than the
// host's response.
type Through func(ctx context.Context, name string, argv []string, stdout, stderr io.Writer) (exit int, err error)

// Known reports whether a transport is configured.
func (w Transport) Known() bool { return w.Prefix != nil }

// Local reports whether commands run locally, without a prefix.
func (w Transport) Local() bool { return w.Prefix != nil && len(w.Prefix) == 0 }

// PerHost reports whether the prefix contains {host}. Otherwise commands for every node run on this host.
func (w Transport) PerHost() bool { return w.has(hostMark) }

func (w Transport) has(mark string) bool {
	return slices.ContainsFunc(w.Prefix, func(word string) bool { return strings.Contains(word, mark) })
}

// Check returns what is wrong with the prefix, or "".
func (w Transport) Check() string {
	if len(w.Prefix) == 0 {
		return ""
	}
	if w.Prefix[0] == "" {
		return "names no program"
	}
	if mark := UnknownPlaceholder(w.Prefix); mark != "" {
		return mark + " is not a placeholder"
	}
	switch last := w.Prefix[len(w.Prefix)-1]; {
	case last == "--command", strings.HasPrefix(last, "-") && !strings.HasPrefix(last, "--") && strings.HasSuffix(last, "c"):
		return "ends with " + last + ", which expects a whole shell command as one argument, but arguments are appended one by one"
	case !w.PerHost() && w.program() != thisHost:
		return "has no " + hostMark + ", so every command would run in the same place, whichever node is meant"
	}
	return ""
}

// markForm matches placeholders, but not other programs' templates such as {{.State.Status}}.
var markForm = regexp.MustCompile(`\{[A-Za-z_-]+\}`)

// UnknownPlaceholder returns the first undefined placeholder in words, or "".
func UnknownPlaceholder(words []string) string {
	for _, mark := range markForm.FindAllString(strings.Join(words, " "), -1) {
		if !slices.ContainsFunc(Placeholders, func(p struct{ Mark, Meaning string }) bool { return p.Mark == mark }) {
			return mark
		}
	}
	return ""
}

// Argv returns the full command for a host. It rejects names that look like options: "-oProxyCommand=..." would run an
// arbitrary command.
func (w Transport) Argv(name string, c Command) ([]string, error) {
	if !w.Known() {
		return nil, &Error{Host: name, Kind: NoTransport}
	}
	if len(c.Argv) == 0 || c.Argv[0] == "" {
		return nil, &Error{Host: name, Kind: Missing, Text: "the command is empty"}
	}
	if w.PerHost() {
		if why := CheckName(name); why != "" {
			return nil, &Error{Host: name, Kind: BadName, Text: why}
		}
	}
	if w.has(ContainerMark) && w.Containers[name] == "" {
		return nil, &Error{Host: name, Kind: BadName, Text: "its container is unknown: add it to seeds and containers in config.toml"}
	}
	words, why := w.escape(name, c.Argv)
	if why != "" {
		return nil, &Error{Host: name, Kind: BadName, Text: why}
	}
	argv := make([]string, 0, len(w.Prefix)+len(words))
	for _, word := range w.Prefix {
		argv = append(argv, w.fill(word, name, c.timeout()))
	}
	if w.MakesRoot() && quote.IsShellWord(c.As) {
		argv = append(argv, "-u", c.As)
	}
	return append(argv, words...), nil
}

// MakesRoot reports whether the prefix ends in a sudo or doas that names no user.
func (w Transport) MakesRoot() bool {
	for _, word := range slices.Backward(w.Prefix) {
		if word == sudoers.Program { // which takes -u too
			continue
		}
		if name := path.Base(word); name == "sudo" || name == "doas" {
			return true
		}
		if !slices.Contains([]string{"-n", "-H", "--non-interactive", "--set-home"}, word) {
			return false
		}
	}
	return false
}

func (w Transport) fill(word, name string, limit time.Duration) string {
	return fill(strings.ReplaceAll(word, ContainerMark, w.Containers[name]), name, limit)
}

// Filled returns the command with the placeholders in its own words replaced. The name must have passed CheckName.
func (c *Command) Filled(name string) Command {
	filled := *c
	filled.Argv = slices.Clone(c.Argv)
	for i, word := range c.Argv {
		filled.Argv[i] = fill(word, name, c.timeout())
	}
	return filled
}

func fill(word, name string, limit time.Duration) string {
	seconds := strconv.FormatInt(max(1, int64((limit+time.Second-1)/time.Second)), 10)
	return strings.ReplaceAll(strings.ReplaceAll(word, limitMark, seconds), hostMark, name)
}

// escape quotes the arguments for the prefix, or returns why they cannot be passed safely.
func (w Transport) escape(name string, words []string) (out []string, why string) {
	for _, word := range words {
		if strings.ContainsRune(word, 0) {
			return nil, "an argument contains a NUL"
		}
	}
	layers, known := w.shells(), w.program() != unknownProgram
	if !known {
		layers, known = w.wrapperLayers(name)
	}
	if !known {
		for _, word := range words {
			if !quote.IsShellWord(word) {
				return nil, fmt.Sprintf("%s may pass arguments to a shell, and %s is not safe in one; use ssh, docker or kubectl",
					path.Base(w.Prefix[0]), quote.Shell(word))
			}
		}
	}
	out = words
	for range layers {
		out = quoted(out)
	}
	return out, ""
}

// Stranger replaces the host name of a member known only from the group. Its address is untrusted, so no command is
// sent there.
const Stranger = "(untrusted)"

// CheckName returns why a host name is unsafe as an argument, or "". It allows the characters of host names, addresses,
// containers and pods, none of which is special to a shell.
func CheckName(name string) string {
	switch {
	case name == "":
		return "the node's host is unknown"
	case name == Stranger:
		return "this member is not configured here and was not accepted: nothing is run for it"
	case len(name) > 253:
		return "a host's name has at most 253 characters"
	case strings.HasPrefix(name, "-"):
		return "a host's name cannot begin with a hyphen"
	}
	for _, r := range name {
		if !isAlphanumeric(r) && !strings.ContainsRune("-._:", r) && (r != '%' || !strings.Contains(name, "::")) {
			return "a host's name cannot contain " + quote.Shell(string(r))
		}
	}
	return ""
}

func isAlphanumeric(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
}

// NamesHost reports whether a word has the placeholder {host}.
func NamesHost(word string) bool { return strings.Contains(word, hostMark) }

// AdmitsChange is for a command that names a host without going through the transport.
func (w Transport) AdmitsChange(ctx context.Context, name string) error {
	if w.Admit == nil {
		return nil
	}
	_, err := w.Admit(access.WithIntent(ctx, true), name)
	if e, ok := errors.AsType[*Error](err); ok && (e.Kind == BadName || e.Code == access.CodeOtherMachine) {
		return err
	}
	return nil // such a command may work while the host cannot be reached
}
